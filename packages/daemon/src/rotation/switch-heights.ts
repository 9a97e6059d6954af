/**
 * Keeps the height from which each next key counts: in the cosigner, on the disk, and on the other
 * cosigners. They tell each other what they know, every second and after each change. A cluster
 * without a next key sends nothing.
 */

import type { Logger } from '@quorumsign/base';
import { isProblem } from '@quorumsign/base';
import { type SwitchRecord, switchHeightOf, switchRecordsSchema } from '@quorumsign/home';
import type { HistoryEvent } from '@quorumsign/home/history';
import { addressOf } from '@quorumsign/home/keystore';
import { z } from 'zod';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import type { Rotation } from '../cosigner/rotations.js';
import { decodeMessage, encodeMessage } from '../peer-questions/question-format.js';
import type { WarningJson } from '../status/status-schema.js';
import { foundAt, givenAt, merged, newRecord } from './switch-words.js';

export const SWITCH_TICK_MS = 1000;
const ANSWER_MS_MAX = 1000;

const questionSchema = z.object({ nextKeys: switchRecordsSchema });
/** `inUse`: the key that the sender signs with, for each chain that has no next one. */
const answerSchema = questionSchema.extend({ inUse: z.array(z.object({ chainId: z.string(), key: z.string() })) });

/** What another cosigner has said. `told` is undefined if it gave no such answer. */
export interface PeerKeys {
  readonly name: string;
  readonly isConnected: boolean;
  readonly told: z.output<typeof answerSchema> | undefined;
}

export interface SwitchHeightsDeps {
  readonly cosigner: Pick<Cosigner, 'rotations' | 'status' | 'askOthers'>;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  readonly history: { add(event: HistoryEvent): void };
  write(records: readonly SwitchRecord[]): Promise<void>;
  hasEndpoints(chainId: string): boolean;
  /** The chains that are served. It is called every second, so it must not build a status. */
  chainIds(): readonly string[];
}

export class SwitchHeights {
  readonly #deps: SwitchHeightsDeps;
  readonly #records: Map<string, SwitchRecord>;
  /** Chains whose switch was logged, or was before this process. */
  readonly #switched = new Set<string>();
  #peers: readonly PeerKeys[] = [];
  #written: Promise<void> = Promise.resolve();
  #isWriteDue = false;
  #exchanges = 0;
  #isStopped = false;

  /** Call before the cosigner meets its nodes. */
  constructor(stored: readonly SwitchRecord[], deps: SwitchHeightsDeps) {
    this.#deps = deps;
    this.#records = new Map(stored.map((record) => [record.chainId, record]));
    // A chain that is not served now keeps its height, because its entry or its files may come back.
    for (const record of stored) {
      const { chainId } = record;
      this.#apply(this.recordOf(chainId) ?? record);
      if (this.rotationOf(chainId)?.isSwitched) this.#switched.add(chainId);
    }
  }

  rotationOf(chainId: string): Rotation | undefined {
    return this.#deps.cosigner.rotations.of(chainId);
  }

