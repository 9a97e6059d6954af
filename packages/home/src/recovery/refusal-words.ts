/** Why the planner of a recovery refuses, and what to do. */

import { shellWord } from '@quorumsign/base';
import { epochLabel, refusalText as gateText, type HeldEpoch, type RecoveryRefusal } from '@quorumsign/core';

export const OLD_BACKUPS = 'docs/recovery.md#the-backups-are-old';

export function refusalText(refusal: RecoveryRefusal): string {
  switch (refusal.kind) {
    case 'no-shares':
      return 'there are no key shares here. Restore the newest backup of this home, never its store/';
    case 'no-such-epoch':
      return `--epoch must name one of ${labelsOf(refusal.epochs)}, not ${refusal.wanted}`;
    case 'too-few-shares':
      return `too few machines have key shares of one epoch (${refusal.epochs.map(heldText).join('; ')}). Run quorumsign recover on another machine too, in its home or its restored backup`;
    case 'later-epoch':
      return (
        `these shares are of epoch ${epochLabel(refusal.from)}, but ${refusal.place} of ${refusal.cosigner} was in epoch ${epochLabel(refusal.later)}. The machines of later epochs can still sign, and cannot be counted here. ` +
        `Use a newer backup. If there is none, follow ${OLD_BACKUPS}. Keep this store: it knows what was signed`
      );
    case 'stranger':
      return `--lost, --destroyed, --restored: ${refusal.cosigner} is none of ${refusal.known.join(', ')}. If ${refusal.cosigner} was ever a member, these shares are older than the cluster, and its later members can still sign. Leave the name out only after you have followed ${OLD_BACKUPS}`;
    case 'gone-but-here':
      return `--lost, --destroyed: this is the home of ${refusal.cosigner}, so it is not gone`;
    case 'restored-but-absent':
      return `--restored ${refusal.cosigner}: that machine is not here. Run quorumsign recover there too`;
    case 'quorum-outside':
      return outsideText(refusal);
    case 'no-such-chain':
      return `--floor: ${refusal.chainId} is none of the chains ${refusal.chainIds.join(', ')}`;
    case 'height-too-low': {
      const { chainId, height, signed, cosigner, place, isBeforeReset } = refusal;
      const reset = isBeforeReset
        ? `give --began-again ${shellWord(chainId)}`
        : `first run quorumsign state reset ${shellWord(chainId)} on ${cosigner}, which has missed that, with the --reset-number of the others`;
      const keep =
        place === undefined
          ? `That is in the store of ${cosigner}. Do not delete the store`
          : `That is in ${place} of ${cosigner}. Move it aside only if it is from before a state reset of ${chainId}`;
      return `${height} is not the newest height of ${chainId}: the validator has signed at ${signed}. Read the height again, from a node of somebody else that has caught up. ${keep}. Only if the chain has begun again from its genesis since that vote, ${reset}`;
    }
    case 'height-refuted': {
      const { chainId, refusal: found } = refusal;
      return found.code === 'SIGNED_ABOVE'
        ? `${found.height} is not the newest height of ${chainId}: an RPC endpoint shows a signature of the validator at ${found.signed.height}. Stop every cosigner and every other signer, then read the height again. Only if that endpoint is of a chain that has ended, take it out of quorumsign.yaml`
        : gateText(chainId, found);
    }
    case 'other-cluster':
      return `${refusal.cosigner} is of the cluster ${refusal.cluster}, not ${refusal.expected}`;
    case 'home-twice':
      return `the plan has two homes of ${refusal.cosigner}`;
    case 'home-omitted':
      return `the plan leaves out what ${refusal.cosigner} knows`;
    case 'home-misstated':
      return `the plan does not say rightly what ${refusal.cosigner} knows. Run the command again on every machine`;
  }
}

function outsideText(refusal: Extract<RecoveryRefusal, { kind: 'quorum-outside' }>): string {
  const { outside, bystanders, threshold, members, margin, atLeast } = refusal;
  const helped = margin === 0 ? '' : `, and ${margin} may be Byzantine`;
  const here =
    bystanders.length === 0
      ? ''
      : `. ${bystanders.join(', ')} cannot take part with the shares that are there: restore a backup of the same epoch as the others in its place, or rename its store/ to store.retired-1`;
  return (
    `${outside.join(', ')} could sign beside the recovered cosigners if their old machines came back: ${threshold} of ${members.join(', ')} are enough${helped}. ` +
    `Copy their shares/ to an offline place, because they may have a key that is not here. Destroy the disks of at least ${atLeast} of them, and name those with --destroyed. A machine that you cannot reach is not destroyed${here}`
  );
}

function labelsOf(epochs: readonly HeldEpoch[]): string {
  return epochs.map(({ label }) => label).join(', ');
}

function heldText({ label, threshold, holders }: HeldEpoch): string {
  return `epoch ${label} needs ${threshold}, and has ${holders.join(', ')}`;
}
