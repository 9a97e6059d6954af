// What a file can do to the RPC endpoints of a chain, on machines that are only data.

import { parseWritten } from '@quorumsign/home';
import { expect, it } from 'vitest';
import { clusterSchema, type Settings, type Wanted } from '../../src/cluster-file/file/schema.js';
import { planText } from '../../src/cluster-file/plan/text.js';
import type { Plan, Seen } from '../../src/cluster-file/plan/types.js';
import { EMPTY, entryOf, kinds, listing, NAMES, planned, refusal, WANTED, written } from './planned.js';

type Rpc = Wanted['chains'][number]['rpc'];
const OWN = 'http://node.example:26657';
const PUBLIC = 'https://rpc.example';
const TOKEN = 'https://provider.example/v1/TOKEN';

function having(rpc: Settings['chains'][number]['rpc']): Record<string, Partial<Seen>> {
  return Object.fromEntries(NAMES.map((name) => [name, listing(name, { chainId: 'main-1', rpc })]));
}

function applied(present: string[] | undefined, rpc: Rpc): Plan {
  return planned(having(present), { chains: [{ chainId: 'main-1', rpc }] });
}

it.each<[Rpc]>([[undefined], [[]]])("an old file keeps a chain's last endpoint: %j", (rpc) => {
  expect(applied([OWN], rpc)).toMatchObject({ steps: [], refusals: [], notes: [expect.stringContaining(OWN)] });
  const chains = [{ chainId: 'main-1', rpc, priority: 'high' as const }];
  expect(written(planned(having([OWN, TOKEN]), { chains }))).toMatchObject([{ rpc: [OWN, TOKEN] }]);
  const cosigners = WANTED.cosigners.map((entry) => ({ ...entry, chains: { 'main-1': { rpc } } }));
  expect(kinds(planned(having([OWN]), { cosigners, chains: [{ chainId: 'main-1', rpc: [OWN] }] }))).toEqual([]);
});

it('an old file gives a newcomer the endpoints that are only a host and a port', () => {
  const cosigners = WANTED.cosigners.with(2, { ...entryOf('delta'), replaces: 'gamma' });
  const machines = { ...having([OWN, TOKEN, { url: PUBLIC, headersFile: 'tls/key.pem' }]), delta: EMPTY };
  const given = (rpc: Rpc) => written(planned(machines, { cosigners, chains: [{ chainId: 'main-1', rpc }] }));
  expect(given(undefined)).toMatchObject([{ rpc: [OWN] }]);
  expect(given([PUBLIC])).toMatchObject([{ rpc: [PUBLIC] }]);
});

it('only rpc: none removes it', () => {
  const plan = applied([OWN, TOKEN], 'none');
  expect(written(plan)).toMatchObject([{ rpc: undefined }]);
  expect(planText(plan)).toMatch(/^alpha, beta, gamma +STOP WATCHING for a second signer of main-1$/m);
  expect(applied(undefined, 'none')).toMatchObject({ steps: [], refusals: [], notes: [] });
  expect(planText(applied([OWN], [PUBLIC]))).not.toContain('STOP WATCHING');
  expect(written(applied([OWN], [PUBLIC]))).toMatchObject([{ rpc: [PUBLIC] }]);
});

it.each([{ keyFile: 'side.json' }, { keyOf: 'main-1' }, { key: 'generate' as const }])(
  'a new chain needs rpc or rpc: none: %j',
  (key) => {
    const chains = (rpc: Rpc): Wanted['chains'] => [{ chainId: 'main-1' }, { chainId: 'side-1', ...key, rpc }];
    for (const rpc of [undefined, []])
      expect(refusal(planned({}, { chains: chains(rpc) }))).toMatch(/^The new chain side-1 needs rpc.*rpc: none/);
    for (const rpc of [[OWN], 'none' as const])
      expect(kinds(planned({}, { chains: chains(rpc) }))).toContain('settings');
    const own = WANTED.cosigners.map((entry) => ({ ...entry, chains: { 'side-1': { rpc: [OWN] } } }));
    expect(planned({}, { chains: chains(undefined), cosigners: own }).refusals).toEqual([]);
    const cosigners = own.with(1, { ...entryOf('beta'), chains: { 'side-1': { rpc: [] } } });
    expect(refusal(planned({}, { chains: chains(undefined), cosigners }))).toContain('needs rpc for beta');
  },
);

it('so does each chain of a new cluster, and no chain that is there', () => {
  const file = { pin: { file: 'lab.ca.pem', ca: undefined }, chains: [{ chainId: 'main-1', keyFile: 'main.json' }] };
  expect(refusal(planned({ alpha: EMPTY, beta: EMPTY, gamma: EMPTY }, file))).toContain('main-1 needs rpc');
  expect(applied(undefined, undefined)).toMatchObject({ steps: [], refusals: [], notes: [] });
});

it('a URL with a path stays on the machines, and the plan does not show the path', () => {
  const plan = applied([OWN, TOKEN], [PUBLIC]);
  expect(written(plan)).toMatchObject([{ rpc: [PUBLIC, TOKEN] }]);
  expect(planText(plan)).toContain('https://provider.example');
  expect(planText(plan)).not.toContain('TOKEN');
  expect(kinds(applied([PUBLIC, TOKEN], [PUBLIC]))).toEqual([]);
});

it('a path that is typed into the file is applied once, and can be corrected', () => {
  const [typo, right] = [`${PUBLIC}/cosmohub`, `${PUBLIC}/cosmoshub`];
  expect(written(applied([typo, TOKEN], [right]))).toMatchObject([{ rpc: [right, TOKEN] }]);
  expect(kinds(applied([right, TOKEN], [right]))).toEqual([]);
  expect(applied([right], [right])).toMatchObject({ steps: [], notes: [] });
});

it('the file takes none and a path, and still names the fault in a list', () => {
  const { cluster, threshold, cosigners } = WANTED;
  const parse = (rpc: unknown) => () =>
    parseWritten(
      clusterSchema,
      JSON.stringify({ cluster, threshold, cosigners, chains: [{ chainId: 'a', rpc }] }),
      'f',
    );
  expect(parse('none')).not.toThrow();
  expect(parse([`${PUBLIC}/cosmoshub`])).not.toThrow();
  expect(parse('non')).toThrow(/list of URLs.*none/);
  expect(parse(['node.example'])).toThrow('must begin with http://');
  expect(parse([OWN, OWN])).toThrow('twice');
  expect(parse([{ url: OWN, cafile: 'x' }])).toThrow('caFile');
  expect(parse([`${PUBLIC}?token=1`])).toThrow('holds no secrets');
});
