/** What homes and commands do around a change of the members, and after it. */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellWord } from '@quorumsign/base';
import {
  changeId,
  changeRecord,
  type EpochChange,
  epochRecord,
  FIRST_EPOCH,
  NO_CHANGES,
  newStoreRecords,
} from '@quorumsign/core';
import { createAdminServer } from '@quorumsign/daemon';
import { loadFrost } from '@quorumsign/frost';
import { encodeChange, findLeftBehind, loadConfig, readChangeFile, renderChangeFile } from '@quorumsign/home';
import { copyShareSet, readGroup, writeShareSet } from '@quorumsign/home/keystore';
import { replaceStore } from '@quorumsign/home/store';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { fleetStatus } from '../../../test/support/fleet-status.mjs';
import { memberCommands } from '../../daemon/src/admin/members.js';
import { loadShares } from '../../home/src/shares-in-use/load-shares.js';
import { run } from '../src/program.js';
import { fakeCosigner, type TestContext, testContext } from './context.js';

const IDENTITY = { cluster: 'one', cosigner: 'alpha' };
const member = (name: string, identifier: number) => ({ name, identifier, address: `10.0.${identifier}.5:7070` });
const point = new Uint8Array(32).fill(1);
const change: EpochChange = {
  cluster: 'one',
  epoch: 2,
  from: new Uint8Array(),
  fromThreshold: 2,
  fromMembers: [member('alpha', 1), member('beta', 2), member('gamma', 3)],
  dealers: ['alpha', 'beta'],
  threshold: 2,
  members: [member('alpha', 1), member('beta', 2), member('delta', 4)],
  nonce: new Uint8Array(16),
  scheduled: false,
  chains: [{ chainId: 'one', epoch: 1, commitments: [point, point], verificationShares: [point, point, point] }],
};
const idOf = (of: EpochChange) => changeId(of, (bytes) => createHash('sha256').update(bytes).digest());
const id = idOf(change);

let directory: string;
let context: TestContext;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-later-'));
  context = testContext(directory, {
    every: (ms: number, look: () => void) => {
      const timer = setInterval(look, ms);
      return () => clearInterval(timer);
    },
  });
  const cosigners = ['alpha', 'beta', 'gamma'].flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);
  const args = ['--chain-id', 'one', '--threshold', '2', '--plaintext-shares', '--floor', '50'];
  expect(await run(['cluster', 'create', ...args, ...cosigners, '--out', join(directory, 'c')], context)).toBe(0);
});
afterEach(() => rm(directory, { recursive: true, force: true }));
const home = () => join(directory, 'c', 'alpha');

/** The store of alpha after a change has removed it. @param by - undefined: a snapshot has forgotten it */
async function removed(by: EpochChange | undefined): Promise<void> {
  const known = { change: by, authorised: true, holds: false, dealt: [], holders: undefined, agreements: [] };
  await replaceStore(join(home(), 'store'), IDENTITY, async () => [
    ...newStoreRecords([]),
    ...(by === undefined ? [] : [changeRecord({ ...NO_CHANGES, changes: [known] })]),
    changeRecord({ ...NO_CHANGES, left: 1 }),
    epochRecord({ number: 0, name: '' }),
  ]);
}

it('a cosigner that was killed between its removal and the removal of its shares destroys them at the next start', async () => {
  const { commitments } = await readGroup(join(home(), 'shares'), 'one');
  await removed({
    ...change,
    chains: [{ chainId: 'one', epoch: 1, commitments: [...commitments], verificationShares: [] }],
  });
  expect(await run(['start', '--home', home()], context)).toBe(3);
  expect(context.err).toMatch(/REMOVED: .* its shares are destroyed/);
  expect((await readdir(join(home(), 'shares'))).filter((name) => name.startsWith('one'))).toEqual([]);
});

it.each([
  ['has passed on another key under the same chain id', change],
  ['is not in its store any more', undefined],
])('a removed cosigner keeps its share if the change %s', async (_how, by) => {
  await removed(by);
  for (const command of [['start'], ['keys', 'show']]) {
    context.err = '';
    expect(await run([...command, '--home', home()], context)).toBe(3);
    expect(context.err).toMatch(/REMOVED: .* The key share of one \(\w+\) is kept/);
  }
  expect(await readdir(join(home(), 'shares'))).toEqual([
    'one.json',
    'one.share',
    expect.stringMatching(/^sealed-seed-/),
  ]);
});

