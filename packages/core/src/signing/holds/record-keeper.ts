/**
 * The chain records of a running cosigner. It answers whether a chain may be signed, and keeps each
 * record in step with the chain's mark. Every change is in the batch of its step, so it is on disk
 * before a later share can leave.
 */

import {
  checkSign,
  compareHrs,
  equalBytes,
  formatHrs,
  type MarkRecord,
  type ParsedSignBytes,
} from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import { keyAt, keysOf } from '../keys/chain-keys.js';
import type { Signer } from '../signer/signer.js';
import type { Pause } from '../status-types.js';
import type { Batches } from '../storage/batches.js';
import {
  afterMark,
  type ChainRecord,
  type ChainRecords,
  correctionRecord,
  type Hold,
  NO_RECORD,
  type Precommit,
  recordUnder,
  storedRecord,
} from '../storage/chain-record.js';
import type { CoreChain, CoreDeps } from '../types.js';
import type { Grant, MemberMark } from './claims.js';
import { sureMark, withFloor, withoutFloors, withVote } from './floors.js';
import { holdText, secondSignerText } from './gate-words.js';

export interface RecordKeeperDeps {
  readonly deps: Pick<CoreDeps, 'emit' | 'verify' | 'wallMs'>;
  readonly batches: Batches;
  readonly signer: Pick<Signer, 'marks' | 'precommits' | 'raise' | 'lower'>;
  chain(chainId: string): CoreChain | undefined;
  resetNumber(chainId: string): number;
  /** The highest height that is known of the chain. */
  height(chainId: string): bigint;
  /** The peers have to hear of a chain. */
  changed(chainId: string): void;
}

export class RecordKeeper {
  readonly #deps: RecordKeeperDeps;
  readonly #records: Map<string, ChainRecord>;
  /** The key that made a precommit; undefined: the chain does not have that key any more. */
  readonly #signers = new WeakMap<Precommit, { readonly chain: CoreChain; readonly key: Uint8Array | undefined }>();

  constructor(deps: RecordKeeperDeps, restored: ChainRecords | undefined) {
    this.#deps = deps;
    this.#records = new Map(restored);
    for (const chainId of this.#records.keys()) {
      const { unsharedAbove } = this.record(chainId);
      if (unsharedAbove !== undefined) deps.signer.precommits.lowered(chainId, unsharedAbove.mark);
    }
  }

  get all(): ChainRecords {
    return this.#records;
  }

  record(chainId: string): ChainRecord {
    return recordUnder(this.#records.get(chainId) ?? NO_RECORD, this.#deps.resetNumber(chainId));
  }

