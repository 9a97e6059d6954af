/**
 * Closings: statements of old members that they release no share of the old epoch any more. Each
 * has the member's marks at that time, and is attested with its old share. So anybody can pass it
 * on, and nobody can invent or change it.
 */

import type { Problem } from '@quorumsign/base';
import type { Frost, SigningShare } from '@quorumsign/frost';
import { CHAIN_ID_BYTES_MAX, type MarkRecord, tryParseSignBytes } from '@quorumsign/sign-state';
import {
  type Closing,
  ClosingContent,
  type EpochChange,
  type EpochMember,
  type ReportedMark,
  type Result,
  type StorePosition,
} from '../../gen/cosigner/cosigner.js';
import { concat } from '../../signing/bytes.js';
import { badInput, isMarkError, readFromPeer } from '../../signing/errors.js';
import { isWellFormedPosition } from '../../signing/fence/fence-rule.js';
import { isWellFormed } from '../../signing/replication/entry-data.js';
import { marksByResetNumber, type ResetsByChain, resetNumberOf } from '../../signing/resets/chain-resets.js';
import { bareUnless, closedResets, type LaterResets, readClosedResets } from '../../signing/resets/closed-resets.js';
import { afterMark, type ChainRecords, readRecord, sentRecord } from '../../signing/storage/chain-record.js';
import { decodeFromPeer } from '../../signing/wire/peer-decoding.js';
import { rawField } from '../../signing/wire/raw-fields.js';
import { markFromPeer, reportedMark } from '../../signing/wire/reported-mark.js';
import { byChainId, closingBytesMax, closingBytesUsual, type NamedChange } from '../planning/epoch-change.js';
import { oldMember } from './agreements.js';

/** Signatures that a closing has for each chain. They serve nodes that ask again. */
const RESULTS_MAX = 4;
/**
 * All votes wait while the closings are passed on and read, so many chains get fewer, down to one each.
 * A member that stays has the earlier ones in its own log.
 */
const RESULTS_OF_ALL = 256;
/** The ceiling above a mistyped floor need not fit into its field. */
const CEILING_MAX = 2n ** 63n - 1n;

/** The facts that a member states when it closes the old epoch. */
export interface ClosingMember {
  readonly identifier: number;
  readonly position: StorePosition;
  readonly peerStores: ReadonlyMap<string, StorePosition>;
  readonly marks: readonly MarkRecord[];
  readonly ceiling?: (chainId: string) => bigint | undefined;
  readonly resets?: ResetsByChain | undefined;
  readonly chainRecords?: ChainRecords | undefined;
  readonly wasRecovered?: boolean | undefined;
  readonly results: readonly Result[];
  /** Its share of the change's first chain in the old epoch. */
  readonly share: SigningShare;
}

export interface VerifiedClosing {
  readonly member: EpochMember;
  readonly position: StorePosition;
  /** The positions that the member remembers of the stores of the others, by name. */
  readonly remembered: ReadonlyMap<string, StorePosition>;
  /** Of reset number 0 of each chain, also of those that the change does not pass on. */
  readonly marks: ReadonlyMap<string, MarkRecord>;
  /** By chain: the highest height that the member would have signed, under its own reset number. */
  readonly ceilings?: ReadonlyMap<string, bigint | undefined> | undefined;
  /** By chain that was reset. */
  readonly resets?: ReadonlyMap<string, LaterResets> | undefined;
  /** Undefined: its release has none. */
  readonly records?: ChainRecords | undefined;
  readonly wasRecovered?: boolean | undefined;
  readonly results: readonly Result[];
}

interface ClosingDeps {
  readonly frost: Frost;
  sha256(bytes: Uint8Array): Uint8Array;
}

