import { expect, it } from 'vitest';
import { clusterSchema, type Wanted } from '../../src/cluster-file/file/schema.js';
import { planText } from '../../src/cluster-file/plan/text.js';
import type { Plan, Seen } from '../../src/cluster-file/plan/types.js';
import { servedBy } from '../../src/cluster-file/relays/plan/entry.js';
import { planWithRelays } from '../../src/cluster-file/relays/plan/plan.js';
import type { SeenRelay } from '../../src/cluster-file/relays/plan/types.js';
import { entryOf, kinds, listing, MAIN, machine, NAMES, refusal, STOPPED, WANTED, written } from './planned.js';

const RELEASE = 'quorumsign-1.0.0-linux-x64';
const ID = 'f'.repeat(40);
const SERVED = { chainId: 'main-1', address: 'node.example:26670', node: 'tcp://127.0.0.1:26669' };
const ENTRY = { name: 'sentry', ssh: 'sentry', release: `${RELEASE}.tar.gz`, chains: [SERVED] };
const PIN = { address: `tcp://${ID}@${SERVED.address}`, relay: 'sentry' };
const DIRECT = { address: 'tcp://node.example:26659' };
const CONFIG = {
  threshold: 2,
  cosigners: NAMES.map((name, at) => ({ name, id: `${at + 1}`.repeat(40) })),
  ...servedBy(ENTRY),
};
const PROBE = { id: 'sentry', linked: '', seconds: 0, has: { release: true, user: false, files: false } };
const RUNNING = {
  entry: ENTRY,
  probe: PROBE,
  id: ID,
  config: CONFIG,
  running: RELEASE,
  linked: RELEASE,
  ports: [26670],
  isStale: false,
  hasOtherFile: false,
};
const serving = (more: object) => ({ ...ENTRY, chains: [{ ...SERVED, ...more }] });
const dialling = (name: string, ...nodes: { address: string }[]) => listing(name, { chainId: 'main-1', nodes });

function planned(
  relays: Partial<SeenRelay>[],
  each = (_name: string): Partial<Seen> => ({}),
  file: Partial<Wanted> = {},
  reached = NAMES,
): Plan {
  const seen = reached.map((name) => ({ ...machine(name), ...dialling(name, PIN), ...each(name) }));
  const cosignerIds = new Map(CONFIG.cosigners.map(({ name, id }) => [name, id]));
  const situation = {
    wanted: { ...WANTED, relays: [relays[0]?.entry ?? ENTRY], ...file },
    observed: { seen, away: [], unreadable: [] },
    relays: { seen: relays.map((more) => ({ ...RUNNING, ...more })), failed: [], cosignerIds },
  };
  return planWithRelays(situation, { nowMs: 0 });
}

it('a node address that is not loopback, or an unknown chain, is refused in the file', () => {
  const file = { cluster: 'lab', threshold: 2, cosigners: WANTED.cosigners, chains: [{ ...MAIN, nodes: [DIRECT] }] };
  const problems = (...relays: object[]) => clusterSchema.safeParse({ ...file, relays }).error?.message;
  expect(problems(ENTRY)).toBeUndefined();
  expect(problems(serving({ node: 'tcp://0.0.0.0:26669' }))).toContain('must listen on loopback');
  expect(problems(serving({ chainId: 'other-1' }))).toContain('no such chain');
  expect(problems(serving({ address: 'node.example' }))).toContain('HOST:PORT');
  expect(problems(serving({ address: 'node.example:26659' }))).toContain('a port of its own');
  expect(problems(serving({ address: 'node.example:26669' }))).toContain('used twice');
  expect(problems({ ...ENTRY, name: 'alpha' })).toContain('has this name');
  expect(problems(ENTRY, { ...ENTRY, name: 'second' })).toContain('a machine has one relay');
});

it('a node keeps its signer in the run that adds its relay', () => {
  const direct = (name: string) => dialling(name, DIRECT);
  expect(refusal(planned([{}], direct))).toContain('would have no signer');
  expect(written(planned([{}], direct, { chains: [{ ...MAIN, nodes: [DIRECT] }] }))?.[0]?.nodes).toEqual([DIRECT, PIN]);
  expect(written(planned([{}], (name) => dialling(name, DIRECT, PIN)))?.[0]?.nodes).toEqual([PIN]);
});

it('a new address reaches the cosigners only after the relay has it', () => {
  const entry = serving({ address: 'node.example:26671' });
  expect(planned([], undefined, { relays: [entry] })).toMatchObject({ steps: [], refusals: [] });
  expect(kinds(planned([{ entry }]))).toEqual(['relay-settings', 'settings', 'settings', 'settings']);
  const alone = planned([{ entry }], undefined, {}, ['beta']);
  expect(alone).toMatchObject({ steps: [], later: [expect.stringContaining('reaches 2 cosigners')] });
});

it.each([PIN, { address: PIN.address }])(
  'a file from cluster init, with %j among its nodes, changes nothing',
  (node) => {
    const file = { relays: undefined, chains: [{ ...MAIN, nodes: [node, DIRECT] }] };
    expect(planText(planned([], (name) => dialling(name, node, DIRECT), file))).toBe(
      'The cluster is as the file says.',
    );
  },
);

it("pods get the pin through Helm's values", () => {
  const pod = (name: string) => ({ ...dialling(name), entry: { ...entryOf(name), kubectl: { namespace: 'signer' } } });
  expect(planned([{}], pod)).toMatchObject({ steps: [], later: [expect.stringContaining(PIN.address)] });
});

it("pods that have the pin from Helm's values need no name for it", () => {
  const entry = (name: string) => ({ ...entryOf(name), kubectl: { namespace: 'signer' } });
  const pod = (name: string) => ({ ...dialling(name, { address: PIN.address }), entry: entry(name) });
  const file = { chains: [{ ...MAIN, nodes: [] }], cosigners: NAMES.map(entry) };
  expect(planned([{}], pod, file)).toMatchObject({ steps: [], later: [] });
});

it.each<[string, Partial<SeenRelay>]>([
  ['is stopped', { running: '', ports: [] }],
  ['has not read its file', { ports: [1] }],
  ['runs with another identity', { isStale: true }],
  ['moves its port to one interface', { entry: serving({ listen: SERVED.address }) }],
])('a relay that %s is started', (_what, relay) => {
  expect(kinds(planned([relay]))).toEqual(['relay-start']);
});

const FULL = { systemd: 252, cpu: 'x86_64', megabytes: 1, lacks: [], fetches: true, credential: 'other' } as const;

it.each<[string, Partial<SeenRelay>[]]>([
  ['Correct release', [{ running: 'quorumsign-2.0.0-linux-x64' }]],
  ['needs release 0.4.0', [{ entry: { ...ENTRY, release: 'quorumsign-0.3.0-linux-x64.tar.gz' } }]],
  ['1 MB free', [{ probe: { ...PROBE, has: { ...PROBE.has, release: false }, fitness: FULL } }]],
  ['another cluster', [{ id: 'e'.repeat(40), config: { ...CONFIG, cosigners: [{ name: 'alpha', id: ID }] } }]],
  ['Give each relay its own', [{}, { entry: { ...ENTRY, name: 'twin' } }]],
])('a relay is left alone with "%s", and a cosigner is still started', (words, relays) => {
  const found = planned(relays, (name) => (name === 'beta' ? STOPPED : {}));
  expect([kinds(found), found.later.join()]).toEqual([['start'], expect.stringContaining(words)]);
});
