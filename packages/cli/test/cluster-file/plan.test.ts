// Each guard of the planner by itself, on machines that are only data.

import { describe, expect, it } from 'vitest';
import { stopBySeconds } from '../../src/cluster-file/plan/quorum.js';
import { firstSettings } from '../../src/cluster-file/plan/settings.js';
import type { Seen } from '../../src/cluster-file/plan/types.js';
import {
  allKinds,
  BACKUP_KEY,
  CA,
  EMPTY,
  EPOCH,
  entryOf,
  KEY,
  kinds,
  listing,
  MAIN,
  machine,
  NAMES,
  planned,
  refusal,
  SIDE,
  STOPPED,
  type Status,
  status,
  WANTED,
  written,
} from './planned.js';

it('a cluster that is as the file says gets no step', () => {
  expect(planned({})).toMatchObject({ steps: [], refusals: [], later: [] });
});

it('the plan says when the offline directory has no key, and goes on', () => {
  const note = expect.stringContaining('Neither the CA nor a backup key is in');
  expect(planned({}, { caKey: undefined })).toMatchObject({ refusals: [], later: [], notes: [note] });
  expect(planned({}).notes).toEqual([]);
});

it('the plan names each node that the file would drop, once', () => {
  const nodes = ['tcp://old.example:1', 'tcp://relay.example:2'].map((address) => ({ address }));
  const machines = Object.fromEntries(NAMES.map((name) => [name, listing(name, { chainId: 'main-1', nodes })]));
  const notesFor = (wanted) =>
    planned(machines, { chains: [{ ...MAIN, nodes: wanted }] }).notes.filter((note) => note.includes('tcp:'));
  expect(notesFor([nodes[0]])).toEqual([expect.stringContaining('tcp://relay.example:2')]);
  expect(notesFor([...nodes, { address: 'tcp://new.example:3' }])).toEqual([]);
});

describe('standby and floors', () => {
  const HELD = [
    { chainId: 'main-1', floor: '50' },
    { chainId: 'main-1', standBy: true },
  ];

  it.each([{ keyFile: 'side.json' }, { keyOf: 'main-1' }])(
    'a chain with %j begins in standby, or is refused',
    (key) => {
      const file = { chains: [MAIN, { chainId: 'side-1', rpc: 'none' as const, ...key }] };
      expect(written(planned({}, file))?.[1]?.standBy).toBe(true);
      const beta = listing('beta', { chainId: 'main-1' }, { chainId: 'side-1', key: 'generate' });
      expect(refusal(planned({ beta }, file))).toContain('would not begin in standby');
    },
  );

  it('the entry of a generated key comes back in standby, and only a key that is still to be made needs none', () => {
    const wanted = { ...WANTED, chains: [{ chainId: 'side-1', key: 'generate' as const, rpc: 'none' as const }] };
    const standBy = (keyed: string[]) =>
      firstSettings(wanted, entryOf('alpha'), keyed).chains.map((each) => each.standBy);
    expect([standBy(['side-1']), standBy([])]).toEqual([[true], [undefined]]);
  });

  it.each(HELD)('new settings keep %j', (held) => {
    const chains = [{ ...MAIN, limits: { roundMax: 500 } }];
    expect(written(planned({ alpha: listing('alpha', held) }, { chains }))).toMatchObject([held]);
  });

  it.each(HELD)('a newcomer gets %j', (held) => {
    const cosigners = WANTED.cosigners.with(2, { ...entryOf('delta'), replaces: 'gamma' });
    expect(written(planned({ alpha: listing('alpha', held), delta: EMPTY }, { cosigners }))).toMatchObject([held]);
  });

  it('no start makes a chain be signed again', () => {
    expect(kinds(planned({ alpha: STOPPED }))).toEqual(['start']);
    expect(kinds(planned({ alpha: STOPPED, beta: STOPPED }))).toEqual([]);
    const alpha = { ...STOPPED, held: ['main-1'] };
    expect(kinds(planned({ alpha, beta: STOPPED }))).toEqual(['start']);
    const second = { chainId: 'main-2', keyOf: 'main-1' };
    const both = { ...alpha, ...listing('alpha', { chainId: 'main-1' }, second) };
    expect(kinds(planned({ alpha: both, beta: STOPPED }, { chains: [MAIN, second] }))).not.toContain('start');
  });
});

