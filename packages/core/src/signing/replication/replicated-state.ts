/**
 * The contents of the replicated log: the bytes that were fixed for each HRS (intents), the
 * finished signatures (results), and with which change of epoch this epoch ends.
 *
 * Entries count as soon as they are in the log, committed or not. That is safe. An intent is only a
 * preference, and the marks of t cosigners must still allow it. A result counts only after its
 * signature was verified. Such a signature stays valid, whatever happens to its entry.
 *
 * A result is verified only when somebody asks for it, and few results are ever asked for. Until
 * then, it is only what a leader claims. Results of the last heights are kept, because a slower
 * sentry may ask for the prevote after the precommit.
 *
 * Intents and results of another reset number of their chain are left out. A share needs its intent, so no
 * share leaves for a leader under another reset number.
 */

import { compareHrs, equalBytes, type Hrs, hrsKey, type ParsedSignBytes, SignStateError } from '@quorumsign/sign-state';
import type { Entry } from 'raft-ts';
import type { EpochEnd, Intent, Result } from '../../gen/cosigner/cosigner.js';
import { sentResetNumber } from '../resets/chain-resets.js';
import { decodeEntryData, decodeSnapshotData, encodeSnapshotData, isWellFormed } from './entry-data.js';

/** Results are kept for this many heights below the highest one. */
export const RESULT_HEIGHTS_KEPT = 16n;
/**
 * Maximum number of unverified results for each chain. The votes and proposals of the kept heights
 * are fewer.
 */
const UNVERIFIED_MAX = 64;
/**
 * Maximum number of intents, over all chains. The newest are kept: of 256 equally fast chains, those
 * of the last eight heights.
 */
export const INTENTS_MAX = 4096;
/**
 * Maximum number of results in a snapshot, over all chains. It must fit into a frame. Up to 32
 * chains, that is all that is kept.
 */
export const RESULTS_MAX = 4096;
/** Maximum number of extension signatures for one vote. The newest are kept. */
const EXTENSIONS_MAX = 16;

export interface LoggedIntent {
  readonly index: bigint;
  readonly term: bigint;
  readonly message: ParsedSignBytes;
}

/** A finished signature that was verified. */
export interface VerifiedResult {
  readonly message: ParsedSignBytes;
  readonly signature: Uint8Array;
  /** The extension signatures, by the SHA-256 of the extension's sign bytes in hexadecimal. */
  readonly extensions: Map<string, Uint8Array>;
  /** The one of them that this cosigner has put together and verified last. */
  ownExtension?: Uint8Array;
}

/** A result whose signature was not verified yet. */
interface UnverifiedResult {
  readonly message: ParsedSignBytes;
  readonly result: Result;
}

interface ChainLog {
  /** By HRS; in log order. */
  readonly intents: Map<string, LoggedIntent[]>;
  readonly results: Map<string, VerifiedResult>;
  highest: VerifiedResult | undefined;
  /** In log order. */
  unverified: UnverifiedResult[];
}

export interface ReplicatedStateDeps {
  /** Strict, as `parseSignBytes`. */
  parse(signBytes: Uint8Array): ParsedSignBytes;
  isOurs(chainId: string): boolean;
  /** This cosigner's reset number of a chain; default 0. */
  resetNumber?(chainId: string): number;
  /**
   * Whether the chain can be at the height of a message. A chain may begin again under the same id.
   * A valid signature from before would then push out all newer results.
   */
  isPossible(message: ParsedSignBytes): boolean;
  /**
   * Native Ed25519 verification against the chain's keys; false for a chain that is not ours.
   */
  verify(chainId: string, message: Uint8Array, signature: Uint8Array): boolean;
  /** Whether this epoch can end so. A lying leader may have made it up. */
  isValidEnd(end: EpochEnd): boolean;
}

export class ReplicatedState {
  /** How many results the log has brought, verified or not. */
  resultEntries = 0;
  readonly #chains = new Map<string, ChainLog>();
  readonly #intentsByIndex = new Map<bigint, LoggedIntent>();
  /** The first valid end of the epoch in the log. */
  #end: { readonly index: bigint; readonly end: EpochEnd } | undefined;
  readonly #deps: ReplicatedStateDeps;

  constructor(deps: ReplicatedStateDeps) {
    this.#deps = deps;
  }

