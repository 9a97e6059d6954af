/** What the homes of a new cluster are written from. */

import type { GroupPublic, SigningShare } from '@quorumsign/frost';
import type { NodeConfig } from '../config/node-entry.js';

export interface PlannedCosigner {
  readonly name: string;
  /** Share identifier: 1 to n, in the order of the flags. */
  readonly id: number;
  /** The address at which the others dial it. */
  readonly address: string;
  /** The address where it listens for the others. */
  readonly peerListen: string;
  readonly httpListen: string;
  /** The paths are those in the home. */
  readonly nodes: readonly NodeConfig[];
}

/** The files of a server for nodes, with their current paths. */
export type NodeTlsSources =
  | { readonly mode: 'one-way'; readonly certificate: string; readonly key: string }
  | { readonly mode: 'mutual'; readonly certificate: string; readonly key: string; readonly clientCa: string };

/** A cluster that is ready to be written. Everything in it has been checked. */
export interface ClusterPlan {
  readonly cluster: string;
  readonly chainId: string;
  /** The homes have no shares, and the cosigners make the key together. */
  readonly noKey: boolean;
  readonly threshold: number;
  readonly cosigners: readonly PlannedCosigner[];
  /**
   * Files to copy into each home's `tls/`; undefined if no node dials, or if nodes dial in plain
   * text.
   */
  readonly nodeTls: NodeTlsSources | undefined;
  /** URLs of the chain's RPC endpoints. */
  readonly rpc?: readonly string[];
  /** Another signer has the key, and goes on until the operator resumes the cluster. */
  readonly standBy?: boolean | undefined;
}

/**
 * File names in a home's `tls/`. The cosigner's own files there are ca.pem, cert.pem and key.pem.
 */
export const NODE_TLS_FILES = { certificate: 'node.pem', key: 'node-key.pem', clientCa: 'node-ca.pem' } as const;

/** `shares` is undefined if each home has to import its own. */
export interface Dealt {
  readonly group: GroupPublic;
  readonly shares: readonly SigningShare[] | undefined;
  readonly sealedSeed?: Uint8Array | undefined;
}