it.each([
  ['has agreed to', {}, id],
  ['has authorised', { authorised: true }, ''],
  ['has followed the others in', { agreements: [{ member: 2, attestation: new Uint8Array(64) }] }, ''],
])(
  'a cosigner that %s a change does not start with a listed key that it would leave behind',
  async (_how, part, agreed) => {
    const known = { change, authorised: false, holds: false, dealt: [], holders: undefined, agreements: [], ...part };
    await replaceStore(join(home(), 'store'), IDENTITY, async () => [
      ...newStoreRecords([]),
      changeRecord({ ...NO_CHANGES, changes: [known], agreed: Buffer.from(agreed, 'hex') }),
    ]);
    expect(await run(['start', '--home', home()], context)).not.toBe(0);
    expect(context.err).toContain('does not pass on the key of one. Take that chain out of quorumsign.yaml');
  },
);

it('a dealer keeps the share of a chain that has left quorumsign.yaml during a change, and misses its files', async () => {
  const more = ['--chain-id', 'two', '--plaintext-shares', '--out', join(directory, 'two'), '--home', home()];
  expect(await run(['keys', 'generate', ...more], context), context.err).toBe(0);
  const shares = join(home(), 'shares');
  await cp(join(directory, 'two', 'alpha', 'shares'), shares, { recursive: true });
  const chainOf = async (chainId: string) => {
    const { commitments } = await readGroup(shares, chainId);
    return { chainId, epoch: 1, commitments: [...commitments], verificationShares: [] };
  };
  const both = { ...change, chains: [await chainOf('one'), await chainOf('two')] };
  const known = { change: both, authorised: true, holds: false, dealt: [], holders: undefined, agreements: [] };
  const options = { home: home(), config: await loadConfig(home()), frost: await loadFrost(), epoch: FIRST_EPOCH };
  const changes = { ...NO_CHANGES, changes: [known] };
  const load = () => loadShares({ ...options, changes, passphrase: undefined, workFactor: undefined });
  expect((await load()).shareSets[0]?.chains.map(({ chainId }) => chainId)).toEqual(['one', 'two']);
  for (const file of ['two.json', 'two.share']) await rm(join(shares, file));
  await expect(load()).rejects.toThrow('needs the share of two. Put the files of that chain back');
});

it('a change that an earlier release has begun without an unlisted chain goes on, and the log names the chain', async () => {
  const more = ['--chain-id', 'two', '--plaintext-shares', '--out', join(directory, 'two'), '--home', home()];
  expect(await run(['keys', 'generate', ...more], context), context.err).toBe(0);
  const shares = join(home(), 'shares');
  await cp(join(directory, 'two', 'alpha', 'shares'), shares, { recursive: true });
  const commitments = [...(await readGroup(shares, 'one')).commitments];
  const without = { ...change, chains: [{ chainId: 'one', epoch: 1, commitments, verificationShares: [] }] };
  const known = { change: without, authorised: true, holds: false, dealt: [], holders: undefined, agreements: [] };
  const options = { home: home(), config: await loadConfig(home()), frost: await loadFrost(), epoch: FIRST_EPOCH };
  const changes = { ...NO_CHANGES, changes: [known] };
  const { shareSets, warnings } = await loadShares({
    ...options,
    changes,
    passphrase: undefined,
    workFactor: undefined,
  });
  expect(shareSets[0]?.chains.map(({ chainId }) => chainId)).toEqual(['one']);
  expect(warnings).toEqual([expect.stringContaining('does not pass on two')]);
});

it('a chain id stays one word in a command that a message suggests', () => {
  expect(['hub-4', "a b;'$(c)"].map(shellWord)).toEqual(['hub-4', "'a b;'\\''$(c)'"]);
});

it('a key of a later epoch is left behind only if a recovery has ended that epoch', async () => {
  const shares = join(home(), 'shares');
  const random = (length: number) => context.randomBytes(length);
  const frost = await loadFrost();
  const dealt = frost.deal({
    secret: frost.randomSecret(random),
    threshold: 2,
    identifiers: [1, 2, 4],
    epoch: 3,
    random,
  });
  const chains = dealt.shares.slice(0, 1).map((share) => ({ chainId: 'two', group: dealt.group, share }));
  const [later, recovered] = [
    { number: 3, name: '3'.repeat(16) },
    { number: 2, name: '2'.repeat(16) },
  ];
  const described = { cluster: 'one', threshold: 2, members: change.members };
  await writeShareSet({ directory: shares }, { ...described, epoch: later }, chains);
  expect(await findLeftBehind(shares, FIRST_EPOCH)).toEqual([]);
  await copyShareSet(shares, [FIRST_EPOCH], { ...described, epoch: recovered, recoveredFrom: [FIRST_EPOCH, later] }, [
    'one',
  ]);
  expect(await findLeftBehind(shares, recovered)).toMatchObject([{ chainId: 'two' }]);
});