  /** Undefined if the chain has no next key. */
  recordOf(chainId: string): SwitchRecord | undefined {
    const rotation = this.rotationOf(chainId);
    if (rotation === undefined) return undefined;
    const [key, known] = [base64(rotation.nextKey), this.#records.get(chainId)];
    return known?.key === key ? known : newRecord(chainId, key, rotation.fromHeight);
  }

  /** Call every {@link SWITCH_TICK_MS}. */
  tick(): void {
    const records = this.#all();
    for (const { chainId } of records) this.#announce(chainId);
    if (records.length === 0) this.#peers = [];
    else if (this.#exchanges === 0) void this.exchange();
  }

  /**
   * An operator gives a height, or takes it back.
   *
   * @returns the cosigners that have not confirmed it
   * @throws Problem `key` if it cannot be stored
   */
  async give(chainId: string, height: bigint | undefined): Promise<string[]> {
    // This word must be later than all that the others have heard.
    await this.exchange();
    const before = this.recordOf(chainId);
    if (before === undefined) return [];
    const record = givenAt(before, height);
    this.#set(record, 'an operator');
    const [peers] = await Promise.all([this.exchange(), this.#written]);
    const hasIt = ({ told }: PeerKeys) =>
      told?.nextKeys.some(({ key, given }) => key === record.key && given.height === record.given.height) === true;
    return peers.filter((peer) => !hasIt(peer)).map(({ name }) => name);
  }

  /** An endpoint says which key the validator set of a height has. */
  found(chainId: string, height: bigint, key: 'old' | 'next', endpoint: string): void {
    const record = this.recordOf(chainId);
    if (record !== undefined && this.#set(foundAt(record, height, key), endpoint)) void this.exchange();
  }

  /** One of the chain's two keys was removed. */
  async forget(chainId: string): Promise<void> {
    this.#records.delete(chainId);
    this.#switched.delete(chainId);
    this.#write();
    await this.#written;
  }

  /** @returns undefined if the question is malformed */
  answer(question: Uint8Array): Uint8Array | undefined {
    const asked = questionSchema.safeParse(decode(question)).data;
    if (asked === undefined) return undefined;
    this.#hear(asked.nextKeys, 'another cosigner');
    const inUse = this.#deps.cosigner
      .status()
      .chains.flatMap(({ chainId, publicKey, rotation }) =>
        publicKey === undefined || rotation !== undefined ? [] : { chainId, key: base64(publicKey) },
      );
    return encodeMessage({ nextKeys: this.#all(), inUse });
  }

  /** Tells the others, and hears what they know. Never rejects. */
  async exchange(): Promise<readonly PeerKeys[]> {
    const { cosigner } = this.#deps;
    this.#exchanges++;
    const answers = await cosigner.askOthers(encodeMessage({ nextKeys: this.#all() }), ANSWER_MS_MAX);
    this.#exchanges--;
    const peers = cosigner.status().peers.map(({ name, connected }) => {
      const answer = answers.find((each) => each.name === name)?.answer;
      return { name, isConnected: connected, told: answer && answerSchema.safeParse(decode(answer)).data };
    });
    for (const { name, told } of peers) {
      this.#hear(told?.nextKeys ?? [], name);
      // That cosigner has removed the old key, and has forgotten the height with it.
      for (const record of this.#all())
        if (switchHeightOf(record) === undefined && told?.inUse.some((each) => isOf(record, each)))
          this.#set(foundAt(record, 1n, 'next'), name);
    }
    this.#peers = peers;
    return peers;
  }

  get warnings(): WarningJson[] {
    return this.#all().flatMap((record) => {
      const { chainId } = record;
      const lacks = ({ told }: PeerKeys) =>
        told && ![...told.nextKeys, ...told.inUse].some((each) => isOf(record, each));
      const mute = this.#peers.filter(({ isConnected, told }) => isConnected && told === undefined);
      const isBlind = switchHeightOf(record) === undefined && !this.#deps.hasEndpoints(chainId);
      return [
        ...this.#peers
          .filter(lacks)
          .map(
            ({ name }) =>
              `${name} has no share of the next key of ${chainId}. Copy its files there and run quorumsign config reload, before the chain switches`,
          ),
        ...mute.map(
          ({ name }) =>
            `${name} does not say whether it has the next key of ${chainId}. Read its log before the chain switches`,
        ),
        ...(isBlind
          ? [
              `${chainId} has a next key, and nothing says from which height. Set rpc for it, or run quorumsign keys switch`,
            ]
          : []),
      ].map((text) => ({ kind: 'key', text, chainId }));
    });
  }

  /** Resolves when the last write has ended. None follows. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.allSettled([this.#written]);
  }

  #all(): SwitchRecord[] {
    return this.#deps.chainIds().flatMap((chainId) => this.recordOf(chainId) ?? []);
  }

  #hear(records: readonly SwitchRecord[], source: string): void {
    for (const told of records) {
      const own = this.recordOf(told.chainId);
      const next = own && merged(own, told);
      if (next !== undefined && next !== own) this.#set(next, source);
      if (own === undefined) this.#keepForLater(told);
    }
  }

  /** A newcomer meets its nodes as soon as it has shares, and must know the height by then. */
  #keepForLater(told: SwitchRecord): void {
    const chain = this.#deps.cosigner.status().chains.find(({ chainId }) => chainId === told.chainId);
    if (chain === undefined || chain.publicKey !== undefined) return;
    const known = this.#records.get(told.chainId);
    const record = merged(known?.key === told.key ? known : newRecord(told.chainId, told.key), told);
    if (record === known || this.#isStopped) return;
    this.#records.set(told.chainId, record);
    this.#write();
    this.#apply(record);
  }

  #apply(record: SwitchRecord): void {
    this.#deps.cosigner.rotations.setHeight(record.chainId, switchHeightOf(record), Buffer.from(record.key, 'base64'));
  }

  /** @returns whether that is news */
  #set(record: SwitchRecord, source: string): boolean {
    const { chainId } = record;
    const before = this.recordOf(chainId);
    if (this.#isStopped || before === undefined || JSON.stringify(before) === JSON.stringify(record)) return false;
    this.#records.set(chainId, record);
    this.#write();
    const height = switchHeightOf(record);
    if (height === switchHeightOf(before)) return true;
    this.#apply(record);
    if (height === undefined) this.#deps.logger.warn({ chainId, source }, 'the height of the next key is taken back');
    else this.#deps.logger.info({ chainId, height: height.toString(), source }, 'the next key has a height');
    return true;
  }

  /** At most one write waits, however often the others change their word. */
  #write(): void {
    if (this.#isWriteDue) return;
    this.#isWriteDue = true;
    this.#written = Promise.allSettled([this.#written]).then(() => {
      this.#isWriteDue = false;
      return this.#deps.write([...this.#records.values()]);
    });
    this.#written.catch((error: unknown) =>
      this.#deps.logger.warn({ reason: String(error) }, 'the height of the next key cannot be stored'),
    );
  }

  #announce(chainId: string): void {
    const rotation = this.rotationOf(chainId);
    if (rotation?.isSwitched !== true) this.#switched.delete(chainId);
    if (rotation?.isSwitched !== true || this.#switched.has(chainId)) return;
    this.#switched.add(chainId);
    const [address, height] = [addressOf(rotation.nextKey), `${rotation.fromHeight}`];
    this.#deps.logger.info({ chainId, address, height }, 'switched to the next key');
    const text = `${chainId} has switched to the key ${address}, from height ${height}`;
    this.#deps.history.add({ kind: 'process', what: 'reloaded', text });
  }
}

function isOf({ chainId, key }: SwitchRecord, other: Pick<SwitchRecord, 'chainId' | 'key'>): boolean {
  return other.chainId === chainId && other.key === key;
}

/** The status of a newer release tells the operator to upgrade. */
function decode(bytes: Uint8Array): unknown {
  try {
    return decodeMessage(bytes, 'another cosigner');
  } catch (error) {
    if (isProblem(error, 'NEWER_RELEASE')) return undefined;
    throw error;
  }
}

function base64(key: Uint8Array): string {
  return Buffer.from(key).toString('base64');
}
