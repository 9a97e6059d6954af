/**
 * Puts the shares of new epochs on disk, and destroys those of the keys that were passed on. It also
 * looks for keys on the disk that the core does not know, because a change would leave them behind.
 */

import type { Logger } from '@quorumsign/base';
import { messageOf } from '@quorumsign/base';
import type { Epoch, EpochChange, EpochedStatus, KeyShareSet } from '@quorumsign/core';
import type { ShareFiles } from '@quorumsign/home';

/** The keeper waits this long before it retries a failed write. */
const AGAIN_MS = 5000;

export interface ShareKeeperDeps {
  readonly files: ShareFiles;
  readonly logger: Logger;
  /** The keeper calls this when the shares of an epoch are on disk. */
  kept(epochName: string): void;
  /** The current epoch, and the chains of which the core has shares. */
  current?(): Pick<EpochedStatus, 'epoch' | 'sharedChainIds'>;
}

export class ShareKeeper {
  readonly #deps: ShareKeeperDeps;
  /** The epoch whose shares are to be written; a later one replaces it. */
  #wanted: string | undefined;
  #removals: Promise<void> = Promise.resolve();
  #removalsLeft = 0;
  #removalProblem: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: ShareKeeperDeps) {
    this.#deps = deps;
  }

  /**
   * Writes shares, again and again if the disk refuses. Meanwhile the old epoch signs, so this is
   * no reason to stop.
   */
  write(shareSet: KeyShareSet, change: EpochChange): void {
    const { name, number } = shareSet.epoch;
    this.#wanted = name;
    clearTimeout(this.#timer);
    // A removal that was asked for earlier must not find these shares.
    const written = this.#removals.then(() => this.#deps.files.write(shareSet, change.members));
    written.then(
      () => this.#deps.kept(name),
      (error: unknown) => {
        this.#deps.logger.error({ epoch: number, reason: messageOf(error) }, 'new shares not written; trying again');
        if (this.#wanted !== name) return;
        this.#timer = setTimeout(() => this.write(shareSet, change), AGAIN_MS);
      },
    );
  }

  /** Removes shares, and logs the keys that stay. If that fails, they are removed at the next start. */
  remove(epoch: Epoch, chainIds: readonly string[], inUse?: readonly Epoch[]): void {
    const { logger, files } = this.#deps;
    this.#removalsLeft++;
    this.#removals = this.#removals
      .then(async () => {
        try {
          await files.remove(epoch, chainIds, inUse);
        } catch (error) {
          this.#removalProblem = messageOf(error);
          throw error;
        } finally {
          this.#removalsLeft--;
        }
        if (chainIds.length > 0) logger.info({ epoch: epoch.number, chainIds }, 'shares destroyed');
        if (this.#removalsLeft === 0) for (const text of await this.keysAside()) logger.warn({}, text);
      })
      .catch((error: unknown) =>
        logger.error(
          { epoch: epoch.number, reason: messageOf(error) },
          'old shares not removed; fix the cause, and restart this cosigner',
        ),
      );
  }

  get isRemoving(): boolean {
    return this.#removalsLeft > 0;
  }

  /** Why shares that were to be removed are still on the disk. */
  get removalProblem(): string | undefined {
    return this.#removalProblem;
  }

  /** See {@link ShareFiles.keysAside}. */
  async keysAside(): Promise<string[]> {
    const { files, current } = this.#deps;
    const { epoch, sharedChainIds = [] } = current?.() ?? {};
    return (epoch && (await files.keysAside?.(epoch, sharedChainIds))) ?? [];
  }

  async readSeeds(): Promise<void> {
    if (this.#deps.current?.().epoch.number !== 0) await this.#deps.files.readSeeds?.();
  }

  /** @throws Error that names each key on the disk that a change would not pass on */
  async assertNoKeyAside(): Promise<void> {
    // A newcomer passes nothing on.
    if (this.#deps.current?.().epoch.number === 0) return;
    const aside = await this.keysAside();
    if (aside.length === 0) return;
    throw new Error(
      `a change would leave a key behind. ${aside.join('. ')}. To go on without such a key, move its files to a safe place outside shares/, with a copy of home.key if there is one`,
    );
  }

  /** Resolves when all removals requested so far have ended. */
  removed(): Promise<void> {
    return this.#removals;
  }

  /** Cancels the retry of a write, and waits for running removals. */
  async stop(): Promise<void> {
    this.#wanted = undefined;
    clearTimeout(this.#timer);
    await this.#removals;
  }
}