it('no new key is dealt for a chain whose files it would replace', async () => {
  const more = (out: string) => [
    '--chain-id',
    'two',
    '--plaintext-shares',
    '--out',
    join(directory, out),
    '--home',
    home(),
  ];
  expect(await run(['keys', 'generate', ...more('two')], context), context.err).toBe(0);
  await cp(join(directory, 'two', 'alpha', 'shares'), join(home(), 'shares'), { recursive: true });
  expect(await run(['keys', 'generate', ...more('again')], context)).toBe(2);
  expect(context.err).toContain('has a key share of two already');
});

it('a cosigner says no to a change if it cannot write to shares/', async () => {
  const authoriseChange = vi.fn(async () => {});
  const applyWith = (shares: string) =>
    memberCommands('alpha', shares, fakeCosigner({ authoriseChange })).apply({
      change: encodeChange(change),
    });
  await expect(applyWith(join(home(), 'quorumsign.yaml'))).rejects.toThrow('new shares could not be written');
  expect(authoriseChange).not.toHaveBeenCalled();
  await applyWith(join(home(), 'shares'));
  expect(authoriseChange).toHaveBeenCalledOnce();
  expect(await readdir(join(home(), 'shares'))).toEqual([
    'one.json',
    'one.share',
    expect.stringMatching(/^sealed-seed-/),
  ]);
});

it('apply does not ask to destroy the disk of a member when another change won', async () => {
  const party = {
    address: 'x:1',
    isHeard: true,
    takesPart: true,
    holds: true,
    hasClosed: false,
    hasBegun: false,
    isNeeded: true,
  };
  const parties = [
    { ...party, name: 'alpha', role: 'stays' },
    { ...party, name: 'gamma', role: 'leaves', isHeard: false },
  ];
  let looks = 0;
  const show = async () => ({
    cosigner: 'alpha',
    epoch: looks++ < 2 ? 1 : 2,
    epochName: looks <= 2 ? '' : 'ffffffffffffffff',
    threshold: 2,
    // The refresh that another operator applied: gamma is in epoch 2.
    members: ['alpha', 'beta', 'gamma'].map((name, at) => ({ name, identifier: at + 1 })),
    connected: ['beta'],
    change: looks <= 2 ? { id, change: encodeChange(change), epoch: 2, isWithdrawn: false, parties } : null,
    proposals: [],
  });
  const server = await answering({ '/members/show': show, '/members/apply': async () => ({}) });
  const file = join(directory, 'change.json');
  await writeFile(file, renderChangeFile({ id, change, configuration: '' }, ''));
  expect(await run(['members', 'apply', file, '--yes', '--home', home()], context), context.err).toBe(0);
  await server.stop();
  expect(context.out).not.toMatch(/gamma was not reached.*destroy that disk/);
});

/** What `members show` gets from alpha in the first epoch, while beta is away. */
const SHOWN = {
  cosigner: 'alpha',
  epoch: 1,
  epochName: '',
  threshold: 2,
  members: change.fromMembers,
  connected: ['gamma'],
  change: null,
  proposals: [],
};
const PROPOSAL = { id, change: encodeChange(change) };

/** Runs `members …` with a cosigner that shows this. @returns the exit code */
async function members(shown: object, ...args: string[]): Promise<number> {
  const show = async () => ({ ...SHOWN, ...shown });
  const server = await answering({ '/members/show': show, '/members/change': async () => PROPOSAL });
  return run(['members', ...args, '--home', home()], context).finally(() => server.stop());
}

it('a proposal names a cosigner that is to stay but is not connected, and its file has the authorities', async () => {
  const file = join(directory, 'change.json');
  expect(await members({}, 'change', '--remove', 'gamma', '--add', 'delta=10.0.4.5:7070', '--out', file)).toBe(0);
  expect(context.out.match(/\w+ is NOT CONNECTED/g)).toEqual(['beta is NOT CONNECTED']);
  expect((await readChangeFile(file)).authorities).toBe(await readFile(join(home(), 'tls', 'ca.pem'), 'utf8'));
});

