/**
 * This cosigner's own store towards the others: what it tells of it, what it makes of their memory
 * of it, and whether shares may leave.
 *
 * Shares wait a moment after the start, so that a peer that knows better is heard first. A new
 * store takes part by the rule in `fence-rule.ts`.
 *
 * `recover` makes new stores on all machines at once, when too few old ones are left. Each
 * begins at the highest mark that any of the others still has. Members that were lost for good are
 * not waited for.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import { Admission, type RememberedState, type StorePosition } from '../../gen/cosigner/cosigner.js';
import { safetyMargin } from '../safety-margin.js';
import type { RestoredCore } from '../storage/records.js';
import type { CoreStore } from '../types.js';
import { markFromPeer } from '../wire/reported-mark.js';
import {
  BELIEVED_AHEAD_MAX,
  believedTogether,
  type Heard,
  judgeNewStore,
  judgeRemembered,
  type RollbackReport,
  unheardOf,
} from './fence-rule.js';
import { OwnPosition } from './own-position.js';

/** Shares wait for peers that are not connected yet for so long at most. */
const HEARING_MS = 300;

export interface OwnStoreDeps {
  /** Names of the other members. */
  readonly others: readonly string[];
  readonly threshold: number;
  readonly store: CoreStore;
  readonly bootId: Uint8Array;
  readonly startedMs: number;
  hmacSha256(key: Uint8Array, bytes: Uint8Array): Uint8Array;
  mark(chainId: string): MarkRecord | undefined;
  hasChain(chainId: string): boolean;
  wallMs(): number;
  /** Raises a mark that is lower. */
  raise(floor: MarkRecord): void;
  /** Enough of the others were heard; to be remembered. */
  admitted(): void;
  /**
   * This store must not be signed with: the process has to end.
   *
   * @param isNew - to be remembered first
   */
  end(reason: string, isNew: boolean): void;
}

export class OwnStore {
  readonly #deps: OwnStoreDeps;
  readonly #position: OwnPosition;
  readonly #heard = new Map<string, Heard>();
  readonly #rollbackReports = new Map<string, string>();
  /** Members that were lost for good when the cluster was recovered. */
  readonly #lost: readonly string[];
  #admission: Admission;
  #refusal: string;
  #hasEnded = false;

  constructor(deps: OwnStoreDeps, { admission, refusal, lost }: Pick<RestoredCore, 'admission' | 'refusal' | 'lost'>) {
    this.#deps = deps;
    this.#admission = admission;
    this.#refusal = refusal;
    this.#lost = lost;
    this.#position = new OwnPosition(deps);
  }

  get admission(): Admission {
    return this.#admission;
  }

  /** Why the others have refused this store; empty: they have not. */
  get refusal(): string {
    return this.#refusal;
  }

  get lost(): readonly string[] {
    return this.#lost;
  }

  /** It does not vote, stand for election or sign yet. */
  get isJoining(): boolean {
    return this.#admission !== Admission.ADMITTED;
  }

  /** The others that it waits for before it takes part. */
  get waitsFor(): readonly string[] {
    return unheardOf(this.#heard, this.#awaited);
  }

  get #awaited(): readonly string[] {
    return this.#deps.others.filter((name) => !this.#lost.includes(name));
  }

  /** `soon`: within a moment. */
  releases(nowMs: number): 'yes' | 'soon' | 'no' {
    if (this.#hasEnded || this.isJoining) return 'no';
    return this.#heard.size >= this.#deps.others.length || nowMs - this.#deps.startedMs >= HEARING_MS ? 'yes' : 'soon';
  }

  /** Number of batches that this store has on disk. */
  get batches(): bigint {
    return this.#deps.store.batches();
  }

  position(): StorePosition {
    return this.#position.now(this.#admission);
  }

  /** A peer says what it knows. @throws Problem `MARK_REFUSED` */
  heard(peer: string, admission: Admission, { position, marks }: RememberedState): void {
    // Only a store that joins uses the marks. Hundreds come at each connection and each new epoch.
    this.#heard.set(peer, { admission, position, marks: this.isJoining ? marks.map(markFromPeer) : [] });
    const { others, threshold } = this.#deps;
    const report = this.#judge(position);
    if (report === undefined) this.#rollbackReports.delete(peer);
    else this.#rollbackReports.set(peer, report.reason);
    if (report?.proven === true || this.#rollbackReports.size >= believedTogether(others.length + 1, threshold)) {
      this.#end(`${[...this.#rollbackReports.keys()].join(' and ')}: ${[...this.#rollbackReports.values()].at(-1)}`);
      return;
    }
    this.tryJoin();
  }

  /** A peer shows a position of this store that another one has passed on. Only a proof counts. */
  shown(peer: string, position: StorePosition): void {
    const report = this.#judge(position);
    if (report?.proven === true) this.#end(`${peer} has heard from another cosigner that ${report.reason}`);
  }

  #judge(position: StorePosition | undefined): RollbackReport | undefined {
    const own = {
      store: this.#position.name,
      boot: this.#deps.bootId,
      recovered: this.#deps.store.recovered,
      batches: this.#deps.store.batches(),
    };
    return judgeRemembered(own, position, (reported) => this.#position.isProven(reported));
  }

  /** A new store takes part as soon as all others were heard. */
  tryJoin(): void {
    if (!this.isJoining || this.#hasEnded) return;
    // It may have gone on for a moment with a peer that knew less. Asked often enough it would pass
    // what the others remember.
    if (this.#admission === Admission.REFUSED) {
      this.#end(this.#refusal);
      return;
    }
    const verdict = judgeNewStore(this.#position.name, this.#heard, this.#awaited);
    if (verdict.kind === 'not-first') this.#end(verdict.reason);
    // It never voted and never had an entry, so its log need not be brought up before.
    else if (verdict.kind === 'takes-part') this.#join();
  }

  #join(): void {
    if (this.#admission === Admission.RECOVERED) {
      // This store does not know what was signed there, so it signs nothing there.
      for (const { marks } of this.#heard.values())
        for (const mark of marks)
          if (this.#isBelieved(mark)) this.#deps.raise({ ...mark, signBytes: undefined, timeMs: this.#deps.wallMs() });
    }
    this.#admission = Admission.ADMITTED;
    this.#deps.admitted();
  }

  /**
   * The floor is what makes a recovered store safe. So a liar need not be believed, and cannot use
   * up many heights.
   */
  #isBelieved({ chainId, height }: MarkRecord): boolean {
    const { others, threshold, hasChain, mark } = this.#deps;
    const margin = safetyMargin(threshold, others.length + 1);
    // A chain that is left out for a bad entry has its floor here, and may come back.
    const isOurs = hasChain(chainId) || mark(chainId) !== undefined;
    return isOurs && (margin === 0 || height <= (mark(chainId)?.height ?? 0n) + BELIEVED_AHEAD_MAX);
  }

  #end(reason: string): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const isNew = this.#admission !== Admission.REFUSED;
    if (isNew) [this.#admission, this.#refusal] = [Admission.REFUSED, reason];
    this.#deps.end(reason, isNew);
  }
}

/** For the operator, at 3 am. */
export function fencedMessage(name: string, reason: string): string {
  return (
    `FENCED: ${reason}. Signing with it could sign twice, so ${name} signs nothing any more. If a copy of this home runs somewhere, stop it. Give ${name} a new store, while the others go on signing; ` +
    `on another cosigner: quorumsign members change --renew ${name} --out change.json`
  );
}
