/**
 * The status that a cosigner reports about itself and the cluster, and the same as JSON for
 * scripts. Operators rely on the names in the JSON: names may be added, but never renamed. Heights
 * are decimal strings, as in CometBFT's own files.
 */

import { createHash } from 'node:crypto';
import type { OnChain } from './on-chain.js';
import { type Readiness, unreadyReason } from './readiness.js';
import type { Progress, Silence } from './silence.js';

export interface ConsolePeer {
  readonly name: string;
  readonly connected: boolean;
  readonly rttMs: number | undefined;
  readonly lastError?: string | undefined;
  readonly fenced?: boolean;
}

export interface ConsoleNode {
  readonly address: string;
  /** The node asks this cosigner. */
  readonly connected: boolean;
  /** There is a connection, but the node asks another cosigner. */
  readonly standby?: boolean | undefined;
  /** Number of failures by cause, since the start. Undefined for an address that nodes dial. */
  readonly failures?: Readonly<Record<string, number>>;
  readonly lastFailure?: { readonly cause: string; readonly error: string; readonly ageMs: number } | undefined;
}

export interface ConsoleChain {
  readonly chainId: string;
  /** Ed25519, 32 bytes; undefined while the cosigner is in no epoch. */
  readonly publicKey: Uint8Array | undefined;
  /** Undefined unless the chain has a next key. */
  readonly rotation?:
    | {
        readonly oldKey: Uint8Array;
        readonly nextKey: Uint8Array;
        readonly fromHeight: bigint | undefined;
        readonly isSwitched: boolean;
      }
    | undefined;
  /** Undefined before the first signature, unless there is a floor. */
  readonly mark: { readonly height: bigint; readonly round: number; readonly step: string } | undefined;
  /** Nonce pairs in the pool. */
  readonly nonces: number;
  readonly nodes: readonly ConsoleNode[];
  /** Undefined while the validator votes, or is not expected to. */
  readonly silence?: Silence | undefined;
  readonly progress?: Progress | undefined;
  /** Why the chain is not signed until an operator resumes it. */
  readonly pause?:
    | { readonly cause: 'second-signer' | 'standby' | 'operator' | 'recovery' | 'wrong-key'; readonly text: string }
    | undefined;
  /** Undefined without RPC endpoints. */
  readonly onChain?: OnChain | undefined;
}

/** A problem that an operator must fix, and its remedy, in words. */
export interface ConsoleWarning {
  /** From a closed set. */
  readonly kind: string;
  readonly text: string;
}

/** An entry of `chains` that the last start or reload could not use. */
export interface ConsoleBadChain {
  /** `chains.3` for an entry whose id cannot be read. */
  readonly chainId: string;
  /** True: the chain goes on with the settings that it had. */
  readonly served: boolean;
  readonly problem: string;
}

export interface ConsoleBackup {
  /** Backups are set up: a missing one is a warning, and a scheduled refresh waits for it. */
  readonly required: boolean;
  /** The cosigner knows of a backup with all its key shares of the current epoch. */
  readonly current: boolean;
}

/** The signatures and leaders that one cosigner has seen last, oldest first. `at` is ISO 8601. */
export interface ConsoleRecent {
  readonly signatures: readonly {
    readonly at: string;
    readonly chainId: string;
    /** Decimal. */
    readonly height: string;
    readonly round: number;
    readonly step: string;
    /** From the request to the signature. */
    readonly ms: number;
  }[];
  /** `leader` is empty while there is none. */
  readonly leaders: readonly { readonly at: string; readonly leader: string }[];
}

export interface ConsoleStatus extends Readiness {
  readonly cluster: string;
  readonly cosigner: string;
  readonly version: string;
  readonly role: string;
  readonly term: bigint;
  /** Cosigners that may lie or be cloned before two signatures become possible: 2t − n − 1. */
  readonly safetyMargin: number;
  /** Number of the epoch, which rises with each change of members or shares; 0: in none yet. */
  readonly epoch: number;
  readonly peers: readonly ConsolePeer[];
  readonly chains: readonly ConsoleChain[];
  readonly warnings: readonly ConsoleWarning[];
  readonly recent: ConsoleRecent;
  /** Undefined while there is no key. */
  readonly backup?: ConsoleBackup | undefined;
  readonly badChains?: readonly ConsoleBadChain[] | undefined;
}

