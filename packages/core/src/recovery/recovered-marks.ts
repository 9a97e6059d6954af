/**
 * The marks of recovered stores. Nobody can prove any more what was signed. So the operator gives a
 * height that the chain committed after the last cosigner had stopped. Whatever was signed is not
 * above it. The homes can only refute that height, or add what they know of the next one.
 */

import { compareHrs, floorMark, type Hrs, hrsKey } from '@quorumsign/sign-state';
import { askGate } from '../signing/holds/gate.js';
import { DEFAULT_LIMITS } from '../signing/limits.js';
import { safetyMargin } from '../signing/safety-margin.js';
import { timeOf } from '../signing/signer/chain-heights.js';
import { BLOCK_MS_MIN } from '../signing/signer/height-budget.js';
import type { SignedChain } from './held-shares.js';
import { currentStore } from './knowledge.js';
import { digestOf, STEPS_KEPT } from './known-chains.js';
import { sharedKeys } from './known-records.js';
import { distinct, sortedBy } from './lists.js';
import type { PlannedChain, RecoveryRefusal, RecoveryWarning } from './outcome.js';
import type {
  HomeKnowledge,
  KnownChain,
  KnownEpoch,
  KnownRecord,
  KnownSigned,
  RecoveryAnswers,
  RecoveryDeps,
} from './types.js';

/** A height that needs more than so many times the chain's usual pace is suspicious. */
const PACES_MAX = 3;
const HOUR_MS = 3_600_000;

/** What one home knows of a chain. */
export interface Witness extends KnownChain {
  readonly cosigner: string;
  /** Number of the epoch of its current store. */
  readonly epoch: number;
  readonly knownRecord: KnownRecord | undefined;
  /** The key that it knows for the chain, and then the next one. */
  readonly keys: readonly Uint8Array[];
}

export function witnessesByChain(homes: readonly HomeKnowledge[]): Map<string, Witness[]> {
  const all = homes.flatMap((home) => {
    const knownRecords = new Map(home.knownRecords?.map((each) => [each.chainId, each]));
    const unsigned = [...knownRecords.keys()].map((chainId): KnownChain => ({ chainId, signed: [], intents: [] }));
    return distinct([...home.chains, ...unsigned], ({ chainId }) => chainId).map((chain) => {
      const knownRecord = knownRecords.get(chain.chainId);
      const keys = knownRecord?.keys ?? sharedKeys(home.shareSets, chain.chainId);
      return { ...chain, cosigner: home.cosigner, epoch: currentStore(home)?.epoch.number ?? 0, knownRecord, keys };
    });
  });
  return Map.groupBy(all, ({ chainId }) => chainId);
}

/**
 * Without the homes whose votes are of a chain that has ended. They refute no height. What they know
 * of the next one still counts, so a liar cannot hide a vote there.
 *
 * A reset alone proves nothing. Either the chain was signed after it, and more homes know of it than
 * may lie, or the operator says that the chain has begun again.
 *
 * @param of - the epoch of the shares
 */
export function underLastResetNumber(
  witnesses: readonly Witness[],
  { threshold, members }: KnownEpoch,
  { beganAgain = [] }: Pick<RecoveryAnswers, 'beganAgain'>,
): Witness[] {
  return witnesses.filter((each) => {
    const reset = wasResetAfter(each, witnesses);
    if (reset.length > 0 && beganAgain.includes(each.chainId)) return false;
    const isSigned = reset.some(
      ({ resetNumber = 0, signed }) => resetNumber > (each.resetNumber ?? 0) && signed.length > 0,
    );
    return !(isSigned && reset.length > safetyMargin(threshold, members.length));
  });
}

/**
 * The homes that were reset after the votes of one. A recovery may not know of every reset, so
 * the number of a store that has stayed in an earlier epoch says nothing.
 */
function wasResetAfter(witness: Witness, all: readonly Witness[]): Witness[] {
  const { resetNumber: own = 0 } = witness;
  return all.filter(
    ({ resetNumber = 0, isResetSince, epoch }) => resetNumber + (isResetSince ? 1 : 0) > own && epoch >= witness.epoch,
  );
}

/** The highest first. */
export function signedBy(witnesses: readonly Witness[]): (KnownSigned & { readonly cosigner: string })[] {
  const all = witnesses.flatMap(({ cosigner, signed }) => signed.map((each) => ({ ...each, cosigner })));
  return all.sort((a, b) => compareHrs(b.mark, a.mark));
}

/**
 * Cosigners that are gone may have signed still more, so a mark cannot take the place of a height
 * that it refutes. An intent refutes nothing: no signature proves it.
 */
export function tooLow(
  chain: SignedChain,
  height: bigint,
  witnesses: readonly Witness[],
  deps: RecoveryDeps,
): RecoveryRefusal | undefined {
  const { chainId } = chain;
  // What the homes know of the next height goes into the mark.
  const claim = { chainId, by: 'operator', floor: { ...floorMark(height, chainId, 0), height: height + 1n } } as const;
  const above = signedBy(witnesses).filter(({ mark }) => askGate(claim, { signed: mark }).kind === 'refused');
  // No reset explains what a current store has, so the refusal names that first.
  const proof = above.find(({ place }) => place === undefined) ?? above[0];
  if (proof === undefined) return undefined;
  const { mark, cosigner, place } = proof;
  const isVerified = isSignedWith(chain, proof, deps);
  const refuting = witnesses.filter((each) => above.some((one) => one.cosigner === each.cosigner));
  const isBeforeReset = refuting.every((each) => wasResetAfter(each, witnesses).length > 0);
  return { kind: 'height-too-low', chainId, height, signed: mark.height, cosigner, place, isVerified, isBeforeReset };
}

