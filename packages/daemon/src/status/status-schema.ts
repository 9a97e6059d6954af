/**
 * The status of a cosigner: the JSON of `/status`, of the admin socket and of `status -o json`. Operators
 * rely on its names, so none is renamed. Heights are decimal strings, as in CometBFT's own files.
 *
 * A command or another cosigner reads it with this schema. The sender may be Byzantine, so texts and lists
 * have size limits, and unknown fields are dropped. The reader must limit the lists that grow with the chains.
 */

import { z } from 'zod';

type DeepReadonly<T> = { readonly [Key in keyof T]: DeepReadonly<T[Key]> };
type JsonOf<Schema> = DeepReadonly<z.output<Schema>>;

const LIST_MAX = 100;
export const STRIP_BLOCKS_MAX = 100;
/** No cosigner announces more chains. */
const GROUPED_MAX = 2 ** 12;
/** A floor covers a whole height, so it has the highest round. */
export const FLOOR_ROUND: number = 2 ** 31 - 1;
export const SILENCE_CAUSES = ['refused', 'no-quorum', 'no-node', 'not-asked'] as const;

export const text = z.string().transform((found) => found.slice(0, 500));
/** For several sentences, which may name every node. */
const longText = z.string().transform((found) => found.slice(0, 2000));

const node = z.object({
  address: text,
  /** The node asks this cosigner. */
  connected: z.boolean(),
  /** There is a connection, but the node asks another cosigner. */
  standby: z.boolean().optional(),
  /** Time since it asked this cosigner for a signature. Null if it has not since the start. */
  askedAgeMs: z.number().nullable().optional(),
  /** What a relay at this address has said last, or `away`. Absent if none has answered since the start. */
  relay: text.optional(),
  /** The entry names a relay, which has not answered since the start. */
  isRelayUnreached: z.boolean().optional(),
  /**
   * How often its connection failed or was lost, by cause. Absent for an address that nodes dial.
   */
  failures: z.record(text, z.number()).optional(),
  /** Absent before the first failure. */
  lastFailure: z.object({ cause: text, error: text, ageMs: z.number() }).optional(),
});

const peer = z.object({
  name: text,
  connected: z.boolean(),
  rttMs: z.number().nullable(),
  fenced: z.boolean(),
  lastError: text.optional(),
});

const sick = z.object({
  name: text,
  /** `disk`, `cpu`, `link`, `silent` or `mute`. */
  cause: text,
  delayMs: z.number(),
  /** It has shown for 10 s or more. */
  lasting: z.boolean(),
  /** Too few others are quicker, so it stays in use. */
  needed: z.boolean(),
});

const names = z.array(text).max(LIST_MAX);

const signers = z.object({
  /** The members that take part, and are well or merely far away. */
  healthy: names,
  /** Chains with the same signers are one group. */
  groups: z.array(z.object({ members: names, chainIds: z.array(text).max(GROUPED_MAX) })).max(GROUPED_MAX),
});

export const height = z.string().regex(/^[0-9]{1,19}$/);

const ms = z.number().nonnegative();

const unsigned = z.object({
  firstAgeMs: ms,
  lastAgeMs: ms,
  /** The nodes that asked. */
  nodes: z.array(text).max(LIST_MAX),
  /** How the last request ended. */
  outcome: z.enum(['refused', 'given-up', 'abandoned']).catch('refused'),
  reason: text,
  /** What it asked for, with a decimal height. Null if it was refused before that was read. */
  asked: z.object({ height, round: z.int(), step: text }).nullable(),
});

/** What one cosigner has seen of a chain. It has ages and no times, because clocks may differ. */
const progress = z.object({
  /** Time since the mark of any cosigner rose. Null if the cluster has never voted. */
  quietMs: ms.nullable(),
  /** The last new signature that a node got from this cosigner. */
  signed: z.object({ ageMs: ms, node: text }).nullable(),
  /** The usual time between two heights that it was asked for. Null before the second height. */
  gapMs: ms.nullable(),
  /** For how long its nodes have gone from height to height without a precommit; absent: they have not. */
  withoutPrecommitMs: ms.optional(),
  /** Why the last request failed in that time; absent: none did. */
  precommitProblem: text.optional(),
  /** Its requests that got no signature, since the last new signature of the cluster. */
  unsigned: unsigned.nullable(),
});

const silence = z.object({
  chainId: text,
  /** One of `SILENCE_CAUSES`. A later release may have more. */
  cause: text,
  /** When it began, in milliseconds since 1970. */
  sinceMs: z.number(),
  /** How long it has lasted, the last reason, and what to do. */
  text: longText,
});

const count = z.int().nonnegative();

