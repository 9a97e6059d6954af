/**
 * Decides when the modules of one chain are read, and for how long a reading is believed.
 * Chains replace or leave out modules, so each fact is read, and grows old, by itself.
 *
 * It has no timer. Its caller asks `isDue`, and then calls `read`. A usual reading has three requests.
 */

import { type Clock, isProblem, type Problem } from '@quorumsign/base';
import { maxHeight } from '@quorumsign/sign-state';
import type { ChainView } from '../chain-watch/chain-watch.js';
import type { DowntimeRule } from './downtime.js';
import {
  type Fact,
  type Plan,
  readPlan,
  readRule,
  readSigningInfo,
  readStaking,
  type SigningInfo,
  type Staking,
} from './modules.js';
import type { Request } from './query.js';
import { type ModulesReading, reportOf, type ValidatorReport } from './report.js';

const USUAL_MS = 60_000;
/** While the blocks show that the last reading is out of date. */
const URGENT_MS = 15_000;
/** Only governance changes the parameters. */
const MODULES_MS = 600_000;
const WITHOUT_MODULES_MS = 3_600_000;
const READING_AGE_MS_MAX = 300_000;
const LAG_BLOCKS_MAX = 20n;
/** After so many lower answers in a row, with no higher block in view, the chain was rolled back. */
const ROLLBACK_ANSWERS = 2;

type Dated<T> = (Fact<T> & { readonly atMs: number }) | undefined;

interface Kept {
  readonly staking: Dated<Staking>;
  readonly info: Dated<SigningInfo>;
  readonly plan: Dated<Plan>;
  readonly atMs: number;
  readonly key: Uint8Array;
  readonly wasActive: boolean | undefined;
}

export class ValidatorReader {
  readonly #request: Request;
  readonly #clock: Pick<Clock, 'nowMs'>;
  #rule: { readonly value: DowntimeRule | undefined; readonly atMs: number } | undefined;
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
  report(keys: readonly Uint8Array[], shown: ChainView): ValidatorReport | undefined {
    const kept = this.#recent(keys);
    return kept && reportOf(kept, shown);
  }

