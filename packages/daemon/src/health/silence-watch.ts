/**
 * Watches all chains of a running cosigner for a silence. It adds it to the status, and logs
 * when a silence begins and ends. Nothing that is signed depends on it.
 */

import type { Clock, Logger } from '@quorumsign/base';
import { type Config, formatDuration } from '@quorumsign/home';
import { historyBegin, lastSignedOfEach } from '@quorumsign/home/history';
import { type Hrs, isFloor } from '@quorumsign/sign-state';
import type { Other } from '../peer-questions/others.js';
import type { OwnChain } from '../status/own-status.js';
import type { ChainJson, StatusJson } from '../status/status-schema.js';
import { ageInWords } from '../status/words.js';
import { inTurns } from './in-turns.js';
import type { Silence } from './judge-silence.js';
import { type Failure, GAPS_MAX, RequestRecord } from './request-record.js';
import { SilenceFacts } from './silence-facts.js';

/** The other cosigners are asked this often. */
export const SILENCE_LOOK_MS = 3000;
/** A height has up to three signatures for each node. */
const HISTORY_SIGNATURES = 6 * GAPS_MAX;
/** A start reads only the newest files of the history, so that it stays quick. */
const HISTORY_FILES = 2;

type Chains = readonly (Pick<Config['chains'][number], 'chainId' | 'silenceAfter'> &
  Partial<Pick<Config['chains'][number], 'keyOf'>>)[];

export interface SilenceWatchDeps {
  readonly logger: Pick<Logger, 'info' | 'error'>;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** The wall clock, for the times of marks and of the history. */
  now(): Date;
}

export class SilenceWatch {
  readonly #deps: SilenceWatchDeps;
  readonly #chains = new Map<string, SilenceFacts>();
  /** By chain: the cause that the log has. */
  readonly #logged = new Map<string, string>();
  #settings: Chains;
  #isLooking = false;
  /**
   * When this home was first started, by the wall clock. An older mark was imported from another
   * signer, and does not show that this cluster has voted.
   */
  #firstStartMs: number;

  constructor(settings: Chains, deps: SilenceWatchDeps) {
    this.#deps = deps;
    this.#settings = settings;
    this.#firstStartMs = deps.now().getTime();
  }

  /** Learns from the history when each chain voted, and how often. Call it before nodes connect. */
  async recall(directory: string): Promise<void> {
    try {
      const begin = await historyBegin(directory);
      if (begin !== undefined) this.#firstStartMs = begin.isComplete ? begin.at.getTime() : 0;
      const chainIds = this.#settings.map(({ chainId }) => chainId);
      for (const [chainId, entries] of await lastSignedOfEach(directory, chainIds, HISTORY_SIGNATURES, HISTORY_FILES)) {
        const nowMs = this.#deps.clock.nowMs();
        const offsetMs = nowMs - this.#deps.now().getTime();
        const requests = new RequestRecord();
        for (const { height, round, step, node, at } of entries.reverse())
          requests.signed({ height: BigInt(height), round, step }, node, Math.min(nowMs, Date.parse(at) + offsetMs));
        requests.restarted();
        this.#chains.set(chainId, new SilenceFacts(requests, nowMs));
      }
    } catch (error) {
      // Without a history, every mark counts as a vote. A false alarm is better than none.
      this.#firstStartMs = 0;
      this.#deps.logger.info({ reason: String(error) }, 'the history does not say when the chains voted last');
    }
  }

  /** @returns what changed, in words */
  configure(settings: Chains): string[] {
    const before = this.#settings;
    this.#settings = settings;
    // A chain that comes back was not silent while it was away.
    for (const chainId of this.#chains.keys()) {
      if (settings.some((each) => each.chainId === chainId)) continue;
      this.#chains.delete(chainId);
      this.#logged.delete(chainId);
    }
    return settings
      .filter(({ chainId, silenceAfter }) => silenceAfter !== settingOf(before, chainId))
      .map(({ chainId, silenceAfter: ms }) => {
        return `silenceAfter of ${chainId} ${ms === undefined ? 'follows its blocks' : `is ${formatDuration(ms)}`}`;
      });
  }

