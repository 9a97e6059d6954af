// The table of `operations.mjs`. Each case begins with the stores that the one before has left.

import { deepEqual, equal, ok } from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { decodeChange, renderChangeFile } from '@quorumsign/home';
import { cutOffPeers } from './firewall.mjs';
import { OWN_ADDRESS } from './hosts.mjs';
import { holdRequests } from './slow-socket.mjs';
import { HOME, NAMES } from './twin.mjs';

/**
 * @typedef {object} Case
 * @property {string} run - the command. `KEY0` stands for the address of the twin's first key
 * @property {string[]} [on] - the homes in which it is typed; alpha unless given
 * @property {Function} [byHand] - if the homes need more than that. It returns the commands that it has started
 * @property {Function} [thenByHand] - what is left to do in the homes when they have ended
 * @property {number} [code] - the exit code of both; 0 unless given
 * @property {RegExp} [says] - both print it
 * @property {object} [leaves] - a part of what each store must then mean. Without it, no store may change
 * @property {string[]} [homes] - those that have a store afterwards
 * @property {Function} [before] - on each twin
 * @property {Function} [after] - on each twin, before the stores are compared
 * @property {string} [mishap] - Ctrl-C, closed or silent
 * @property {Function} [waits] - tells whether the command has come to its wait, where the mishap meets it
 * @property {Function} [stall] - makes it wait. It returns the repairs, which follow the mishap
 * @property {boolean} [isCancelled] - the mishap must end it on the machine
 * @property {boolean} [staysAway] - after the mishap, the machines take no new login either
 * @property {RegExp} [warns] - the command with the file prints it
 */

const MISHAPS = ['Ctrl-C', 'closed', 'silent'];
const NEW_CHAIN = { chainId: 'new-1', key: 'generate' };
const RECOVER = 'recover --destroyed beta --destroyed gamma --began-again side-1 --floor side-1=300 --floor new-1=300';
const side = (meaning) => ({ 'side-1': meaning });
const main = (meaning) => ({ 'main-1': meaning });
const waitsForBlocks = (_twin, printed) => printed.includes('waits for 2 to 20 blocks');

