import { expect, it } from 'vitest';
import { clusterSchema, type Wanted } from '../../src/cluster-file/file/schema.js';
import { planJson, planText } from '../../src/cluster-file/plan/text.js';
import type { Plan, Seen } from '../../src/cluster-file/plan/types.js';
import { servedBy } from '../../src/cluster-file/relays/plan/entry.js';
import { planWithRelays } from '../../src/cluster-file/relays/plan/plan.js';
import type { SeenRelay } from '../../src/cluster-file/relays/plan/types.js';
import {
  entryOf,
  KEY,
  kinds,
  listing,
  MAIN,
  machine,
  NAMES,
  refusal,
  STOPPED,
  status,
  WANTED,
  written,
} from './planned.js';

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
const PROBE = {
  id: 'sentry',
  linked: '',
  seconds: 0,
  has: { program: true, release: true, user: false, files: false },
};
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

const SHORT = { name: 'sentry', ssh: 'root@10.0.1.9', release: ENTRY.release };
const NEW = { entry: SHORT, id: undefined, config: undefined, running: '', linked: '', ports: [] };
const inFile = (...ids: string[]) => ({ chains: ids.map((chainId) => ({ chainId, keyOf: 'main-1', rpc: 'none' })) });
const relayYaml = ({ steps }: Plan) => steps.findLast((step) => 'config' in step)?.config;
const portsIn = (plan: Plan) =>
  relayYaml(plan)?.chains.map((each) => Object.values(each).join(' ').replace(/\S+:/g, ''));
const withMain = (...ids: string[]) => ({ chains: [MAIN, ...inFile(...ids).chains] });

it('a relay with only a name and a login serves each chain on ports of its own', () => {
  const plan = planned([NEW], dialling, withMain('side-1'));
  expect(relayYaml(plan)?.chains).toEqual([
    { chainId: 'main-1', listen: '0.0.0.0:26670', node: 'tcp://127.0.0.1:26669' },
    { chainId: 'side-1', listen: '0.0.0.0:26672', node: 'tcp://127.0.0.1:26671' },
  ]);
  expect(written(planned([{ ...NEW, id: ID }], dialling, withMain('side-1')))).toMatchObject(
    [26670, 26672].map((port) => ({ nodes: [{ address: `tcp://${ID}@10.0.1.9:${port}` }] })),
  );
  expect(planText(plan)).toMatch(/at 10.0.1.9:26670, 10.0.1.9:26672. Open.*side-1.*= "tcp:..127.0.0.1:26671"/s);
});

it.each([
  [{ ssh: 'ssh://me@node.example:2222' }, 'node.example:26670'],
  [{ ssh: 'ssh://me@[fd00::9]:22' }, '[fd00::9]:26670'],
  [{ ssh: 'fd00::9' }, '[fd00::9]:26670'],
  [{ host: 'inner.example' }, 'inner.example:26670'],
  [{ http: '127.0.0.1:26669' }, '10.0.1.9:26672'],
  [{ chains: [{ chainId: 'main-1', node: 'tcp://127.0.0.1:26669' }] }, '10.0.1.9:26670'],
  [{ chains: [{ chainId: 'main-1', listen: '10.0.1.9:3000' }] }, '10.0.1.9:3000'],
])('the cosigners dial a relay with %j at %s', (more, address) => {
  const entry = { ...SHORT, ...more };
  const file = { cluster: 'lab', threshold: 2, cosigners: WANTED.cosigners, chains: [MAIN], relays: [entry] };
  expect(clusterSchema.safeParse(file).error).toBeUndefined();
  expect(written(planned([{ ...NEW, entry, id: ID }], dialling))?.[0]?.nodes).toMatchObject([
    { address: `tcp://${ID}@${address}` },
  ]);
});

it('a default leaves each port that the file names, and each chain whose node is elsewhere', () => {
  const chains = [{ chainId: 'main-1' }, { chainId: 'side-1', address: '10.0.1.9:26671' }];
  expect(portsIn(planned([{ ...NEW, entry: { ...SHORT, chains } }], dialling, withMain('side-1')))).toEqual([
    'main-1 26674 26673',
    'side-1 26671 26670',
  ]);
  const [side] = inFile('side-1').chains;
  const file = {
    chains: [
      { ...MAIN, nodes: [{ address: 'tcp://10.0.1.9:26669' }] },
      { ...side, nodes: [DIRECT] },
    ],
  };
  const plan = planned([NEW], dialling, file);
  expect([portsIn(plan), planText(plan)]).toEqual([
    ['main-1 26672 26671'],
    expect.stringContaining('leaves out side-1'),
  ]);
  const elsewhere = { chains: [{ ...MAIN, nodes: [DIRECT] }] };
  expect(planned([NEW], dialling, elsewhere).later).toEqual([expect.stringContaining('sentry has no chain')]);
});

