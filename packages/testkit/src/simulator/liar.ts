/**
 * A lying cosigner. It runs the real core, but its frames are altered before they leave. It can
 * send anything that does not need another cosigner's key or disk. The checkers count it as having
 * signed everything.
 */

import { type Closing, ClosingContent, EntryData, Frame } from '@quorumsign/core';
import { dealDifferently } from './fast-resharing.js';
import type { Random } from './random.js';
import { readEntry } from './read-entry.js';
import { readSignBytes } from './read-sign-bytes.js';
import { alterBlock, inventVote } from './votes.js';

export type Lie =
  | 'wrong-shares'
  | 'equivocating-commitments'
  | 'forged-marks'
  | 'forged-terms'
  | 'votes-for-all'
  | 'two-faced-intents'
  | 'false-results'
  | 'other-kinds-of-entries'
  | 'forged-leadership'
  | 'forged-memories'
  | 'replayed-frames'
  | 'invented-requests'
  | 'false-answers'
  | 'false-deals'
  | 'false-ceremonies';

export const LIES: readonly Lie[] = [
  'wrong-shares',
  'equivocating-commitments',
  'forged-marks',
  'forged-terms',
  'votes-for-all',
  'two-faced-intents',
  'false-results',
  'other-kinds-of-entries',
  'forged-leadership',
  'forged-memories',
  'replayed-frames',
  'invented-requests',
  'false-answers',
  'false-deals',
  'false-ceremonies',
];

const REMEMBERED_MAX = 200;
/**
 * Largest distance that a member accepts between its own log and a snapshot (`INDEX_JUMP_MAX` in
 * `acceptance-window.ts` of raft-ts).
 */
const BELIEVED_AHEAD = 1n << 42n;

export type Attest = (member: number, change: Uint8Array, content: Uint8Array) => Uint8Array | undefined;

export class Liar {
  /** Becomes false when the world is healed. */
  isLying = true;
  readonly #attest: Attest;
  readonly #lies: ReadonlySet<Lie>;
  readonly #random: Random;
  readonly #chains: readonly string[];
  readonly #sent: Uint8Array[] = [];
  #commitment: Uint8Array<ArrayBuffer> | undefined;
  #height = 1n;
  /** Highest term and index in its own messages. */
  #term = 1n;
  #index = 0n;

  /**
   * @param attest - attests a closing with the liar's own share; undefined: it is another member's
   */
  constructor(lies: readonly Lie[], chains: readonly string[], random: Random, attest: Attest) {
    this.#attest = attest;
    this.#lies = new Set(lies);
    this.#chains = chains;
    this.#random = random;
  }