  mark(chainId: string): MemberMark {
    return { mark: this.#deps.signer.marks.latest(chainId), covers: this.record(chainId).covers };
  }

  /**
   * @param key - default: that of the chain's next height
   * @returns undefined if the chain may be signed with it
   */
  of(chainId: string, key?: Uint8Array): Pause | undefined {
    const record = this.record(chainId);
    const hold = this.hasWrongKey(chainId) ? 'wrong-key' : record.hold;
    if (hold !== undefined)
      return { cause: hold === 'new' ? 'standby' : hold, height: undefined, text: holdText(chainId, hold) };
    const chain = this.#deps.chain(chainId);
    if (record.provenVote === undefined || chain === undefined) return undefined;
    const seen = this.keyOf(record.provenVote);
    const used = key ?? keyAt(chain, this.#deps.height(chainId) + 1n);
    if (!record.isEveryKey && (seen === undefined || !equalBytes(seen, used))) return undefined;
    const { message } = record.provenVote;
    return { cause: 'second-signer', height: message.height, text: secondSignerText(chainId, message) };
  }

  hasWrongKey(chainId: string): boolean {
    const [recorded, chain] = [this.#records.get(chainId)?.keys[0], this.#deps.chain(chainId)];
    return recorded !== undefined && chain !== undefined && !equalBytes(recorded, chain.group.groupKey);
  }

  /** Which of the chain's keys has made a precommit, if any. */
  keyOf(precommit: Precommit): Uint8Array | undefined {
    const { message, signature } = precommit;
    const chain = this.#deps.chain(message.chainId);
    if (chain === undefined) return undefined;
    if (this.#signers.get(precommit)?.chain !== chain) {
      const key = keysOf(chain).find((each) => this.#deps.deps.verify(each, message.bytes, signature));
      this.#signers.set(precommit, { chain, key });
    }
    return this.#signers.get(precommit)?.key;
  }

  /** Whether the key that made a precommit signs nothing here. */
  holdsKeyOf(precommit: Precommit): boolean {
    const { chainId } = precommit.message;
    return this.of(chainId, this.record(chainId).provenVote && this.keyOf(precommit)) !== undefined;
  }

  /**
   * Why a message gets no share. The floor of a resume also forbids the mark's own message, if the
   * other signer has signed another one there.
   */
  refusal(message: ParsedSignBytes, key: Uint8Array): string | undefined {
    const { resumed } = this.record(message.chainId);
    const held = this.of(message.chainId, key)?.text;
    if (held !== undefined || resumed === undefined || checkSign(resumed, message).kind !== 'denied') return held;
    return `another signer may have signed this: the cluster was resumed above ${formatHrs(resumed)}`;
  }

  /** No share of the chain leaves after this call. */
  hold(chainId: string, hold: Hold, number: number): void {
    this.write(chainId, { ...this.record(chainId), hold, number });
  }

  secondSigner(proof: Precommit): void {
    const { chainId, height } = proof.message;
    const record = this.record(chainId);
    const other = record.provenVote && this.keyOf(record.provenVote) && record.provenVote;
    const provenVote = other !== undefined && compareHrs(other.message, proof.message) > 0 ? other : proof;
    this.write(chainId, { ...record, provenVote, isEveryKey: other !== undefined });
    const text = secondSignerText(chainId, proof.message);
    this.#deps.deps.emit({ kind: 'event', event: { kind: 'paused', chainId, height, text } });
  }

  /** Sets the floor of a grant, and stores the record that goes with it. */
  setFloor(chainId: string, { floor, claimed, correctedFloors }: Grant, record: ChainRecord, atMs?: number): void {
    const { signer, batches, deps } = this.#deps;
    const before = this.mark(chainId);
    const corrected = withoutFloors(before, (height) => floor !== undefined && correctedFloors.includes(height));
    const { mark, covers } = withFloor(withFloor(corrected, floor), isAbove(floor, claimed) ? claimed : undefined);
    if (mark !== undefined && isAbove(before.mark, mark)) {
      batches.write([correctionRecord(chainId, record)]);
      signer.lower(mark);
    } else if (mark !== undefined && isAbove(mark, before.mark)) {
      signer.raise(mark);
      signer.precommits.raised(mark);
    }
    // A command that is only repeated must not excuse the votes since the first one.
    const isNew =
      mark?.height !== before.mark?.height ||
      record.number > this.record(chainId).number ||
      this.of(chainId) !== undefined;
    const claimedMs = isNew ? Math.max(0, Math.floor(atMs ?? deps.wallMs())) : record.claimedMs;
    this.write(chainId, { ...record, covers, claimedMs });
  }

  /** The cluster has signed this, or a member has marked it. A lost store of this member may have had a part in it. */
  signed(proven: MarkRecord): void {
    const { unsharedAbove } = this.record(proven.chainId);
    this.#deps.signer.precommits.raised(proven);
    this.#raise(proven, unsharedAbove && isAbove(proven, unsharedAbove.mark) ? { mark: proven } : unsharedAbove);
  }

  /** The key has signed this without this store. The store can still disown it, also after a restart. */
  signedElsewhere(proven: MarkRecord): void {
    const [{ unsharedAbove }, { mark }] = [this.record(proven.chainId), this.mark(proven.chainId)];
    this.#raise(proven, unsharedAbove ?? (isAbove(proven, mark) ? { mark } : undefined));
  }

  /** It is no claim, so no correction goes below it. */
  #raise(proven: MarkRecord, unsharedAbove: ChainRecord['unsharedAbove']): void {
    const { chainId } = proven;
    const [before, record] = [this.mark(chainId), this.record(chainId)];
    if (!isAbove(proven, sureMark(before)) && unsharedAbove === record.unsharedAbove) return;
    this.#deps.signer.raise(proven);
    if (this.#records.has(chainId))
      this.write(chainId, { ...record, unsharedAbove, covers: withVote(before, proven).covers });
  }

  /** The marks without typed floors and others' votes, for a store that takes each for a vote of the cluster. */
  sureMarks(): MarkRecord[] {
    return this.#deps.signer.marks
      .all()
      .flatMap(({ chainId }) => sureMark(this.record(chainId).unsharedAbove ?? this.mark(chainId)) ?? []);
  }

  /** This cosigner has moved its mark to a message, to sign it. */
  voted(chainId: string): void {
    const record = this.#records.get(chainId);
    if (record !== undefined) this.#records.set(chainId, afterMark(record));
  }

  write(chainId: string, record: ChainRecord): void {
    const { batches, deps, changed } = this.#deps;
    const { hold } = record;
    if (hold !== undefined && hold !== this.#records.get(chainId)?.hold && record.entry !== 'gone')
      deps.emit({ kind: 'event', event: { kind: 'held', chainId, text: holdText(chainId, hold) } });
    this.derive(chainId, record);
    batches.hasten(`record of ${chainId}`);
    changed(chainId);
  }

  /** The next start would come to the same record. So it waits for a batch that is written anyway. */
  derive(chainId: string, record: ChainRecord): void {
    this.#records.set(chainId, record);
    this.#deps.batches.piggyback(`record of ${chainId}`, () => storedRecord(chainId, this.record(chainId)));
  }
}
