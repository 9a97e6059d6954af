/**
 * Checks every minute for problems that an operator must fix, such as a disk that is nearly full.
 * It logs each warning when it appears and when it clears.
 */

import { readFile } from 'node:fs/promises';
import type { ConsoleStatus } from '@quorumsign/console';
import type { CosignerStatus } from '@quorumsign/cosigner';
import { type Config, homePaths, loadUsableConfig } from '@quorumsign/home';
import type { Logger } from '@quorumsign/runtime';
import type { Other } from '../cluster/others.js';
import type { DaemonContext } from '../context.js';
import {
  type Asked,
  certificateWarnings,
  clockWarnings,
  diskWarnings,
  heightWarnings,
  leaderWarnings,
  nodeWarnings,
  nonceWarnings,
  peerWarnings,
  redisWarnings,
  resetWarnings,
  type Warning,
} from './warnings.js';

const CHECK_INTERVAL_MS = 60_000;
/**
 * The numbers in a warning change between checks. So warnings are compared without their digits.
 */
const NUMBERS = /[0-9]+/g;

export interface HealthWatchDeps {
  readonly home: string;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  readonly context: Pick<DaemonContext, 'now' | 'every'>;
}

/** The checks read the state of the running cosigner through these functions. */
export interface Watched {
  status(): ConsoleStatus;
  chains(): CosignerStatus['chains'];
  others(): Promise<readonly Other[]>;
  redisProblem(): string | undefined;
}

export class HealthWatch {
  readonly #deps: HealthWatchDeps;
  /** The time of each node's last request and its highest height, by chain and node. */
  readonly #lastRequests = new Map<string, Asked>();
  #warnings: readonly Warning[] = [];
  #cancel: (() => void) | undefined;
  #isChecking = false;
  #read: { readonly text: string; readonly config: Config } | undefined;

  constructor(deps: HealthWatchDeps) {
    this.#deps = deps;
  }

  warningsBeside(chains: CosignerStatus['chains']): readonly Warning[] {
    // An operator looks for these right after a start, long before the next check.
    const resets = resetWarnings(chains);
    return [...this.#warnings.filter(({ kind }) => kind !== 'reset'), ...resets, ...leaderWarnings(chains)];
  }

  start(watched: Watched): void {
    this.#cancel = this.#deps.context.every(CHECK_INTERVAL_MS, () => void this.#check(watched));
    void this.#check(watched);
  }

  stop(): void {
    this.#cancel?.();
  }

  /** Records that a node has requested a signature at a height. */
  asked(chainId: string, node: string, height: bigint): void {
    const key = keyOf(chainId, node);
    const before = this.#lastRequests.get(key)?.height ?? 0n;
    const atMs = this.#deps.context.now().getTime();
    this.#lastRequests.set(key, { height: height > before ? height : before, atMs });
  }

  async #check(watched: Watched): Promise<void> {
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      this.#setWarnings(await this.#findWarnings(watched));
    } catch (error) {
      // The configuration may be half written at this moment.
      this.#deps.logger.info({ reason: String(error) }, 'the health of this cosigner cannot be checked now');
    } finally {
      this.#isChecking = false;
    }
  }

  async #findWarnings(watched: Watched): Promise<Warning[]> {
    const { home, context } = this.#deps;
    const now = context.now();
    const found = watched.status();
    return [
      ...(await certificateWarnings(home, await this.#readConfig(), now)),
      ...(await diskWarnings(home)),
      ...clockWarnings(await watched.others()),
      ...nodeWarnings(found, (chainId, node) => this.#lastRequests.get(keyOf(chainId, node)), now.getTime()),
      ...heightWarnings(watched.chains()),
      ...resetWarnings(watched.chains()),
      ...peerWarnings(found),
      ...nonceWarnings(found),
      ...redisWarnings(watched.redisProblem()),
    ];
  }

  /** Parses the file only if it has changed. With 256 chains, that holds up the votes. */
  async #readConfig(): Promise<Config> {
    const { home } = this.#deps;
    const text = await readFile(homePaths(home).config, 'utf8');
    if (this.#read?.text !== text) this.#read = { text, config: (await loadUsableConfig(home)).config };
    return this.#read.config;
  }

  #setWarnings(next: readonly Warning[]): void {
    const [added, over] = [without(next, this.#warnings), without(this.#warnings, next)];
    for (const { kind, text } of added) this.#deps.logger.warn({ kind }, text);
    for (const { kind, text } of over) this.#deps.logger.info({ kind }, `no longer: ${text}`);
    this.#warnings = next;
  }
}

function keyOf(chainId: string, node: string): string {
  return `${chainId} ${node}`;
}

function without(all: readonly Warning[], others: readonly Warning[]): Warning[] {
  const known = new Set(others.map(({ text }) => text.replace(NUMBERS, '')));
  return all.filter(({ text }) => !known.has(text.replace(NUMBERS, '')));
}
