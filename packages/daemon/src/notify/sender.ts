/**
 * Sends to one receiver, and knows when that may be done again. It has no queue: the caller asks
 * what is due when the sender is free. So a hung receiver holds one request, and nothing piles up.
 * No problem quotes an answer, because that may repeat the token.
 */

import type { Clock, Logger } from '@quorumsign/base';
import type { Receiver } from '@quorumsign/home';
import { z } from 'zod';
import { FORMATS, type Message } from './formats.js';
import type { Answer, Http } from './http.js';

/** The strictest limit is Telegram's: 20 messages a minute to a group. */
const PACE_MS = 3000;
const RETRY_MS_MIN = 5000;
const RETRY_MS_MAX = 120_000;
const LIMIT_MS_MAX = 3_600_000;
/** So many failures in a row are a finding. */
const FAILURES_MAX = 3;

/** What Discord and Telegram add to a refusal. These are numbers, so they cannot repeat a token. */
const refusalSchema = z.object({
  retry_after: z.number().optional(),
  parameters: z.object({ retry_after: z.number().optional(), migrate_to_chat_id: z.int().optional() }).optional(),
});
/** The hosted Healthchecks answers 200 for every well-formed id. Only the text says whether it has counted the call. */
const HEARTBEAT_TEXTS: ReadonlyMap<string, Outcome> = new Map([
  ['OK (not found)', { result: 'refused', problem: 'it knows no such check. Check its URL' }],
  ['OK (rate limited)', { result: 'limited', problem: 'it limits the rate of calls' }],
]);

export interface Outcome {
  /** After `refused`, the same request would fail again. After `unanswered`, it may arrive twice. */
  readonly result: 'delivered' | 'limited' | 'failed' | 'unanswered' | 'refused';
  readonly problem?: string;
}

export interface SenderDeps {
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  readonly http: Http;
}

export class Sender {
  readonly #receiver: Receiver;
  readonly #deps: SenderDeps;
  readonly #stop = new AbortController();
  #calls = 0;
  #failures = 0;
  #freeAtMs = Number.NEGATIVE_INFINITY;
  #triedMs = Number.NEGATIVE_INFINITY;
  #last: Outcome = { result: 'delivered' };
  /** The id that Telegram has given the group since the setting was written. */
  #movedTo: string | undefined;

  constructor(receiver: Receiver, deps: SenderDeps) {
    this.#receiver = receiver;
    this.#deps = deps;
  }

  get waitMs(): number {
    return Math.max(0, this.#freeAtMs - this.#deps.clock.nowMs());
  }

  get isFree(): boolean {
    return this.#calls === 0 && this.waitMs === 0;
  }

  /** A limit holds for the whole cluster. A failure may be this machine's alone. */
  get holdsOthers(): boolean {
    return this.#calls > 0 || (this.waitMs > 0 && this.#last.result === 'limited');
  }

  /** Undefined unless the receiver refuses, or keeps failing. */
  get problem(): string | undefined {
    const keepsFailing = this.#failures >= FAILURES_MAX;
    return keepsFailing || this.#last.result === 'refused' ? this.#last.problem : undefined;
  }

  /** Messages arrive, but each start has to learn the new id again. */
  get outdated(): string | undefined {
    return this.#movedTo && `the group has the new id ${this.#movedTo}, to which messages now go. Set chat to it`;
  }

  /** After another cosigner's delivery, this one has nothing left to try, and would report its problem for ever. */
  otherDelivered(ageMs: number | undefined): void {
    if (ageMs === undefined || this.#deps.clock.nowMs() - ageMs <= this.#triedMs) return;
    this.#failures = 0;
    this.#last = { result: 'delivered' };
  }

  /** Never rejects. */
  async send(message: Message): Promise<Outcome> {
    const { clock, logger } = this.#deps;
    const { service } = this.#receiver;
    this.#calls++;
    let answer = await this.#call(message);
    const movedTo = refusalIn(answer)?.parameters?.migrate_to_chat_id;
    if (service === 'telegram' && movedTo !== undefined) {
      this.#movedTo = String(movedTo);
      answer = await this.#call(message);
    }
    this.#calls--;
    this.#triedMs = clock.nowMs();
    const outcome = outcomeOf(answer, this.#receiver);
    this.#failures = outcome.result === 'delivered' ? 0 : this.#failures + 1;
    const backoffMs = this.#failures === 0 ? 0 : Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** (this.#failures - 1));
    this.#freeAtMs = clock.nowMs() + Math.max(PACE_MS, askedWaitMs(answer) ?? backoffMs);
    if (outcome.problem !== undefined && outcome.problem !== this.#last.problem && !this.#stop.signal.aborted)
      logger.warn({ receiver: service, reason: outcome.problem }, 'a notification was not delivered');
    this.#last = outcome;
    return outcome;
  }

  stop(): void {
    this.#stop.abort();
  }

  /** @returns the first answer that is no success, or the last */
  async #call(message: Message): Promise<Answer> {
    const receiver = { ...this.#receiver, chat: this.#movedTo ?? this.#receiver.chat };
    const { service, proxy } = receiver;
    const [first, ...rest] = FORMATS[service](message, receiver);
    let answer = await this.#deps.http(first, proxy, this.#stop.signal);
    for (const call of rest)
      if (outcomeOf(answer, receiver).result === 'delivered')
        answer = await this.#deps.http(call, proxy, this.#stop.signal);
    return answer;
  }
}

function outcomeOf(answer: Answer, { service }: Receiver): Outcome {
  if ('failure' in answer) return { result: answer.wasSent ? 'unanswered' : 'failed', problem: answer.failure };
  const { status } = answer;
  if (status >= 200 && status < 300)
    return (service === 'heartbeat' && HEARTBEAT_TEXTS.get(answer.body.trim())) || { result: 'delivered' };
  if (status === 429) return { result: 'limited', problem: 'it limits the rate of messages (HTTP 429)' };
  if (status >= 500 || status === 408) return { result: 'failed', problem: `it answers HTTP ${status}` };
  if (status < 400) return { result: 'refused', problem: `it redirects (HTTP ${status}). Use the final URL` };
  const isChat = service === 'telegram' && (status === 400 || status === 403);
  const advice = isChat ? 'Check chat, and that the bot was started or added there' : 'Check its URL or token';
  return { result: 'refused', problem: `it refuses (HTTP ${status}). ${advice}` };
}

function askedWaitMs(answer: Answer): number | undefined {
  if ('failure' in answer) return undefined;
  const { status, headers } = answer;
  const refusal = status === 429 ? refusalIn(answer) : undefined;
  // Discord says so before it refuses.
  const emptied = headers['x-ratelimit-remaining'] === '0' ? headers['x-ratelimit-reset-after'] : undefined;
  const seconds = Number(headers['retry-after'] ?? emptied ?? (refusal?.parameters ?? refusal)?.retry_after);
  return seconds >= 0 ? Math.min(LIMIT_MS_MAX, 1000 * seconds) : undefined;
}

function refusalIn(answer: Answer): z.output<typeof refusalSchema> | undefined {
  if ('failure' in answer || answer.status < 400) return undefined;
  try {
    return refusalSchema.parse(JSON.parse(answer.body));
  } catch {
    return undefined; // Its status says enough.
  }
}