  /**
   * An entry was appended to the log. Entries that cannot be read are skipped, so no share is
   * released for them.
   */
  append(entry: Entry): void {
    const kind = decodeEntryData(entry.data);
    if (kind?.$case === 'intent') {
      this.#takeIntent(entry, kind.intent);
    } else if (kind?.$case === 'result') {
      this.resultEntries++;
      this.addUnverified(kind.result);
    } else if (kind?.$case === 'end' && this.#end === undefined && this.#deps.isValidEnd(kind.end)) {
      this.#end = { index: entry.index, end: kind.end };
    }
  }

  /** The reset number that entries about this message name, as it is sent. */
  resetNumberOf({ chainId }: ParsedSignBytes): number | undefined {
    return sentResetNumber(this.#deps.resetNumber?.(chainId) ?? 0);
  }

  #isOfResetNumber(message: ParsedSignBytes, { life: resetNumber = 0 }: Intent | Result): boolean {
    return resetNumber === (this.resetNumberOf(message) ?? 0);
  }

  #takeIntent({ index, term }: Pick<Entry, 'index' | 'term'>, intent: Intent): void {
    const message = this.#parseOrUndefined(intent.signBytes);
    if (message !== undefined && this.#isOfResetNumber(message, intent)) this.#addIntent({ index, term, message });
  }

  /** How this epoch ends, if that is in the log up to `index`. */
  endAt(index: bigint): EpochEnd | undefined {
    return this.#end !== undefined && this.#end.index <= index ? this.#end.end : undefined;
  }

  /** Whether the log says how this epoch ends, committed or not. */
  get hasEnd(): boolean {
    return this.#end !== undefined;
  }