/** @type {Case[]} */
export const CASES = [
  { run: 'status', says: /side-1/ },
  {
    run: 'resume side-1 --floor 10',
    after: (twin) => twin.signs(11),
    leaves: side({ hold: undefined, mark: '11/0/prevote' }),
  },
  { run: 'explain 11 --chain side-1', says: /prevote/ },
  { run: 'history', on: NAMES, says: /side-1/ },
  { run: 'audit verify', says: /entries/ },
  { run: 'state show', says: /main-1 {2}held \(standby\)/ },
  { run: 'certs show', says: /alpha/ },
  { run: 'config check', says: /backup/ },
  { run: 'doctor', says: /main-1/ },
  { run: 'members show', says: /epoch 1/ },
  { run: 'keys show --prefix cosmosvalcons', says: /cosmosvalconspub1/ },
  { run: 'keys pubkey --chain-id main-1', says: /ed25519.PubKey/ },
  { run: 'keys pubkey', code: 2, says: /Give --chain-id/ },
  { run: 'notify test', code: 1, says: /has no receiver/ },
  { run: 'leader show', says: /alpha|beta|gamma/ },
  {
    run: 'leader transfer',
    before: async (twin) => (await twin.statuses())[0].term,
    byHand: async (twin, line) => [twin.start((await twin.statuses())[0].leader, line)],
    after: async (twin, termBefore) => ok((await twin.statuses()).some(({ term }) => term > termBefore)),
  },
  {
    run: 'backup create',
    before: (twin) => rmSync(join(twin.operator.desk, 'backups'), { recursive: true }),
    byHand: (twin, line) => [twin.start('gamma', `${line} --out backups`)],
    says: /gamma-epoch-1/,
  },
  {
    run: 'state allow-jump side-1 --to 900000000',
    on: NAMES,
    before: async (twin) => equal(await twin.vote(900_000_000), 'refused'),
    after: (twin) => twin.signs(900_000_000),
    leaves: side({ mark: '900000000/0/prevote' }),
  },
  {
    run: 'state reset side-1 --reset-number 1 --floor 5',
    before: (twin) => twin.stopNode(),
    after: (twin) => twin.node.start(),
    byHand: (twin, line) => whileStopped(twin, () => line),
    thenByHand: startCosigners,
    leaves: side({ resetNumber: 1 }),
  },
  { run: 'pause other-1', code: 1, says: /other-1/ },
  { run: 'pause side-1', leaves: side({ hold: 'operator' }) },
  {
    run: 'resume side-1 --state state.json',
    before: (twin) => twin.give('state.json', JSON.stringify({ height: '20', round: 0, step: 3 })),
    leaves: side({ hold: undefined, floor: '20/2147483647/precommit' }),
  },
  ...['closed', 'silent'].flatMap((mishap, at) => [
    {
      run: 'pause side-1',
      mishap,
      ...slowPause(),
      warns: /MAY STILL RUN there.*is paused/s,
      leaves: side({ hold: 'operator' }),
    },
    { run: `resume side-1 --floor ${30 + at}`, leaves: side({ hold: undefined }) },
  ]),
  ...MISHAPS.map((mishap) => ({
    run: 'resume main-1',
    mishap,
    waits: waitsForBlocks,
    isCancelled: true,
    warns: /is cancelled there.*Start no other signer.*was not released so far/s,
  })),
  // The control: the same blocks release the chain if nothing meets the command.
  { run: 'resume main-1', waits: waitsForBlocks, leaves: main({ hold: undefined }) },
  {
    run: 'keys add-seed --key side.key',
    on: NAMES,
    before: (twin) => twin.shell(`rm ${HOME}/shares/sealed-seed-${twin.addressOf(0)}.json`),
    says: /needs a new backup/,
    leaves: side({ hasSeed: true }),
  },
  {
    run: 'config reload',
    on: NAMES,
    before: (twin) => {
      twin.editHomes(({ chains }) => chains.push(NEW_CHAIN));
      twin.operator.edit(({ chains }) => chains.push({ ...NEW_CHAIN, rpc: 'none' }));
    },
    says: /new-1/,
  },
  { run: 'keys generate --chain-id new-1', leaves: { 'new-1': { key: 2, hasSeed: false } } },
  {
    run: 'keys next --chain-id side-1',
    byHand: async (twin, line) => {
      await permitNextKey(twin, 'generate');
      return [twin.start('alpha', line)];
    },
    leaves: side({ key: 0, nextKey: 3, switchHeight: null }),
  },
  { run: 'keys remove --chain-id side-1 --address KEY0', code: 1 },
  {
    run: 'keys switch --chain-id side-1 --height 40',
    after: async (twin) => {
      // The first height after a reset is left out.
      await twin.vote(39);
      for (const height of [40, 41]) await twin.signs(height);
    },
    leaves: side({ switchHeight: '40', mark: '41/0/prevote' }),
  },
  {
    run: 'keys remove --chain-id side-1 --address KEY0',
    on: NAMES,
    thenByHand: (twin) => permitNextKey(twin, undefined),
    leaves: side({ key: 3, nextKey: undefined }),
  },
  {
    run: 'members withdraw',
    on: NAMES,
    // The newcomer never comes, so the change stays open.
    before: async (twin) => {
      const { id } = await twin.ask(
        'alpha',
        'members change --add delta=127.0.0.1:7071 --threshold 4 --out change.json',
      );
      for (const name of NAMES) await twin.ask(name, `members apply ${id} --detach`);
    },
    leaves: { epoch: 1, approved: 'withdrawn' },
  },
  { run: 'keys refresh', byHand: refreshByHand, leaves: { epoch: 2, ...side({ key: 3, sharesOf: 2 }) } },
  // The cosigners finish a refresh that all have approved.
  ...MISHAPS.map((mishap, at) => ({
    run: 'keys refresh',
    mishap,
    byHand: refreshByHand,
    stall: (twin) => [cutOffPeers(twin.hosts, twin.machine('gamma'))],
    waits: async (twin, printed) =>
      (twin.label === 'hand' || printed.includes('Waiting for epoch')) &&
      (await twin.stores()).every(({ approved }) => approved.endsWith('open')),
    // With a second login, a command whose next request had not begun would see the refresh to its end.
    ...(mishap === 'silent' && { staysAway: true, warns: /is away.*The refresh is not cancelled/s }),
    leaves: { epoch: 3 + at, approved: '' },
  })),
  ...MISHAPS.map((mishap) => ({
    run: RECOVER,
    mishap,
    before: loseTwoStores,
    byHand: recoverByHand,
    waits: readsChain,
    isCancelled: true,
    warns: /is cancelled there.*The recovery is not finished/s,
    homes: ['alpha'],
    after: (twin) =>
      deepEqual(
        NAMES.filter((name) => readdirSync(twin.home(name)).includes('store')),
        ['alpha'],
      ),
  })),
  {
    run: RECOVER,
    byHand: recoverByHand,
    waits: readsChain,
    thenByHand: startCosigners,
    after: async (twin) => {
      await twin.untilWhole();
      equal(await twin.vote(300), 'refused');
      // A new store leaves out the first height that it is asked for.
      await twin.vote(302);
      await twin.signs(303);
    },
    leaves: { epoch: 7, ...side({ key: 3, resetNumber: 1, mark: '303/0/prevote' }) },
  },
];

function slowPause() {
  const asked = new Set();
  const socketsOf = ({ hosts, machines }) => machines.map((each) => hosts.seenInside(each, `${HOME}/admin.sock`));
  return {
    stall: (twin) => socketsOf(twin).map((path) => holdRequests(path, 'POST /pause', () => asked.add(twin))),
    waits: (twin) => asked.has(twin),
  };
}

function whileStopped(twin, lineOf) {
  twin.shell('systemctl stop quorumsign');
  return NAMES.map((name) => twin.start(name, lineOf(name)));
}

function startCosigners(twin) {
  twin.shell('systemctl start quorumsign');
}

async function permitNextKey(twin, nextKey) {
  twin.editHomes(({ chains }) =>
    Object.assign(
      chains.find(({ chainId }) => chainId === 'side-1'),
      { nextKey },
    ),
  );
  for (const name of NAMES) await twin.ask(name, 'config reload');
}

/** The proposal travels as a file, because a cosigner may be cut off from the others. */
async function refreshByHand(twin, line) {
  const { id, change } = await twin.ask('alpha', line);
  twin.give('refresh.json', renderChangeFile({ id, change: decodeChange(change), configuration: '' }, line));
  return NAMES.map((name) => twin.start(name, 'members apply refresh.json'));
}

function loseTwoStores(twin) {
  twin.shell(`systemctl stop quorumsign && rm -rf ${HOME}/store`, ['beta', 'gamma']);
}

function recoverByHand(twin, line) {
  return whileStopped(twin, (name) => (name === 'alpha' ? line : 'recover'));
}

/** With the file, the machine's progress is not shown. But no cosigner runs, so only `recover` can have this connection. */
function readsChain(twin, printed) {
  const asks = `ss -Htn state established dst ${OWN_ADDRESS} and not sport 22`;
  return /waiting for blocks|The machines check the plan/.test(printed) && twin.shell(asks, ['alpha'])[0] !== '';
}
