/**
 * What a running cosigner does with an operator's act: it stores it, passes it to the other cosigners, and sends one
 * message. If that is not delivered, the others send theirs.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { type Logger, messageOf } from '@quorumsign/base';
import { type ActEvent, actSchema, appendAct } from '@quorumsign/home/history';
import { z } from 'zod';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import type { NotifyWatch } from '../notify/notify-watch.js';
import { encodeMessage } from '../peer-questions/question-format.js';

const PEER_MS_MAX = 1000;
/** So long a command waits for its message. One that wakes may stop the cosigners next, so it waits to the end. */
const MESSAGE_MS_MAX = { silent: 0, message: 1000, wakes: 12_000 };
/** A Byzantine member must not fill the disks of the others. An on-call key leaves an act for each chain. */
const HOURLY_MAX = 300;
const HOUR_MS = 3_600_000;

const questionSchema = z.object({ act: actSchema, sends: z.boolean() });

export interface ActsDeps {
  readonly name: string;
  readonly directory: string;
  readonly cosigner: Pick<Cosigner, 'askOthers'>;
  readonly notify: Pick<NotifyWatch, 'announce'>;
  readonly logger: Logger;
  now(): Date;
}

export class Acts {
  readonly #deps: ActsDeps;
  /** By peer: when it has passed on its latest acts. */
  readonly #heardMs = new Map<string, number[]>();
  #lastId: string | undefined;

  constructor(deps: ActsDeps) {
    this.#deps = deps;
  }

  /** `POST /acts`. A full disk keeps neither the others nor the receivers from learning of the act. */
  async record(body: unknown): Promise<object> {
    const act = { ...actSchema.parse(body), through: this.#deps.name };
    const pass = (sends: boolean): Promise<unknown> =>
      this.#deps.cosigner.askOthers(encodeMessage({ act, sends }), PEER_MS_MAX);
    if (!(await this.#store(act))) return {};
    const sent = this.#deps.notify.announce(act).then((problems) => problems.length === 0 || pass(true));
    await Promise.all([pass(false), Promise.race([sent, sleep(MESSAGE_MS_MAX[act.urgency], 0, { ref: false })])]);
    return {};
  }

  /** A peer may invent an act, but not the cosigner through which it came. @throws Error above its share */
  async hear(peer: string, question: unknown): Promise<Uint8Array> {
    const { act: told, sends } = questionSchema.parse(question);
    const nowMs = this.#deps.now().getTime();
    const lately = (this.#heardMs.get(peer) ?? []).filter((atMs) => Math.abs(nowMs - atMs) < HOUR_MS);
    if (lately.length >= HOURLY_MAX) throw new Error(`${peer} passes on too many acts`);
    this.#heardMs.set(peer, [...lately, nowMs]);
    const act = { ...told, through: peer };
    await this.#store(act);
    if (sends) void this.#deps.notify.announce(act);
    return encodeMessage({});
  }

  /** @returns false if it was known */
  async #store(act: ActEvent): Promise<boolean> {
    const { directory, logger, now } = this.#deps;
    const isNew = await appendAct(directory, act, now()).catch((error: unknown) => {
      logger.warn({ reason: messageOf(error) }, 'an act cannot be stored; check the disk');
      // Each request of a run names its act again.
      return this.#lastId !== act.id;
    });
    this.#lastId = act.id;
    const { what, by, through, failure } = act;
    if (isNew && failure === undefined) logger.info({ what, by, through }, 'an operator has given a command');
    return isNew;
  }
}