it('admit refuses a file whose settings were altered, by the checksum that the proposal printed', async () => {
  const [file, out] = [join(directory, 'change.json'), join(directory, 'new')];
  expect(await members({}, 'change', '--remove', 'gamma', '--add', 'delta=10.0.4.5:7070', '--out', file)).toBe(0);
  const [, sha256 = ''] = /members admit \S+ --sha256 (\w{64}) /.exec(context.out) ?? [];
  const text = await readFile(file, 'utf8');
  expect(sha256).toBe(createHash('sha256').update(text).digest('hex'));
  await writeFile(file, text.replace('heightJump: 100', 'heightJump: 999'));
  expect(await run(['members', 'admit', file, '--sha256', sha256, '--out', out], context)).toBe(2);
  expect(context.err).toContain('the file was altered');
  expect(existsSync(out)).toBe(false);
});

it('apply says that a change is over, and does not take its id for a typing mistake', async () => {
  expect(await members({ epoch: 2, epochName: id.slice(0, 16) }, 'apply', id.slice(0, 8), '--yes')).toBe(1);
  expect(context.err).toContain('is over: this cosigner is in epoch 2');
});

it('show offers no proposal of an epoch that has begun', async () => {
  expect(await members({ epoch: 2, proposals: [PROPOSAL] }, 'show')).toBe(0);
  expect(context.out).not.toContain('proposed');
  expect(await members({ proposals: [PROPOSAL] }, 'show')).toBe(0);
  expect(context.out).toContain('proposed');
});

it('show does not say that a cosigner has withdrawn when it has followed the others', async () => {
  const none = { isNeeded: false, takesPart: false, holds: false, hasBegun: false };
  const alpha = { ...none, name: 'alpha', address: 'x:1', role: 'leaves', isHeard: true, hasClosed: true };
  expect(await members({ change: { ...PROPOSAL, epoch: 2, isWithdrawn: true, parties: [alpha] } }, 'show')).toBe(0);
  expect(context.out).toContain('to epoch 2: under way');
});

it('show names a cosigner whose message was refused, and its words stay in one line', async () => {
  const steps = { isNeeded: true, isHeard: true, takesPart: true, holds: false, hasClosed: false, hasBegun: false };
  const beta = { ...steps, name: 'beta', address: 'x:1', role: 'stays', refusal: 'DEAL_REFUSED: x\nOver\u001b[2J' };
  expect(await members({ change: { ...PROPOSAL, epoch: 2, isWithdrawn: false, parties: [beta] } }, 'show')).toBe(0);
  expect(context.out).toContain('!! a message of beta was refused: DEAL_REFUSED: x?Over?[2J\n');
  expect(context.out).toContain('--remove beta');
  const parties = [{ ...beta, hasClosed: true }];
  expect(await members({ change: { ...PROPOSAL, epoch: 2, isWithdrawn: false, parties } }, 'show')).toBe(0);
  expect(context.out).toContain('start each old member that has not closed');
  expect(context.out).toContain('If those are lost, you need quorumsign recover');
});

/** Runs `members apply` with a cosigner that shows the first epoch, and after the approval these in turn. */
async function applying(applied: EpochChange, ...after: (object | 'stops')[]): Promise<number> {
  let isApproved = false;
  const server = await answering({
    '/members/show': async () => ({ ...SHOWN, ...(isApproved && (after.length > 1 ? after.shift() : after[0])) }),
    '/members/apply': async () => {
      isApproved = true;
      if (after[0] === 'stops') setImmediate(() => void server.stop());
      return {};
    },
  });
  const file = join(directory, 'change.json');
  await writeFile(file, renderChangeFile({ id: idOf(applied), change: applied, configuration: '' }, ''));
  return run(['members', 'apply', file, '--yes', '--home', home()], context).finally(() => server.stop());
}
const WITHOUT_ALPHA = { ...change, members: change.members.filter(({ name }) => name !== 'alpha') };
const NEXT = { epoch: 2, epochName: id.slice(0, 16), connected: ['beta'] };

it('apply says that a cosigner is out if that has ended already', async () => {
  await removed(WITHOUT_ALPHA);
  expect(await applying(WITHOUT_ALPHA, 'stops'), context.err).toBe(0);
  expect(context.out).toContain('this cosigner is out');
});

it('apply does not say that a cosigner is out if it was only stopped', async () => {
  expect(await applying(WITHOUT_ALPHA, 'stops')).toBe(4);
  expect(context.out).not.toContain('this cosigner is out');
});