  isDue(keys: readonly Uint8Array[], { endpoints, blocks, isActive }: ChainView): boolean {
    const nowMs = this.#clock.nowMs();
    if (nowMs < this.#notBeforeMs || keys.length === 0) return false;
    if (!endpoints.some(({ state, height }) => height && (state === 'live' || state === 'stale'))) return false;
    const kept = this.#recent(keys.slice(0, 1));
    if (kept === undefined || this.#failures + this.#lowerAnswers > 0) return true;
    if (nowMs - kept.atMs >= USUAL_MS || kept.wasActive !== isActive) return true;
    return blocks.some(
      ({ height, inclusion }) =>
        height >= kept.height && (inclusion === 'missed' || height === kept.plan?.value?.height),
    );
  }

  /** @returns the reason, if no record of the validator could be read */
  async read(keys: readonly Uint8Array[], shown: ChainView): Promise<string | undefined> {
    this.#notBeforeMs = Number.POSITIVE_INFINITY;
    let waitMs = URGENT_MS;
    try {
      const errors: Problem[] = [];
      const atMs = this.#clock.nowMs();
      await attempt(this.#readRule(atMs), errors);
      const found = await this.#readFacts(keys, shown, atMs, errors);
      // An application without the SDK may answer every query with nothing.
      if (this.#kept || [this.#rule, found?.staking, found?.info, found?.plan].some((fact) => fact?.value))
        this.#kept = found;
      else if (this.#rule !== undefined) {
        waitMs = WITHOUT_MODULES_MS;
        return undefined;
      }
      const isLagging = errors.some(({ code }) => code === 'QUERY_LAGGING');
      this.#lowerAnswers = isLagging ? this.#lowerAnswers + 1 : 0;
      if ([this.#kept?.staking, this.#kept?.info].some((fact) => fact?.atMs === atMs)) {
        this.#failures = 0;
        return undefined;
      }
      if (!isLagging)
        waitMs = Math.min(URGENT_MS * 2 ** this.#failures++, this.#kept === undefined ? MODULES_MS : USUAL_MS);
      return errors[0]?.text;
    } finally {
      this.#notBeforeMs = this.#clock.nowMs() + waitMs;
    }
  }

  #recent(keys: readonly Uint8Array[]): (Kept & ModulesReading) | undefined {
    const kept = this.#kept;
    if (kept === undefined || !keys.some((key) => Buffer.compare(key, kept.key) === 0)) return undefined;
    const young = <T>(fact: Dated<T>): Dated<T> =>
      fact && this.#clock.nowMs() - fact.atMs <= READING_AGE_MS_MAX ? fact : undefined;
    const [staking, info] = [young(kept.staking), young(kept.info)];
    const newest = [info, staking, kept.plan?.value && young(kept.plan)]
      .flatMap((fact) => fact ?? [])
      .sort((a, b) => b.atMs - a.atMs)[0];
    if (newest === undefined) return undefined;
    // A plan that cannot be read again holds until its height.
    const holds = kept.plan?.atMs === newest.atMs || (kept.plan?.value?.height ?? 0n) > newest.height;
    return {
      ...kept,
      staking,
      info,
      plan: holds ? kept.plan : undefined,
      height: newest.height,
      rule: this.#rule?.value,
    };
  }

  async #readRule(atMs: number): Promise<void> {
    if (this.#rule !== undefined && atMs - this.#rule.atMs < MODULES_MS) return;
    // One bad answer must not take a known rule away.
    this.#rule = { value: (await readRule(this.#request)) ?? this.#rule?.value, atMs };
  }

  /** What cannot be read stays as it was, and its error is added to `errors`. */
  async #readFacts(
    keys: readonly Uint8Array[],
    shown: ChainView,
    atMs: number,
    errors: Problem[],
  ): Promise<Kept | undefined> {
    const source = { request: this.#request, heightMin: this.#heightMin(keys, shown) };
    const dated = async <T>(reading: Promise<Fact<T> | undefined>): Promise<Dated<T>> => {
      const fact = await attempt(reading, errors);
      return fact && { ...fact, atMs };
    };
    const all: Pick<Kept, 'key' | 'staking' | 'info'>[] = [];
    for (const key of keys) {
      const last = this.#recent([key]);
      const staking = await dated(readStaking(source, key, last?.staking?.value?.operator));
      // With an older signing info, a tombstoned validator would look as if it were only jailed.
      const info = await dated(readSigningInfo({ ...source, heightMin: staking?.height ?? source.heightMin }, key));
      all.push({ key, staking: staking ?? last?.staking, info: info ?? last?.info });
      if (staking?.value !== undefined) break;
    }
    const best = all.findLast(({ staking }) => staking?.value) ?? all.find(({ info }) => info?.value) ?? all[0];
    const plan = (await dated(readPlan(source))) ?? this.#kept?.plan;
    return best && { ...best, plan, atMs, wasActive: shown.isActive };
  }

  #heightMin(keys: readonly Uint8Array[], { endpoints }: ChainView): bigint {
    const live = endpoints.filter(({ state }) => state === 'live');
    const telling = live.length > 0 ? live : endpoints.filter(({ state }) => state !== 'other-chain');
    const tip = maxHeight(1n, ...telling.map(({ height }) => height));
    const known = this.#recent(keys)?.height ?? 0n;
    const isRolledBack = this.#lowerAnswers >= ROLLBACK_ANSWERS && tip < known;
    return maxHeight(1n, tip - LAG_BLOCKS_MAX, isRolledBack ? 0n : known);
  }
}

async function attempt<T>(reading: Promise<T>, errors: Problem[]): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (!isProblem(error, 'endpoint')) throw error;
    errors.push(error);
    return undefined;
  }
}
