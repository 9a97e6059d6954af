/** Holds, refusals and warnings as the operator reads them. Each names its way out. */

import { shellWord } from '@quorumsign/base';
import { formatHrs, type Hrs } from '@quorumsign/sign-state';
import type { Hold } from '../storage/chain-record.js';
import type { GateRefusal, GateWarning } from './claims.js';

export function refusalText(chainId: string, refusal: GateRefusal): string {
  const resume = `quorumsign resume ${shellWord(chainId)}`;
  switch (refusal.code) {
    case 'OTHER_CHAIN':
      return `this is the sign state of chain ${JSON.stringify(refusal.found)}, not of ${chainId}. Give the state of ${chainId}`;
    case 'OTHER_KEY':
      return `the signature in this state is not of the key of ${chainId}. It may be another validator's file, such as one from a snapshot, or the wrong key was split. Give the state of this key's signer, or --floor HEIGHT`;
    case 'SIGNED_ABOVE':
      return `the chain or this cluster shows a signature of this key at ${formatHrs(refusal.signed)}, above the floor (height ${refusal.height}). Stop the other signer first, and only then take its state or a height`;
    case 'BEFORE_RESET':
      return `height ${refusal.height} seems to be from before the last reset of ${chainId}, so it does not count. If it is of the chain that runs now, run ${resume} --floor ${refusal.height}`;
    case 'WITHDRAWN':
      return `floor ${refusal.height} of ${chainId} was corrected, so it does not count. If it is right after all, run ${resume} --floor ${refusal.height}`;
    case 'ABOVE_CEILING':
      return `floor ${refusal.height} is above where ${chainId} can be by now, and up to it nothing could be signed any more. Correct it, with --replaces ${refusal.height} if another cosigner has it already. If the chain is really there, run quorumsign state allow-jump ${shellWord(chainId)} --to ${refusal.height} on every cosigner, and give the floor again. A cosigner that does not start needs its entry without the floor until then`;
    case 'ABOVE_CHAIN':
      return `floor ${refusal.height} is far above ${chainId}, whose endpoints are at height ${refusal.tip}. Nothing could be signed up to it. ${wayOut(refusal, 'Correct it')}`;
    case 'KEEPS_HALTED':
      return `${chainId} halts without this validator, and its last known block is ${refusal.tip}. Floor ${refusal.height} would keep it halted. ${wayOut(refusal, "Give the node's own state file, or add --stopped-cleanly to the state of a tmkms or Horcrux that was stopped in order. If no other signer has run since a pause, give the state that pause printed, with --stopped-cleanly")}`;
    case 'NO_SUCH_FLOOR':
      return `no cosigner that answers has a floor of ${chainId} at height ${refusal.height}. Give --replaces the height that quorumsign status shows`;
    case 'NOT_CORRECTABLE':
      return `the high-water mark of ${chainId} at height ${refusal.height} may stand for votes, so resume cannot lower it. If the chain has never been there, stop all cosigners and run quorumsign recover`;
  }
}

function wayOut({ height, isStored }: { readonly height: bigint; readonly isStored: boolean }, usual: string): string {
  const first = isStored ? `Another cosigner has that floor: if it is a mistake, add --replaces ${height}` : usual;
  return `${first}. If the endpoints are wrong, give the command --accept-floor ${height}`;
}

export function warningText(chainId: string, warning: GateWarning): string {
  switch (warning) {
    case 'NO_ENDPOINT':
      return `no RPC endpoint shows new blocks of ${chainId}, so nothing has checked that the floor is right and that the other signer has stopped. If the chain waits for this validator, a floor at its height keeps it halted, and a node that was refused needs a restart`;
    case 'NOT_IN_SET':
      return `this key is not in the active set of ${chainId}, and no recent block has its vote. Compare the address of quorumsign keys show with the validator's: a node with a remote signer makes an unrelated key file`;
    case 'FLOOR_STAYS':
      return `${chainId} has a higher floor already, and that one stays. If it was a mistake, run this again with --replaces and its height`;
  }
}

export function holdText(chainId: string, hold: Hold | 'wrong-key'): string {
  const resume = `quorumsign resume ${shellWord(chainId)}`;
  switch (hold) {
    case 'new':
      return `the cluster stands by, because the entry of ${chainId} does not say up to which height its key has signed. When no other signer has the key, give the entry a floor, or run ${resume}`;
    case 'standby':
      return `the cluster stands by, and signs nothing yet. Stop the old signer for good, then run ${resume}`;
    case 'operator':
      return `an operator has paused ${chainId}. Make sure that no other signer has its key, then run ${resume}`;
    case 'recovery':
      return `this cluster was recovered without a height for ${chainId}, so it may have forgotten votes there. Run ${resume}. If no RPC endpoint shows new blocks, wait for two more blocks, read the newest height from somebody else's node or an explorer, and add it as --floor HEIGHT`;
    case 'wrong-key':
      return `the key share of ${chainId} is of another key than this store has recorded, and is not used. Bring the right files back from the latest backup, and restart. If the key was replaced on purpose, run ${resume} --address ADDRESS, with the address of quorumsign keys show`;
  }
}

export function secondSignerText(chainId: string, provenVote: Hrs): string {
  return `a second signer has this validator's key: the chain shows a signature at ${formatHrs(provenVote)} that this cluster did not make. Signing is paused. Find that signer and stop it for good, then run quorumsign resume ${shellWord(chainId)}`;
}