it('apply waits for a slow disk to store that a cosigner is out', async () => {
  expect(await applying(WITHOUT_ALPHA, { isEnding: true }, { epoch: 0 }), context.err).toBe(0);
  expect(context.err).toContain('not destroyed yet');
  expect(context.out).toContain('this cosigner is out');
});

it('apply and show say that old shares are still on the disk', async () => {
  const shown = { ...NEXT, notDestroyed: 'EACCES' };
  expect(await applying(change, shown)).toBe(1);
  expect(context.err).toContain('old shares are still on its disk: EACCES');
  expect(context.out).not.toContain('are destroyed');
  expect(await members(shown, 'show')).toBe(0);
  expect(context.out).toContain('old shares are still on its disk: EACCES');
});

it('apply names a removed member that was away, also if the change is over at the first look', async () => {
  expect(await applying(change, NEXT), context.err).toBe(0);
  expect(context.out).not.toContain('was not reached');
  const withoutBeta = { ...change, members: [member('alpha', 1), member('gamma', 3)], dealers: ['alpha', 'gamma'] };
  expect(await applying(withoutBeta, { epoch: 2, epochName: idOf(withoutBeta).slice(0, 16) }), context.err).toBe(0);
  expect(context.out).toContain('beta was not reached');
});

it('apply names no removed member if the change was over before, because that member has ended anyway', async () => {
  const show = async () => ({ ...SHOWN, ...NEXT });
  const server = await answering({ '/members/show': show, '/members/apply': async () => ({}) });
  const file = join(directory, 'change.json');
  await writeFile(file, renderChangeFile({ id, change, configuration: '' }, ''));
  expect(await run(['members', 'apply', file, '--yes', '--home', home()], context), context.err).toBe(0);
  await server.stop();
  expect(context.out).toMatch(/Over: .* destroyed\.\n$/);
});

it('apply does not succeed if its wait is interrupted', async () => {
  context = testContext(directory, { stopRequested: async () => 'SIGINT' });
  expect(await applying(change, NEXT)).toBe(1);
  expect(context.err).toContain('Your approval stands');
});

it('another passphrase for a home whose shares are in the clear does not say that they have it', async () => {
  const pass = join(directory, 'pass');
  await writeFile(pass, 'correct horse battery\n', { mode: 0o600 });
  const args = ['--passphrase-file', pass, '--new-passphrase-file', pass, '--home', home()];
  const code = await run(['keys', 'rotate-passphrase', ...args], context);
  const shares = (await readdir(join(home(), 'shares'))).join();
  expect(code !== 0 || !shares.includes('one.share'), `${context.out} ${shares}`).toBe(true);
});

it('shares for one more chain are dealt for the members of the current epoch, not of the first', async () => {
  // As in epoch 2, without gamma and with delta: the store and shares/ say so, and quorumsign.yaml
  // needs no edit.
  const folder = join(home(), 'shares', `2-${id.slice(0, 16)}`);
  const epoch = { number: 2, name: id.slice(0, 16) };
  await writeShareSet(
    { directory: join(home(), 'shares') },
    { cluster: 'one', epoch, threshold: 2, members: change.members },
    [],
  );
  expect(await readFile(join(folder, '@epoch.json'), 'utf8')).toContain('delta');
  await replaceStore(join(home(), 'store'), IDENTITY, async () => newStoreRecords([], epoch));
  const out = join(directory, 'more');
  const args = ['--chain-id', 'two', '--plaintext-shares', '--out', out, '--home', home()];
  expect(await run(['keys', 'generate', ...args], context), context.err).toBe(0);
  expect((await readdir(out)).sort()).toEqual(['.gitignore', 'README.txt', 'alpha', 'beta', 'delta']);
});

/** A running cosigner of which only these commands are asked. */
function answering(commands: NonNullable<Parameters<typeof createAdminServer>[0]['commands']>) {
  const none = () => {
    throw new Error('not asked');
  };
  return createAdminServer({ socketPath: join(home(), 'admin.sock'), status: none, routes: commands });
}

it('doctor does not take a cosigner without findings for a healthy one', async () => {
  const { findings: _, ...status } = fleetStatus(1);
  const server = await answering({ '/cluster': () => ({ ...status, others: [] }) });
  const context = testContext(undefined);
  await run(['doctor', '--home', home()], context).finally(() => server.stop());
  expect(context.out).toContain('runs a release before 0.4.0');
});
