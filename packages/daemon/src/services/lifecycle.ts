/** Keeps what a cosigner's process has opened or started, and stops it in order. */

/** The kinds of one step stop at the same time. The next step waits for all of them. */
const STOP_STEPS = [
  // No timer or signal may begin new work on a cosigner that stops.
  ['trigger'],
  // These are one step, so that a slow RPC thread cannot delay the hand-over of the leadership.
  ['chain-reader', 'cosigner'],
  // The cosigner needs these until it has stopped. The servers report on it for as long.
  ['resource', 'report'],
] as const;

type Kind = (typeof STOP_STEPS)[number][number];
export type Stop = () => Promise<void> | void;

/**
 * A cosigner that has stopped for safety must not act again, not even to stop in order. What it uses
 * stays open, and the store stays locked. The caller ends the process, which closes all of it.
 */
export const LEFT_AFTER_FATAL: readonly Kind[] = ['cosigner', 'resource'];

export class Lifecycle {
  readonly #stops = new Map<Kind, Stop[]>();
  #stopped: Promise<void> | undefined;

  /** Call it before a start that can fail when it has done half of its work. */
  adopt(kind: Kind, stop: Stop): void {
    this.#stops.getOrInsert(kind, []).push(stop);
  }

  /**
   * If `begin` fails, it stops all that was adopted until then.
   *
   * @throws the first error
   */
  async start<Begun>(begin: () => Promise<Begun>): Promise<Begun> {
    try {
      return await begin();
    } catch (error) {
      // The operator needs the cause, and not an error that follows from it.
      await Promise.allSettled([this.stop()]);
      throw error;
    }
  }

  /**
   * Stops each part once, also if another one fails. Call it after `start` has ended.
   *
   * @throws the first error, when all have had their turn
   */
  stop(except: readonly Kind[] = []): Promise<void> {
    this.#stopped ??= this.#stopAll(except);
    return this.#stopped;
  }

  async #stopAll(except: readonly Kind[]): Promise<void> {
    const results: PromiseSettledResult<void>[] = [];
    for (const step of STOP_STEPS) {
      const due = step.filter((kind) => !except.includes(kind)).flatMap((kind) => this.#stops.get(kind) ?? []);
      results.push(...(await Promise.allSettled(due.map(async (stop) => stop()))));
    }
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }
}
