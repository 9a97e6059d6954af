/**
 * What the chain says of one height, for `explain`. A cosigner without `rpc` asks those that have it.
 * Only a precommit in the commit is proven. The rest is the word of an endpoint.
 */

import type { Clock } from '@quorumsign/base';
import { z } from 'zod';
import type { Block, ChainWatch } from '../chain-watch/chain-watch.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import { type Height, heightSchema } from '../history/questions.js';
import { encodeMessage, readAnswer } from '../peer-questions/question-format.js';
import type { Answered } from '../status/cluster-view.js';
import { highest, INCLUSIONS } from '../status/on-chain.js';
import type { ChainJson, StatusJson } from '../status/status-schema.js';
import { whyNoVotesAreDue } from '../status/validator-view.js';
import { within } from '../waits.js';

/** `explain` waits 15 s for everything. */
const READ_MS_MAX = 6000;
const ANSWER_MS_MAX = READ_MS_MAX + 1000;
const PROBLEM_CHARACTERS_MAX = 2000;
const SIGNATURE_CHARACTERS = 88;
const SIGNATURES_MAX = 1000;

export const blockQuestionSchema = z.object({ block: heightSchema });

export const blockReportSchema = z.object({
  /** Null if there is a `problem`. */
  inclusion: z.enum(INCLUSIONS).nullable(),
  problem: z
    .string()
    .transform((text) => text.slice(0, PROBLEM_CHARACTERS_MAX))
    .optional(),
  /** Of the commit. */
  round: z.int().nonnegative().optional(),
  /** The validator's, in base64. */
  signature: z.base64().length(SIGNATURE_CHARACTERS).optional(),
  /** The latest time in a precommit of the commit. */
  lastPrecommitAt: z.iso.datetime().optional(),
  /** The chain is paused or stands by, and the cluster has not signed this far. */
  heldBack: z.boolean().optional(),
  /** No node is connected now, and nothing was signed since before this block. */
  nodesLost: z.boolean().optional(),
  /** All signatures of the commit, if today's key was outside the set. One may be of an earlier key. */
  signatures: z.array(z.string().max(SIGNATURE_CHARACTERS)).max(SIGNATURES_MAX).optional().catch(undefined),
  /** The endpoints stay at this height, which is not above the one in question. */
  haltedAt: heightSchema.shape.height.optional(),
  /** The name of the upgrade that is planned for the height of that halt. */
  upgrade: z.string().max(PROBLEM_CHARACTERS_MAX).optional(),
  /** Many other validators missed it too. */
  withOthers: z.boolean().optional(),
  /** Why the validator is outside the set today, as a sentence. */
  standing: z.string().max(PROBLEM_CHARACTERS_MAX).optional(),
  /** The cosigner that asked its endpoints. Absent: this one. */
  readBy: z.string().optional(),
});
export type BlockReport = z.output<typeof blockReportSchema>;

const precommitSchema = z.object({
  validator_address: z.string(),
  timestamp: z.string(),
  signature: z.string().nullish(),
});
const commitSchema = z.object({
  signed_header: z.object({
    commit: z.object({ height: z.string(), round: z.int().nonnegative(), signatures: z.array(precommitSchema) }),
  }),
});

export interface BlockDeps {
  readonly watch: Pick<ChainWatch, 'view' | 'blockAt' | 'request'>;
  readonly clock: Clock;
  status(): Pick<StatusJson, 'chains'>;
}

/** @returns undefined if no cosigner has endpoints for the chain */
export async function askForBlock(
  question: Height,
  deps: BlockDeps & { readonly cosigner: Pick<Cosigner, 'askOthers'>; others(): Promise<readonly Answered[]> },
): Promise<BlockReport | undefined> {
  if (deps.watch.view(question.chain) !== undefined) return await readBlock(question, deps);
  const seeing = (await deps.others())
    .filter(({ status }) => status?.chains.some(({ chainId, onChain }) => chainId === question.chain && onChain))
    .map(({ name }) => name);
  if (seeing.length === 0) return undefined;
  const answers = await deps.cosigner.askOthers(encodeMessage({ block: question }), ANSWER_MS_MAX);
  const reports = answers
    .filter(({ name }) => seeing.includes(name))
    .map((answer): BlockReport => {
      const read = readAnswer(blockReportSchema, 'block', answer);
      return { ...(typeof read === 'string' ? { inclusion: null, problem: read } : read), readBy: answer.name };
    });
  // A precommit beats any number of endpoints that lack it.
  const [best] = INCLUSIONS.flatMap((each) => reports.filter(({ inclusion }) => inclusion === each));
  return best ?? reports[0];
}

/** Asks this cosigner's own endpoints. */
export async function readBlock({ chain, height }: Height, { watch, clock, status }: BlockDeps): Promise<BlockReport> {
  if (watch.view(chain) === undefined) return { inclusion: null, problem: 'it has no RPC endpoint for this chain' };
  const late = { problem: 'the RPC endpoints did not answer in time' };
  const [block = late, commit = late] = await Promise.all([
    within(clock, READ_MS_MAX, watch.blockAt(chain, BigInt(height))),
    within(clock, READ_MS_MAX, watch.request(chain, 'commit', { height })),
  ]);
  const own = status().chains.find(({ chainId }) => chainId === chain);
  if ('problem' in block) return { inclusion: null, problem: block.problem, ...haltBefore(BigInt(height), own) };
  const standing = block.inclusion === 'outside' ? whyNoVotesAreDue(own?.validator) : undefined;
  const details = 'result' in commit ? detailsOf(commit.result, block, own) : {};
  const nodesLost =
    own?.silence?.cause === 'no-node' && own.silence.sinceMs <= Date.parse(details.lastPrecommitAt ?? '');
  return {
    inclusion: block.inclusion,
    ...details,
    ...(nodesLost && { nodesLost }),
    ...(block.isWithOthers && { withOthers: true }),
    ...(standing !== undefined && { standing }),
    heldBack: Boolean(own?.pause) && BigInt(height) > BigInt(own?.height ?? 0),
  };
}

function haltBefore(height: bigint, own: ChainJson | undefined): Partial<BlockReport> {
  const upgrade = own?.validator?.upgrade;
  const tip = highest(own?.onChain?.endpoints ?? []);
  if (height < tip) return {};
  // A node that stops for an upgrade may take its endpoint with it, before or after that block is stored.
  if (upgrade && [tip, tip + 1n].includes(BigInt(upgrade.height))) return { haltedAt: `${tip}`, upgrade: upgrade.name };
  return own?.onChain?.halt === undefined ? {} : { haltedAt: own.onChain.halt.height };
}

function detailsOf(result: unknown, { height, inclusion }: Block, own: ChainJson | undefined): Partial<BlockReport> {
  const commit = commitSchema.safeParse(result).data?.signed_header.commit;
  if (commit?.height !== height.toString()) return {};
  const precommits = commit.signatures.filter(({ signature }) => signature);
  const addresses = own?.rotation === undefined ? [own?.address] : [own.rotation.oldAddress, own.rotation.nextAddress];
  const lastMs = precommits.reduce((max, { timestamp }) => Math.max(max, Date.parse(timestamp) || 0), 0);
  const details = {
    round: commit.round,
    signature: precommits.find((each) => addresses.includes(each.validator_address))?.signature ?? undefined,
    ...(inclusion === 'outside' && { signatures: precommits.map(({ signature }) => signature) }),
    lastPrecommitAt: lastMs > 0 ? new Date(lastMs).toISOString() : undefined,
  };
  return blockReportSchema.omit({ inclusion: true }).safeParse(details).data ?? {};
}
