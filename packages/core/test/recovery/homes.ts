/** Homes as a recovery finds them, made by hand. */

import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { encodeVoteSignBytes, type MarkRecord, parseSignBytes } from '@quorumsign/sign-state';
import { hashes } from '../../../home/src/hashes.js';
import { createVerifier } from '../../../home/src/verifier.js';
import { epochOf, nameChange } from '../../src/epochs/planning/epoch-change.js';
import { Admission, type EpochChange, type KnownChange } from '../../src/gen/cosigner/cosigner.js';
import { knowledgeOf } from '../../src/recovery/knowledge.js';
import type { RecoveryOutcome, RecoveryPlan } from '../../src/recovery/outcome.js';
import { planRecovery } from '../../src/recovery/plan-recovery.js';
import { recoveredRecords } from '../../src/recovery/recovered-records.js';
import type {
  ClaimedSignature,
  HomeContents,
  KnownEpoch,
  KnownShares,
  RecoveryAnswers,
  RecoveryInput,
} from '../../src/recovery/types.js';
import { FIRST_EPOCH, NO_EPOCH } from '../../src/signing/epoch.js';
import { encodeIntent, encodeResult } from '../../src/signing/replication/entry-data.js';
import { NO_CHANGES, type RestoredStore } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { blockOf } from '../core-cluster.js';

export const NOW_MS = 1_700_000_000_000;
export const deps = { sha256: hashes.sha256, verify: createVerifier(), wallMs: (): number => NOW_MS };
const pair = generateKeyPairSync('ed25519');
export const KEY = Uint8Array.from(Buffer.from(pair.publicKey.export({ format: 'jwk' }).x ?? '', 'base64url'));
const NOTHING = new Uint8Array();

/** @param members - such as `a1 b2 d4`: names with identifiers */
export function epochWith(members: string, threshold: number, epoch = FIRST_EPOCH): KnownEpoch {
  const listed = members.split(' ').map((each) => ({ name: each.slice(0, 1), identifier: Number(each.slice(1)) }));
  return { epoch, threshold, members: listed };
}

export const FIRST = epochWith('a1 b2 c3', 2);

export function sharesOf(of: KnownEpoch, chainIds: readonly string[] = ['one']): KnownShares {
  return { ...of, chains: chainIds.map((chainId) => ({ chainId, key: KEY })) };
}

export interface Change {
  readonly change: EpochChange;
  readonly to: KnownEpoch;
}

export function changeOf(from: KnownEpoch, members: string, threshold: number): Change {
  const listed = (of: KnownEpoch) => of.members.map((member) => ({ ...member, address: `${member.name}:1` }));
  const change: EpochChange = {
    cluster: 'test',
    epoch: from.epoch.number + 1,
    from: Uint8Array.fromHex(from.epoch.name),
    fromThreshold: from.threshold,
    fromMembers: listed(from),
    dealers: [],
    threshold,
    members: listed(epochWith(members, threshold)),
    nonce: new Uint8Array(16),
    scheduled: false,
    chains: [],
  };
  return { change, to: epochWith(members, threshold, epochOf(change, nameChange(change, hashes.sha256).id)) };
}

export function underWay({ change }: Change, part: Partial<KnownChange> = {}): Partial<RestoredStore> {
  const known = { change, authorised: true, dealt: [], holds: false, holders: undefined, agreements: [], ...part };
  return { changes: { ...NO_CHANGES, changes: [known] } };
}

/** A store in which a change is over. */
export function begunBy({ change, to }: Change): Partial<RestoredStore> {
  const start = { end: { change, holders: undefined }, closings: [], agreements: [] };
  return { epoch: to.epoch, changes: { ...NO_CHANGES, start } };
}

export const NEWCOMER: Partial<RestoredStore> = { epoch: NO_EPOCH, admission: Admission.FIRST };

export function storeNameOf(place: string): string {
  return hashes.sha256(new TextEncoder().encode(place)).toHex().slice(0, 32);
}

export function remembers(cosigner: string, batches: bigint, store = cosigner): Partial<RestoredStore> {
  const rest = { boot: NOTHING, recovered: 0n, proof: NOTHING, admission: Admission.ADMITTED };
  return { peerStores: new Map([[cosigner, { store: Uint8Array.fromHex(storeNameOf(store)), batches, ...rest }]]) };
}

