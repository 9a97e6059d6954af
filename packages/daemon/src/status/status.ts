/**
 * The status that a cosigner reports about itself and the cluster, and the same as JSON for
 * scripts. Operators rely on the names in the JSON: names may be added, but never renamed. Heights
 * are decimal strings, as in CometBFT's own files.
 */

import { createHash } from 'node:crypto';
import type { OnChain } from './on-chain.js';
import { type Readiness, unreadyReason } from './readiness.js';
import type { Progress, Silence } from './silence.js';
import type * as schema from './status-schema.js';
import type { JsonOf } from './status-schema.js';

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
  /** What a relay at this address has said last, or `away`. */
  readonly relay?: string | undefined;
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
  readonly priority?: string | undefined;
  readonly resetNumber?: number | undefined;
  readonly nodes: readonly ConsoleNode[];
  /** Undefined while the validator votes, or is not expected to. */
  readonly silence?: Silence | undefined;
  readonly progress?: Progress | undefined;
  readonly proposals?: JsonOf<typeof schema.proposals> | undefined;
  readonly refusals?: JsonOf<typeof schema.refusals> | undefined;
  /** Why the chain is not signed until an operator resumes it. */
  readonly pause?:
    | { readonly cause: 'second-signer' | 'standby' | 'operator' | 'recovery' | 'wrong-key'; readonly text: string }
    | undefined;
  /** Undefined without RPC endpoints. */
  readonly onChain?: OnChain | undefined;
  /** Undefined unless the chain's SDK modules have answered. */
  readonly validator?: JsonOf<typeof schema.validator> | undefined;
}

/** A problem that an operator must fix, and its remedy, in words. */
export type ConsoleWarning = JsonOf<typeof schema.warning>;

/** An entry of `chains` that the last start or reload could not use. */
export type ConsoleBadChain = JsonOf<typeof schema.badChain>;

export type ConsoleBackup = JsonOf<typeof schema.backup>;

/** The signatures and leaders that one cosigner has seen last, oldest first. `at` is ISO 8601. */
export type ConsoleRecent = JsonOf<typeof schema.recent>;

export interface ConsoleStatus extends Readiness {
  readonly cluster: string;
  readonly cosigner: string;
  readonly version: string;
  readonly role: string;
  readonly term: bigint;
  /** Cosigners that may lie or be cloned before two signatures become possible: 2t − n − 1. */
  readonly safetyMargin: number;
  /** The share of the last minute in which the signing thread had work, from 0 to 1. */
  readonly busy?: number | undefined;
  /** Number of the epoch, which rises with each change of members or shares; 0: in none yet. */
  readonly epoch: number;
  readonly peers: readonly ConsolePeer[];
  readonly chains: readonly ConsoleChain[];
  readonly warnings: readonly ConsoleWarning[];
  readonly signers?: StatusJson['signers'];
  readonly findings?: StatusJson['findings'];
  readonly recent: ConsoleRecent;
  /** Undefined while there is no key. */
  readonly backup?: ConsoleBackup | undefined;
  readonly badChains?: readonly ConsoleBadChain[] | undefined;
}

export type StatusJson = JsonOf<typeof schema.statusSchema>;

/** A chain's two keys. Addresses are upper-case hex. */
export type RotationJson = JsonOf<typeof schema.rotation>;

export type NodeJson = JsonOf<typeof schema.node>;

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
    ...(status.busy === undefined ? {} : { busy: status.busy }),
    ...(status.sick?.length ? { sick: status.sick } : {}),
    ...(status.signers === undefined ? {} : { signers: status.signers }),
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
      ...(more.priority ? { priority: more.priority } : {}),
      ...(more.resetNumber ? { resetNumber: more.resetNumber } : {}),
      silence: silence ?? null,
      ...(progress === undefined ? {} : { progress }),
      ...(more.proposals === undefined ? {} : { proposals: more.proposals }),
      ...(more.refusals === undefined ? {} : { refusals: more.refusals }),
      ...(more.pause === undefined ? {} : { pause: { cause: more.pause.cause, text: more.pause.text } }),
      watched: more.onChain !== undefined,
      ...(more.onChain === undefined ? {} : { onChain: more.onChain }),
      ...(more.validator === undefined ? {} : { validator: more.validator }),
    })),
    warnings: status.warnings,
    ...(status.findings === undefined ? {} : { findings: status.findings }),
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

function renderNode({ address, connected, standby, relay, failures, lastFailure }: ConsoleNode): NodeJson {
  return {
    address,
    connected,
    ...(standby === undefined ? {} : { standby }),
    ...(relay === undefined ? {} : { relay }),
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
