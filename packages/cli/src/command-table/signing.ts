/** The rows of the commands that decide what may be signed: `pause`, `resume`, `state`, `store` and `recover`. */

import { argument, flag, list, required, text } from './fields.js';
import { command, operation } from './row.js';

const CHAIN = argument('the chain');
const ACCEPT_FLOOR = text('height', 'set this floor although the RPC endpoints speak against it');

export function riskOfResume({ chainId }: { readonly chainId: string }): string {
  return `The cluster will sign for ${chainId}. If another signer with this key still runs, or starts again, the validator can double sign and be slashed.`;
}

export const SIGNING_ROWS = [
  operation({
    name: 'pause',
    about: 'stop signing a chain in the whole cluster, and print the state for another signer',
    input: { chainId: CHAIN },
    handler: async () => (await import('../commands/pause.js')).pause,
    where: 'own',
    outdatesBackups: true,
    isUrgent: true,
    // It should get through on a bad connection too.
    outlastsCaller: true,
  }),
  operation({
    name: 'resume',
    about: 'sign after a standby or a pause; on one running cosigner, the other signer stopped',
    input: {
      chainId: CHAIN,
      state: text('file', "the stopped signer's state; without it or --floor, the RPC endpoints give the floor", {
        isSentAsText: true,
      }),
      floor: text('height', 'above all that the stopped signer has signed'),
      stoppedCleanly: flag('tmkms or Horcrux was stopped in order, so take the exact step of its --state'),
      neverSigned: flag('the key has never signed on this chain'),
      replaces: text('height', 'the mistyped floor that this one corrects'),
      acceptFloor: ACCEPT_FLOOR,
      address: text('hex', "the address of the key, if it has replaced the chain's key on purpose"),
    },
    local: { givenAt: text('time', 'end no pause after this time, such as 2027-01-04T12:00:00Z; default: now') },
    handler: async () => (await import('../commands/resume.js')).resume,
    prepare: async () => (await import('../commands/with-file/prepare.js')).readState,
    where: 'own',
    risk: riskOfResume,
    outdatesBackups: true,
    isUrgent: true,
  }),
  command({ name: 'state', about: 'what was signed' }),
  operation({
    name: 'state show',
    about: 'highest height, round and step for each chain',
    handler: async () => (await import('../commands/state.js')).stateShow,
    where: 'each',
    onlyReads: true,
  }),
  operation({
    name: 'state allow-jump',
    about: 'tell the running cosigner how high a chain really is',
    input: { chainId: CHAIN, to: required('height', 'where the chain is, read from a node that you trust') },
    handler: async () => (await import('../commands/state.js')).stateAllowJump,
    where: 'each',
    risk: ({ chainId, to }) =>
      `Every cosigner will sign ${chainId} up to height ${to}. If the chain is not there, every vote up to that height can be lost for good. Take the height from a node that you trust.`,
  }),
  operation({
    name: 'state reset',
    about: 'forget what was signed of a chain that begins again under the same id; this cosigner stopped',
    input: {
      chainId: CHAIN,
      floor: text('height', 'nothing at or below is ever signed'),
      resetNumber: required('number', '1 for the first reset, then 2, …; it makes the command safe to repeat'),
      forgetUpTo: text('height', 'the height that a refusal names, if those votes are of a chain that has ended'),
      acceptFloor: ACCEPT_FLOOR,
    },
    handler: async () => (await import('../commands/state-reset.js')).stateReset,
    where: 'own',
    risk: ({ chainId, resetNumber }) =>
      `Each cosigner restarts, and unless it has reset number ${resetNumber} already, forgets all that it has signed for ${chainId}. If that chain goes on from where it was, the validator signs twice and loses its stake. Its nodes must be stopped.`,
    asksItself: true,
    outdatesBackups: true,
    looksAt: ['fitness'],
  }),
  command({ name: 'store', about: "this cosigner's store" }),
  command({
    name: 'store init',
    about: 'make the first store of a cosigner whose volume is empty',
    input: { neverSigned: flag('chains without a floor have never signed anything') },
    handler: async () => (await import('../commands/state.js')).storeInit,
  }),
  operation({
    name: 'recover',
    about: 'sign again when too few stores are left; with --file, or on each stopped machine',
    input: {
      floor: list('height', 'committed after the last cosigner had stopped; CHAIN=HEIGHT for each of several'),
      lost: list('name', 'it takes no part, and its disk may come back; repeatable'),
      restored: list('name', 'it takes part from a copy, and its old disk may come back; repeatable'),
      destroyed: list('name', 'no old disk of it exists any more; repeatable'),
      beganAgain: list('chain', 'its votes from before a state reset do not count; repeatable'),
      held: list('chain', 'it stays paused, although no home knows of its pause; repeatable'),
      resetNumber: list('chain=number', 'if every home is older than that state reset; repeatable'),
      acceptFloor: list(
        'height',
        'take this height although the RPC endpoints are far below, or it lowers a floor; repeatable',
      ),
      epoch: text('name', 'whose key shares to use, if there are several'),
      olderShares: flag('the key shares are older than a store, and no later epoch can sign any more'),
      wait: text('duration', 'longest wait for the other machines', { default: '30m' }),
      rehearse: flag(
        'with --file: open the backups, show the plan for the loss of the named disks or of all, and change nothing',
      ),
      dryRun: flag('show the plan and its id, and write nothing; on every machine, its cosigner stopped'),
      planId: text('id', 'refuse any plan but the one that --dry-run has shown on this machine'),
    },
    local: { unreadable: list('dir', 'a last resort: go on without this old store or history of this machine') },
    handler: async () => (await import('../commands/recover/recover.js')).recover,
    where: 'own',
    risk: () =>
      'Each machine that takes part gets a new store. The validator can double sign if a height is too low, if a destroyed disk still exists, or if a snapshot or clone is not named with --restored.',
    asksItself: true,
    looksAt: ['fitness', 'offline', 'backups'],
  }),
] as const;
