/** The rows of the commands that decide what may be signed: `pause`, `resume`, `state`, `store` and `recover`. */

import { argument, flag, list, required, restArguments, text } from './fields.js';
import { command, operation } from './row.js';

const CHAIN = argument('the chain');
const MORE_CHAINS = restArguments('further chains');
const ACCEPT_FLOOR = text('height', 'repeat the floor here to set it although the RPC endpoints contradict it');

export function riskOfResume(chainIds: readonly string[]): string {
  return `The cluster will sign for ${chainIds.join(', ')}. If another signer with this key still runs, or starts again, the validator can double sign and be slashed.`;
}

export const SIGNING_ROWS = [
  operation({
    name: 'pause',
    about: 'stop signing chains, and print the state for another signer',
    job: 'daily',
    example: 'pause my-chain-1',
    input: { chainId: CHAIN },
    local: { moreChains: MORE_CHAINS, all: flag('every chain, in place of their names') },
    usedWithFile: ['moreChains', 'all'],
    handler: async () => (await import('../commands/pause.js')).pause,
    isForOnCall: true,
    where: 'own',
    outdatesBackups: true,
    isUrgent: true,
    // It should get through on a bad connection too.
    outlastsCaller: true,
  }),
  operation({
    name: 'resume',
    about: 'start signing chains, after their other signer has stopped',
    job: 'daily',
    example: 'resume my-chain-1 --state state.json',
    input: {
      chainId: CHAIN,
      state: text(
        'file',
        "the stopped signer's state file. Without it or --floor, the command reads it where cluster.yaml says, or waits for blocks without that signer",
        {
          isSentAsText: true,
        },
      ),
      floor: text('height', 'sign nothing up to this height. The stopped signer must have signed nothing above it'),
      stoppedCleanly: flag('the old signer shut down cleanly. Trust its state file, and skip no height'),
      neverSigned: flag('the key has never signed on this chain'),
      replaces: text('height', 'a mistyped floor, which the new one takes back'),
      acceptFloor: ACCEPT_FLOOR,
      address: text('hex', "confirm the new address, if you have replaced the chain's key on purpose"),
    },
    local: {
      moreChains: MORE_CHAINS,
      all: flag('every chain that stands by or is paused, in place of their names'),
      givenAt: text('time', 'keep any pause that is later than this, such as 2027-01-04T12:00:00Z; default: now'),
    },
    usedWithFile: ['moreChains', 'all'],
    handler: async () => (await import('../commands/resume.js')).resume,
    prepare: async () => (await import('../commands/with-file/prepare.js')).readState,
    where: 'own',
    asksItself: true,
    outdatesBackups: true,
    isUrgent: true,
  }),
  command({ name: 'state', about: 'the record of what was signed', job: 'chains' }),
  operation({
    name: 'state show',
    about: 'show the last height, round and step that each cosigner has signed',
    handler: async () => (await import('../commands/state.js')).stateShow,
    isForOnCall: true,
    where: 'each',
    onlyReads: true,
  }),
  operation({
    name: 'state allow-jump',
    about: 'accept a height that the chain has reached sooner than expected',
    input: { chainId: CHAIN, to: required('height', 'where the chain is, read from a node that you trust') },
    handler: async () => (await import('../commands/state.js')).stateAllowJump,
    where: 'each',
    risk: ({ chainId, to }) =>
      `Every cosigner will sign ${chainId} up to height ${to}. If the chain is not there, every vote up to that height can be lost for good. Take the height from a node that you trust.`,
  }),
  operation({
    name: 'state reset',
    about: 'forget the votes of a chain that begins again under the same id',
    input: {
      chainId: CHAIN,
      floor: text('height', 'sign nothing up to this height'),
      resetNumber: required('number', '1 for the first reset, then 2, …; it makes the command safe to repeat'),
      forgetUpTo: text('height', 'the height that a refusal names, if those votes are of a chain that has ended'),
      acceptFloor: ACCEPT_FLOOR,
    },
    handler: async () => (await import('../commands/state-reset.js')).stateReset,
    prepare: async () => (await import('../commands/state-reset.js')).checkReset,
    act: 'wakes',
    where: 'own',
    risk: ({ chainId, resetNumber }) =>
      `Each cosigner restarts, and unless it has reset number ${resetNumber} already, forgets all that it has signed for ${chainId}. If that chain goes on from where it was, the validator signs twice and loses its stake. Its nodes must be stopped.`,
    asksItself: true,
    outdatesBackups: true,
    looksAt: ['fitness'],
  }),
  command({ name: 'store', about: "a cosigner's sign state on disk", job: 'steps' }),
  command({
    name: 'store init',
    about: 'make the first store of a cosigner whose volume is empty',
    input: { neverSigned: flag('chains without a floor have never signed anything') },
    handler: async () => (await import('../commands/state.js')).storeInit,
    act: 'message',
  }),
  operation({
    name: 'recover',
    about: 'sign again after so many disks were lost that the rest cannot',
    job: 'daily',
    example: 'recover --rehearse',
    input: {
      floor: list(
        'height',
        'a height that the chain reached after all cosigners stopped. Nothing up to it is signed; CHAIN=HEIGHT, repeatable',
      ),
      lost: list('name', 'leave this cosigner out. Its old disk may still exist; repeatable'),
      restored: list(
        'name',
        'this cosigner runs from a backup, snapshot or clone. Its old disk may still exist; repeatable',
      ),
      destroyed: list('name', 'every old disk of this cosigner is wiped or destroyed; repeatable'),
      beganAgain: list('chain', 'this chain has begun again, so ignore its votes from before the reset; repeatable'),
      held: list('chain', 'keep this chain paused, although no home knows of the pause; repeatable'),
      resetNumber: list(
        'chain=number',
        "the number of the chain's last reset, if every home is older than that; repeatable",
      ),
      acceptFloor: list(
        'height',
        'take this height although the RPC endpoints are far below, or it lowers a floor; repeatable',
      ),
      epoch: text('name', 'use the key shares of this epoch, if the homes have several'),
      olderShares: flag('use key shares that are older than a store. No machine of a later epoch may be able to sign'),
      wait: text('duration', 'longest wait for the other machines', { default: '30m' }),
      rehearse: flag(
        'open the backups, and show the plan for the loss of the named disks, or of all. It changes nothing',
      ),
      dryRun: flag('show the plan and its id, and write nothing. The cosigners must stop for that'),
      planId: text('id', 'refuse any plan but the one that --dry-run has shown on this machine'),
    },
    local: {
      backupPassphrase: list('name=file', 'the passphrase of a backup that was made without a backup key; repeatable'),
      unreadable: list('dir', 'a last resort: go on without this old store or history of this machine'),
    },
    usedWithFile: ['backupPassphrase'],
    handler: async () => (await import('../commands/recover/recover.js')).recover,
    act: ({ rehearse }) => (rehearse ? 'message' : 'wakes'),
    where: 'own',
    risk: () =>
      'Each machine that takes part gets a new store. The validator can double sign if a height is too low, if a destroyed disk still exists, or if a snapshot or clone is not named with --restored.',
    asksItself: true,
    looksAt: ['fitness', 'offline', 'backups'],
  }),
] as const;