const endpoint = z.object({
  /** Has no secret of the URL. */
  name: text,
  /** `unknown`, `live`, `stale`, `catching-up`, `other-chain` or `failing`. A later release may have more. */
  state: text,
  height: height.nullable(),
  problem: text.optional(),
  /** Only a peer of release 0.4.0 sends it. Without it, the cosigner polls the endpoint itself. */
  readBy: text.optional(),
  /** How many commits below `height` it still owes. */
  unread: count.optional(),
});

const onChain = z.object({
  /** Whether the key was in the active set at `height`. Null: not known. */
  active: z.boolean().nullable(),
  /** Of the last letter of `blocks`. Null while there is none. */
  height: height.nullable(),
  /** Oldest first: `s` signed, `n` nil, `m` missed, `o` outside the active set, `?` not known. */
  blocks: z.string().transform((found) => found.slice(-STRIP_BLOCKS_MAX)),
  /** Up to `height`. A precommit for nil is no miss, because the chain counts it as present. */
  missedInARow: count,
  /** Of the blocks that were made since this cosigner began to watch the chain. */
  counts: z.object({ signed: count, nil: count, missed: count, outside: count }),
  endpoints: z.array(endpoint).max(LIST_MAX),
  /** Of the `m` in `blocks`, how many are blocks that many other validators missed too. */
  missedWithOthers: count.optional(),
  /** The same of `missedInARow`. */
  withOthersInARow: count.optional(),
  /** Absent unless endpoints answer, and none of them has had a new block for a long time. */
  halt: z
    .object({
      /** The newest block. */
      height,
      /** The validator has a third of the power or more, so it may be the cause. Null: not known. */
      needsUs: z.boolean().nullable(),
    })
    .optional(),
});

/** What the modules of a Cosmos SDK chain say of the validator. It informs, and never decides. */
export const validator = z.object({
  /** The height whose state was read. */
  height,
  /** Null: not known. */
  valcons: text.nullable(),
  moniker: text.nullable(),
  /**
   * `active`, `jailed`, `tombstoned`, `inactive` (too little stake), `unregistered` (no validator has
   * this key) or `unknown`. A later release may have more.
   */
  state: text,
  /** From when unjailing works. Null unless it is jailed. */
  jailedUntil: z.iso.datetime().nullable(),
  /** Null: the chain keeps no count for this key. */
  slashing: z
    .object({
      /** In blocks. */
      window: count,
      missed: count,
      /** How many more it can miss without being jailed. */
      left: count,
      /** At the rate of the last blocks. Null: never at that rate, or not known. */
      untilJailMs: ms.nullable(),
    })
    .nullable(),
  /** Null: none is planned. */
  upgrade: z.object({ name: text, height }).nullable(),
});

/** The cluster's proposals since this cosigner started, once for each height and round. */
const proposals = z.object({
  asked: count,
  signed: count,
  /** Those that became the block. Null without RPC endpoints. */
  committed: count.nullable(),
  /** The last heights whose signed proposal did not, since the last one that did. */
  lost: z.array(height).max(LIST_MAX).optional(),
  /** For the other cosigners, those that it has just had: `HEIGHT/ROUND/`, and if signed the start of the block's hash. */
  recent: z
    .array(z.string().regex(/^[0-9]{1,19}\/[0-9]{1,10}\/[0-9a-f]{0,64}$/))
    .max(LIST_MAX)
    .optional(),
});

const refusals = z.object({
  /** By kind of request: what this cosigner has refused since the cluster last signed that kind. */
  open: z.array(z.object({ kind: text, firstAgeMs: ms, lastAgeMs: ms, node: text, reason: text })).max(LIST_MAX),
  /** When it last signed the kinds that other cosigners refuse. */
  signed: z.array(z.object({ kind: text, ageMs: ms })).max(LIST_MAX),
});

const rotation = z.object({
  oldAddress: text,
  nextAddress: text,
  /** The first height of the next key; null: not known. */
  fromHeight: height.nullable(),
  switched: z.boolean(),
});