/** A home with its store, which has 10 batches. */
export function survivor(
  cosigner: string,
  state: Partial<RestoredStore> = {},
  shareSets = [sharesOf(FIRST)],
): HomeContents {
  const stand = { name: storeNameOf(cosigner), batches: 10n };
  const store = { place: 'store', isCurrent: true, stand, state: { ...foldRecords([]), ...state } };
  return { ...backup(cosigner, shareSets), hasStore: true, stores: [store] };
}

export function backup(cosigner: string, shareSets = [sharesOf(FIRST)]): HomeContents {
  const history = { place: 'audit', signatures: [] };
  return { cluster: 'test', cosigner, shareSets, furtherChains: [], hasStore: false, stores: [], history };
}

export interface Vote {
  readonly type?: 'prevote' | 'precommit';
  readonly block?: number;
  readonly chainId?: string;
}

export function markAt(height: bigint, { type = 'prevote', block = 1, chainId = 'one' }: Vote = {}): MarkRecord {
  const timestamp = { seconds: BigInt(NOW_MS / 1000), nanos: 0 };
  const bytes = encodeVoteSignBytes({ type, height, round: 0, blockId: blockOf(block), timestamp, chainId });
  return { chainId, height, round: 0, step: type, signBytes: parseSignBytes(bytes), timeMs: NOW_MS };
}

export function signatureOf({ signBytes }: MarkRecord, key: KeyObject = pair.privateKey): ClaimedSignature {
  const bytes = signBytes?.bytes ?? NOTHING;
  return { signBytes: bytes, signature: Uint8Array.from(sign(null, bytes, key)) };
}

export function logOf(
  results: readonly ClaimedSignature[],
  intents: readonly MarkRecord[] = [],
): Partial<RestoredStore> {
  const all = [
    ...intents.flatMap(({ signBytes }) => (signBytes === undefined ? [] : encodeIntent(signBytes))),
    ...results.map((each) =>
      encodeResult({ ...each, life: each.resetNumber, extensionHash: NOTHING, extensionSignature: NOTHING }),
    ),
  ];
  const entries = all.map((data, at) => ({ index: BigInt(at + 1), term: 1n, data }));
  return { raft: { hardState: { term: 1n, vote: undefined, commit: 0n }, snapshot: undefined, entries } };
}

export type Said = Partial<RecoveryAnswers> & { readonly height?: bigint };

export function inputOf(homes: readonly HomeContents[], said: Said = {}): RecoveryInput {
  const { height = 77n, ...rest } = said;
  const answers = { heights: new Map([['one', height]]), lost: [], destroyed: [], restored: [], ...rest };
  return { homes: homes.map((home) => knowledgeOf(home, deps)), answers };
}

export const pooled = (homes: readonly HomeContents[], said: Said = {}): RecoveryOutcome =>
  planRecovery(inputOf(homes, said), deps);

export function planOf(outcome: RecoveryOutcome): RecoveryPlan {
  if (outcome.kind === 'plan') return outcome.plan;
  throw new Error(`no plan: ${outcome.kind === 'asks' ? outcome.questions[0]?.kind : outcome.refusal.kind}`);
}

/** The cosigners of whose disks the planner asks. */
export function disksAsked(outcome: RecoveryOutcome): string[] {
  if (outcome.kind === 'refused') throw new Error(`refused: ${outcome.refusal.kind}`);
  return outcome.kind === 'asks'
    ? outcome.questions.flatMap((each) => (each.kind === 'disk' ? each.cosigner : []))
    : [];
}

/** The home after a plan was written to it, or killed after one of its steps. */
export function written(
  home: HomeContents,
  plan: RecoveryPlan,
  upTo: 'shares' | 'retired' | 'store' | 'started' = 'store',
): HomeContents {
  const own = recoveredRecords(plan, home.cosigner);
  if (own === undefined) return home;
  const { epoch, recoveredFrom, restored, chainIds } = own.shares;
  const shareSets = [...home.shareSets, { ...sharesOf({ ...plan, epoch }, chainIds), recoveredFrom, restored }];
  if (upTo === 'shares') return { ...home, shareSets };
  const retired = home.stores.map((store, at) => ({ ...store, isCurrent: false, place: `store.retired-${at + 1}` }));
  if (upTo === 'retired') return { ...home, shareSets, hasStore: false, stores: retired };
  const state = { ...foldRecords(own.records), ...(upTo === 'started' ? { admission: Admission.ADMITTED } : {}) };
  const stand = { name: storeNameOf(`${home.cosigner} ${retired.length}`), batches: 1n };
  return {
    ...home,
    shareSets,
    hasStore: true,
    stores: [...retired, { place: 'store', isCurrent: true, stand, state }],
  };
}
