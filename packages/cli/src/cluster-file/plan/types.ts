/** What the planner takes, and what it gives. */

import type { HomeReport } from '@quorumsign/daemon/apply';
import type { ChangeFile, Service } from '@quorumsign/home';
import type { RelayConfig } from '@quorumsign/relay/config';
import type { CosignerEntry, Settings, Wanted } from '../file/schema.js';
import type { Probe } from '../machines/probe.js';

export type Change = Pick<ChangeFile, 'id' | 'change'>;
export type Epoch = NonNullable<HomeReport['epoch']>;
export type Fitness = NonNullable<Probe['fitness']>;

/** A machine that has answered. */
export interface Seen extends HomeReport {
  readonly name: string;
  readonly entry: CosignerEntry;
  /** False: no program is there that could report. */
  readonly isRead: boolean;
  /** Only under systemd. */
  readonly probe?: Probe;
  readonly settings?: Settings | undefined;
  /** The settings in `loaded`. */
  readonly running?: Settings | undefined;
  /** Why its quorumsign.yaml cannot be read. */
  readonly settingsProblem?: string | undefined;
  readonly expiry?: { readonly ownMs: number; readonly caMs: number } | undefined;
  readonly admitted?: Change | undefined;
  /** The change that this cosigner has approved. */
  readonly underWay?: Change | undefined;
  readonly proposals: readonly Change[];
}

export interface Observed {
  readonly seen: Seen[];
  readonly away: { readonly name: string; readonly reason: string }[];
  readonly unreadable: Observed['away'];
}

export interface MemberChange {
  readonly from: Epoch;
  readonly add: readonly string[];
  readonly renew: readonly string[];
  readonly remove: readonly string[];
  /** Undefined: nobody has proposed it yet. */
  readonly known: Change | undefined;
  readonly proposer: string;
}

export type Action =
  | { readonly kind: 'install' | 'secret' | 'reseal' | 'backup-key' | 'seal' | 'accept' | 'pin' | 'start' }
  /** From `stopBySeconds` on, the machine refuses. It is missing for a run that needs no turn. */
  | { readonly kind: 'restart'; readonly stopBySeconds?: number | undefined }
  | { readonly kind: 'certificate' | 'new-secret' | 'withdraw' | 'backup' | 'wait' }
  /** With `homes`, the delivery also has each cosigner's first home. */
  | { readonly kind: 'deal'; readonly epoch: Epoch; readonly chainIds: string[]; readonly homes?: Settings[] }
  | { readonly kind: 'settings'; readonly settings: Settings; readonly needs: 'reload' | 'restart' }
  | { readonly kind: 'tokens'; readonly write: readonly Service[]; readonly remove: readonly Service[] }
  | { readonly kind: 'on-call'; readonly lines: readonly string[] }
  | { readonly kind: 'generate'; readonly chainId: string }
  | { readonly kind: 'admit'; readonly change: MemberChange; readonly settings: Settings }
  | { readonly kind: 'approve'; readonly change: MemberChange }
  | { readonly kind: 'relay-install' }
  | { readonly kind: 'relay-settings' | 'relay-start'; readonly config: RelayConfig };

/** `left` and `set` are the digests of a value before and after. One that may always come back has none. */
export interface Edit {
  readonly text: string;
  readonly left?: string | undefined;
  readonly set?: string | undefined;
}

export type Step = Action & {
  /** The cosigner or relay; empty for a step on this computer. */
  readonly name: string;
  readonly text: string;
  readonly edits?: readonly Edit[];
  /** What is missing at this moment. The runner waits for it, and does not take the step. */
  readonly waitsFor?: string | undefined;
  /** The runner waits so much longer for this step. */
  readonly turnsMs?: number;
};

export type RelayStep = Extract<Step, { kind: `relay-${string}` }>;

export function isRelayStep(step: Step): step is RelayStep {
  return step.kind.startsWith('relay-');
}

export interface Plan {
  readonly steps: Step[];
  /** With any of these, there are no steps. */
  readonly refusals: string[];
  readonly away: Observed['away'];
  /** What the file asks for, and a later run has to do. */
  readonly later: string[];
  readonly notes: string[];
  /** The chains whose keyFile has another key than the cluster. */
  readonly otherKeys?: string[];
  /** Who, when and why. */
  readonly lastApply?: string | undefined;
}

export interface PlanOptions {
  readonly nowMs: number;
  readonly only?: readonly string[] | undefined;
  /** The offline passphrase cannot be had. */
  readonly isLocked?: boolean | undefined;
  /** Keys in the clear stay so. */
  readonly leavesKeys?: boolean | undefined;
  /** These certificates are renewed, however long they still last. */
  readonly certificates?: readonly string[] | undefined;
  /** Values that the cluster has left behind may come back. */
  readonly goBack?: boolean | undefined;
  /** The members that may get a new home under their old name. */
  readonly renew?: readonly string[] | undefined;
}

export function isPlanned({ steps }: Pick<Plan, 'steps'>, name: string, ...kinds: Step['kind'][]): boolean {
  return steps.some((step) => step.name === name && kinds.includes(step.kind));
}

/** A plan while its parts are added. */
export interface Draft extends Plan {
  readonly otherKeys: string[];
  readonly wanted: Wanted;
  readonly seen: readonly Seen[];
  /** The cosigners of the file that are away, or left out by `only`. */
  readonly absent: readonly string[];
  readonly options: PlanOptions;
}
