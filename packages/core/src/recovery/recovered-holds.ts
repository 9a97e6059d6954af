/**
 * The chain records of recovered stores. A height says what the cluster may have signed, and
 * not that another signer has stopped. So a hold stays unless a home knows of its end. One home's
 * word is enough for a hold, because all the others may be older backups.
 */

import { compareHrs, equalBytes, tryParseSignBytes } from '@quorumsign/sign-state';
import { believed, lastEnded, openHold } from '../signing/holds/agreement.js';
import type { Grant } from '../signing/holds/claims.js';
import { believedCorrected } from '../signing/holds/floors.js';
import { released } from '../signing/holds/gate.js';
import { type ChainRecord, NO_RECORD } from '../signing/storage/chain-record.js';
import type { Witness } from './recovered-marks.js';
import type { Carrying } from './recovered-resets.js';
import type { KnowledgeDeps } from './types.js';

/** @returns `recovery` if nothing else holds the chain. Only a height ends that one */
export function carriedHold(
  witnesses: readonly Witness[],
  { margin, wallMs, isHeld }: Omit<Carrying, 'chainId'>,
): { readonly hold: 'standby' | 'operator' | 'recovery'; readonly number: number } {
  const all = witnesses.flatMap(({ knownRecord }) => knownRecord ?? []);
  const pauses = all.filter(({ hold }) => hold !== 'new' && hold !== 'recovery');
  const open = openHold(pauses, margin, wallMs);
  if (open !== undefined) return { hold: open.last.hold === 'operator' ? 'operator' : 'standby', number: open.number };
  const free = all.filter(({ hold }) => hold === undefined || hold === 'recovery');
  if (isHeld) return { hold: 'operator', number: (believed(free, margin)?.number ?? 0) + 1 };
  const signing = witnesses.filter(({ knownRecord, signed, floor }) =>
    knownRecord !== undefined && knownRecord.hold !== 'new'
      ? knownRecord.hold === undefined
      : (signed[0] ?? floor) !== undefined,
  );
  if (signing.length <= margin && all.some(({ hold }) => hold === 'new'))
    return { hold: 'standby', number: (lastEnded(all, margin) ?? 0) + 1 };
  return { hold: 'recovery', number: believed(free, margin)?.number ?? 0 };
}

export interface RecordCarrying extends Carrying, Pick<KnowledgeDeps, 'verify'> {
  readonly resetNumber: number;
  /** Of the shares that are recovered. */
  readonly keys: readonly Uint8Array[];
  /** Of the operator's height; undefined: the chain has got none. */
  readonly grant: Grant | undefined;
}

export function recoveredRecord(witnesses: readonly Witness[], carrying: RecordCarrying): ChainRecord {
  const { resetNumber, margin, grant } = carrying;
  const all = witnesses.flatMap(({ knownRecord }) => knownRecord ?? []);
  const { hold, number } = carriedHold(witnesses, carrying);
  const correctedFloors = all.map((each) => (each.resetNumber === resetNumber && each.correctedFloors) || []);
  const record: ChainRecord = {
    ...NO_RECORD,
    ...secondSigner(witnesses, carrying),
    resetNumber,
    hold,
    number,
    correctedFloors: believedCorrected(correctedFloors, margin),
    entry: all.some(({ isGone }) => isGone) ? 'gone' : 'unknown',
    keys: recordedKeys(witnesses, carrying),
  };
  if (hold !== 'recovery') return record;
  if (grant === undefined) return { ...record, number: number + 1 };
  // A member that has recovered alone from an older backup follows this as a resume.
  return { ...released(record, grant, number), resumed: number > 0 ? grant.floor : undefined };
}

/** A proof from before a reset counts until more homes know of that reset than may lie. */
function secondSigner(
  witnesses: readonly Witness[],
  { chainId, margin, keys, verify }: RecordCarrying,
): Pick<ChainRecord, 'provenVote' | 'isEveryKey'> {
  const all = witnesses.flatMap(({ knownRecord }) => knownRecord ?? []);
  const sure = all.map(({ resetNumber }) => resetNumber).sort((a, b) => b - a)[margin] ?? 0;
  const known = keys.length > 0 ? keys : witnesses.flatMap((each) => each.keys);
  const proofs = all.flatMap(({ resetNumber, provenVote, isEveryKey = false }) => {
    const message = provenVote && tryParseSignBytes(provenVote.signBytes);
    if (provenVote === undefined || message?.chainId !== chainId || resetNumber < sure) return [];
    const { signature } = provenVote;
    return known.some((key) => verify(key, message.bytes, signature))
      ? { provenVote: { message, signature }, isEveryKey }
      : [];
  });
  const [highest] = proofs.sort((a, b) => compareHrs(b.provenVote.message, a.provenVote.message));
  return highest ?? { provenVote: undefined, isEveryKey: false };
}

/** The latest stores know best. Shares of a key that they have left behind are not used. */
function recordedKeys(witnesses: readonly Witness[], { keys, margin }: RecordCarrying): readonly Uint8Array[] {
  const knowing = witnesses.filter((each) => each.keys.length > 0).sort((a, b) => b.epoch - a.epoch);
  const latest = knowing.filter(({ epoch }) => epoch >= (knowing[margin]?.epoch ?? 0));
  const holders = ([key]: readonly Uint8Array[]): number =>
    latest.filter((each) => each.keys.some((one) => key !== undefined && equalBytes(one, key))).length;
  return holders(keys) > margin ? keys : (latest.find((each) => holders(each.keys) > margin)?.keys ?? keys);
}
