// Each guard of the planner by itself, on machines that are only data.

import { describe, expect, it } from 'vitest';
import type { Settings, Wanted } from '../src/file/schema.js';
import { plan } from '../src/plan/plan.js';
import { firstEpoch } from '../src/plan/refusals.js';
import { emptySettings } from '../src/plan/settings.js';
import { stopBySeconds } from '../src/plan/turns.js';
import type { Plan, Seen } from '../src/plan/types.js';

const NAMES = ['alpha', 'beta', 'gamma'];
const CA = '-----BEGIN CERTIFICATE-----a-----END CERTIFICATE-----';
const KEY = { keyId: 'main-1', address: 'A'.repeat(40), dealing: 'first' };
const MAIN = { chainId: 'main-1', keyFile: 'main.json' };
const entryOf = (name: string) => ({ name, ssh: name, address: `${name}.example:7070` });
const WANTED: Wanted = {
  cluster: 'lab',
  threshold: 2,
  cosigners: NAMES.map(entryOf),
  chains: [MAIN],
  offline: 'offline',
  pin: { file: 'lab.ca.pem', ca: CA },
  hasCaKey: true,
  addresses: new Map([
    ['main-1', KEY.address],
    ['side-1', 'B'.repeat(40)],
  ]),
  backupKeys: [],
  fetched: [],
};
const EPOCH = firstEpoch(WANTED);
const SIDE = { chains: [MAIN, { chainId: 'side-1', keyFile: 'side.json' }] };
const STOPPED = { status: undefined };
const EMPTY = { ...STOPPED, hasStore: false, hasShares: false, epoch: undefined, settings: undefined, keys: [] };
type Status = NonNullable<Seen['status']>;

function status(cosigner: string, more: Partial<Status> = {}): { status: Status } {
  const peers = NAMES.map((name) => ({ name, connected: true }));
  const chains = [{ chainId: 'main-1', address: KEY.address }];
  const own = { cluster: 'lab', cosigner, version: '1.0.0', ready: true, role: 'follower', epoch: 1, peers, chains };
  return { status: { ...own, others: NAMES.map((name) => ({ name, status: own })), ...more } };
}

function listing(name: string, ...chains: Settings['chains']): { settings: Settings } {
  return { settings: { ...emptySettings(WANTED, entryOf(name), EPOCH), chains } };
}

function machine(name: string, seconds = 0): Seen {
  return {
    ...{ name, entry: entryOf(name), ca: CA, epoch: EPOCH, keys: [KEY], held: [], formerMembers: [], proposals: [] },
    ...{ isRead: true, hasStore: true, hasShares: true, isEncrypted: true },
    probe: { id: name, linked: '', seconds, has: { release: true, user: true, files: true } },
    ...listing(name, { chainId: 'main-1' }),
    ...status(name),
  };
}

function planned(machines: Record<string, Partial<Seen>>, file: Partial<Wanted> = {}, only: string[] = []): Plan {
  const wanted = { ...WANTED, ...file };
  const seen = wanted.cosigners.map(({ name }) => ({ ...machine(name), ...machines[name] }));
  return plan(wanted, { seen, away: [], unreadable: [] }, { nowMs: 0, only });
}

const kinds = ({ steps }: Plan) => steps.flatMap(({ kind }) => (kind === 'wait' ? [] : kind));
const written = ({ steps }: Plan) => steps.flatMap((step) => ('settings' in step ? [step.settings.chains] : []))[0];
const refusal = ({ refusals, steps }: Plan) => (steps.length === 0 ? refusals.join() : 'it has steps');

it('a cluster that is as the file says gets no step', () => {
  expect(planned({})).toMatchObject({ steps: [], refusals: [], later: [] });
});

describe('standby and floors', () => {
  const HELD = [
    { chainId: 'main-1', floor: '50' },
    { chainId: 'main-1', standBy: true },
  ];

  it.each([{ keyFile: 'side.json' }, { keyOf: 'main-1' }])(
    'a chain with %j begins in standby, or is refused',
    (key) => {
      const file = { chains: [MAIN, { chainId: 'side-1', ...key }] };
      expect(written(planned({}, file))?.[1]?.standBy).toBe(true);
      const beta = listing('beta', { chainId: 'main-1' }, { chainId: 'side-1', key: 'generate' });
      expect(refusal(planned({ beta }, file))).toContain('would not begin in standby');
    },
  );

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
  const unsigned = '2 cosigners beside alpha to sign main-1';

  it.each<[Partial<Status>, string | undefined]>([
    [{}, undefined],
    [{ ready: false }, 'beta to be ready'],
    [{ peers: [{ name: 'gamma', connected: false }] }, 'beta to connect with gamma'],
    [{ chains: [{ chainId: 'main-1', address: null }] }, unsigned],
    [{ chains: [{ chainId: 'main-1', address: KEY.address, pause: { cause: 'standby' } }] }, unsigned],
  ])('beside a cosigner with %j waits for %s', (more, waitsFor) => {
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
