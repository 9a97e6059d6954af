/** The plan of a recovery and its warnings, as the operator reads them before approving. */

import { createHash } from 'node:crypto';
import { shellWord } from '@quorumsign/base';
import {
  type CopiedHome,
  epochLabel,
  holdText,
  type RecoveryAnswers,
  type RecoveryDraft,
  type RecoveryPlan,
  type RecoveryQuestion,
  type RecoveryWarning,
  secondSignerText,
} from '@quorumsign/core';
import type { Config } from '../config/schema.js';
import { publicKeyForms } from '../keystore/ed25519.js';

export const HEIGHT_ADVICE =
  'Wait for two more blocks. Then read the newest height from a node of somebody else, or from an explorer. With a lower one, the validator can double sign and be tombstoned. If no block comes, read docs/recovery.md#the-chain-stands-still.';

/** @param answers - undefined before the questions about disks */
export function draftText(draft: RecoveryDraft | RecoveryPlan, answers?: RecoveryAnswers): string {
  const { takers, copies, gone, bystanders, members, threshold } = draft;
  const disk = (name: string): string => {
    if (answers === undefined) return '';
    return answers.destroyed.includes(name) ? '; its old disk is DESTROYED' : '; its old disk may come back';
  };
  const role = (name: string): string => {
    const copy = copies.find(({ cosigner }) => cosigner === name);
    if (copy !== undefined) return `takes part from a copy (${copyText(copy)})${disk(name)}`;
    if (takers.includes(name)) return 'takes part, on its own disk';
    return `${bystanders.includes(name) ? 'is here without these shares, and takes no part' : 'is not here'}${disk(name)}`;
  };
  const names = [...new Set([...takers, ...gone, ...bystanders, ...(answers?.destroyed ?? [])])];
  const chains = draft.chains.map((chain) => {
    const floor = 'height' in chain ? `; signs only above height ${chain.height}` : '';
    const lacking = chain.lacking.length === 0 ? '' : `; without ${chain.lacking.join(', ')}, which has no share of it`;
    const resetNumber = 'resets' in draft ? draft.resets?.get(chain.chainId)?.resetNumber : undefined;
    const number = resetNumber === undefined ? '' : `; reset number ${resetNumber}`;
    const reset = answers?.beganAgain?.includes(chain.chainId) ? '; it has BEGUN AGAIN from its genesis' : '';
    return [
      chain.chainId,
      `${chain.signed === undefined ? 'no vote is known' : `last known vote at height ${chain.signed}`}${reset}${number}${floor}${lacking}`,
    ] as const;
  });
  const leftOut = draft.leftOut.map(
    ({ chainId, holders }) =>
      [chainId, `NOT RECOVERED: only ${holders.join(', ')} has a share. No share is deleted`] as const,
  );
  const rows = [...names.map((name) => [name, role(name)] as const), ...chains, ...leftOut];
  const width = Math.max(...rows.map(([name]) => name.length));
  return [
    `${draft.cluster}: ${threshold} of ${members.length}, with the key shares of epoch ${epochLabel(draft.from)}`,
    ...rows.map(([name, words]) => `  ${name.padEnd(width)}  ${words}`),
  ].join('\n');
}

function copyText({ reason, witness }: CopiedHome): string {
  switch (reason) {
    case 'no-store':
      return 'it has no store';
    case 'unreadable-store':
      return 'its store cannot be read';
    case 'refused-store':
      return 'the others have refused its store';
    case 'new-store':
      return 'its store never signed with these shares';
    case 'older-store':
      return `${witness} has seen a newer state of its store`;
    case 'other-store':
      return `${witness} remembers another store`;
    case 'earlier-recovery':
      return 'an earlier recovery says so';
    case 'said':
      return 'you say so';
  }
}

/** The warnings of a plan, and those of this home's configuration, which may be an old copy. */
export function warningTexts(plan: RecoveryPlan, { chains }: Pick<Config, 'chains'>): string[] {
  const floors = plan.chains.flatMap(({ chainId, height }) => {
    const floor = chains.find((each) => each.chainId === chainId)?.floor ?? 0n;
    const isLeftOver = [...(plan.resets?.get(chainId)?.others.values() ?? [])].some((mark) => mark.height >= floor);
    return floor > height && !isLeftOver
      ? `quorumsign.yaml has the floor ${floor} for ${chainId}, so this cosigner misses the votes up to there. If that floor is from before a reset of the chain, remove it before you start.`
      : [];
  });
  const holds = [...(plan.records ?? [])].flatMap(([chainId, { hold, provenVote, entry }]) => {
    const why =
      hold === undefined ? provenVote && secondSignerText(chainId, provenVote.message) : holdText(chainId, hold);
    const isLeftOut = plan.leftOut.some((each) => each.chainId === chainId);
    const first = isLeftOut ? ' Before that, it needs its key back: see quorumsign keys rescue.' : '';
    return why === undefined || entry === 'gone' ? [] : `${chainId} IS NOT SIGNED after the start: ${why}.${first}`;
  });
  return [...new Set(plan.warnings.map((warning) => warningText(warning, plan))), ...floors, ...holds];
}

/**
 * All that an operator approves with a plan, but for its heights. The approval covers each plan that has
 * no other terms. The first is the plan itself. The rest are doubts of a height, which end as time passes.
 */