const chain = z.object({
  chainId: text,
  /** Base64; null while the cosigner is in no epoch. */
  publicKey: text.nullable(),
  /** Upper-case hex. */
  address: text.nullable(),
  /** Absent unless the chain has a next key. */
  rotation: rotation.optional(),
  height: height.nullable(),
  round: z.int().nullable(),
  step: text.nullable(),
  nodes: z.array(node).max(LIST_MAX),
  nonces: z.number(),
  /** Absent unless its entry has one. */
  priority: text.optional(),
  /** Absent unless the chain was reset. */
  resetNumber: count.optional(),
  /** Null while the validator votes, or is not expected to. */
  silence: silence.nullable().optional(),
  progress: progress.optional(),
  proposals: proposals.optional().catch(undefined),
  /** Absent while no cosigner has an open refusal. */
  refusals: refusals.optional().catch(undefined),
  /** Misses up to here belong to a pause, or to an outage that had its message. */
  outageHeight: height.optional(),
  /** Absent while the chain is signed. */
  pause: z.object({ cause: text, text }).nullable().optional(),
  /** This cosigner has an RPC endpoint of the chain. Absent in releases up to 0.4.0. */
  watched: z.boolean().optional(),
  /** Absent without RPC endpoints. What an endpoint says must not make a cosigner look absent. */
  onChain: onChain.optional().catch(undefined),
  /** Absent on a chain without these modules, and while what they say is not known. */
  validator: validator.optional().catch(undefined),
});

const recent = z.object({
  signatures: z
    .array(
      z.object({
        at: z.iso.datetime(),
        chainId: text,
        /** Decimal. */
        height,
        round: z.int(),
        step: text,
        /** From the request to the signature. */
        ms: z.number(),
      }),
    )
    .max(LIST_MAX),
  /** `leader` is empty while there is none. */
  leaders: z.array(z.object({ at: z.iso.datetime(), leader: text })).max(LIST_MAX),
});

const badChain = z.object({
  /** `chains.3` for an entry whose id cannot be read. */
  chainId: text,
  /** True: the chain goes on with the settings that it had. */
  served: z.boolean(),
  problem: text,
});

const backup = z.object({
  /** Backups are set up: a missing one is a warning, and a scheduled refresh waits for it. */
  required: z.boolean(),
  /** The cosigner knows of a backup with all its key shares of the current epoch. */
  current: z.boolean(),
});

const warning = z.object({
  /** From a closed set. */
  kind: text,
  text,
  /** Of the finding that it stands for. */
  code: text.optional(),
  chainId: text.optional(),
});

const finding = z.object({
  /** Names the check, and its row in docs/problems.md. */
  code: text,
  /** `critical`, `warning` or `note`. */
  severity: text,
  /** Absent: it concerns the cosigner or the whole cluster. */
  chainId: text.optional(),
  /** The node, cosigner or endpoint that it is about. */
  subject: text.optional(),
  /** What is wrong, in one sentence. */
  cause: longText,
  detail: longText.optional(),
  /** What to do. */
  next: longText,
  /** Tells the cases of one code apart, such as `no-node`. */
  reason: text.optional(),
  /** The codes of its consequences. */
  hides: z.array(text).max(LIST_MAX),
  /** The code of the finding whose consequence it is. */
  hiddenBy: text.optional(),
  /** Its kind in `warnings`. Absent: it is not listed there. */
  kind: text.optional(),
  /** The word for its chain in the table of chains. */
  state: text.optional(),
  /** It is only a warning, but the headline must not say that the cluster signs. */
  stops: z.boolean().optional(),
});

export const statusSchema = z.object({
  cluster: text,
  cosigner: text,
  version: text,
  ready: z.boolean(),
  /** Why it is not ready, in words. Null when it is ready. */
  unready: text.nullable(),
  role: text,
  leader: text.nullable(),
  term: z.number(),
  threshold: z.number(),
  safetyMargin: z.number(),
  /** The share of the last minute in which the signing thread had work. Absent in the first minute. */
  busy: z.number().optional(),
  /** For how long the next failure would have stopped the cluster. Absent while it has a spare. */
  noSpareMs: z.number().optional(),
  /** The cosigners that are too slow for the chains. Absent if there is none. */
  sick: z.array(sick).optional(),
  /** Who can sign its chains, by its view. Absent in no epoch. */
  signers: signers.optional(),
  epoch: z.number(),
  peers: z.array(peer).max(LIST_MAX),
  chains: z.array(chain),
  badChains: z.array(badChain).optional(),
  recent,
  /** Absent while there is no key. */
  backup: backup.optional(),
  warnings: z.array(warning),
  /** The worst first. Absent in the answer to another cosigner. */
  findings: z.array(finding).optional(),
});

export type StatusJson = JsonOf<typeof statusSchema>;
export type ChainJson = JsonOf<typeof chain>;
export type NodeJson = JsonOf<typeof node>;
export type EndpointJson = JsonOf<typeof endpoint>;
export type OnChain = JsonOf<typeof onChain>;
export type Progress = JsonOf<typeof progress>;
export type Unsigned = JsonOf<typeof unsigned>;
export type Finding = JsonOf<typeof finding>;
export type WarningJson = JsonOf<typeof warning>;
export type BadChainJson = JsonOf<typeof badChain>;
/** What one cosigner says of a chain. */
export type Seen = ChainJson & { readonly cosigner: string };