  /** The frames that are sent instead of this one. */
  outgoing(bytes: Uint8Array): readonly Uint8Array[] {
    if (!this.isLying || !this.#random.chance(0.4)) return [bytes];
    const frame = Frame.decode(bytes);
    for (const lie of this.#lies) this.#tell(lie, frame);
    const frames: Uint8Array[] = [Frame.encode(frame).finish()];
    // The position is left out. An older position would make the liar look like a cosigner on an
    // older disk, which is a separate fault.
    if (this.#sent.length < REMEMBERED_MAX) this.#sent.push(Frame.encode({ ...frame, position: undefined }).finish());
    if (this.#lies.has('replayed-frames') && this.#random.chance(0.3)) frames.push(this.#random.pick(this.#sent));
    return frames;
  }

  #tell(lie: Lie, frame: Frame): void {
    switch (lie) {
      case 'wrong-shares':
        for (const reply of frame.shareReplies) reply.shares = reply.shares.map((share) => this.#flip(share));
        for (const copy of frame.shareCopies?.copies ?? []) copy.shares = copy.shares.map((share) => this.#flip(share));
        return;
      case 'equivocating-commitments':
        for (const each of frame.nonceBatches.flatMap(({ commitments }) => commitments)) {
          this.#commitment ??= each.commitment.slice();
          each.commitment = this.#random.chance(0.5) ? this.#commitment : this.#flip(each.commitment);
        }
        return;
      case 'forged-marks':
        for (const mark of frame.marks?.marks ?? []) {
          if (mark.signBytes.length > 0 && this.#random.chance(0.5)) mark.signBytes = alterBlock(mark.signBytes);
          else {
            mark.height += BigInt(this.#random.below(3)) - (mark.height > 1n ? 1n : 0n);
            mark.signBytes = new Uint8Array();
          }
          mark.durable = true;
        }
        return;
      case 'forged-terms':
        for (const message of frame.raft) {
          if (this.#random.chance(0.1))
            message.term += this.#random.chance(0.2) ? 2n ** 62n : BigInt(this.#random.below(3));
        }
        return;
      case 'forged-memories':
        if (frame.remembered?.position === undefined) return;
        if (this.#random.chance(0.5)) frame.remembered.position.batches += 1000n;
        else frame.remembered.position.boot = this.#flip(frame.remembered.position.boot);
        return;
      case 'votes-for-all':
        for (const message of frame.raft) {
          if (message.type === 3 || message.type === 4) message.flag = true;
          if (message.type === 6 && !message.flag) message.flag = true;
        }
        return;
      case 'two-faced-intents':
        for (const entry of frame.raft.flatMap(({ entries }) => entries)) {
          const kind = readEntry(entry.data);
          if (kind?.$case !== 'intent' || !this.#random.chance(0.5)) continue;
          this.#height = readSignBytes(kind.intent.signBytes)?.height ?? this.#height;
          kind.intent.signBytes = alterBlock(kind.intent.signBytes);
          entry.data = EntryData.encode({ kind }).finish();
        }
        return;
      case 'false-results':
        for (const entry of frame.raft.flatMap(({ entries }) => entries)) {
          const kind = readEntry(entry.data);
          if (kind?.$case !== 'result' || !this.#random.chance(0.5)) continue;
          kind.result.signature = this.#flip(kind.result.signature);
          entry.data = EntryData.encode({ kind }).finish();
        }
        return;
      case 'other-kinds-of-entries':
        // No release knows kind 1.
        for (const entry of frame.raft.flatMap(({ entries }) => entries)) {
          if (this.#random.chance(0.3)) entry.kind = 1 as typeof entry.kind;
        }
        return;
      case 'forged-leadership':
        for (const { term, index } of frame.raft) {
          if (term > this.#term) this.#term = term;
          if (index > this.#index) this.#index = index;
        }
        if (this.#random.chance(0.3)) frame.raft.push(this.#leadersMessage());
        return;
      case 'invented-requests':
        if (!this.#random.chance(0.05)) return;
        this.#height += BigInt(this.#random.below(3));
        frame.forwardRequests.push({
          id: BigInt(1_000_000 + this.#random.below(1000)),
          chainId: this.#random.pick(this.#chains),
          signBytes: inventVote(this.#random.pick(this.#chains), this.#height, this.#random),
          extensionSignBytes: new Uint8Array(),
          wantsExtension: false,
          reached: [1, 2, 3, 4, 5, 6, 7],
          deadlineMs: 2500,
          node: `invented-${this.#random.below(3)}`,
        });
        return;
      case 'false-answers':
        for (const reply of frame.forwardReplies) {
          if (this.#random.chance(0.5)) reply.signature = this.#random.bytes(64);
          else reply.notLeader = true;
        }
        return;
      case 'false-deals':
        for (const chain of frame.ceremony?.deal?.chains ?? []) {
          if (this.#random.chance(0.1)) chain.subShare = this.#flip(chain.subShare);
          else if (this.#random.chance(0.2)) Object.assign(chain, dealDifferently(chain, 1n));
        }
        return;
      case 'false-ceremonies': {
        const { ceremony } = frame;
        if (ceremony === undefined) return;
        ceremony.closings = ceremony.closings.map((closing) => this.#belittle(ceremony.change, closing));
        const { state } = ceremony;
        if (state === undefined) return;
        for (const flag of ['begun', 'takesPart', 'over'] as const) {
          if (this.#random.chance(0.1)) state[flag] = !state[flag];
        }
        if (state.holds !== undefined && this.#random.chance(0.1)) state.holds.digest = this.#random.bytes(32);
        return;
      }
      case 'replayed-frames':
        return;
    }
  }

  /**
   * Pretends in its own closing that it has signed less than it has, or something else, or far
   * more.
   */
  #belittle(change: Uint8Array, closing: Closing): Closing {
    const content = ClosingContent.decode(closing.content);
    for (const { mark } of content.chains) {
      if (mark === undefined) continue;
      if (mark.signBytes.length > 0 && this.#random.chance(0.5)) mark.signBytes = alterBlock(mark.signBytes);
      else {
        mark.height = this.#random.chance(0.2) ? mark.height + 100_000n : 1n;
        mark.signBytes = new Uint8Array();
      }
    }
    if (this.#random.chance(0.3)) for (const chain of content.chains) chain.mark = undefined;
    const bytes = ClosingContent.encode(content).finish();
    const attestation = this.#attest(content.member, change, bytes);
    return attestation === undefined ? closing : { content: bytes, attestation };
  }

  /**
   * Pretends that this liar was elected. The message has entries, a commit index or a snapshot that
   * nobody else has.
   */
  #leadersMessage(): Frame['raft'][number] {
    const random = this.#random;
    this.#term += BigInt(random.below(3));
    const index = this.#index + BigInt(random.below(4)) - (this.#index > 0n ? 1n : 0n);
    const ahead = random.chance(0.4) ? this.#far() : BigInt(random.below(100));
    const data = random.chance(0.5) ? new Uint8Array() : random.bytes(20);
    return {
      // An append, a heartbeat, a snapshot.
      type: random.pick([5, 7, 9]),
      term: this.#term,
      index,
      logTerm: index === 0n ? 0n : this.#term - BigInt(random.below(2)),
      commit: index + BigInt(random.below(3)),
      entries: [{ index: index + 1n, term: this.#term, data: random.bytes(20), kind: 0 }],
      flag: false,
      hintIndex: 0n,
      hintTerm: 0n,
      snapshot: { index: index + ahead, term: this.#term, data },
    };
  }

  /**
   * How many indexes a forged snapshot is ahead: any number, or just below the largest one that a
   * member accepts.
   */
  #far(): bigint {
    const random = this.#random;
    return random.chance(0.5) ? 2n ** BigInt(random.below(62)) : BELIEVED_AHEAD - BigInt(random.below(8));
  }

  #flip(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
    const flipped = Uint8Array.from(bytes);
    const at = this.#random.below(15);
    flipped[at] = (flipped[at] ?? 0) ^ 1;
    return flipped;
  }
}
