/**
 * `recover`: new stores for a cluster that has too few old ones left. It runs on every machine that
 * is left, in the place of its cosigner. The machines pool what they know, one of them asks the
 * operator for the rest, and each approves the plan.
 */

import { usageError } from '@quorumsign/base';
import { epochLabel } from '@quorumsign/core';
import { openMeeting } from '@quorumsign/daemon';
import {
  type AnswerFlags,
  assertNotRetired,
  assertNotRootIn,
  assertPlaceForStore,
  assertStopped,
  homePaths,
  loadConfig,
  parseDurationMs,
  planJson,
  type RecoveringHome,
  readKnowledge,
  writtenLines,
} from '@quorumsign/home';
import { loadTlsIdentity } from '@quorumsign/net/pki';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import { type CommandContext, type GlobalOptions, warnOn } from '../../context.js';
import { follow } from './follow.js';
import { gather } from './gather.js';
import { lead } from './lead.js';
import { refusalError } from './refusal-error.js';
import type { Recovered } from './session.js';

/** @throws Problem, Problem `store`, `key`, `certificate`, `link` */
export async function recover(
  flags: Input<'recover'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  if (flags.rehearse) throw usageError('--rehearse needs --file');
  if (flags.backupPassphrase?.length) throw usageError('--backup-passphrase needs --file');
  const waitMs = parseDurationMs(flags.wait);
  if (waitMs === undefined) throw usageError(`--wait needs a duration with its unit, such as 30m, not ${flags.wait}`);
  context.requireTls13();
  const home = await stoppedHome(options.home, flags, context);
  const { cluster, cosigner, peer } = home.config;
  if (flags.lost.includes(cosigner)) throw refusalError({ kind: 'gone-but-here', cosigner });
  const { knowledge: own, peers } = await readKnowledge(home);
  const tls = await loadTlsIdentity(homePaths(options.home).tls, { cluster, cosigner, now: context.now() });
  const rank = rankOf(flags);
  const meeting = await openMeeting({ cluster, listen: peer.listen, tls, peers, own, rank }, context);
  try {
    const recovering = { home, own, peers, meeting, flags, waitMs, options, context };
    const gathered = await gather(recovering);
    const recovered =
      gathered.kind === 'leads'
        ? await lead(gathered.homes, recovering)
        : await follow(gathered.leader, gathered.proposal, recovering);
    if ('planId' in recovered) {
      const text = `${recovered.text}\nNothing was changed. The id of this plan is ${recovered.planId}`;
      return { json: { ...recovered, warnings: home.warnings }, text };
    }
    const { plan, retired } = recovered;
    return {
      json: {
        ...planJson(plan, cosigner, retired),
        takers: plan.takers,
        warnings: home.warnings,
        leftOut: plan.leftOut.map((each) => each.chainId),
      },
      text: nextSteps(recovered, cosigner).join('\n'),
    };
  } finally {
    await meeting.close();
  }
}

/** The machine that was given the answers must make the plan. With `rpc` they need not include heights. */
function rankOf({ floor, lost, destroyed, restored, resetNumber = [] }: AnswerFlags): number {
  if (floor.length > 0) return Number.MAX_SAFE_INTEGER;
  return lost.length + destroyed.length + restored.length + resetNumber.length;
}

/** @throws Problem; Problem `STORE_LOCKED` while the cosigner runs */
async function stoppedHome(
  home: string,
  { unreadable }: AnswerFlags,
  context: CommandContext,
): Promise<RecoveringHome & { readonly warnings: readonly string[] }> {
  const config = await loadConfig(home);
  await assertNotRootIn(home);
  await assertNotRetired(home);
  await assertStopped(home);
  // Later, the other machines may have written their stores.
  await assertPlaceForStore(home);
  const warnings: string[] = [];
  const note = (words: string): void => {
    warnings.push(words);
    warnOn(context)(words);
  };
  return { home, config, warnings, reading: { unreadable, warn: note } };
}

function nextSteps({ plan, retired }: Recovered, cosigner: string): string[] {
  const { takers, gone } = plan;
  const done = `${takers.join(', ')} are recovered, in epoch ${epochLabel(plan.epoch)}`;
  if (!takers.includes(cosigner))
    return [`${done}. ${cosigner} is not: do not start it. Keep its home until the others sign, then replace it`];
  return [
    ...writtenLines(plan, cosigner, retired),
    done,
    ...plan.leftOut.map(
      ({ chainId }) =>
        `${chainId} is not recovered. Take it out of quorumsign.yaml. Move its files from shares/ to a safe place: until then the members cannot change, nor refresh`,
    ),
    gone.length === 0
      ? 'Next: start the cosigner on each of these machines. They refresh their key shares by themselves. Then make new backups'
      : `Next: start the cosigner on each of these machines. Then replace ${gone.join(' and ')} (quorumsign members change), and make new backups`,
  ];
}