  /**
   * The entries from `from` on were cut off the log. Results stay, because a valid signature stays
   * valid.
   */
  truncate(from: bigint): void {
    for (const [index, intent] of this.#intentsByIndex) if (index >= from) this.#removeIntent(intent);
    if (this.#end !== undefined && this.#end.index >= from) this.#end = undefined;
  }

  /** See {@link ReplicatedStateDeps.isPossible}. */
  isPossible(message: ParsedSignBytes): boolean {
    return this.#deps.isPossible(message);
  }

  /** A result whose signature the caller has verified. The first one for an HRS stays. */
  addVerified(message: ParsedSignBytes, signature: Uint8Array, extensionHash: string, extension: Uint8Array): void {
    const chain = this.#chain(message.chainId);
    const key = hrsKey(message);
    const before = chain.results.get(key);
    const result = before ?? { message, signature, extensions: new Map<string, Uint8Array>() };
    if (extensionHash !== '' && !result.extensions.has(extensionHash)) {
      result.extensions.set(extensionHash, extension);
      const [oldest] = result.extensions.keys();
      if (result.extensions.size > EXTENSIONS_MAX && oldest !== undefined) result.extensions.delete(oldest);
    }
    if (before !== undefined) return;
    chain.results.set(key, result);
    const highest = chain.highest?.message;
    if (highest === undefined || compareHrs(message, highest) > 0) chain.highest = result;
    // A height has many results if its rounds fail.
    if (message.height !== highest?.height) this.#prune(chain);
  }

  /** As {@link addVerified}, and the caller has verified the extension's signature too, with the same key. */
  addOwn(message: ParsedSignBytes, signature: Uint8Array, extensionHash: string, extension: Uint8Array): void {
    this.addVerified(message, signature, extensionHash, extension);
    const result = this.#chain(message.chainId).results.get(hrsKey(message));
    // An earlier result may be of the chain's other key.
    if (result !== undefined && equalBytes(result.signature, signature)) result.ownExtension = extension;
  }

  result(chainId: string, hrs: Hrs): VerifiedResult | undefined {
    const chain = this.#chains.get(chainId);
    if (chain === undefined) return undefined;
    this.#verifyPicked(chain, ({ message }) => compareHrs(message, hrs) === 0);
    return chain.results.get(hrsKey(hrs));
  }

  highestResult(chainId: string): VerifiedResult | undefined {
    const chain = this.#chains.get(chainId);
    if (chain !== undefined) this.#verifyHighest(chain);
    return chain?.highest;
  }

  /** The highest result, if it is above an HRS. */
  resultAbove(chainId: string, hrs: Hrs): VerifiedResult | undefined {
    const chain = this.#chains.get(chainId);
    if (chain === undefined) return undefined;
    // Verify only if an unverified result is above this request. For nearly every request, there is
    // none.
    if (chain.unverified.some(({ message }) => compareHrs(message, hrs) > 0)) this.#verifyHighest(chain);
    const { highest } = chain;
    return highest !== undefined && compareHrs(highest.message, hrs) > 0 ? highest : undefined;
  }

  /** A chain has lost a key. Its signatures must not be given to a node that expects the other one. */
  verifyAgain(chainId: string): void {
    const chain = this.#chains.get(chainId);
    if (chain === undefined) return;
    chain.highest = undefined;
    for (const [key, result] of chain.results) {
      const { message, signature } = result;
      if (!this.#deps.verify(chainId, message.bytes, signature)) chain.results.delete(key);
      else if (compareHrs(message, chain.highest?.message ?? message) >= 0) chain.highest = result;
    }
  }

  /** The latest intent for an HRS in the log. */
  latestIntent(chainId: string, hrs: Hrs): LoggedIntent | undefined {
    return this.#chains.get(chainId)?.intents.get(hrsKey(hrs))?.at(-1);
  }

  intentAt(index: bigint): LoggedIntent | undefined {
    return this.#intentsByIndex.get(index);
  }

  /** Signatures of the last heights, verified or not. With many chains, only the latest of each. */
  results(max: number = RESULTS_MAX): Result[] {
    const results: Result[] = [];
    const chains = [...this.#chains.values()].filter((chain) => chain.results.size + chain.unverified.length > 0);
    // Half for each kind, so that a leader's claims cannot push out what was verified.
    const count = Math.max(1, Math.floor(max / 2 / chains.length));
    for (const { results: kept, unverified } of chains) {
      results.push(...unverified.slice(-count).map(({ result }) => result));
      const rising = [...kept.values()].sort((a, b) => compareHrs(a.message, b.message));
      for (const { message, signature, extensions } of rising.slice(-count)) {
        const first = [...extensions][0];
        results.push({
          signBytes: message.bytes,
          signature,
          extensionHash: first === undefined ? new Uint8Array() : Uint8Array.fromHex(first[0]),
          extensionSignature: first?.[1] ?? new Uint8Array(),
          life: this.resetNumberOf(message),
        });
      }
    }
    return results;
  }

  /** State of the log up to `index`, for a Raft snapshot. */
  encodeSnapshot(index: bigint): Uint8Array {
    const intents = [...this.#intentsByIndex.values()]
      .filter((intent) => intent.index <= index)
      .map(({ index: at, term, message }) => ({
        index: at,
        term,
        intent: { signBytes: message.bytes, life: this.resetNumberOf(message) },
      }));
    return encodeSnapshotData({ results: this.results(), intents, end: this.endAt(index) });
  }

  /** Loads the data of a snapshot. It replaces all intents, and only adds results. */
  restoreSnapshot(data: Uint8Array): void {
    // A peer's snapshot was limited when it came. This cosigner's own must load at any size.
    const snapshot = decodeSnapshotData(data, Number.POSITIVE_INFINITY);
    this.truncate(0n);
    for (const { intent, ...at } of snapshot.intents) if (intent !== undefined) this.#takeIntent(at, intent);
    for (const result of snapshot.results) this.addUnverified(result);
    // A snapshot has only committed entries.
    if (snapshot.end !== undefined && this.#deps.isValidEnd(snapshot.end)) this.#end = { index: 0n, end: snapshot.end };
  }

  /**
   * @returns undefined if the bytes cannot be read strictly. They come from a newer version or a
   *   liar, and are never signed
   */
  #parseOrUndefined(signBytes: Uint8Array): ParsedSignBytes | undefined {
    try {
      return this.#deps.parse(signBytes);
    } catch (error) {
      if (error instanceof SignStateError) return undefined;
      throw error;
    }
  }

  #chain(chainId: string): ChainLog {
    let chain = this.#chains.get(chainId);
    if (chain === undefined) {
      chain = { intents: new Map(), results: new Map(), highest: undefined, unverified: [] };
      this.#chains.set(chainId, chain);
    }
    return chain;
  }

  /** Adds a result whose signature the caller has not verified. */
  addUnverified(result: Result): void {
    if (!isWellFormed(result)) return;
    const message = this.#parseOrUndefined(result.signBytes);
    if (message === undefined || !this.#deps.isOurs(message.chainId) || !this.#deps.isPossible(message)) return;
    if (!this.#isOfResetNumber(message, result)) return;
    const chain = this.#chain(message.chainId);
    const found = { message, result };
    if (isKnown(chain, found)) {
      this.#add(found);
      return;
    }
    chain.unverified.push(found);
    if (chain.unverified.length <= UNVERIFIED_MAX) return;
    this.#verifyHighest(chain);
    if (chain.unverified.length > UNVERIFIED_MAX) this.#verifyPicked(chain, () => true);
  }

  /** Verifies results from the highest one down, until one is valid. That is the highest result. */
  #verifyHighest(chain: ChainLog): void {
    const isAbove = ({ message }: UnverifiedResult) =>
      chain.highest === undefined || compareHrs(message, chain.highest.message) > 0;
    const above = chain.unverified.filter(isAbove).sort((a, b) => compareHrs(b.message, a.message));
    for (const { message } of above) {
      if (chain.highest !== undefined && compareHrs(message, chain.highest.message) <= 0) break;
      this.#verifyPicked(chain, (found) => compareHrs(found.message, message) === 0);
    }
  }

  /** Verifies the picked results. Keeps the valid ones as verified, and drops the others. */
  #verifyPicked(chain: ChainLog, isPicked: (found: UnverifiedResult) => boolean): void {
    if (chain.unverified.length === 0) return;
    const picked = chain.unverified.filter(isPicked);
    if (picked.length === 0) return;
    chain.unverified = chain.unverified.filter((found) => !picked.includes(found));
    for (const found of picked) {
      const { message, result } = found;
      if (isKnown(chain, found) || this.#deps.verify(message.chainId, message.bytes, result.signature))
        this.#add(found);
    }
  }

  /** Keeps a result whose signature is valid. */
  #add({ message, result }: UnverifiedResult): void {
    this.addVerified(message, result.signature, result.extensionHash.toHex(), result.extensionSignature);
  }

  #addIntent(intent: LoggedIntent): void {
    const { intents } = this.#chain(intent.message.chainId);
    const key = hrsKey(intent.message);
    const list = intents.get(key);
    if (list === undefined) intents.set(key, [intent]);
    else list.push(intent);
    this.#intentsByIndex.set(intent.index, intent);
    // Intents that an earlier leader invented must not fill the snapshot. If a dropped intent is
    // needed, it is proposed again.
    const [oldest] = this.#intentsByIndex.values();
    if (this.#intentsByIndex.size > INTENTS_MAX && oldest !== undefined) this.#removeIntent(oldest);
  }

  #removeIntent(intent: LoggedIntent): void {
    this.#intentsByIndex.delete(intent.index);
    const { intents } = this.#chain(intent.message.chainId);
    const key = hrsKey(intent.message);
    const left = (intents.get(key) ?? []).filter((each) => each !== intent);
    if (left.length > 0) intents.set(key, left);
    else intents.delete(key);
    const { chainId } = intent.message;
    if (intents.size === 0 && !this.#deps.isOurs(chainId)) this.#chains.delete(chainId);
  }

  /** Drops everything that is far below the highest result. */
  #prune(chain: ChainLog): void {
    const lowest = (chain.highest?.message.height ?? 0n) - RESULT_HEIGHTS_KEPT;
    chain.unverified = chain.unverified.filter(({ message: { height } }) => height >= lowest);
    // Do not stop at the first one that is high enough. A liar may have put it there, with old ones
    // behind it.
    chain.results.forEach(({ message }, key) => {
      if (message.height < lowest) chain.results.delete(key);
    });
    chain.intents.forEach((list) => {
      const first = list[0];
      if (first === undefined || first.message.height >= lowest) return;
      for (const intent of [...list]) this.#removeIntent(intent);
    });
  }
}

/**
 * Whether this signature was verified before. A leader's own results come back to it through the
 * log.
 */
function isKnown(chain: ChainLog, { message, result }: UnverifiedResult): boolean {
  const known = chain.results.get(hrsKey(message));
  return (
    known !== undefined &&
    equalBytes(known.message.bytes, message.bytes) &&
    equalBytes(known.signature, result.signature)
  );
}
