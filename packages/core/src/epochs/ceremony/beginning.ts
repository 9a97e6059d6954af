/** A new member begins the next epoch, with the closings of t old members. */

import { chainOfKeyId, equalBytes, isFloor, type MarkRecord, tryParseSignBytes } from '@quorumsign/sign-state';
import { NOTHING } from '../../signing/bytes.js';
import { type ChainResets, marksByResetNumber, NEVER_RESET } from '../../signing/resets/chain-resets.js';
import { safetyMargin } from '../../signing/safety-margin.js';
import { type ChainRecord, NO_RECORD, recordUnder } from '../../signing/storage/chain-record.js';
import { type ClosedChain, coversToBegin, withoutFileFloors } from '../proofs/carried-floors.js';
import { type Carrying, markOfOther, markToBegin, SUSPICIOUS_AHEAD, tooHigh } from '../proofs/carried-marks.js';
import { chainsToCarry, recordToBegin } from '../proofs/carried-records.js';
import { otherResetNumbers, resetNumberToBegin, underResetNumber } from '../proofs/carried-resets.js';
import { distinctResults } from '../proofs/carried-results.js';
import type { VerifiedClosing } from '../proofs/closings.js';
import type { CeremonyDeps, NextEpoch } from './ceremony-deps.js';
import type { CeremonyContext } from './ceremony-state.js';
import type { Receiver } from './receiver.js';

/** The marks of many chains take a while. So the same closings are looked at only so often. */
const AGAIN_MS = 100;

/** The next epoch begins here. @param durable - called when that is on disk */
export type Begin = (next: Omit<NextEpoch, 'record'>, durable: () => void) => void;

export class Beginning {
  readonly #deps: CeremonyDeps;
  readonly #context: CeremonyContext;
  readonly #receiver: Receiver;
  readonly #begin: Begin;
  /** Since when there are t closings. */
  #closedSinceMs: number | undefined;
  /** When so many closings were not enough. */
  #waited: { readonly closings: number; readonly atMs: number } | undefined;
  /** The epoch is on its way to the disk. */
  #isUnderWay = false;
  #hasForeignShares = false;
  /** Members whose high marks are in the log. */
  readonly #warnedOf = new Set<string>();

  constructor(deps: CeremonyDeps, context: CeremonyContext, receiver: Receiver, begin: Begin) {
    this.#deps = deps;
    this.#context = context;
    this.#receiver = receiver;
    this.#begin = begin;
  }

