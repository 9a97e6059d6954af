/**
 * The RPC endpoints of the chains, and a second signer that has the whole keys.
 *
 * An `honest` endpoint shows the tip and the newest precommit. A `stale` one is far behind, and
 * replays old precommits. A `lying` one does that too, and names any height. None can forge a
 * signature. A second signer goes on for a while after the faults. Then it is stopped, and the
 * operators resume every cosigner that has paused.
 */

import type { CoreChain, LiveReadings } from '@quorumsign/core';
import type { Frost, SigningShare } from '@quorumsign/frost';
import { floorMark } from '@quorumsign/sign-state';
import type { CosignerProcess } from './cosigner-process.js';
import type { EventQueue } from './event-queue.js';
import type { EndpointKind, Plan, SightPlan } from './plan.js';
import type { Random } from './random.js';
import { readSignBytes } from './read-sign-bytes.js';
import { signBytesOf, withTime } from './votes.js';
import { signWhole } from './whole-key.js';
import type { Tell, WorldEvent } from './world-events.js';

const POLL_MS = 120;
const STALE_BY = 20n;
/** For this long after the faults the second signer goes on. */
const GOES_ON_MS = 4000;
/** Longer than cosigners remember a suspected vote. */
const RESUMING_MS = 11_000;
const RESUME_EVERY_MS = 500;
const PRECOMMIT = 3;

/** The same plan with endpoints, and now and then with a second signer. */
export function withEndpoints(plan: Plan, random: Random): Plan {
  const bad = Array.from({ length: random.below(3) }, () => random.pick<EndpointKind>(['stale', 'lying']));
  // Endpoints that all lag are a sign of a racing node, and lagging nodes or faster blocks a second one.
  const hasHonest = bad.length === 0 || plan.turns !== undefined || plan.nodes.length > 2 || random.chance(0.7);
  const secondSignerMs = random.chance(0.4) ? random.between(0, plan.durationMs) : undefined;
  return { ...plan, sight: { endpoints: hasHonest ? ['honest', ...bad] : bad, secondSignerMs } };
}

export interface EndpointsSurroundings {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly tell: Tell;
  readonly members: readonly string[];
  readonly frost: Frost;
  readonly keys: readonly (Pick<CoreChain, 'chainId' | 'group'> & { readonly shares: readonly SigningShare[] })[];
  process(name: string): CosignerProcess | undefined;
  height(): bigint;
  /** The true time, ms since 1970. */
  wallMs(): number;
}

interface Precommit {
  readonly signBytes: Uint8Array;
  readonly signature: Uint8Array;
}

export class Endpoints {
  readonly #plan: Plan;
  readonly #sight: SightPlan;
  readonly #world: EndpointsSurroundings;
  /** Of all chains, oldest first. */
  readonly #precommits: Precommit[] = [];
  /** The last height of the second signer. */
  #foreign = 0n;
  #state: 'running' | 'signer-stopped' | 'ended' = 'running';