export function termsOf(plan: RecoveryPlan): string[] {
  const { from, takers, restored, bystanders, leftOut } = plan;
  const chains = plan.chains.map(({ chainId, lacking }) => [chainId, lacking, plan.resets?.get(chainId)?.resetNumber]);
  const doubted = plan.warnings.flatMap((each) => (each.kind === 'height-far-ahead' ? each.chainId : []));
  const warnings = plan.warnings.filter(({ kind }) => kind !== 'height-far-ahead');
  const facts = [{ from: epochLabel(from), takers, restored, bystanders }, ...chains, ...leftOut];
  const lines = [...facts.map((each) => JSON.stringify(each)), ...warningTexts({ ...plan, warnings }, { chains: [] })];
  return [createHash('sha256').update(JSON.stringify(lines.sort())).digest('hex'), ...doubted];
}

/** A floor may stand for votes of another signer, which no home knows. @returns a refusal for each that is lowered unasked */
export function loweredFloors({ chains, warnings }: RecoveryPlan, { accepted = [] }: RecoveryAnswers): string[] {
  return chains.flatMap(({ chainId, height }) => {
    const floors = warnings.flatMap((each) =>
      each.kind === 'lowers-floor' && each.chainId === chainId ? each.from : [],
    );
    if (floors.length === 0 || accepted.includes(height)) return [];
    const floor = floors.reduce((a, b) => (a > b ? a : b));
    return `${chainId} has the floor ${floor}, so votes above ${height} could be signed twice. Give at least ${floor} with --floor. Only if that floor was a typing mistake, give --floor ${shellWord(chainId)}=${height} --accept-floor ${height}`;
  });
}

/** The flags that answer a question. */
export function answerText(question: RecoveryQuestion): string {
  if (question.kind === 'height') return `--floor ${shellWord(question.chainId)}=HEIGHT`;
  const { cosigner, takesPart } = question;
  return `--destroyed ${cosigner} if every old disk of it is destroyed, otherwise ${takesPart ? '--restored' : '--lost'} ${cosigner}`;
}

export function uncheckedText(chainIds: readonly string[]): string {
  return `No RPC endpoint shows new blocks of ${chainIds.toSorted().join(', ')} at this moment, so the plan gets no last check against the chain. A height that you gave rests on your word.`;
}

function warningText(warning: RecoveryWarning, { from }: RecoveryDraft): string {
  switch (warning.kind) {
    case 'key-left-behind':
      return `Epoch ${epochLabel(from)} does not have the key of ${warning.chainId} (${publicKeyForms(warning.key).address}). Its share stays in shares/ of ${warning.cosigner}, with epoch ${epochLabel(warning.epoch)}: keep it. If enough shares of that key are left, also in backups, quorumsign keys rescue brings it back after the recovery. Until then, or until you move its files away, the members cannot change.`;
    case 'signed-at-next-height': {
      const { chainId, height, round, step, isServed } = warning;
      return `THE VALIDATOR MAY HAVE SIGNED AT THE NEXT HEIGHT: ${chainId} ${height}, round ${round}, ${step}.${isServed ? ' It gives that same vote again.' : ''} If the chain goes on, read the height again. If it stands still, nobody can rule out a second signature there: ask the other validators first.`;
    }
    case 'lowers-floor':
      return `This LOWERS the floor of ${warning.chainId} from ${warning.from} to ${warning.to}.`;
    case 'height-far-ahead': {
      const { chainId, height, known, knownMs, reachable } = warning;
      return `${height} IS PROBABLY A TYPING MISTAKE, or of another chain. ${chainId} was at ${known} on ${new Date(knownMs).toISOString()}, and is hardly above ${reachable} yet. The validator misses every vote up to ${height}.`;
    }
    case 'older-shares':
      return `The cluster was in epoch ${epochLabel(warning.latest)} already, but too few machines have its shares. Keys that were added since are not recovered.`;
    case 'later-epochs-unknown':
      return `Too few original stores are here to know that the members have not changed since epoch ${epochLabel(from)}. If you have changed none since these shares were made, go on. Otherwise the later machines can still sign: see docs/recovery.md#the-backups-are-old`;
  }
}

/** The answer of both commands, for machines. */
export function planJson(plan: RecoveryPlan, cosigner: string, retired: string | undefined): PlanJson {
  return {
    cosigner,
    from: epochLabel(plan.from),
    epoch: epochLabel(plan.epoch),
    gone: plan.gone,
    retired: retired ?? null,
    floors: plan.chains.map(({ chainId, height }) => ({ chainId, height: height.toString() })),
  };
}

interface PlanJson {
  readonly cosigner: string;
  readonly from: string;
  readonly epoch: string;
  readonly gone: readonly string[];
  readonly retired: string | null;
  readonly floors: readonly { readonly chainId: string; readonly height: string }[];
}

/** What has become of one home. */
export function writtenLines(plan: RecoveryPlan, cosigner: string, retired: string | undefined): string[] {
  return [
    retired === undefined
      ? `${cosigner} had no store`
      : `the old store is kept in ${retired}. It must never be used again, but keep it until the shares are refreshed: a further recovery reads what it has signed`,
    ...plan.chains.map(
      ({ chainId, height }) => `${chainId}: nothing at or below height ${height} is ever signed by ${cosigner}`,
    ),
    ...[...(plan.resets ?? [])].map(
      ([chainId, { resetNumber }]) =>
        `${chainId} has reset number ${resetNumber}. It must be the same on every machine`,
    ),
  ];
}
