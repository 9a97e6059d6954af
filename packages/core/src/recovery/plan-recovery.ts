/**
 * The planner of a recovery: new stores for a cluster that has too few old ones left, with the
 * shares that it has. `core/src/recovery/README.md` has the argument.
 */

import { equalBytes } from '@quorumsign/sign-state';
import { type Epoch, recoveredEpoch } from '../signing/epoch.js';
import { problemOfAnswers } from './attendance.js';
import { type Choice, chooseShares, draftOf } from './draft.js';
import { signedChains } from './held-shares.js';
import { currentStore } from './knowledge.js';
import { encodeKnowledge } from './knowledge-codec.js';
import { uncountedEpoch } from './known-epochs.js';
import { distinct, sortedBy } from './lists.js';
import type {
  PlannedChain,
  RecoveryDraft,
  RecoveryOutcome,
  RecoveryPlan,
  RecoveryQuestion,
  RecoveryRefusal,
} from './outcome.js';
import { judgeOutside } from './outside.js';
import { carriedChains } from './recovered-chains.js';
import {
  markAfter,
  tooLow,
  underLastResetNumber,
  type Witness,
  warningsOf,
  witnessesByChain,
} from './recovered-marks.js';
import type { HomeKnowledge, KnowledgeDeps, KnownEpoch, RecoveryDeps, RecoveryInput } from './types.js';

/** What is settled before the heights count. */
interface Settled extends Choice {
  readonly draft: RecoveryDraft;
  readonly witnesses: ReadonlyMap<string, readonly Witness[]>;
}

/**
 * The same homes and answers give the same epoch, in any order and at any time.
 *
 * @throws Problem `KNOWLEDGE_MALFORMED` if a home cannot be encoded; RangeError without a home
 */
export function planRecovery(given: RecoveryInput, deps: RecoveryDeps): RecoveryOutcome {
  if (given.homes.length === 0) throw new RangeError('a recovery cannot be planned without a home');
  const input = { ...given, homes: sortedBy(given.homes, ({ cosigner }) => cosigner) };
  const choice = problemOfHomes(input.homes) ?? chooseShares(input);
  if ('kind' in choice) return refused(choice);
  const { from, attendance, counted } = choice;
  const { heights, olderShares } = input.answers;
  const disks =
    (olderShares === true ? undefined : uncountedEpoch(input, from.epoch, counted)) ??
    problemOfAnswers(input, counted) ??
    judgeOutside(input, attendance, counted);
  if ('kind' in disks) return refused(disks);
  const witnesses = witnessesByChain(input.homes);
  const draft = draftOf(input, choice, witnesses);
  const problem = unknownChain(input, draft);
  if (problem !== undefined) return refused(problem);
  const questions: RecoveryQuestion[] = [
    ...disks.map((cosigner) => ({ kind: 'disk' as const, cosigner, takesPart: draft.takers.includes(cosigner) })),
    ...draft.chains.flatMap(({ chainId, signed }) =>
      heights.has(chainId) ? [] : { kind: 'height' as const, chainId, signed },
    ),
  ];
  if (questions.length > 0) return { kind: 'asks', questions, draft };
  return planWith(input, { ...choice, draft, witnesses }, deps);
}

/**
 * What each machine runs before it writes anything. It trusts nobody else's plan, and nobody else's
 * account of its own home.
 *
 * @param own - read from this home, which nothing else may write to until the plan is written
 * @throws as {@link planRecovery}
 */
export function approveRecovery(own: HomeKnowledge, input: RecoveryInput, deps: RecoveryDeps): RecoveryOutcome {
  const { cosigner } = own;
  const stated = input.homes.find((home) => home.cosigner === cosigner);
  if (stated === undefined) return refused({ kind: 'home-omitted', cosigner });
  if (!equalBytes(encodeKnowledge(stated), encodeKnowledge(own))) return refused({ kind: 'home-misstated', cosigner });
  return planRecovery(input, deps);
}