/** A chain that stands still waits for votes at the next height. There the highest mark stays. */
export function markAfter(
  chain: SignedChain,
  height: bigint,
  witnesses: readonly Witness[],
  deps: RecoveryDeps,
): Pick<PlannedChain, 'mark' | 'served'> {
  const { chainId } = chain;
  const isNext = (hrs: Hrs) => hrs.height === height + 1n;
  const signed = signedBy(witnesses).filter(({ mark }) => isNext(mark));
  const intents = witnesses.flatMap((each) => each.intents).filter(isNext);
  const [top] = [...signed.map(({ mark }) => mark), ...intents].sort((a, b) => compareHrs(b, a));
  if (top === undefined) return { mark: floorMark(height, chainId, deps.wallMs()), served: [] };
  const isOnlyOne = ({ mark }: KnownSigned): boolean => {
    const isThere = (hrs: Hrs) => compareHrs(hrs, mark) === 0;
    const digests = [
      ...signed.flatMap(({ mark: each }) => (isThere(each) && each.signBytes ? digestOf(each.signBytes, deps) : [])),
      ...intents.filter(isThere).map(({ digest }) => digest),
    ];
    return distinct(digests).length === 1;
  };
  const verified = signed.filter((each) => isSignedWith(chain, each, deps) && isOnlyOne(each));
  const atTop = signed.filter(({ mark }) => compareHrs(mark, top) === 0);
  // A mark without bytes may stand for other ones. Only a signature shows that they were not signed.
  const isWhole = atTop.every((each) => each.mark.signBytes !== undefined && isOnlyOne(each));
  const kept = verified.find((each) => atTop.includes(each)) ?? (isWhole ? atTop[0] : undefined);
  const { round, step } = top;
  return {
    mark: { chainId, height: top.height, round, step, signBytes: kept?.mark.signBytes, timeMs: deps.wallMs() },
    served: distinct(verified, ({ mark }) => hrsKey(mark))
      .slice(0, STEPS_KEPT)
      .flatMap(({ mark: { signBytes }, signature }) =>
        signBytes && signature ? { signBytes: signBytes.bytes, signature } : [],
      ),
  };
}

export function warningsOf(
  { chainId, height, mark }: PlannedChain,
  witnesses: readonly Witness[],
  wallMs: number,
): RecoveryWarning[] {
  const warnings: RecoveryWarning[] = [];
  const { round, step } = mark;
  const isServed = mark.signBytes !== undefined;
  if (mark.height > height)
    warnings.push({ kind: 'signed-at-next-height', chainId, height: mark.height, round, step, isServed });
  for (const { cosigner, floor } of witnesses)
    if (floor !== undefined && floor.height > mark.height)
      warnings.push({ kind: 'lowers-floor', chainId, cosigner, from: floor.height, to: mark.height });
  const last = lastSeen(witnesses, wallMs);
  if (last === undefined) return warnings;
  const passedMs = Math.max(0, wallMs - last.timeMs);
  const pace = Math.max(0, ...witnesses.map(({ seen }) => seen?.pace ?? 0));
  const since = Math.floor(
    Math.min(passedMs / BLOCK_MS_MIN, pace === 0 ? passedMs : (PACES_MAX * pace * passedMs) / HOUR_MS),
  );
  const reachable = last.height + BigInt(since + DEFAULT_LIMITS.heightJump);
  if (height > reachable)
    warnings.push({ kind: 'height-far-ahead', chainId, height, known: last.height, knownMs: last.timeMs, reachable });
  return warnings;
}

/** The highest height at which a home has seen the chain, and when. A floor may be a typing mistake. */
function lastSeen(witnesses: readonly Witness[], wallMs: number): KnownChain['seen'] {
  const signed = signedBy(witnesses).map(({ mark: { height, timeMs, signBytes } }) => ({
    height,
    timeMs: timeMs || (signBytes === undefined ? 0 : timeOf(signBytes, wallMs)),
  }));
  const isTimed = ({ timeMs }: { readonly timeMs: number }) => timeMs > 0;
  const seen = [...signed, ...witnesses.flatMap((each) => each.seen ?? [])].filter(isTimed);
  const known = seen.length > 0 ? seen : witnesses.flatMap(({ floor }) => floor ?? []).filter(isTimed);
  return sortedBy(
    known.toSorted((a, b) => a.timeMs - b.timeMs),
    ({ height }) => height,
  ).at(-1);
}

function isSignedWith(
  { key, nextKey }: SignedChain,
  { mark: { signBytes }, signature }: KnownSigned,
  { verify }: RecoveryDeps,
): boolean {
  if (key.length === 0 || signature === undefined || signBytes === undefined) return false;
  return [key, nextKey].some((each) => each !== undefined && verify(each, signBytes.bytes, signature));
}
