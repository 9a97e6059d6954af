/**
 * Computes the plan that the machines will make, with their planner. It decides nothing: they read the
 * heights when all have stopped, and each checks the plan against its own home.
 */

import {
  type HomeKnowledge,
  planRecovery,
  type RecoveryDeps,
  type RecoveryDraft,
  type RecoveryOutcome,
} from '@quorumsign/core';
import type { Told } from '@quorumsign/daemon/apply';
import {
  answersOf,
  answerText,
  configSchema,
  draftText,
  HEIGHT_ADVICE,
  halfRemovedTexts,
  heightsOf,
  loweredFloors,
  refusalText,
  termsOf,
  uncheckedText,
  warningTexts,
} from '@quorumsign/home';
import { isPretended, keptHomes } from './machines.js';
import type { Backup, Findings, Flags, Forecast, Survey } from './types.js';

interface Meeting {
  readonly homes: readonly HomeKnowledge[];
  readonly restores: readonly Backup[];
  readonly flags: Flags;
  /** To the machine that reads the heights; undefined: it cannot look yet. */
  readonly shown: Told['shown'] | undefined;
}

/** @throws Problem `USAGE` for a malformed flag */
export function forecastOf(
  survey: Survey,
  meeting: Meeting,
  found: Findings,
  deps: RecoveryDeps,
): Forecast | undefined {
  const { homes, flags, restores, shown = survey.shownHere } = meeting;
  const answers = answersOf(flags);
  found.warnings.push(...halfRemovedTexts(homes));
  const first = planRecovery({ homes, answers }, deps);
  if (first.kind !== 'asks') return void found.refusals.push(...refusalsOf(first));
  const { draft } = first;
  // A cluster that signs refutes every height.
  const given = heightsOf(isPretended(survey) ? [] : flags.floor, draft);
  const open = draft.chains.map(({ chainId }) => chainId).filter((chainId) => !given.has(chainId));
  const heights = new Map([...open.map((chainId) => [chainId, standIn(chainId, homes, shown)] as const), ...given]);
  const evidence = new Map([...shown].filter(([chainId]) => given.has(chainId)));
  const outcome = planRecovery({ homes, answers: { ...answers, heights }, shown: evidence }, deps);
  found.refusals.push(...refusalsOf(outcome));
  checkEndpoints(survey, meeting, open, found);
  const unseen = [...given.keys()].filter((chainId) => shown.get(chainId)?.tip === undefined);
  if (unseen.length > 0) found.unchecked.push(uncheckedText(unseen));
  found.unchecked.push(...doubtsOfHomes(draft));
  const leftOut = lostChains(survey, draft, found);
  const { takers } = draft;
  if (outcome.kind !== 'plan') return { text: draftText(draft, answers), terms: undefined, takers, leftOut };
  const warnings = outcome.plan.warnings.filter(
    (each) => each.kind === 'key-left-behind' || !('chainId' in each) || given.has(each.chainId),
  );
  const plan = { ...outcome.plan, warnings };
  found.refusals.push(...loweredFloors(plan, answers));
  const configs = [
    ...restores.map(({ config }) => config),
    ...keptHomes(survey).map(({ settings }) => ({ chains: configSchema.safeParse(settings).data?.chains ?? [] })),
  ];
  found.warnings.push(...configs.flatMap((config) => warningTexts(plan, config)));
  const chains = plan.chains.map(({ height, ...chain }) => (given.has(chain.chainId) ? { ...chain, height } : chain));
  return { text: draftText({ ...plan, chains }, answers), terms: termsOf(plan), takers, leftOut };
}

function refusalsOf(outcome: RecoveryOutcome): string[] {
  if (outcome.kind === 'plan') return [];
  if (outcome.kind === 'asks') return outcome.questions.map((question) => `Give ${answerText(question)}`);
  return [refusalText(outcome.refusal)];
}

/** In place of a height that is read later. It is never shown or sent. */
function standIn(chainId: string, homes: readonly HomeKnowledge[], shown: Told['shown']): bigint {
  return homes
    .flatMap(({ chains }) => chains.filter((each) => each.chainId === chainId))
    .flatMap(({ signed, floor }) => [floor?.height ?? 0n, ...signed.map(({ mark }) => mark.height)])
    .reduce((highest, each) => (each > highest ? each : highest), shown.get(chainId)?.tip ?? 1n);
}

function checkEndpoints(survey: Survey, { shown, restores }: Meeting, open: readonly string[], found: Findings): void {
  const needed: string[] = [];
  for (const chainId of open) {
    const flag = answerText({ kind: 'height', chainId, signed: undefined });
    const tip = (shown ?? survey.shownHere).get(chainId)?.tip;
    const hasRpc =
      shown?.has(chainId) ?? restores[0]?.config.chains.some((each) => each.chainId === chainId && each.rpc?.length);
    if (tip !== undefined)
      found.unchecked.push(
        `${chainId} is at height ${tip}. Its floor is read from its RPC endpoints when every cosigner has stopped.`,
      );
    else if (hasRpc && shown === undefined)
      found.unchecked.push(
        `This computer sees no new blocks of ${chainId}. If the restored machines see none either, the command ends and asks for ${flag}.`,
      );
    else if (hasRpc) needed.push(`No RPC endpoint shows new blocks of ${chainId}. Correct its rpc, or give ${flag}`);
    else if (isPretended(survey)) found.unchecked.push(`${chainId} has no RPC endpoint, so the day needs ${flag}.`);
    else needed.push(`${chainId} has no RPC endpoint. Give ${flag}`);
  }
  if (needed.length > 0) found.refusals.push(...needed, HEIGHT_ADVICE);
}

function doubtsOfHomes({ takers, copies }: RecoveryDraft): string[] {
  const originals = takers.filter((name) => copies.every(({ cosigner }) => cosigner !== name));
  return originals.length > 0
    ? [`A snapshot or clone looks like the original. If ${originals.join(' or ')} is one, name it with --restored.`]
    : [
        'Every home is a copy. If you have paused or reset a chain after the newest backups were made, give --held or --reset-number.',
      ];
}

/** @returns the chains that are not signed afterwards */
function lostChains({ wanted }: Survey, { chains, leftOut }: RecoveryDraft, { faults }: Findings): string[] {
  const all = new Set([...wanted.chains, ...leftOut].map(({ chainId }) => chainId));
  const lost = [...all].filter((id) => chains.every(({ chainId }) => chainId !== id));
  for (const chainId of lost)
    faults.push(
      `${chainId} IS NOT RECOVERED: too few homes and backups have its key share. Look for newer backups first`,
    );
  return lost;
}