function planWith(input: RecoveryInput, settled: Settled, deps: RecoveryDeps): RecoveryOutcome {
  const { answers } = input;
  const { from, counted, draft, witnesses } = settled;
  const wallMs = deps.wallMs();
  const chains: PlannedChain[] = [];
  for (const [at, chain] of signedChains(from).entries()) {
    const [height, drafted] = [answers.heights.get(chain.chainId), draft.chains[at]];
    if (height === undefined || drafted === undefined) throw new Error(`impossible: ${chain.chainId} has no height`);
    const known = witnesses.get(chain.chainId) ?? [];
    const problem = tooLow(chain, height, underLastResetNumber(known, from, answers), deps);
    if (problem !== undefined) return refused(problem);
    const { mark, served } = markAfter(chain, height, known, deps);
    // These go into the log, which must be the same in all stores.
    chains.push({ ...drafted, height, mark, served });
  }
  const terms = { ...draft, chains, restored: draft.copies.map(({ cosigner }) => cosigner) };
  const epoch = epochAfter(input, terms, counted, deps);
  const carried = carriedChains(input, from, witnesses, deps);
  if ('kind' in carried) return refused(carried);
  const warnings = chains.flatMap((each) => warningsOf(each, witnesses.get(each.chainId) ?? [], wallMs));
  const plan = {
    ...terms,
    epoch,
    timeMs: wallMs,
    recoveredFrom: epochsThatEnd(input, settled),
    ...carried,
    shares: from.shares,
    warnings: [...draft.warnings, ...warnings],
  };
  return { kind: 'plan', plan };
}

/** The first is where the shares come from. */
function epochsThatEnd({ homes }: RecoveryInput, { from, counted }: Choice): Epoch[] {
  const all = [
    from.epoch,
    ...from.shares.flatMap(({ sources }) => sources),
    ...counted.map(({ epoch }) => epoch),
    ...homes.flatMap((home) => currentStore(home)?.epoch ?? []),
  ];
  return distinct(
    all.filter(({ number }) => number > 0),
    ({ name }) => name,
  );
}

function problemOfHomes(homes: readonly HomeKnowledge[]): RecoveryRefusal | undefined {
  const expected = homes[0]?.cluster ?? '';
  const other = homes.find(({ cluster }) => cluster !== expected);
  if (other !== undefined) return { kind: 'other-cluster', cosigner: other.cosigner, cluster: other.cluster, expected };
  const twice = homes.find(({ cosigner }, at) => homes[at + 1]?.cosigner === cosigner);
  return twice && { kind: 'home-twice', cosigner: twice.cosigner };
}

/** Operators give the heights of all their chains. They cannot know beforehand which are left out. */
function unknownChain({ answers, homes }: RecoveryInput, draft: RecoveryDraft): RecoveryRefusal | undefined {
  const chainIds = draft.chains.map(({ chainId }) => chainId);
  // A home tells of each chain of which it has a share or a vote.
  const known = [...chainIds, ...homes.flatMap(({ chains }) => chains.map(({ chainId }) => chainId))];
  const named = [...answers.heights.keys(), ...(answers.resetNumbers?.keys() ?? []), ...(answers.held ?? [])];
  const chainId = named.find((each) => !known.includes(each));
  return chainId === undefined ? undefined : { kind: 'no-such-chain', chainId, chainIds };
}

function refused(refusal: RecoveryRefusal): RecoveryOutcome {
  return { kind: 'refused', refusal };
}

/** A liar must not use up the numbers of epochs. A refresh every day needs years for so many. */
const NUMBERS_SKIPPED_MAX = 4096;

type Terms = Pick<RecoveryPlan, 'cluster' | 'from' | 'gone' | 'restored' | 'chains'>;

/**
 * The recovered epoch is named by all that the homes have said. A home that has written a store says something else from
 * then on, so no name is used twice. Machines that were told different things never meet. The
 * number is above those of all known epochs, so that a later recovery can tell which is the latest.
 */
function epochAfter(
  { homes, answers, nonce = '' }: RecoveryInput,
  terms: Terms,
  counted: readonly KnownEpoch[],
  { sha256 }: KnowledgeDeps,
): Epoch {
  const said = homes.map((home) => sha256(encodeKnowledge(home)).toHex());
  said.push(...[...(answers.resetNumbers ?? [])].map(([chainId, resetNumber]) => `${chainId}=${resetNumber}`).sort());
  said.push(...(answers.held ?? []).map((chainId) => `${chainId} is held`).sort());
  const { name } = recoveredEpoch(terms.from, JSON.stringify(['pooled', textOf(terms), said, nonce]), sha256);
  const latest = counted.reduce((most, { epoch }) => Math.max(most, epoch.number), terms.from.number);
  return { number: Math.min(latest, terms.from.number + NUMBERS_SKIPPED_MAX) + 1, name };
}

function textOf({ cluster, chains, gone, restored }: Terms): string {
  const heights = chains.map(({ chainId, height }) => `${chainId}=${height}`).sort();
  return JSON.stringify([cluster, heights, gone, restored]);
}
