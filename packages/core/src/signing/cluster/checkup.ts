/**
 * Brings the measured progress into the view, about ten times a second. It also notices a
 * leader under which requests wait while nothing at all is signed.
 */

import { Periodic } from '../periodic.js';
import type { CoreOptions } from '../types.js';
import type { Circumstances } from './ailments.js';
import { BlockTimes } from './block-times.js';
import type { ClusterView } from './cluster-view.js';
import { RollCall, type RollCallDeps } from './roll-call.js';
import type { Vitals } from './vitals.js';

/** Well below the pause between two pulses. */
const LOOK_MS = 50;
/** An idle disk gets a write this often. Otherwise only the next vote would show that it hangs. */
const PROBE_MS = 5000;
/** A leader is silent after this many times the delay that costs votes: about one block. */
const SILENT_FACTOR = 6;
/** The rest of a request's time is for the election and the signature. */
const SILENT_DEADLINES_MAX = 0.8;

export interface CheckupDeps extends RollCallDeps {
  readonly options: Pick<CoreOptions, 'name' | 'threshold' | 'members' | 'electionMs' | 'deadlineMs'>;
  readonly view: Pick<ClusterView, 'judge'>;
  readonly vitals: Vitals;
  readonly chains: ReadonlyMap<string, unknown>;
  isConnected(peer: string): boolean;
  leader(): string | undefined;
  /** How many signatures the log has brought, and how many requests were answered here. */
  progress(): { readonly signatures: number; readonly answers: number };
  /** Whether a request waits that this leader should have signed. */
  waitsFor(leader: string): boolean;
  /** Whether this cosigner leads, and keeps a request waiting on purpose. */
  withholds(): boolean;
  nodeWaitsMs(): number;
  /** Writes a record that changes nothing. */
  probeDisk(): void;
}

export class Checkup {
  readonly rollCall: RollCall;
  readonly #deps: CheckupDeps;
  readonly #look: Periodic;
  readonly #blockTimes = new BlockTimes();
  #waiting: { readonly leader: string; readonly done: number; readonly sinceMs: number } | undefined;

  constructor(deps: CheckupDeps) {
    this.#deps = deps;
    this.rollCall = new RollCall(deps);
    this.#look = new Periodic(LOOK_MS, deps.nowMs());
  }

  /** A node of any member has asked. */
  asked({ chainId, height }: { readonly chainId: string; readonly height: bigint }): void {
    if (this.#deps.chains.has(chainId)) this.#blockTimes.asked(chainId, height, this.#deps.nowMs());
  }

  tick(nowMs: number): void {
    if (!this.#look.isDue(nowMs)) return;
    const { options, view, vitals, isConnected, probeDisk } = this.#deps;
    if (vitals.diskIdleMs >= PROBE_MS) probeDisk();
    const names = options.members.map(({ name }) => name);
    const withholds = this.#deps.withholds();
    const slowMs = this.#blockTimes.slowMs(nowMs);
    const peers = names.filter(isConnected);
    const muteMs = this.rollCall.tick(this.#deps.leader() === options.name ? peers : [], nowMs);
    vitals.beat({ peers, withholds, slowMs, nodeWaitsMs: this.#deps.nodeWaitsMs() });
    // Members judge a racing node differently, and it must not get a more lenient leader by waiting.
    const leader = names.find((name) => name === this.#deps.leader() && !withholds && !vitals.pulseOf(name)?.withholds);
    const { unheardMs, pulselessMs, scatteredMs } = vitals;
    view.judge({ slowMs, unheardMs, pulselessMs, scatteredMs, muteMs, silent: this.#silent(leader, slowMs) });
  }

  #silent(leader: string | undefined, slowMs: number): Circumstances['silent'] {
    const { options, vitals, progress, waitsFor } = this.#deps;
    if (leader === undefined || !waitsFor(leader)) {
      this.#waiting = undefined;
      return undefined;
    }
    const { signatures, answers } = progress();
    const done = signatures + answers;
    if (this.#waiting?.leader !== leader || this.#waiting.done !== done)
      this.#waiting = { leader, done, sinceMs: vitals.awakeMs() };
    const delayMs = vitals.awakeMs() - this.#waiting.sinceMs;
    const limitMs = Math.min(
      SILENT_DEADLINES_MAX * options.deadlineMs,
      Math.max(SILENT_FACTOR * slowMs, options.electionMs),
    );
    return delayMs >= limitMs ? { name: leader, delayMs } : undefined;
  }
}
