/** Takes each height of a recovery through the gate, and gathers what the new stores know of every chain. */

import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { highestMark } from '../epochs/proofs/carried-marks.js';
import { LONE_CHAINS_MAX } from '../epochs/proofs/carried-records.js';
import { CHAIN_RECORDS_MAX } from '../signing/capacity.js';
import type { GateVerdict } from '../signing/holds/claims.js';
import { askGate } from '../signing/holds/gate.js';
import type { ChainResets } from '../signing/resets/chain-resets.js';
import { safetyMargin } from '../signing/safety-margin.js';
import type { ChainRecord } from '../signing/storage/chain-record.js';
import { signedChains, type UsableShares } from './held-shares.js';
import type { RecoveryPlan, RecoveryRefusal } from './outcome.js';
import { carriedHold, recoveredRecord } from './recovered-holds.js';
import { underLastResetNumber, type Witness } from './recovered-marks.js';
import { type Carrying, recoveredResets } from './recovered-resets.js';
import { highestVote } from './reset-evidence.js';
import type { RecoveryDeps, RecoveryInput } from './types.js';

type WitnessesByChain = ReadonlyMap<string, readonly Witness[]>;

export function carriedChains(
  input: RecoveryInput,
  from: UsableShares,
  witnesses: WitnessesByChain,
  deps: RecoveryDeps,
): Pick<RecoveryPlan, 'resets' | 'records' | 'otherMarks'> | RecoveryRefusal {
  const { answers } = input;
  const [margin, wallMs] = [safetyMargin(from.threshold, from.members.length), deps.wallMs()];
  const recovered = new Map(signedChains(from).map((chain) => [chain.chainId, chain]));
  const others = otherChains(new Map([...witnesses].filter(([chainId]) => !recovered.has(chainId))), margin);
  const resets = new Map<string, ChainResets>();
  const records = new Map<string, ChainRecord>();
  const otherMarks: MarkRecord[] = [];
  for (const chainId of [...recovered.keys(), ...others.slice(0, Math.max(0, CHAIN_RECORDS_MAX - recovered.size))]) {
    const [chain, known] = [recovered.get(chainId), witnesses.get(chainId) ?? []];
    const carrying = { chainId, margin, wallMs, isHeld: answers.held?.includes(chainId) };
    const ofChain = recoveredResets(known, carrying, answers.resetNumbers?.get(chainId));
    const grant = chain && judgeHeight(input, known, carrying, ofChain);
    if (grant?.kind === 'refused') return { kind: 'height-refuted', chainId, refusal: grant.refusal };
    const keys = [chain?.key, chain?.nextKey].flatMap((key) => (key?.length ? [key] : []));
    const { resetNumber } = ofChain;
    records.set(chainId, recoveredRecord(known, { ...carrying, resetNumber, keys, grant, verify: deps.verify }));
    if (resetNumber > 0) resets.set(chainId, ofChain);
    if (chain !== undefined) continue;
    const mark = highestMark(underLastResetNumber(known, from, answers).flatMap(marksOf), wallMs);
    if (mark !== undefined) otherMarks.push(mark);
  }
  return { resets, records, otherMarks };
}

/**
 * The gate is not shown the homes' floors, because a recovery is the way to lower a mistyped one. Nor is
 * it told that the chain needs this validator: to leave the halted height out is the safe choice.
 */
function judgeHeight(
  { answers, shown }: RecoveryInput,
  known: readonly Witness[],
  carrying: Carrying,
  { resetMs }: ChainResets,
): GateVerdict {
  const { chainId, wallMs } = carrying;
  const height = answers.heights.get(chainId) ?? 0n;
  const { votes = [], tip, farAbove } = shown?.get(chainId) ?? {};
  // A vote far above the live endpoints is from before the chain began again. One on a live chain
  // counts whatever its date, because the reset may have been a mistake.
  const ofResetNumber = votes.filter(
    (vote) => vote.height <= (tip ?? 0n) || (vote.timeMs >= resetMs && vote.height <= (farAbove ?? vote.height)),
  );
  // Beside a chain that stays held, another signer may run.
  const signed = carriedHold(known, carrying).hold === 'recovery' ? highestVote(ofResetNumber) : undefined;
  const accepts = answers.accepted?.find((each) => each === height);
  return askGate(
    { chainId, by: 'operator', floor: floorMark(height, chainId, wallMs), accepts },
    { signed, chain: { tip, farAbove } },
  );
}

/** Those that most homes know come first. The homes then take turns, so none can crowd out another's chains. */
function otherChains(witnesses: WitnessesByChain, margin: number): string[] {
  const isUsed = (each: Witness): boolean => each.knownRecord?.hold !== 'new' || marksOf(each).length > 0;
  const all = [...witnesses].filter(([, known]) => known.some(isUsed));
  return [...Map.groupBy(all, ([, known]) => known.map(({ cosigner }) => cosigner).join()).values()]
    .flatMap((ofHomes) => ofHomes.map(([chainId, known], turn) => ({ chainId, homes: known.length, turn })))
    .filter(({ homes, turn }) => homes > margin || turn < LONE_CHAINS_MAX)
    .sort((a, b) => b.homes - a.homes || a.turn - b.turn)
    .map(({ chainId }) => chainId);
}

function marksOf({ floor, signed }: Witness): MarkRecord[] {
  return [floor ?? [], signed.map(({ mark }) => mark)].flat();
}
