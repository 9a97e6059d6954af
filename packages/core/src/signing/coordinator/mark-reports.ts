/**
 * The marks that the cosigners reported to the leader in its own term. They show which members are
 * willing to sign a message.
 *
 * A report counts only in its own term. A member that reported in term T has T on disk, and accepts
 * no more intents of older leaders. So only this leader's own proposals can still move its mark. A
 * member without a report counts as unwilling. Marks never fall, so the higher of two reports in
 * one term is the newer one (`core/src/signing/README.md`, 'No HRS dies').
 */

import type { Problem } from '@quorumsign/base';
import {
  CHAIN_ID_BYTES_MAX,
  compareHrs,
  equalBytes,
  type Hrs,
  type Mark,
  type ParsedSignBytes,
  type Step,
} from '@quorumsign/sign-state';
import type { MarkReport } from '../../gen/cosigner/cosigner.js';
import { badInput, isMarkError, readFromPeer } from '../errors.js';
import type { Marks } from '../signer/marks.js';

export interface KnownMark extends Mark {
  readonly durable: boolean;
}

const STEPS: readonly Step[] = ['proposal', 'prevote', 'precommit'];
const CHAINS_MAX = 1024;

export class MarkReports {
  readonly #self: string;
  readonly #own: Marks;
  #term = 0n;
  readonly #byMember = new Map<string, Map<string, KnownMark>>();

  readonly #parse: (signBytes: Uint8Array) => ParsedSignBytes;
  readonly #isShared: (member: string, chainId: string) => boolean;

  /**
   * @param own - this cosigner's marks, those in memory included: they need no report
   * @param parse - strict, as `parseSignBytes`
   * @param isShared - whether a member has this cosigner's reset number of a chain. The others do not count
   */
  constructor(
    self: string,
    own: Marks,
    parse: (signBytes: Uint8Array) => ParsedSignBytes,
    isShared: (member: string, chainId: string) => boolean = () => true,
  ) {
    this.#isShared = isShared;
    this.#self = self;
    this.#own = own;
    this.#parse = parse;
  }

  /** A new term began. Reports of earlier terms no longer count. */
  begin(term: bigint): void {
    if (term === this.#term) return;
    this.#term = term;
    this.#byMember.clear();
  }

  /**
   * Takes a report from `member`'s own stream.
   *
   * @returns whether it says anything that was not known
   * @throws Problem `MARK_REFUSED` when its sign bytes are not canonical or it contradicts
   *   itself: a lie, or a bug of the peer
   */
  merge(member: string, report: MarkReport): boolean {
    if (report.term !== this.#term) return false;
    const known = this.#byMember.get(member);
    // The first report must be complete. In a partial one, a missing chain would look like
    // 'no mark'.
    if (known === undefined && !report.complete) return false;
    let isNews = known === undefined;
    const marks = known ?? new Map<string, KnownMark>();
    for (const each of report.marks) {
      const step = STEPS[each.step - 1];
      if (step === undefined) throw refused(`expected step 1 to 3 in a mark, found ${each.step}`);
      const signBytes = each.signBytes.length === 0 ? undefined : this.#read(each.signBytes);
      const mark: KnownMark = { height: each.height, round: each.round, step, signBytes, durable: each.durable };
      if (signBytes !== undefined && (compareHrs(signBytes, mark) !== 0 || signBytes.chainId !== each.chainId)) {
        throw refused('expected a mark that says what its sign bytes say, found another height, round, step or chain');
      }
      const before = marks.get(each.chainId);
      if (before === undefined) assertBounded(marks, each.chainId);
      // A mark without bytes may be a mistyped floor that was corrected.
      if (before?.signBytes !== undefined && compareHrs(mark, before) < 0) continue;
      marks.set(each.chainId, mark);
      isNews ||= before === undefined || !isSame(mark, before);
    }
    this.#byMember.set(member, marks);
    return isNews;
  }

  /** The member has reset a chain, so what it has reported of that chain is void. */
  wasReset(member: string, chainId: string): void {
    this.#byMember.get(member)?.delete(chainId);
  }

  /** Members that reported a mark below the message, or exactly it. */
  willing(message: ParsedSignBytes): string[] {
    return this.#members(
      (mark) => mark === undefined || compareHrs(mark, message) < 0 || isExactly(mark, message),
      message,
    );
  }

  /** Members whose mark on disk rules the message out for ever. */
  blocked(message: ParsedSignBytes): string[] {
    return this.#members(
      (mark) => mark?.durable === true && compareHrs(mark, message) >= 0 && !isExactly(mark, message),
      message,
    );
  }

  /** The messages that are some member's mark at exactly this height, round and step. */
  messagesAt(chainId: string, hrs: Hrs): ParsedSignBytes[] {
    const found: ParsedSignBytes[] = [];
    this.#eachMark(chainId, (mark) => {
      if (mark?.signBytes !== undefined && compareHrs(mark, hrs) === 0) found.push(mark.signBytes);
    });
    return found;
  }

  #read(signBytes: Uint8Array): ParsedSignBytes {
    return readFromPeer('MARK_REFUSED', isMarkError, () => this.#parse(signBytes));
  }

  #members(accepts: (mark: KnownMark | undefined) => boolean, { chainId }: ParsedSignBytes): string[] {
    const members: string[] = [];
    this.#eachMark(chainId, (mark, member) => {
      if (accepts(mark)) members.push(member);
    });
    return members;
  }

  /**
   * The known marks of a chain: this cosigner's own mark, and those of everyone who reported in
   * this term.
   */
  #eachMark(chainId: string, visit: (mark: KnownMark | undefined, member: string) => void): void {
    const own = this.#own.latest(chainId);
    visit(own && { durable: this.#own.durable(chainId) === own, ...own }, this.#self);
    this.#byMember.forEach((marks, member) => {
      if (this.#isShared(member, chainId)) visit(marks.get(chainId), member);
    });
  }
}

/**
 * Limits the number of chains and the length of their ids. Otherwise a peer could fill the memory
 * with its reports.
 */
function assertBounded(marks: ReadonlyMap<string, KnownMark>, chainId: string): void {
  if (marks.size >= CHAINS_MAX) throw refused(`expected marks of at most ${CHAINS_MAX} chains, found more`);
  if (chainId.length > CHAIN_ID_BYTES_MAX)
    throw refused(`expected a chain id of at most ${CHAIN_ID_BYTES_MAX} bytes, found ${chainId.length}`);
}

function refused(problem: string): Problem {
  return badInput('MARK_REFUSED', problem);
}

function isSame(a: KnownMark, b: KnownMark): boolean {
  const isSameMessage = b.signBytes === undefined ? a.signBytes === undefined : isExactly(a, b.signBytes);
  return a.durable === b.durable && compareHrs(a, b) === 0 && isSameMessage;
}

function isExactly(mark: Mark, message: ParsedSignBytes): boolean {
  return mark.signBytes !== undefined && equalBytes(mark.signBytes.bytes, message.bytes);
}
