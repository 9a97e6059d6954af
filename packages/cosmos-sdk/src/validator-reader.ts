/**
 * Decides when the modules of one chain are read, and for how long a reading is believed.
 *
 * It has no timer. Its caller asks `isDue`, and then calls `read`. A usual reading has three requests.
 */

import type { Clock } from '@quorumsign/runtime';
import {
  type Modules,
  type Plan,
  readModules,
  readPlan,
  readSigningInfo,
  readStaking,
  type Source,
} from './modules.js';
import { QueryError, type Request } from './query.js';
import { type ChainSight, type Reading, reportOf, type ValidatorReport } from './report.js';

const USUAL_MS = 60_000;
/** While the blocks show that the last reading is out of date. */
const URGENT_MS = 15_000;
/** Only governance changes the parameters. */
const MODULES_MS = 600_000;
const WITHOUT_MODULES_MS = 3_600_000;
const READING_AGE_MS_MAX = 300_000;
const LAG_BLOCKS_MAX = 20n;
/** After so many lower answers in a row, with no higher block in sight, the chain was rolled back. */
const ROLLBACK_ANSWERS = 2;

interface Kept extends Reading {
  readonly atMs: number;
  readonly key: Uint8Array;
  readonly wasActive: boolean | undefined;
}

export class ValidatorReader {
  readonly #request: Request;
  readonly #clock: Pick<Clock, 'nowMs'>;
  #modules: (Modules & { readonly atMs: number }) | undefined;
  #kept: Kept | undefined;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #failures = 0;
  #lowerAnswers = 0;

  constructor(request: Request, clock: Pick<Clock, 'nowMs'>) {
    this.#request = request;
    this.#clock = clock;
  }

  /**
   * @param keys - the key that signs, and then the other one of a rotation
   * @returns undefined on a chain without the modules, and while nothing recent is known
   */
  report(keys: readonly Uint8Array[], sight: ChainSight): ValidatorReport | undefined {
    const kept = this.#recent(keys);
    return kept && reportOf(kept, sight);
  }

  isDue(keys: readonly Uint8Array[], { endpoints, blocks, isActive }: ChainSight): boolean {
    const nowMs = this.#clock.nowMs();
    if (nowMs < this.#notBeforeMs || keys.length === 0) return false;
    if (!endpoints.some(({ state, height }) => height && (state === 'live' || state === 'stale'))) return false;
    const kept = this.#recent(keys.slice(0, 1));
    if (kept === undefined || nowMs - kept.atMs >= USUAL_MS || kept.wasActive !== isActive) return true;
    return blocks.some(
      ({ height, inclusion }) => height >= kept.height && (inclusion === 'missed' || height === kept.plan?.height),
    );
  }

  /** @returns the reason, if the reading failed */
  async read(keys: readonly Uint8Array[], sight: ChainSight): Promise<string | undefined> {
    this.#notBeforeMs = Number.POSITIVE_INFINITY;
    let waitMs = URGENT_MS;
    try {
      const modules = await this.#readModules();
      if (modules === undefined) waitMs = WITHOUT_MODULES_MS;
      else this.#kept = await this.#readValidator(modules, keys, sight);
      this.#failures = 0;
      this.#lowerAnswers = 0;
      return undefined;
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
      if (error.code === 'LAGGING') this.#lowerAnswers++;
      else waitMs = Math.min(URGENT_MS * 2 ** this.#failures++, this.#kept === undefined ? MODULES_MS : USUAL_MS);
      return error.message;
    } finally {
      this.#notBeforeMs = this.#clock.nowMs() + waitMs;
    }
  }

  #recent(keys: readonly Uint8Array[]): Kept | undefined {
    const kept = this.#kept;
    if (kept === undefined || this.#clock.nowMs() - kept.atMs > READING_AGE_MS_MAX) return undefined;
    return keys.some((key) => Buffer.compare(key, kept.key) === 0) ? kept : undefined;
  }

  async #readModules(): Promise<Modules | undefined> {
    const atMs = this.#clock.nowMs();
    if (this.#modules !== undefined && atMs - this.#modules.atMs < MODULES_MS) return this.#modules;
    const found = await readModules(this.#request);
    // One bad answer must not end the readings for an hour.
    if (found === undefined && this.#modules !== undefined)
      throw new QueryError('UNUSABLE', 'the node no longer shows the slashing module');
    this.#modules = found && { ...found, atMs };
    return found;
  }

  async #readValidator(modules: Modules, keys: readonly Uint8Array[], sight: ChainSight): Promise<Kept | undefined> {
    const atMs = this.#clock.nowMs();
    const source = { request: this.#request, heightMin: this.#heightMin(keys, sight) };
    let best: Pick<Kept, 'key' | 'height' | 'staking' | 'info'> | undefined;
    for (const key of keys) {
      const operator = this.#recent([key])?.staking?.operator;
      const staking = modules.hasStaking ? await readStaking(source, key, operator) : undefined;
      // With an older signing info, a tombstoned validator would look as if it were only jailed.
      const signing = await readSigningInfo({ ...source, heightMin: staking?.height ?? source.heightMin }, key);
      const isFound = (modules.hasStaking ? staking : signing.info) !== undefined;
      if (isFound || best === undefined) best = { key, staking, ...signing };
      if (isFound) break;
    }
    return (
      best && { ...best, modules, atMs, wasActive: sight.isActive, plan: await this.#readPlan(source, best.height) }
    );
  }

  /** A plan may be too large to read. That must not hide a jailing. */
  async #readPlan(source: Source, height: bigint): Promise<Plan | undefined> {
    try {
      return await readPlan(source);
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
      const last = this.#kept?.plan;
      return last !== undefined && last.height > height ? last : undefined;
    }
  }

  #heightMin(keys: readonly Uint8Array[], { endpoints }: ChainSight): bigint {
    const live = endpoints.filter(({ state }) => state === 'live');
    const telling = live.length > 0 ? live : endpoints.filter(({ state }) => state !== 'other-chain');
    const tip = highest(telling.map(({ height }) => height ?? 0n));
    const known = this.#recent(keys)?.height ?? 0n;
    const isRolledBack = this.#lowerAnswers >= ROLLBACK_ANSWERS && tip < known;
    return highest([tip - LAG_BLOCKS_MAX, isRolledBack ? 0n : known]);
  }
}

function highest(heights: readonly bigint[]): bigint {
  return heights.reduce((top, each) => (each > top ? each : top), 1n);
}
