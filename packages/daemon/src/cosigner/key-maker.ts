/**
 * Makes keys together with the other cosigners, for `key: generate` and `nextKey: generate`. It gives the
 * protocol (`key-generation/`) its clock, the peers and the disk. The core gets a new share in the
 * same way as a share added by a reload.
 */

import { createHash, randomBytes } from 'node:crypto';
import type { Logger } from '@quorumsign/base';
import { messageOf } from '@quorumsign/base';
import {
  type GeneratedKey,
  KeyGeneration,
  type KeyOutcome,
  type SharedChain,
  type Situation,
  TICK_MS,
} from '@quorumsign/core';
import type { KeyGenerator } from '@quorumsign/frost';
import { hashes, type ShareFiles } from '@quorumsign/home';
import { chainOfKeyId, isNextKeyId } from '@quorumsign/sign-state';
import type { CosignerConfig } from './config.js';
import type { CoreHost } from './core-host.js';

/** A peer has this long to answer one question. A healthy peer answers at once. */
const ASK_MS_MAX = 2000;

export interface KeyMakerDeps {
  readonly frost: KeyGenerator;
  readonly logger: Logger;
  readonly core: Pick<CoreHost, 'status' | 'sharedChain'>;
  readonly files: Pick<ShareFiles, 'hold' | 'use'>;
  /** The shares that an earlier run left on disk and that are not in use yet. */
  readonly held: readonly GeneratedKey[];
  /** See `CosignerDeps.noNewKey`. */
  readonly noNewKey?: string | undefined;
  config(): CosignerConfig;
  ask(peer: string, question: Uint8Array, msMax: number): Promise<Uint8Array>;
  /**
   * Makes the cosigner sign for a chain from now on.
   *
   * @throws Error if the core refuses the chain
   */
  add(chain: CosignerConfig['chains'][number] & SharedChain): void;
}

export class KeyMaker {
  readonly #deps: KeyMakerDeps;
  readonly #generation: KeyGeneration;
  /**
   * The new shares that are already stored with the epoch's shares, by chain id. During a change of
   * epoch, the core may refuse one until the next start.
   */
  readonly #written = new Map<string, GeneratedKey>();
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(deps: KeyMakerDeps) {
    this.#deps = deps;
    const { frost, held, logger } = deps;
    this.#generation = new KeyGeneration(
      {
        name: deps.config().cosigner,
        frost,
        randomBytes: (length) => randomBytes(length),
        sha256: hashes.sha256,
        sha512: (bytes) => createHash('sha512').update(bytes).digest(),
        situation: (chainId) => this.#situation(chainId),
        ask: (peer, question, answered) =>
          void deps
            .ask(peer, question, ASK_MS_MAX)
            .then(
              (answer) => answered(answer, ''),
              (error: unknown) => answered(undefined, messageOf(error)),
            )
            .then(() => this.#tickLater()),
        hold: (key, done) => this.#write(deps.files.hold(key), done),
        use: (key, done) => this.#write(this.#use(key), done),
        ended: (chainId, outcome) => {
          if ('problem' in outcome) logger.warn({ chainId, reason: outcome.problem }, 'no key was made');
          else logger.info({ chainId }, 'the key is made, and all cosigners have their shares');
        },
      },
      held,
    );
  }

  /** See `Cosigner.generateKey`. */
  async generate(chainId: string): Promise<Uint8Array> {
    const outcome = await new Promise<KeyOutcome>((resolve) => {
      this.#generation.generate(chainId, resolve);
    });
    if ('problem' in outcome) throw new Error(outcome.problem);
    return outcome.publicKey;
  }

  /** Answers another cosigner, which may lie. */
  async answer(peer: string, question: Uint8Array): Promise<Uint8Array> {
    const answer = this.#generation.answer(peer, question);
    this.#tickLater();
    return answer;
  }

  /** An operator has removed a key. Its id is free for another one. */
  forget(keyIds: readonly string[]): void {
    for (const keyId of keyIds) this.#written.delete(keyId);
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /** Schedules the next tick, but only while a key generation runs. */
  #tickLater(): void {
    if (this.#timer !== undefined || this.#isStopped || !this.#generation.isRunning) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#generation.tick();
      this.#tickLater();
    }, TICK_MS);
  }

  #situation(chainId: string): Situation {
    const { core, config } = this.#deps;
    const { cluster, chains } = config();
    const { epoch, members, threshold, change } = core.status();
    const chain: SharedChain | undefined = core.sharedChain(chainId) ?? this.#written.get(chainId);
    const inUse = chain?.transcript && { group: chain.group, transcript: chain.transcript };
    const [isNext, own] = [isNextKeyId(chainId), chainOfKeyId(chainId)];
    const entry = chains.find((each) => each.chainId === own);
    const refusals: [boolean, string][] = [
      [
        isNext && entry?.generatesNextKey !== true,
        `add "nextKey: generate" to ${own} in quorumsign.yaml, and run quorumsign config reload`,
      ],
      [isNext && core.sharedChain(own) === undefined, `${own} has no key that a next one could replace`],
      [
        !isNext && entry?.generatesKey !== true,
        `quorumsign.yaml has no chain ${chainId} with "key: generate"; add it, and run quorumsign config reload`,
      ],
      [epoch.number === 0, 'this cosigner is in no epoch yet'],
      [chain !== undefined && inUse === undefined, `${chainId} has a key already: quorumsign keys show`],
      [change?.withdrawn === true, 'a withdrawn change of epoch can still go on; end it with quorumsign keys refresh'],
      [change !== undefined, 'a change of epoch is under way; wait until it is over: quorumsign members show'],
    ];
    const refusal = refusals.find(([applies]) => applies)?.[1] ?? this.#deps.noNewKey;
    return { cluster, epoch, members, threshold, refusal, inUse };
  }

  async #use(key: GeneratedKey): Promise<void> {
    const chain = this.#deps.config().chains.find(({ chainId }) => chainId === chainOfKeyId(key.chainId));
    if (chain === undefined) throw new Error(`chain ${key.chainId} is gone from quorumsign.yaml`);
    const { epoch, change } = this.#deps.core.status();
    // Check this before the write. Otherwise the core would refuse a share that is already stored
    // as in use.
    if (change !== undefined || epoch.number !== key.group.epoch) throw new Error('a change of epoch has begun');
    await this.#deps.files.use(key, epoch);
    this.#written.set(key.chainId, key);
    this.#deps.add({ ...chain, ...key, floor: isNextKeyId(key.chainId) ? undefined : chain.floor });
  }

  #write(work: Promise<void>, done: (problem: string | undefined) => void): void {
    work.then(
      () => done(undefined),
      (error: unknown) => done(messageOf(error)),
    );
  }
}
