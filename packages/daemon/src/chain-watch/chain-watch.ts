/**
 * What a cosigner knows of its chains from their RPC endpoints.
 *
 * No endpoint is trusted. Only a {@link SeenPrecommit} is proven, by its signature. Everything else is
 * an endpoint's word.
 */

import type { Endpoint } from '@quorumsign/net/http';

export interface WatchedChain {
  readonly chainId: string;
  readonly endpoints: readonly Endpoint[];
  /** The validator's Ed25519 keys, 32 bytes each. There are two around a rotation. */
  readonly publicKeys: readonly Uint8Array[];
}

/** A precommit of one of the validator's keys, for a block or nil. This process has verified it. */
export interface SeenPrecommit {
  readonly chainId: string;
  readonly height: bigint;
  readonly publicKey: Uint8Array;
  readonly signBytes: Uint8Array;
  readonly signature: Uint8Array;
  /** The name of the endpoint that showed it first. */
  readonly endpoint: string;
}

/** What the commit that the chain counts says of the validator. `outside`: not in the active set. */
export type Inclusion = 'signed' | 'nil' | 'missed' | 'outside';

export interface Block {
  readonly height: bigint;
  readonly inclusion: Inclusion;
  /** It was missed, and so many other validators missed it that the cause is hardly ours. */
  readonly isWithOthers?: boolean | undefined;
}

/**
 * `live`: it is of the right chain, does not catch up, has a recent block, and advances. `stale`: it
 * answers well, but does not advance, as on a halted chain. `failing`: no usable answer.
 */
export type EndpointState = 'unknown' | 'live' | 'stale' | 'catching-up' | 'other-chain' | 'failing';

export interface EndpointView {
  readonly name: string;
  readonly state: EndpointState;
  /**
   * The newest block whose commit was read from it, seen or canonical. A precommit of the validator
   * in that commit was reported before this number rose. It is kept while the endpoint is down.
   */
  readonly height: bigint | undefined;
  /** The chain was not known to be past `height` this long ago. Counts from the start of the request. */
  readonly ageMs: number;
  /** For the operator: what is wrong with it. */
  readonly problem: string | undefined;
  /** It is stale because its height stays the same, and not because it lags. */
  readonly isStill?: boolean | undefined;
  /** How many commits below `height` it still owes. While it does, their signatures may be unseen. */
  readonly unread?: number | undefined;
}

export interface ChainView {
  readonly chainId: string;
  readonly endpoints: readonly EndpointView[];
  /** The usual time of the last blocks; undefined before two were seen. */
  readonly blockMs: number | undefined;
  /** The last 100 blocks with a verdict, oldest first. */
  readonly blocks: readonly Block[];
  /** Whether a key of the validator is in the active set; undefined: not known. */
  readonly isActive: boolean | undefined;
  /**
   * Whether the validator's keys have a third of the voting power or more, so that the chain halts
   * without them; undefined: not known. It is kept while the endpoints are down.
   */
  readonly isNeeded?: boolean | undefined;
}

/** These must not throw. */
export interface ChainWatchEvents {
  /** Once for each different signature. */
  precommit(seen: SeenPrecommit): void;
  /**
   * Once for each height, in rising order; from a lower height again if the chain begins anew.
   * `isOld`: the block was made before the watch first saw the chain.
   */
  block(chainId: string, block: Block, isOld: boolean): void;
  /** An endpoint of the chain has another height or state, or the chain is not watched any more. */
  changed(chainId: string): void;
}

/** As CometBFT takes them: numbers are strings, as in `{ height: '7', per_page: '100' }`. */
export type RpcParams = Readonly<Record<string, string | boolean>>;

/** `result` is the endpoint's word, and may have any shape. `endpoint` is its name. */
export type RpcAnswer = { readonly result: unknown; readonly endpoint: string } | { readonly problem: string };

/** One endpoint's commit. Only `isSigned: true` is proven. */
export type CommitAnswer =
  | {
      readonly height: bigint;
      /** The time in the header, since 1970. It may be in the future. */
      readonly timeMs: number;
      readonly isCanonical: boolean;
      /** It has a precommit of one of the validator's keys, for the block or nil. */
      readonly isSigned: boolean;
      readonly precommits?: readonly Pick<SeenPrecommit, 'signBytes' | 'signature'>[];
    }
  /** `retryMs`: do not ask this endpoint again sooner. */
  | { readonly problem: string; readonly retryMs?: number | undefined };

export interface ChainWatch {
  /** Replaces what is watched. Chains and endpoints that stay the same go on undisturbed. */
  set(chains: readonly WatchedChain[]): void;
  /** Cheap and synchronous. Undefined for a chain without endpoints. */
  view(chainId: string): ChainView | undefined;
  /**
   * Resolves when every endpoint has shown its last commits or has failed once, and after `msMax` at
   * the latest.
   */
  firstLook(msMax: number): Promise<void>;
  /** The verdict on any height, from the endpoints or else from memory; or why there is none. */
  blockAt(chainId: string, height: bigint): Promise<Block | { readonly problem: string }>;
  /**
   * One JSON-RPC call, such as `validators` or `block_results`. The first usable answer of a live
   * endpoint counts, and lagging ones are asked last; on a halted chain, that of a stale one.
   * It never rejects, and ends within 10 s.
   * Members of the result above 128 KiB, such as `txs_results`, are left out.
   */
  request(chainId: string, method: string, params: RpcParams): Promise<RpcAnswer>;
  /** Asks the endpoint of this name. Without `height`: its newest commit. It never rejects. */
  readCommit(chainId: string, endpoint: string, height?: bigint): Promise<CommitAnswer>;
  /** Leaves no thread, timer or socket behind. */
  stop(): Promise<void>;
}
