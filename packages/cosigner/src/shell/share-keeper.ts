/** Puts the shares of new epochs on disk, and destroys those of epochs that are over. */

import type { Logger } from '@quorumsign/runtime';
import type { Epoch } from '../core/epoch.js';
import type { KeyShareSet } from '../core/types.js';
import type { EpochChange, EpochMember } from '../gen/cosigner/cosigner.js';
import type { GeneratedKey } from '../key-generation/types.js';

/** The keeper waits this long before it retries a failed write. */
const AGAIN_MS = 5000;

/** The shares of a cosigner on its disk. */
export interface ShareFiles {
  /** Writes the shares of an epoch. @param members - the epoch's members, with their addresses */
  write(shareSet: KeyShareSet, members: readonly EpochMember[]): Promise<void>;
  /** Removes the shares that an epoch has of these chains. */
  remove(epoch: Epoch, chainIds: readonly string[]): Promise<void>;
  /**
   * Stores a new share separately from the shares in use. It replaces any held share of the same
   * chain.
   */
  hold(key: GeneratedKey): Promise<void>;
  /** Stores a held share with the epoch's shares, which puts it in use. */
  use(key: GeneratedKey, epoch: Epoch): Promise<void>;
}

export interface ShareKeeperDeps {
  readonly files: ShareFiles;
  readonly logger: Logger;
  /** The keeper calls this when the shares of an epoch are on disk. */
  kept(epochName: string): void;
}

export class ShareKeeper {
  readonly #deps: ShareKeeperDeps;
  /** The epoch whose shares are to be written; a later one replaces it. */
  #wanted: string | undefined;
  #removals: Promise<void> = Promise.resolve();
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
    this.#deps.files.write(shareSet, change.members).then(
      () => this.#deps.kept(name),
      (error: unknown) => {
        this.#deps.logger.error({ epoch: number, reason: reasonOf(error) }, 'new shares not written; trying again');
        if (this.#wanted !== name) return;
        this.#timer = setTimeout(() => this.write(shareSet, change), AGAIN_MS);
      },
    );
  }

  /** Removes shares. If that fails, they are removed at the next start. */
  remove(epoch: Epoch, chainIds: readonly string[]): void {
    const { logger, files } = this.#deps;
    this.#removals = this.#removals
      .then(() => files.remove(epoch, chainIds))
      .then(
        () => logger.info({ epoch: epoch.number }, 'shares destroyed'),
        (error: unknown) =>
          logger.error({ epoch: epoch.number, reason: reasonOf(error) }, 'old shares not removed; delete their files'),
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

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