export interface StatusJson {
  readonly cluster: string;
  readonly cosigner: string;
  readonly version: string;
  readonly ready: boolean;
  /** Why it is not ready, in words. Null when it is ready. */
  readonly unready: string | null;
  readonly role: string;
  readonly leader: string | null;
  readonly term: number;
  readonly threshold: number;
  readonly safetyMargin: number;
  readonly epoch: number;
  readonly peers: readonly {
    readonly name: string;
    readonly connected: boolean;
    readonly rttMs: number | null;
    readonly fenced: boolean;
    readonly lastError?: string | undefined;
  }[];
  readonly chains: readonly {
    readonly chainId: string;
    /** Base64; null while the cosigner is in no epoch. */
    readonly publicKey: string | null;
    /** Upper-case hex. */
    readonly address: string | null;
    /** Absent unless the chain has a next key. */
    readonly rotation?: RotationJson | undefined;
    readonly height: string | null;
    readonly round: number | null;
    readonly step: string | null;
    readonly nodes: readonly NodeJson[];
    readonly nonces: number;
    /** Null while the validator votes, or is not expected to. Older releases have neither field. */
    readonly silence?: Silence | null | undefined;
    readonly progress?: Progress | undefined;
    /** Absent while the chain is signed. */
    readonly pause?: { readonly cause: string; readonly text: string } | null | undefined;
    /** Absent without RPC endpoints. */
    readonly onChain?: OnChain | undefined;
  }[];
  readonly warnings: readonly ConsoleWarning[];
  readonly recent: ConsoleRecent;
  /** Absent while there is no key, and in older releases. */
  readonly backup?: ConsoleBackup | undefined;
  readonly badChains?: readonly ConsoleBadChain[] | undefined;
}

/** A chain's two keys. Addresses are upper-case hex. */
export interface RotationJson {
  readonly oldAddress: string;
  readonly nextAddress: string;
  /** The first height of the next key; null: not known. */
  readonly fromHeight: string | null;
  readonly switched: boolean;
}

export interface NodeJson {
  readonly address: string;
  /** The node asks this cosigner. */
  readonly connected: boolean;
  /** There is a connection, but the node asks another cosigner. */
  readonly standby?: boolean | undefined;
  /**
   * How often its connection failed or was lost, by cause. Absent for an address that nodes dial.
   */
  readonly failures?: Readonly<Record<string, number>> | undefined;
  /** Absent before the first failure. */
  readonly lastFailure?: { readonly cause: string; readonly error: string; readonly ageMs: number } | undefined;
}

/** The JSON of `/status`, of the admin socket and of `status -o json`. */
export function renderStatus(status: ConsoleStatus): StatusJson {
  const { cluster, cosigner, version, ready, role, leader, term, threshold, safetyMargin, epoch } = status;
  return {
    cluster,
    cosigner,
    version,
    ready,
    unready: unreadyReason(status) ?? null,
    role,
    leader: leader ?? null,
    term: Number(term),
    threshold,
    safetyMargin,
    epoch,
    peers: status.peers.map((peer) => ({
      name: peer.name,
      connected: peer.connected,
      rttMs: peer.rttMs === undefined ? null : roundTo(peer.rttMs, 2),
      fenced: peer.fenced ?? false,
      ...(peer.lastError === undefined ? {} : { lastError: peer.lastError }),
    })),
    chains: status.chains.map(({ chainId, publicKey, rotation, mark, nodes, nonces, silence, progress, ...more }) => ({
      chainId,
      publicKey: publicKey === undefined ? null : Buffer.from(publicKey).toString('base64'),
      address: publicKey === undefined ? null : validatorAddress(publicKey),
      ...(rotation === undefined ? {} : { rotation: renderRotation(rotation) }),
      height: mark === undefined ? null : mark.height.toString(),
      round: mark?.round ?? null,
      step: mark?.step ?? null,
      nodes: nodes.map(renderNode),
      nonces,
      silence: silence ?? null,
      ...(progress === undefined ? {} : { progress }),
      ...(more.pause === undefined ? {} : { pause: { cause: more.pause.cause, text: more.pause.text } }),
      ...(more.onChain === undefined ? {} : { onChain: more.onChain }),
    })),
    warnings: status.warnings,
    recent: status.recent,
    ...(status.badChains?.length ? { badChains: status.badChains } : {}),
    ...(status.backup === undefined ? {} : { backup: status.backup }),
  };
}

function renderRotation({
  oldKey,
  nextKey,
  fromHeight,
  isSwitched,
}: NonNullable<ConsoleChain['rotation']>): RotationJson {
  const [oldAddress, nextAddress] = [validatorAddress(oldKey), validatorAddress(nextKey)];
  return { oldAddress, nextAddress, fromHeight: fromHeight?.toString() ?? null, switched: isSwitched };
}

function renderNode({ address, connected, standby, failures, lastFailure }: ConsoleNode): NodeJson {
  return {
    address,
    connected,
    ...(standby === undefined ? {} : { standby }),
    ...(failures === undefined ? {} : { failures }),
    ...(lastFailure === undefined ? {} : { lastFailure: { ...lastFailure, ageMs: Math.round(lastFailure.ageMs) } }),
  };
}

/**
 * CometBFT's address for an Ed25519 key: the first 20 bytes of its SHA-256, in upper-case hex
 * (crypto/ed25519 and crypto/tmhash of CometBFT).
 */
export function validatorAddress(publicKey: Uint8Array): string {
  return createHash('sha256').update(publicKey).digest('hex').slice(0, 40).toUpperCase();
}

function roundTo(value: number, digits: number): number {
  return Number(value.toFixed(digits));
}
