/**
 * Reports this cosigner's marks to each peer. The first report in a term and on a connection has
 * all marks. Later reports have only the changes.
 *
 * A report travels with every vote reply and append reply of the current term
 * (`core/src/signing/README.md`, 'No HRS dies').
 */

import type { MarkReport } from '../../gen/cosigner/cosigner.js';
import { reportedMark } from '../wire/reported-mark.js';
import type { Marks } from './marks.js';

export class MarkReporter {
  readonly #marks: Marks;
  readonly #reported = new Map<string, { readonly term: bigint; readonly changed: Set<string> }>();
  #hasLowered = false;

  constructor(marks: Marks) {
    this.#marks = marks;
  }

  /** A mark moved, or its record became durable. */
  changed(chainId: string): void {
    for (const { changed } of this.#reported.values()) changed.add(chainId);
  }

  /** A mistyped floor was corrected. Every next report has all marks again. */
  lowered(): void {
    this.#hasLowered = true;
    this.#reported.clear();
  }

  /** A leader that still knows that floor appends nothing. So its report cannot wait for an append. */
  isOwed(peer: string): boolean {
    return this.#hasLowered && !this.#reported.has(peer);
  }

  /** The peer may have missed a report. Its next report has all marks again. */
  forget(peer: string): void {
    this.#reported.delete(peer);
  }

  /**
   * The report for a peer now.
   *
   * @param unsent - the report that is already in the peer's next frame
   */
  report(peer: string, term: bigint, unsent: MarkReport | undefined): MarkReport {
    const before = this.#reported.get(peer);
    const complete = before?.term !== term;
    const same = unsent?.term === term ? unsent : undefined;
    const marks = same?.marks ?? [];
    const news = complete
      ? this.#marks.all()
      : [...before.changed].flatMap((chainId) => this.#marks.latest(chainId) ?? []);
    for (const mark of news) marks.push(reportedMark(mark, this.#marks.durable(mark.chainId) === mark));
    if (complete) this.#reported.set(peer, { term, changed: new Set() });
    else before?.changed.clear();
    return { term, complete: complete || same?.complete === true, marks };
  }
}
