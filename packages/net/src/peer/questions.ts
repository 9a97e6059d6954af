/**
 * Questions on one connection, in both directions. They are not part of signing. So a cosigner that
 * is asked too much leaves questions unanswered, and the asker has a time limit.
 */

import { type Answer, encodeAnswer, encodeQuestion, type Question } from './packet.js';
import { ANSWER_BYTES_MAX } from './transport.js';

/** Questions of one peer that are answered at the same time. */
const ANSWERING_MAX = 4;
/** A peer may lie, and ask all the time. Each question costs some milliseconds of reading. */
const QUESTIONS_MAX = 100;
const WITHIN_MS = 10_000;

export interface QuestionsDeps {
  nowMs(): number;
  /** Sends a packet, if the connection is still open. */
  write(packet: Buffer): void;
  /** The peer asks. `answer` takes the answer, once; undefined: there is none. */
  asked(question: Uint8Array, answer: (answer: Uint8Array | undefined) => void): void;
}

export class Questions {
  readonly #deps: QuestionsDeps;
  readonly #open = new Map<bigint, (answer: Uint8Array | undefined) => void>();
  #lastId = 0n;
  #answering = 0;
  /** When the last questions of the peer came. */
  #askedMs: number[] = [];

  constructor(deps: QuestionsDeps) {
    this.#deps = deps;
  }

  /**
   * @param answered - takes the answer, or undefined when the connection ends
   * @returns a function that gives the question up
   */
  ask(content: Uint8Array, answered: (answer: Uint8Array | undefined) => void): () => void {
    const id = ++this.#lastId;
    this.#open.set(id, answered);
    this.#deps.write(encodeQuestion({ id, content }));
    return () => this.#open.delete(id);
  }

  take({ id, content }: Question): void {
    const nowMs = this.#deps.nowMs();
    this.#askedMs = this.#askedMs.filter((ms) => nowMs - ms < WITHIN_MS);
    if (this.#answering >= ANSWERING_MAX || this.#askedMs.length >= QUESTIONS_MAX) return;
    this.#askedMs.push(nowMs);
    this.#answering++;
    let isDone = false;
    this.#deps.asked(content, (answer) => {
      if (isDone) return;
      isDone = true;
      this.#answering--;
      if (answer !== undefined && answer.length <= ANSWER_BYTES_MAX)
        this.#deps.write(encodeAnswer({ id, content: answer }));
    });
  }

  takeAnswer({ id, content }: Answer): void {
    const answered = this.#open.get(id);
    this.#open.delete(id);
    // A view would keep the whole packet in memory.
    answered?.(Uint8Array.from(content));
  }

  /** The connection has ended. */
  end(): void {
    const open = [...this.#open.values()];
    this.#open.clear();
    for (const answered of open) answered(undefined);
  }
}