  constructor(plan: Plan, sight: SightPlan, world: EndpointsSurroundings) {
    this.#plan = plan;
    this.#sight = sight;
    this.#world = world;
    world.queue.after(POLL_MS, () => this.#poll());
  }

  observe(event: WorldEvent): void {
    if (event.kind !== 'answered' || event.outcome.kind !== 'signed') return;
    const read = readSignBytes(event.message);
    if (read?.step !== PRECOMMIT || !this.#plan.chains.includes(read.chainId)) return;
    const { timestamp, signature } = event.outcome;
    this.#precommits.push({ signBytes: withTime(event.message, timestamp), signature });
  }

  /** The faults are over. @param done - called when no endpoint and no operator does anything more */
  finish(done: () => void): void {
    const { queue, tell } = this.#world;
    const end = (): void => {
      this.#state = 'ended';
      // The prober asks for heights of its own.
      this.#toAll((process) => this.#witness(process, { readings: [], blockMs: undefined }));
      done();
    };
    if (this.#sight.secondSignerMs === undefined) {
      end();
      return;
    }
    queue.after(GOES_ON_MS, () => {
      this.#state = 'signer-stopped';
      tell({ kind: 'second-signer-stopped' });
      for (let ms = 0; ms < RESUMING_MS; ms += RESUME_EVERY_MS)
        queue.after(ms, () => this.#resumeOne(ms / RESUME_EVERY_MS));
      queue.after(RESUMING_MS, end);
    });
  }

  #poll(): void {
    if (this.#state === 'ended') return;
    const { queue, random } = this.#world;
    const { endpoints, secondSignerMs = Number.POSITIVE_INFINITY } = this.#sight;
    const tip = this.#world.height() - 1n;
    if (this.#state === 'running' && queue.nowMs >= secondSignerMs && tip > this.#foreign) this.#signForeign(tip);
    this.#toAll((process) => {
      if (random.chance(0.3)) return;
      const readings = endpoints.map((kind) => ({ height: this.#heightOf(kind, tip), ageMs: 0 }));
      for (const { signBytes, signature } of endpoints.flatMap((kind) => this.#shownBy(kind)))
        process.operate(
          (core) => void core.precommitSeen(signBytes, signature),
          () => {},
        );
      this.#witness(process, { readings, blockMs: undefined });
    });
    queue.after(POLL_MS, () => this.#poll());
  }

  #heightOf(kind: EndpointKind, tip: bigint): bigint {
    if (kind === 'lying') return this.#world.random.pick([0n, tip + 7n, 1n << 60n]);
    return kind === 'honest' ? tip : tip - (tip > STALE_BY ? STALE_BY : tip);
  }

  #shownBy(kind: EndpointKind): readonly Precommit[] {
    if (kind === 'honest' || this.#precommits.length === 0) return this.#precommits.slice(-this.#plan.chains.length);
    return [this.#world.random.pick(this.#precommits)];
  }

  #signForeign(height: bigint): void {
    const { frost, random, tell } = this.#world;
    this.#foreign = height;
    for (const { chainId, group, shares } of this.#world.keys) {
      if (!this.#plan.chains.includes(chainId)) continue;
      const timeMs = this.#world.wallMs();
      const signBytes = signBytesOf({ chainId, height, round: 0, step: 'precommit', block: 99, timeMs });
      this.#precommits.push({ signBytes, signature: signWhole(frost, { group, shares }, signBytes, random) });
      tell({ kind: 'second-signer', signBytes });
    }
  }

  /**
   * One cosigner at a time, so that the others have to follow by themselves. With a safety margin the
   * command needs further machines, also ones that have not paused.
   */
  #resumeOne(turn: number): void {
    const { members, tell } = this.#world;
    const running = members
      .flatMap((name) => this.#world.process(name) ?? [])
      .filter(({ epochs }) => epochs?.chains.length);
    const process = running[turn % running.length];
    for (const chainId of this.#plan.chains) {
      const chains = running.flatMap(({ epochs }) => epochs?.chains.find((each) => each.chainId === chainId) ?? []);
      if (process === undefined || chains.every(({ pause }) => pause === undefined)) continue;
      // The gate also knows the cluster's own last vote, which a halted chain never shows.
      const voted = chains.flatMap(({ mark }) => (mark?.height === this.#world.height() ? mark.height : []));
      const seen = [...voted, ...chains.map((each) => each.seen?.height ?? 0n)].reduce((a, b) => (a > b ? a : b));
      const floor = floorMark(seen > this.#foreign ? seen : this.#foreign, chainId, this.#world.wallMs());
      tell({ kind: 'fault', text: `the operator of ${process.name} resumes ${chainId} above ${floor.height}` });
      process.operate(
        (core) => void core.order({ kind: 'resume', chainId, hold: undefined, claim: { floor } }, () => {}),
        () => {},
      );
    }
  }

  #witness(process: CosignerProcess, liveReadings: LiveReadings): void {
    for (const chainId of this.#plan.chains)
      process.operate(
        (core) => void core.heightsSeen(chainId, liveReadings),
        () => {},
      );
  }

  #toAll(act: (process: CosignerProcess) => void): void {
    for (const name of this.#world.members) {
      const process = this.#world.process(name);
      if (process?.isReady === true) act(process);
    }
  }
}
