/** What the core reports of itself to an operator, as plain data. */

import type { MarkRecord } from '@quorumsign/sign-state';
import type { Role } from 'raft-ts';
import type { StorePosition } from '../gen/cosigner/cosigner.js';

/** Why a member would hold votes up, and for how long. `silent`: it led, and had nothing signed. `mute`: `roll-call.ts`. */
export type Ailment = { readonly cause: 'disk' | 'cpu' | 'link' | 'silent' | 'mute'; readonly delayMs: number };

export interface SickMember extends Ailment {
  readonly name: string;
  /** The ailment has shown for longer than a busy moment does. */
  readonly lasting: boolean;
  /** Some chain lacks t quicker members, so this one stays in use. */
  readonly needed: boolean;
}

/** The status of the core, for an operator. */
export interface CoreStatus {
  readonly role: Role;
  readonly term: bigint;
  readonly leader: string | undefined;
  readonly connected: readonly string[];
  /** Connected, and refused because their stores are older than they were. */
  readonly fenced: readonly string[];
  /** Where this cosigner's store stands, as it is reported to the others. */
  readonly position: StorePosition;
  /** With a new store it takes no part until enough of the others were heard. */
  readonly isJoining: boolean;
  readonly hasLeader: boolean;
  /** This cosigner may be among them. */
  readonly sick?: readonly SickMember[] | undefined;
  readonly signers?: Signers | undefined;
  readonly held: number;
  readonly nonces: number;
  readonly chains: readonly {
    readonly chainId: string;
    readonly mark: MarkRecord | undefined;
    readonly nonces: number;
    readonly heightAlarm?: HeightAlarm | undefined;
    /** How often it was reset here; undefined: never. */
    readonly resetNumber?: number | undefined;
    readonly mismatch?: ResetMismatch | undefined;
    /** Why the leader cannot have it signed, although another member could. */
    readonly leaderProblem?: string | undefined;
    readonly pause?: Pause | undefined;
    /** Its entry was gone or others' votes have raised its mark, and this cosigner has given no share since. */
    readonly hasReturned?: true;
    /** The highest precommit of the key that the chain has shown. `timeMs`: since 1970, by its signer. */
    readonly seen?: { readonly height: bigint; readonly timeMs: number } | undefined;
  }[];
}

/** Who can sign this cosigner's chains with it. */
export interface Signers {
  /** The members that take part, and are well or merely far away. */
  readonly healthy: readonly string[];
  /** Chains with the same signers are one group. */
  readonly groups: readonly { readonly members: readonly string[]; readonly chainIds: readonly string[] }[];
}

/** Why a chain is not signed until an operator resumes it. */
export interface Pause {
  readonly cause: 'second-signer' | 'standby' | 'operator' | 'recovery' | 'wrong-key';
  /** Of the second signer's precommit. */
  readonly height: bigint | undefined;
  /** What happened and what to do. */
  readonly text: string;
}

/** This cosigner and its connected peers do not all have the same reset number of a chain. */
export interface ResetMismatch {
  readonly chainId: string;
  readonly threshold: number;
  readonly resets: readonly { readonly cosigner: string; readonly resetNumber: number }[];
  /** Whether t of them have this cosigner's reset number. */
  readonly signsHere: boolean;
}

/** For a minute or more, it has looked as if a node raced ahead of its chain. */
export interface HeightAlarm {
  /**
   * `ceiling`: a node asks for heights above it. `pace`: the signed height is far above twice the
   * usual pace. `nodes`: it is above most of the nodes. `endpoints`: it is above all live RPC endpoints.
   */
  readonly sign: 'ceiling' | 'pace' | 'nodes' | 'endpoints';
  /** The highest signed height. */
  readonly height: bigint;
  /** By live node: the height that it asks for. */
  readonly nodes: ReadonlyMap<string, bigint>;
}