it('a chain keeps its ports when others come and go', () => {
  const config = { ...CONFIG, chains: relayYaml(planned([NEW], dialling, withMain('old-1', 'side-1')))?.chains };
  const running = { entry: SHORT, config, ports: [26670, 26672, 26674] };
  const pinned = config.chains.map(({ chainId, listen }) => ({
    ...(chainId === 'main-1' ? { chainId } : { chainId, keyOf: 'main-1' }),
    nodes: [{ address: `tcp://${ID}@${listen.replace('0.0.0.0', '10.0.1.9')}`, relay: 'sentry' }],
  }));
  const homes = (name: string) => listing(name, ...pinned);
  const file = { chains: [...inFile('new-1', 'side-1').chains, MAIN], remove: { chains: ['old-1'] } };
  const expected = ['new-1 26676 26675', 'side-1 26674 26673', 'main-1 26670 26669'];
  expect(portsIn(planned([running], homes, file))).toEqual(expected);
  // The machine is new, and then also the relay's name.
  for (const name of ['sentry', 'other'])
    expect(portsIn(planned([{ ...NEW, entry: { ...SHORT, name } }], homes, file))).toEqual(expected);
  const away = written(planned([], homes, { ...file, relays: [SHORT] }));
  expect(away?.map(({ nodes }) => nodes)).toEqual([undefined, pinned[2].nodes, pinned[0].nodes]);
  // A second node elsewhere does not take the chain from the relay.
  const second = { chains: [{ ...MAIN, nodes: [DIRECT] }, ...inFile('old-1', 'side-1').chains] };
  expect(kinds(planned([running], homes, second))).toEqual(['settings', 'settings', 'settings']);
});

it('a host with a port is refused in the file', () => {
  const file = { cluster: 'lab', threshold: 2, cosigners: WANTED.cosigners, chains: [MAIN] };
  const { error } = clusterSchema.safeParse({ ...file, relays: [{ ...SHORT, host: '10.0.1.9:26670' }] });
  expect(error?.issues).toMatchObject([{ path: ['relays', 0, 'host'], message: expect.stringContaining('a port') }]);
});

it('a plan says each thing once', () => {
  const saying = (relay: string) => (name: string) =>
    status(name, {
      chains: [{ chainId: 'main-1', address: KEY.address, nodes: [{ ...PIN, connected: true, relay }] }],
    });
  expect(planText(planned([{}], saying('spare')))).toBe('The cluster is as the file says.');
  expect(planned([{}], saying('node-away')).notes).toEqual([expect.stringContaining('config.toml')]);
  expect(planned([{}], saying('away')).notes).toEqual(
    ['Open each port', 'config.toml'].map((each) => expect.stringContaining(each)),
  );
  const moved = planned([{ entry: serving({ node: 'tcp://127.0.0.1:1' }) }], saying('asked'));
  expect(moved.notes).toEqual([expect.stringContaining('"tcp://127.0.0.1:1"')]);

  const steps = [
    ['start', 'alpha', 'start the service'],
    ['admit', 'delta', 'make its home'],
    ['relay-settings', 'sentry', 'admit delta'],
    ['start', 'delta', 'start the service'],
    ['settings', 'alpha', 'add side-1'],
    ['restart', 'alpha', 'restart'],
    ['settings', 'beta', 'add side-1\nchange log'],
    ['restart', 'beta', 'restart'],
    ['relay-settings', 'sentry', 'admit delta'],
  ].map(([kind, name, text]) => ({ kind, name, text }));
  const away = ['gamma', 'zeta'].map((name) => ({ name, reason: 'no route' }));
  const notes = [
    'alpha has no TPM',
    'beta has a cold',
    'beta has no TPM',
    'No backup of alpha is here',
    'No backup of beta is here',
  ];
  const plan = { steps, away, notes, later: ['alpha: disk full', 'beta: disk full'], refusals: [] };
  expect(planText(plan).split('\n')).toEqual([
    'delta         make its home',
    'sentry        admit delta',
    'alpha, delta  start the service',
    'alpha, beta   add side-1',
    'beta          change log',
    'alpha, beta   restart, one at a time',
    'sentry        admit delta',
    'AWAY: gamma, zeta (no route). A later run catches them up',
    'LATER: alpha, beta: disk full',
    'Note: Each of alpha, beta has no TPM',
    'Note: beta has a cold',
    'Note: No backup of alpha, beta is here',
  ]);
  expect(planJson(plan).steps).toHaveLength(steps.length);
});