  advance(): void {
    const { named, closings, agreements, holders, peers, isBegun } = this.#context;
    const shareSet = this.#receiver.held;
    const { proof } = holders;
    if (shareSet === undefined || proof === undefined || this.#isUnderWay || isBegun()) return;
    if (closings.size < named.change.fromThreshold) return;
    if (!equalBytes(proof.digest, this.#receiver.statement?.digest ?? NOTHING)) {
      this.#warnOfForeignShares();
      return;
    }
    const nowMs = this.#deps.monotonicMs();
    if (this.#waited?.closings === closings.size && nowMs - this.#waited.atMs < AGAIN_MS) return;
    const carried = this.#carried();
    if (carried === 'waits') {
      this.#waited = { closings: closings.size, atMs: nowMs };
      return;
    }
    this.#isUnderWay = true;
    const start = {
      end: { change: named.change, holders: proof },
      closings: [...closings.all],
      agreements: agreements.all,
    };
    const results = distinctResults([...this.#deps.results(), ...closings.verified.flatMap((each) => each.results)]);
    this.#begin({ shareSet, start, ...carried, results, peerStores: peers.stores }, () => {
      this.#isUnderWay = false;
    });
  }

  /** The marks and records to begin with, and the chains' resets. */
  #carried(): Pick<NextEpoch, 'marks' | 'resets' | 'chainRecords' | 'wasRecovered'> | 'waits' {
    const { named, closings } = this.#context;
    const { fromThreshold, fromMembers, chains } = named.change;
    const nowMs = this.#deps.monotonicMs();
    this.#closedSinceMs ??= nowMs;
    const waitedMs = closings.size < fromMembers.length ? nowMs - this.#closedSinceMs : Infinity;
    const margin = safetyMargin(fromThreshold, fromMembers.length);
    const carrying = { threshold: fromThreshold, margin, wallMs: this.#deps.wallMs() };
    const store = { marks: this.#deps.marks(), resets: this.#deps.resets() };
    const { verified } = closings;
    const isNew = this.#deps.shareSet() === undefined;
    const lowersThreshold = named.change.threshold < fromThreshold;
    const stored = this.#deps.records();
    const chainRecords = new Map<string, ChainRecord>();
    const marks: MarkRecord[] = [];
    const resets = new Map<string, ChainResets>();
    const known = [
      ...chains.map((each) => chainOfKeyId(each.chainId)),
      ...store.marks.map(({ chainId }) => chainId),
      ...(stored.chainRecords?.keys() ?? []),
      ...(store.resets?.keys() ?? []),
    ];
    for (const chainId of chainsToCarry(known, verified, margin)) {
      const before = store.resets?.get(chainId);
      const own = marksByResetNumber(store, chainId);
      const last = own.get(before?.resetNumber ?? 0);
      const hasVoted = last !== undefined && !isFloor(last);
      const resetNumber = resetNumberToBegin(chainId, verified, {
        ...carrying,
        own: before?.resetNumber ?? 0,
        isNew,
        lowersThreshold,
        hasVoted,
      });
      const chain = {
        chainId,
        resetNumber,
        keepsOwnFloors: !isNew && !lowersThreshold,
        closings: verified.map((closing) => underResetNumber(closing, chainId, resetNumber)),
      };
      const mark = this.#markOf(chain, { ...carrying, waitedMs, own: own.get(resetNumber) });
      if (mark === 'waits') return mark;
      if (mark !== undefined) marks.push(mark);
      const beginner = { ...carrying, own: stored.chainRecords?.get(chainId), resetNumber, isNew, lowersThreshold };
      const record = recordToBegin(chainId, verified, beginner);
      const mine = recordUnder(beginner.own ?? NO_RECORD, resetNumber);
      const covers = coversToBegin(chain, { mark, own: { mark: own.get(resetNumber), covers: mine.covers } }, carrying);
      if (record !== undefined)
        chainRecords.set(chainId, record.resetNumber === resetNumber ? { ...record, covers } : record);
      const others = otherResetNumbers({ chainId, resetNumber }, own, verified, carrying);
      // From now on the floor of a reset may hide votes of the others, so nobody lowers it.
      if (before !== undefined || resetNumber > 0 || others.size > 0)
        resets.set(chainId, { ...(before ?? NEVER_RESET), resetNumber, others, floor: 0n });
    }
    const wasRecovered = [stored, ...verified].some((each) => each.wasRecovered) || undefined;
    return { marks, resets, chainRecords, wasRecovered };
  }

  #markOf(chain: ClosedChain, carrying: Omit<Carrying, 'signedHeight'>): MarkRecord | undefined | 'waits' {
    const { chainId, resetNumber, closings: ofResetNumber } = chain;
    const passedOn = this.#context.named.change.chains.find((each) => each.chainId === chainId);
    if (passedOn === undefined) return markOfOther(chainId, ofResetNumber, carrying);
    // A signature only clears a mark that is suspicious, so it is not verified for the others.
    const heights = ofResetNumber.map(({ marks }) => marks.get(chainId)?.height ?? 0n);
    const isDoubtful = carrying.margin > 0 && heights.some((a) => heights.some((b) => a - b > SUSPICIOUS_AHEAD));
    const signedHeight = isDoubtful ? this.#highestSigned(chainId, resetNumber) : 0n;
    const believed = withoutFileFloors(chain, { ...carrying, signedHeight });
    this.#warnOfHighMarks(chainId, believed, { ...carrying, signedHeight });
    return markToBegin(chainId, believed, { ...carrying, signedHeight });
  }

  /** The height of the highest signature that a closing has; 0: none. */
  #highestSigned(chainId: string, resetNumber: number): bigint {
    const keys = this.#context.named.change.chains
      .filter((chain) => chainOfKeyId(chain.chainId) === chainId)
      .map(({ commitments }) => commitments[0] ?? NOTHING);
    const signed = this.#context.closings
      .resultsOf(chainId)
      .filter((result) => (result.life ?? 0) === resetNumber)
      .map((result) => ({ ...result, message: tryParseSignBytes(result.signBytes) }))
      .sort((a, b) => Number((b.message?.height ?? 0n) - (a.message?.height ?? 0n)));
    const highest = signed.find(({ signBytes, signature }) =>
      keys.some((key) => this.#deps.verify(key, signBytes, signature)),
    );
    return highest?.message?.height ?? 0n;
  }

  #warnOfHighMarks(chainId: string, closings: readonly VerifiedClosing[], carrying: Carrying): void {
    const { peers } = this.#context;
    for (const { member, marks } of tooHigh(chainId, closings, carrying)) {
      const reason = `CLOSING_REFUSED: its high-water mark of ${chainId}, at height ${marks.get(chainId)?.height}, is far from those of the others`;
      peers.refuse(member.name, reason);
      if (!this.#warnedOf.has(member.name)) this.#deps.event({ kind: 'bad-ceremony', peer: member.name, reason });
      this.#warnedOf.add(member.name);
    }
  }

  #warnOfForeignShares(): void {
    if (this.#hasForeignShares) return;
    this.#hasForeignShares = true;
    const peer = this.#context.named.change.dealers.join(', ');
    const reason =
      'a dealer is faulty or compromised: the shares here are not of the key share set that the others have; replace this cosigner by another change';
    this.#deps.event({ kind: 'bad-ceremony', peer, reason });
  }
}