export function makeClosing({ change, idBytes }: NamedChange, member: ClosingMember, deps: ClosingDeps): Closing {
  const signedLast = member.marks.toSorted((a, b) => b.timeMs - a.timeMs).map(({ chainId }) => chainId);
  const passedOn = byChainId(change.chains);
  const others = [...new Set([...signedLast, ...(member.resets?.keys() ?? [])])].filter(
    (chainId) => !passedOn.has(chainId),
  );
  const results = resultsByChain(member.results);
  const bytesMax = closingBytesMax(change);
  let count = Math.min(RESULTS_MAX, Math.max(1, Math.floor(RESULTS_OF_ALL / change.chains.length)));
  let content = contentOf(change, member, others, results, count);
  // Marks keep the validator safe, and signatures only save a node's vote. So these give way first.
  while (content.length > closingBytesUsual(change) && count > 0)
    content = contentOf(change, member, others, results, --count);
  // Only chains that Byzantine members have invented over many epochs get it this far.
  while (content.length > bytesMax && others.pop() !== undefined)
    content = contentOf(change, member, others, results, count);
  return { content, attestation: deps.frost.attest(member.share, deps.sha256(concat(idBytes, content))) };
}

function resultsByChain(results: readonly Result[]): Map<string, Result[]> {
  const byChain = new Map<string, Result[]>();
  for (const result of results) {
    const chainId = tryParseSignBytes(result.signBytes)?.chainId;
    if (chainId === undefined) continue;
    if (!byChain.has(chainId)) byChain.set(chainId, []);
    byChain.get(chainId)?.push(result);
  }
  return byChain;
}

/**
 * @param others - ids of chains that the change does not pass on
 * @param count - how many results of each chain it has
 */
function contentOf(
  change: EpochChange,
  member: ClosingMember,
  others: readonly string[],
  results: ReadonlyMap<string, readonly Result[]>,
  count: number,
): Uint8Array {
  const { identifier, position, peerStores } = member;
  const firstMark = (chainId: string, keepsBytes: boolean): ReportedMark | undefined => {
    const mark = marksByResetNumber(member, chainId).get(0);
    return mark && reportedMark(bareUnless(keepsBytes, mark), true);
  };
  return ClosingContent.encode({
    member: identifier,
    position,
    remembered: [...peerStores].map(([peer, known]) => ({ peer, position: known })),
    chains: change.chains.map(({ chainId }) => {
      const last = count === 0 ? [] : (results.get(chainId) ?? []).slice(-count);
      const highest = member.ceiling?.(chainId);
      const ceiling = highest !== undefined && highest > CEILING_MAX ? CEILING_MAX : highest;
      return { chainId, mark: firstMark(chainId, resetNumberOf(member, chainId) === 0), results: last, ceiling };
    }),
    others: others.flatMap((chainId) => firstMark(chainId, false) ?? []),
    lives: closedResets(member, [...change.chains.map(({ chainId }) => chainId), ...others]),
    records: {
      chains: [...(member.chainRecords ?? [])].map(([chainId, record]) => {
        const resumed = record.resumed && bareUnless(false, record.resumed);
        const covers = record.covers && {
          ...record.covers,
          mark: record.covers.mark && bareUnless(false, record.covers.mark),
        };
        return sentRecord(chainId, { ...afterMark(record), covers, resumed, fileFloor: undefined, keys: [] });
      }),
      wasRecovered: member.wasRecovered === true,
    },
  }).finish();
}

/** The closings of one change that this cosigner knows of: one of each member. */
export class Closings {
  readonly #named: NamedChange;
  readonly #deps: ClosingDeps;
  readonly #all = new Map<number, { readonly closing: Closing; readonly verified: VerifiedClosing }>();
  #results: ReadonlyMap<string, readonly Result[]> | undefined;

  constructor(named: NamedChange, deps: ClosingDeps, restored: readonly Closing[]) {
    this.#named = named;
    this.#deps = deps;
    for (const closing of restored) this.add(closing);
  }

  get size(): number {
    return this.#all.size;
  }