  signed(chainId: string, hrs: Hrs, node: string): void {
    this.#watchOf(chainId).requests.signed(hrs, node, this.#deps.clock.nowMs());
  }

  failed(chainId: string, failure: Failure): void {
    this.#watchOf(chainId).requests.failed(failure, this.#deps.clock.nowMs());
  }

  /** @param isReady - of this cosigner */
  report({ chainId, mark, pause }: OwnChain, isReady: boolean): Pick<ChainJson, 'progress' | 'silence'> {
    const nowMs = this.#deps.clock.nowMs();
    const wallMs = this.#deps.now().getTime();
    const watch = this.#watchOf(chainId);
    const vote = mark === undefined || isFloor(mark) ? undefined : mark;
    const quietMs = vote === undefined || vote.timeMs < this.#firstStartMs ? null : Math.max(0, wallMs - vote.timeMs);
    // Here and not at the next look, so that the others get a mark and its age together.
    watch.marks.see('', { mark: vote, quietMs }, nowMs);
    watch.seeHold(pause !== undefined);
    const progress = watch.progress(nowMs);
    const silence = watch.silence(isReady, nowMs);
    if (silence === undefined) return { progress, silence: null };
    const text = `No new signature for ${ageInWords(silence.forMs)}. ${silence.seen}`;
    return { progress, silence: { chainId, cause: silence.kind, sinceMs: Math.round(wallMs - silence.forMs), text } };
  }

  /**
   * Judges all chains, and lets votes be signed in between. It does nothing while another look goes on.
   *
   * @param own - taken after the others have answered
   */
  async look(own: StatusJson, answers: readonly Other[]): Promise<void> {
    if (this.#isLooking) return;
    this.#isLooking = true;
    const nowMs = this.#deps.clock.nowMs();
    const settings = this.#settings;
    const settingsById = new Map(settings.map((each) => [each.chainId, each]));
    const heard = answers.flatMap(({ name, status }) =>
      status === undefined ? [] : { name, status, byId: new Map(status.chains.map((each) => [each.chainId, each])) },
    );
    const lookAt = (chain: ChainJson): void => {
      const { chainId } = chain;
      const { silenceAfter, keyOf } = settingsById.get(chainId) ?? {};
      const others = heard.map(({ name, status, byId }) => ({ name, status, chain: byId.get(chainId) }));
      const watch = this.#watchOf(chainId);
      watch.look({ own, chain, others, silenceAfterMs: silenceAfter, isNextId: keyOf !== undefined, nowMs });
      this.#log(chainId, watch.silence(own.ready, nowMs));
    };
    try {
      // After a reload, the status may have a chain that is gone.
      await inTurns(own.chains, (chains) => settings === this.#settings && chains.forEach(lookAt));
    } finally {
      this.#isLooking = false;
    }
  }

  #log(chainId: string, silence: Silence | undefined): void {
    if (silence?.kind === this.#logged.get(chainId)) return;
    if (silence === undefined) {
      this.#logged.delete(chainId);
      this.#deps.logger.info({ chainId }, 'the silence is over');
    } else {
      this.#logged.set(chainId, silence.kind);
      this.#deps.logger.error({ chainId, cause: silence.kind, reason: silence.seen }, 'no votes are signed');
    }
  }

  #watchOf(chainId: string): SilenceFacts {
    return this.#chains.getOrInsertComputed(
      chainId,
      () => new SilenceFacts(new RequestRecord(), this.#deps.clock.nowMs()),
    );
  }
}

function settingOf(settings: Chains, chainId: string): number | undefined {
  return settings.find((each) => each.chainId === chainId)?.silenceAfter;
}