describe('key shares', () => {
  it('the last ones stay', () => {
    const cosigners = WANTED.cosigners.slice(0, 2);
    expect(refusal(planned({}, { cosigners }))).toContain('has the member gamma');
    expect(refusal(planned({ beta: EMPTY }, { cosigners, remove: { cosigners: ['gamma'] } }))).toContain(
      'Fewer than 2',
    );
    expect(refusal(planned({}, { chains: SIDE.chains.slice(1) }))).toContain('has the chain "main-1"');
    expect(refusal(planned({ beta: { ...EMPTY, hasShares: true } }))).toContain('has lost its store');
    expect(refusal(planned({ beta: EMPTY }))).toContain('the others are connected with beta');
    expect(refusal(planned({ alpha: EMPTY, beta: EMPTY, gamma: EMPTY }))).toContain('was made before');
  });

  it('a key is not split again while one member has a share, or might have', () => {
    expect(kinds(planned({ alpha: { keys: [] }, beta: { keys: [] } }))).toEqual([]);
    expect(kinds(planned({}, SIDE, ['alpha', 'beta']))).toEqual([]);
  });

  it.each<[Partial<Status>, string]>([
    [{ ready: false }, 'beta to be ready'],
    [{ peers: [] }, 'beta to connect with alpha'],
  ])('beside a cosigner with %j a split waits for %s', (more, waitsFor) => {
    expect(planned({ beta: status('beta', more) }, SIDE).steps[0]).toMatchObject({ kind: 'deal', waitsFor });
  });

  it('no key is split for an epoch that a member has left', () => {
    const { steps } = planned({ gamma: { epoch: { ...EPOCH, number: 2, name: 'ab' } } }, SIDE);
    expect(steps[0]).toMatchObject({ kind: 'deal', epoch: { number: 2 }, waitsFor: 'alpha to reach epoch 2' });
  });

  it('two dealings never mix', () => {
    const delivered = (dealing: string) => ({ isAccepted: false, epoch: EPOCH, ca: CA, keys: [{ ...KEY, dealing }] });
    for (const beta of [{ keys: [] }, EMPTY]) {
      expect(kinds(planned({ beta: { ...beta, delivery: delivered('first') } }))).toContain('accept');
      expect(kinds(planned({ beta: { ...beta, delivery: delivered('other') } }))).not.toContain('accept');
    }
    expect(refusal(planned({ beta: { keys: delivered('other').keys } }))).toContain('do not fit together');
  });
});

describe('a restart', () => {
  const alpha = { needs: 'restart' } as const;

  it.each<[Partial<Status>, string | undefined]>([
    [{}, undefined],
    [{ ready: false }, 'beta is not ready'],
    [{ peers: [{ name: 'gamma', connected: false }] }, 'gamma is not connected with beta'],
    [{ chains: [{ chainId: 'main-1', address: null }] }, 'beta lacks'],
    [{ chains: [{ chainId: 'main-1', address: KEY.address, pause: { cause: 'standby' } }] }, 'beta holds it'],
  ])('beside a cosigner with %j waits for %s', (more, cause) => {
    const waitsFor = cause && expect.stringContaining(cause);
    expect(planned({ alpha, beta: status('beta', more) }).steps[0]).toMatchObject({ kind: 'restart', waitsFor });
  });

  it('is put off if another cosigner is silent, or has just gone', () => {
    for (const more of [{ others: [] }, { peers: [{ name: 'beta', connected: true }] }])
      expect(kinds(planned({ alpha: { ...alpha, ...status('alpha', more) } }, {}, ['alpha']))).toEqual([]);
  });

  it("of one machine alone waits for that one's turn", () => {
    const first = (seconds: number) =>
      planned({ alpha: { ...machine('alpha', seconds), ...alpha } }, {}, ['alpha']).steps[0];
    expect(first(199)).toMatchObject({ waitsFor: undefined, stopBySeconds: 220 });
    expect(first(200)?.waitsFor).toContain('the turn of alpha');
    const turns = [0, 60, 120].map((seconds) => NAMES.filter((name) => stopBySeconds(machine(name, seconds))));
    expect(turns).toEqual([['alpha'], ['beta'], ['gamma']]);
  });
});

describe('a removed chain', () => {
  const remove = { chains: ['side-1'] };

  it('goes while an upgrade waits', () => {
    const alpha = {
      ...listing('alpha', { chainId: 'main-1' }, { chainId: 'side-1' }),
      ...status('alpha', { others: [] }),
    };
    const found = planned({ alpha }, { remove, release: 'quorumsign-2.0.0-linux-x64.tar.gz' }, ['alpha']);
    expect([kinds(found), written(found)]).toEqual([['settings'], [{ chainId: 'main-1' }]]);
  });

  it('is named while a cosigner signs it, whatever its file says', () => {
    const beta = status('beta', { chains: [{ chainId: 'side-1', address: KEY.address }] });
    expect(planned({ beta }, { remove }).later.join()).toContain('beta STILL SIGNS side-1');
  });
});

