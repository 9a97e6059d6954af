/** The questions that are put to one endpoint about one validator. Every method throws only Problem `RPC_FAILED`. */

import type { Endpoint } from '@quorumsign/net/http';
import type { Absence, CommitReading } from '../reading.js';
import { Recent } from '../recent.js';
import { rpcFailed, troubleOf } from '../trouble.js';
import type { ValidatorKeys } from '../validator-keys.js';
import { commitResult, parseResult, powersResult, precommitsIn, statusResult, validatorsResult } from './results.js';
import type { RpcClient } from './rpc-client.js';
import { Turnout } from './turnout.js';

/** CometBFT gives no more on one page. */
const PAGE_SIZE = 100;
const PAGES_MAX = 30;
const SETS_MAX = 8;
const TRIES_MAX = 4;

export interface NodeStatus {
  readonly height: bigint;
  readonly earliestHeight: bigint;
  readonly isCatchingUp: boolean;
}

export interface Commit extends CommitReading {
  readonly headerMs: number;
  /** The header's time, but not later than now. */
  readonly timeMs: number;
  /** The header's time is in the future. Tendermint 0.34 adds `time_iota_ms` to it, however fast blocks are. */
  readonly isAhead: boolean;
  readonly validatorsHash: string;
}

export class EndpointReader {
  readonly client: RpcClient;
  readonly #endpoint: Endpoint;
  readonly #wallMs: () => number;
  readonly #turnout = new Turnout();
  #keys: ValidatorKeys;
  /** By `validators_hash`: whether the validator is in that set. */
  readonly #isMember = new Recent<string, Promise<boolean>>(SETS_MAX);
  /** Where the validator was last found. The hash changes with every delegation, the page seldom. */
  #page = 1;

  constructor(endpoint: Endpoint, client: RpcClient, keys: ValidatorKeys, wallMs: () => number) {
    this.#wallMs = wallMs;
    this.#endpoint = endpoint;
    this.client = client;
    this.#keys = keys;
  }

  setKeys(keys: ValidatorKeys): void {
    this.#keys = keys;
    this.#isMember.clear();
  }

  async status(): Promise<NodeStatus> {
    const { node_info: node, sync_info: sync } = parseResult(
      statusResult,
      'status',
      await this.client.call('status', {}),
    );
    this.#assertChain(node.network);
    return {
      height: sync.latest_block_height,
      earliestHeight: sync.earliest_block_height,
      isCatchingUp: sync.catching_up,
    };
  }

  /** @param wanted - undefined: the newest commit, which is never canonical */
  async commit(wanted?: bigint): Promise<Commit> {
    const result = await this.client.call('commit', wanted === undefined ? {} : { height: String(wanted) });
    const { canonical, signed_header: signed } = parseResult(commitResult, 'commit', result);
    const { chain_id: chainId, height, time, validators_hash: validatorsHash } = signed.header;
    this.#assertChain(chainId);
    if (height === 0n || height !== signed.commit.height || height !== (wanted ?? height))
      throw rpcFailed('malformed', 'it answers /commit with the commit of another height');
    const precommits = precommitsIn(signed.commit, this.#keys);
    const headerMs = Number(time.seconds) * 1000 + time.nanos / 1e6;
    const timeMs = Math.min(headerMs, this.#wallMs());
    const isCanonical = canonical && wanted !== undefined;
    return {
      height,
      isCanonical,
      precommits,
      absence: undefined,
      lacksMany: isCanonical && this.#turnout.take(height, signed.commit.signatures, precommits.length > 0),
      headerMs,
      timeMs,
      isAhead: timeMs < headerMs,
      validatorsHash,
    };
  }

  /** The commit of a height that the chain has passed. It is canonical, unless no node there has the next block. */
  pastCommit(height: bigint): Promise<Commit> {
    return askAgain(
      () => this.commit(height),
      ({ isCanonical }) => isCanonical,
    );
  }

  /** Asks for the validator set only if the commit does not tell, and that set is not known. */
  async absenceIn({ height, precommits, validatorsHash }: Commit): Promise<Absence | undefined> {
    if (this.#keys.byAddress.size === 0) return undefined;
    if (precommits.length > 0) {
      this.#isMember.set(validatorsHash, Promise.resolve(true));
      return undefined;
    }
    const isMember = this.#isMember.get(validatorsHash) ?? this.#readMembership(height);
    this.#isMember.set(validatorsHash, isMember);
    try {
      return (await isMember) ? 'missed' : 'outside';
    } catch (error) {
      this.#isMember.delete(validatorsHash);
      throw error;
    }
  }

  /** Of the newest set. It is sorted by power, so the first page settles it for most validators. */
  async hasThirdOfPower(): Promise<boolean> {
    let own = 0n;
    let all = 0n;
    for (let page = 1; page <= PAGES_MAX; page++) {
      const result = await this.client.call('validators', { page: String(page), per_page: String(PAGE_SIZE) });
      const { total, validators } = parseResult(powersResult, 'validators', result);
      for (const { address, voting_power: power } of validators) {
        all += power;
        if (this.#keys.byAddress.has(address)) own += power;
      }
      if (own === 0n || 3n * own < all) return false;
      if (page * PAGE_SIZE >= total) return true;
    }
    throw rpcFailed('too-large', `its set has more than ${PAGES_MAX * PAGE_SIZE} validators`);
  }

  async #readMembership(height: bigint): Promise<boolean> {
    const { byAddress } = this.#keys;
    const readPage = async (page: number): Promise<{ pages: number; isThere: boolean }> => {
      const params = { height: String(height), page: String(page), per_page: String(PAGE_SIZE) };
      const { total, validators } = parseResult(
        validatorsResult,
        'validators',
        await askAgain(() => this.client.call('validators', params)),
      );
      const isThere = validators.some(({ address }) => byAddress.has(address));
      // A set with a hole would put the validator outside.
      if (!isThere && validators.length < Math.min(PAGE_SIZE, total - (page - 1) * PAGE_SIZE))
        throw rpcFailed('malformed', 'it answers /validators with a part of a page');
      if (isThere) this.#page = page;
      return { pages: Math.ceil(total / PAGE_SIZE), isThere };
    };
    const first = this.#page;
    // The set may have shrunk, and a page behind its end is an error.
    this.#page = 1;
    const { pages, isThere } = await readPage(first);
    if (isThere) return true;
    if (pages > PAGES_MAX) throw rpcFailed('too-large', `its set has more than ${PAGES_MAX * PAGE_SIZE} validators`);
    for (let page = 1; page <= pages; page++) if (page !== first && (await readPage(page)).isThere) return true;
    return false;
  }

  #assertChain(found: string): void {
    const { chainId } = this.#keys;
    if (found === chainId) return;
    const { url, headers } = this.#endpoint;
    const echoes = [url, ...Object.values(headers)].some((secret) => secret.includes(found));
    const other = /^[\w.-]{1,50}$/.test(found) && !echoes ? `another chain, ${found}` : 'another chain';
    throw rpcFailed('other-chain', `it belongs to ${other}. Give an endpoint of ${chainId}`);
  }
}

/**
 * Behind a load balancer, the next request may reach a node that has the height which this one lacks.
 *
 * @returns the first whole answer, or else the last one
 */
async function askAgain<T>(ask: () => Promise<T>, isWhole: (answer: T) => boolean = () => true): Promise<T> {
  for (let tries = 1; tries < TRIES_MAX; tries++) {
    try {
      const answer = await ask();
      if (isWhole(answer)) return answer;
    } catch (error) {
      if (troubleOf(error).cause !== 'no-result') throw error;
    }
  }
  return await ask();
}