  /** Identifiers of the members that have closed the old epoch. */
  get members(): readonly number[] {
    return [...this.#all.keys()];
  }

  get verified(): readonly VerifiedClosing[] {
    return [...this.#all.values()].map(({ verified }) => verified);
  }

  /** As they are passed on, in the order in which they came. */
  get all(): readonly Closing[] {
    return [...this.#all.values()].map(({ closing }) => closing);
  }

  /** What all closings claim to be signatures of a chain. */
  resultsOf(chainId: string): readonly Result[] {
    this.#results ??= resultsByChain(this.verified.flatMap(({ results }) => results));
    return this.#results.get(chainId) ?? [];
  }

  of(identifier: number): Closing | undefined {
    return this.#all.get(identifier)?.closing;
  }

  /**
   * Only the first closing of a member counts. A member that restarts makes another one, which is
   * as good.
   *
   * @returns whether it is new
   * @throws Problem `CLOSING_REFUSED`, `FRAME_MALFORMED`, `MARK_REFUSED`
   */
  add(closing: Closing): boolean {
    // The data that is kept of all members must fit into one record of the store.
    const bytesMax = closingBytesMax(this.#named.change);
    if (closing.content.length > bytesMax)
      throw refused(`expected at most ${bytesMax} bytes, found ${closing.content.length}`);
    // Everybody passes all closings on, so most are known. Field 1 is the member.
    const member = rawField(closing.content, 1);
    if (typeof member === 'number' && this.#all.has(member)) return false;
    const content = decodeFromPeer(ClosingContent, closing.content);
    if (this.#all.has(content.member)) return false;
    const verified = this.#verify(closing, content);
    this.#all.set(content.member, { closing, verified });
    this.#results = undefined;
    return true;
  }

  #verify({ content: bytes, attestation }: Closing, content: ClosingContent): VerifiedClosing {
    const { change, idBytes } = this.#named;
    const { position, chains } = content;
    const of = oldMember(change, content.member);
    if (of === undefined) throw refused(`no member of the old epoch is ${content.member}`);
    const { member, key } = of;
    if (chains.length !== change.chains.length)
      throw refused(`expected ${change.chains.length} chains, found ${chains.length}`);
    if (!this.#deps.frost.verifyAttestation(key, this.#deps.sha256(concat(idBytes, bytes)), attestation))
      throw refused(`expected ${member.name} to have attested it, found another attestation`);
    if (position === undefined || !isWellFormedPosition(position)) throw refused('its store position is malformed');
    const marks = new Map<string, MarkRecord>();
    const results: Result[] = [];
    const closed = byChainId(chains);
    for (const { chainId } of change.chains) {
      const chain = closed.get(chainId);
      if (chain === undefined) throw refused(`expected chain ${chainId}, found none`);
      const mark = chain.mark && markFromPeer(chain.mark);
      if (mark !== undefined && mark.chainId !== chainId)
        throw refused(`expected a mark of ${chainId}, found one of ${mark.chainId}`);
      if (mark !== undefined) marks.set(chainId, mark);
      results.push(...chain.results.slice(0, RESULTS_MAX).filter((result) => isWellFormed(result)));
    }
    for (const mark of content.others.map(markFromPeer))
      if (!isPassedOn(change, mark.chainId)) marks.set(mark.chainId, mark);
    const remembered = new Map(
      content.remembered.flatMap(({ peer, position: known }) => (known === undefined ? [] : [[peer, known]])),
    );
    const { chains: sent, wasRecovered } = content.records ?? {};
    const read = sent?.map(
      (each) => [each.chainId, readFromPeer('MARK_REFUSED', isMarkError, () => readRecord(each))] as const,
    );
    if (sent?.some(({ chainId }) => chainId.length > CHAIN_ID_BYTES_MAX)) throw refused('a chain id in it is too long');
    const records = read && new Map(read);
    return {
      member,
      position,
      remembered,
      marks,
      ceilings: new Map(chains.map(({ chainId, ceiling }) => [chainId, ceiling])),
      resets: readClosedResets(content.lives),
      records,
      wasRecovered,
      results,
    };
  }
}

function isPassedOn({ chains }: EpochChange, chainId: string): boolean {
  return chains.some((chain) => chain.chainId === chainId);
}

function refused(problem: string): Problem {
  return badInput('CLOSING_REFUSED', problem);
}