it.each<[string, Partial<Seen>]>([
  ['are one machine', { probe: machine('alpha').probe }],
  ['are one machine', { homeKey: 'of alpha' }],
  ['has the home of gamma', listing('gamma', { chainId: 'main-1' })],
  ['in the cluster "other"', { settings: { ...listing('beta', { chainId: 'main-1' }).settings, cluster: 'other' } }],
  ['of another cluster', { ca: CA.replace('a', 'b') }],
  ['report different members', { epoch: { ...EPOCH, threshold: 3 } }],
  ['has release 1.1.0', status('beta', { version: '1.1.0' })],
])('a machine is refused with %j', (text, beta) => {
  const release = 'quorumsign-1.0.0-linux-x64.tar.gz';
  expect(refusal(planned({ alpha: { homeKey: 'of alpha' }, beta }, { release }))).toContain(text);
});

it('a new cluster needs every machine, and no trace of an earlier one', () => {
  const [empty, pin] = [
    { alpha: EMPTY, beta: EMPTY, gamma: EMPTY },
    { file: 'lab.ca.pem', ca: undefined },
  ];
  expect(kinds(planned(empty, { pin }))).toContain('deal');
  expect(refusal(planned(empty, { pin }, ['alpha', 'beta']))).toContain('needs every machine');
  const fetched = [{ cosigner: 'alpha', content: 'old' }];
  expect(refusal(planned(empty, { pin, backups: 'backups', fetched }))).toContain('was made before');
});

it.each([
  ['alpha', 'new', []],
  ['alpha', 'old', ['backup']],
  ['beta', 'new', ['backup']],
])('a backup of %s with %s content leaves alpha the steps %j', (cosigner, content, steps) => {
  const settings = { ...listing('alpha', { chainId: 'main-1' }).settings, keys: { backup: [BACKUP_KEY] } };
  const file = { backups: 'backups', fetched: [{ cosigner, content }] };
  expect(allKinds(planned({ alpha: { settings, backup: 'new' } }, file, ['alpha']))).toEqual(steps);
});

it.each([
  [{}, 0],
  [{ pause: { cause: 'standby' } }, 1],
  [{ onChain: { active: false } }, 1],
])('another key in keyFile of a chain with %j leaves %i job for later', (more, count) => {
  const alpha = {
    ...status('alpha', { chains: [{ chainId: 'main-1', address: KEY.address, ...more }] }),
    needs: 'reload',
  } as const;
  const found = planned({ alpha }, { addresses: new Map([['main-1', 'C'.repeat(40)]]) }, ['alpha']);
  expect([found.later.length, found.otherKeys, kinds(found)]).toEqual([count, ['main-1'], ['settings']]);
});

it('advice to delete, obeyed wherever it is printed, leaves t shares', () => {
  const side = { keyId: 'side-1', address: 'B'.repeat(40), dealing: 'second' };
  const states: Partial<Seen>[] = [
    ...[[KEY, side], [KEY], [side], []].map((keys) => ({ keys })),
    { keys: [KEY, side], ...STOPPED },
    { ...EMPTY, hasShares: true },
  ];
  const clusters = states.flatMap((alpha) => states.flatMap((beta) => states.map((gamma) => ({ alpha, beta, gamma }))));
  let advised = 0;
  for (const machines of clusters) {
    const lines = [[], ['alpha'], ['beta', 'gamma']]
      .map((only) => planned(machines, SIDE, only))
      .flatMap(({ later, refusals }) => [...later, ...refusals])
      .filter((line) => /empty its|content away/.test(line));
    if (lines.length === 0) continue;
    advised++;
    const homes = Object.entries(machines);
    const kept = homes.filter(([name]) => !lines.some((line) => line.startsWith(name)));
    for (const key of homes.flatMap(([, { keys = [] }]) => keys))
      expect(kept.filter(([, { keys }]) => keys?.includes(key)).length, lines.join('\n')).toBeGreaterThanOrEqual(2);
  }
  expect(advised).toBeGreaterThan(0);
});

it('a home with key shares in the clear gets the setting that its backup key needs', () => {
  const backupKeys = [{ name: 'beta', recipient: BACKUP_KEY, file: 'beta.key', isSealed: true }];
  const beta = { isEncrypted: false, settings: { ...listing('beta', { chainId: 'main-1' }).settings, keys: {} } };
  expect(kinds(planned({ beta }))).toEqual(['backup-key', 'settings']);
  expect(planned({ beta }, { backupKeys }).steps[0]).toMatchObject({
    settings: { keys: { backup: [BACKUP_KEY] }, backup: { required: false } },
  });
});

it("a pod's backup key is named for Helm's values", () => {
  const entry = { name: 'beta', address: 'beta.example:7070', kubectl: { namespace: 'signer' } };
  const settings = { ...listing('beta', { chainId: 'main-1' }).settings, keys: {} };
  const beta = { entry, settings, probe: undefined, backup: 'new' };
  expect(kinds(planned({ beta }))).toEqual(['backup-key']);
  const backupKeys = [{ name: 'beta', recipient: BACKUP_KEY, file: 'beta.key', isSealed: true }];
  expect(planned({ beta }, { backupKeys }).later).toEqual([expect.stringContaining(`{"backup":["${BACKUP_KEY}"]}`)]);
});
