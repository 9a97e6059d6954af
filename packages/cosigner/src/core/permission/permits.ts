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
  type Hrs,
  type MarkRecord,
  type ParsedSignBytes,
} from '@quorumsign/sign-state';
import { keyAt, keysOf } from '../keys/chain-keys.js';
import type { Signer } from '../signer/signer.js';
import type { Batches } from '../storage/batches.js';
import {
  afterMark,
  type ChainRecord,
  type ChainRecords,
  type Hold,
  NO_RECORD,
  type Precommit,
  recordInLife,
  storedRecord,
  voidingRecord,
} from '../storage/chain-record.js';
import type { CoreChain, CoreDeps, Pause } from '../types.js';
import type { Grant, MemberMark } from './claims.js';
import { isAbove, sureMark, withFloor, withoutFloors, withVote } from './floors.js';
import { holdText, secondSignerText } from './gate-words.js';

export interface PermitsDeps {
  readonly deps: Pick<CoreDeps, 'emit' | 'verify'>;
  readonly batches: Batches;
  readonly signer: Pick<Signer, 'marks' | 'raise' | 'lower'>;
  chain(chainId: string): CoreChain | undefined;
  life(chainId: string): number;
  /** The highest height that is known of the chain. */
  height(chainId: string): bigint;
  /** The peers have to hear of a chain. */
  changed(chainId: string): void;
}

export class Permits {
  readonly #deps: PermitsDeps;
  readonly #records: Map<string, ChainRecord>;
  /** The key that made a precommit; undefined: the chain does not have that key any more. */
  readonly #signers = new WeakMap<Precommit, { readonly chain: CoreChain; readonly key: Uint8Array | undefined }>();

  constructor(deps: PermitsDeps, restored: ChainRecords | undefined) {
    this.#deps = deps;
    this.#records = new Map(restored);
  }

  get all(): ChainRecords {
    return this.#records;
  }

  record(chainId: string): ChainRecord {
    return recordInLife(this.#records.get(chainId) ?? NO_RECORD, this.#deps.life(chainId));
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
    if (record.foreign === undefined || chain === undefined) return undefined;
    const seen = this.keyOf(record.foreign);
    const used = key ?? keyAt(chain, this.#deps.height(chainId) + 1n);
    if (!record.isEveryKey && (seen === undefined || !equalBytes(seen, used))) return undefined;
    const { message } = record.foreign;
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
    if (chain !== undefined && this.#signers.get(precommit)?.chain !== chain) {
      const key = keysOf(chain).find((each) => this.#deps.deps.verify(each, message.bytes, signature));
      this.#signers.set(precommit, { chain, key });
    }
    return this.#signers.get(precommit)?.key;
  }

  /** Whether the key that made a precommit signs nothing here. */
  holdsKeyOf(precommit: Precommit): boolean {
    const { chainId } = precommit.message;
    return this.of(chainId, this.record(chainId).foreign && this.keyOf(precommit)) !== undefined;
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

  /** Whether an operator has resumed signing above this. */
  isSettled(chainId: string, signed: Hrs): boolean {
    const { resumed } = this.record(chainId);
    return resumed !== undefined && compareHrs(signed, resumed) <= 0;
  }

  /** No share of the chain leaves after this call. */
  hold(chainId: string, hold: Hold, number: number): void {
    this.write(chainId, { ...this.record(chainId), hold, number });
  }

  secondSigner(proof: Precommit): void {
    const { chainId, height } = proof.message;
    const record = this.record(chainId);
    const other = record.foreign && this.keyOf(record.foreign) && record.foreign;
    const foreign = other !== undefined && compareHrs(other.message, proof.message) > 0 ? other : proof;
    this.write(chainId, { ...record, foreign, isEveryKey: other !== undefined });
    const text = secondSignerText(chainId, proof.message);
    this.#deps.deps.emit({ kind: 'event', event: { kind: 'paused', chainId, height, text } });
  }

  /** Sets the floor of a grant, and stores the record that goes with it. */
  setFloor(chainId: string, { floor, claimed, withdrawn }: Grant, record: ChainRecord): void {
    const { signer, batches } = this.#deps;
    const before = this.mark(chainId);
    const corrected = withoutFloors(before, (height) => floor !== undefined && withdrawn.includes(height));
    const { mark, covers } = withFloor(withFloor(corrected, floor), isAbove(floor, claimed) ? claimed : undefined);
    if (mark !== undefined && isAbove(before.mark, mark)) {
      batches.write([voidingRecord(chainId, record)]);
      signer.lower(mark);
    } else if (mark !== undefined && isAbove(mark, before.mark)) signer.raise(mark);
    this.write(chainId, { ...record, covers });
  }

  /** The key has signed this, or a member has marked it. It is no claim, and no correction goes below it. */
  signed(proven: MarkRecord): void {
    const { chainId } = proven;
    const before = this.mark(chainId);
    if (!isAbove(proven, sureMark(before))) return;
    this.#deps.signer.raise(proven);
    if (this.#records.has(chainId))
      this.write(chainId, { ...this.record(chainId), covers: withVote(before, proven).covers });
  }

  /** The marks without the typed floors, for a store that takes each for a vote. */
  sureMarks(): MarkRecord[] {
    return this.#deps.signer.marks.all().flatMap(({ chainId }) => sureMark(this.mark(chainId)) ?? []);
  }

  refutesReturn(signed: ParsedSignBytes): boolean {
    const { returned } = this.record(signed.chainId);
    return returned !== undefined && isAbove(signed, returned.mark) && !this.isSettled(signed.chainId, signed);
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
    this.#deps.batches.piggyback(`record of ${chainId}`, () =>
      storedRecord(chainId, this.record(chainId), this.mark(chainId).mark !== undefined),
    );
  }
}
