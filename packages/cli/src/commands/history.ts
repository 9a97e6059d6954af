/** `history`, `explain` and `audit verify`: what the cosigners have seen. */

import { Problem, usageError } from '@quorumsign/base';
import {
  blockReportSchema,
  explanationOf,
  type Height,
  type HeightReports,
  heightReportSchema,
  heightSchema,
  reportsOfStopped,
  wordsOf,
} from '@quorumsign/daemon';
import { homePaths, parseDurationMs } from '@quorumsign/home';
import { readHistory, verifyHistory } from '@quorumsign/home/history';
import { ConsoleError } from '@quorumsign/net/http';
import { z } from 'zod';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../context.js';
import { ask } from './admin.js';
import { repeatUntilStopped } from './repeat.js';
import { loadCommandConfig } from './usable-config.js';

const FOLLOW_MS = 1000;
/** The endpoints, and then the other cosigners, have some seconds to answer. */
const EXPLAIN_MS_MAX = 15_000;
const answerSchema = z.object({ told: z.array(heightReportSchema), block: blockReportSchema.optional() });

/**
 * `history`: prints the events of this cosigner. With `follow`, also new ones until the process is
 * stopped.
 */
export async function history(
  flags: { readonly since: string; readonly follow: boolean },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const sinceMs = parseDurationMs(flags.since);
  if (sinceMs === undefined)
    throw usageError(`--since: expected a duration such as 1h, found ${JSON.stringify(flags.since)}`);
  await loadCommandConfig(options.home, context);
  const { history: directory } = homePaths(options.home);
  let since = new Date(context.now().getTime() - sinceMs);
  let last = 0;
  const warned = new Set<string>();
  const warn = ({ message }: Error): void => {
    if (!warned.has(message)) context.stderr.write(withoutControls(`warning: events are left out. ${message}\n`));
    warned.add(message);
  };
  const print = async (): Promise<false> => {
    for await (const entry of readHistory(directory, since, warn)) {
      if (entry.n <= last) continue;
      last = entry.n;
      since = new Date(entry.at);
      const text =
        options.output === 'json' ? JSON.stringify(entry) : withoutControls(`${entry.at}  ${wordsOf(entry)}`);
      context.stdout.write(`${text}\n`);
    }
    return false;
  };
  await print();
  if (flags.follow) await repeatUntilStopped(context, FOLLOW_MS, print);
}

/** `explain`: the story of a height, from all cosigners that answer. */
export async function explain(
  height: string,
  flags: { readonly chain: string | undefined },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { config, bad } = await loadCommandConfig(options.home, context);
  const { chains, cosigner } = config;
  const ids = [...chains, ...bad.all].map(({ chainId }) => chainId);
  const chain = flags.chain ?? (ids.length === 1 ? ids[0] : undefined);
  if (chain === undefined || !ids.includes(chain))
    throw usageError(
      `--chain: ${chain === undefined ? 'name a chain' : `there is no chain ${chain}`}; this home has ${ids.join(', ')}`,
    );
  const question = heightSchema.safeParse({ chain, height }).data;
  if (question === undefined) throw usageError(`expected a height, found ${JSON.stringify(height)}`);
  const hasRpc = chains.some(({ chainId, rpc = [] }) => chainId === chain && rpc.length > 0);
  const answer = await askAll(question, { cosigner, hasRpc }, options);
  const { facts, text } = explanationOf(question, answer, context.now());
  printAnswer(context, options, { json: facts, text });
}

/** `audit verify`. @throws Problem `CHECK_FAILED` */
export async function auditVerify(options: GlobalOptions, context: CommandContext): Promise<void> {
  await loadCommandConfig(options.home, context);
  const { entries, since, problems } = await verifyHistory(homePaths(options.home).history);
  const sound =
    since === undefined ? 'the history is empty' : `${entries} entries since ${since}, and none was changed or removed`;
  printAnswer(context, options, {
    json: { ok: problems.length === 0, entries, since: since ?? null, problems },
    text: problems.length === 0 ? sound : problems.join('\n'),
  });
  if (problems.length > 0) throw new Problem({ code: 'CHECK_FAILED', errors: problems.length });
}

/** If this cosigner does not run, only its own history is read. */
async function askAll(
  question: Height,
  { cosigner, hasRpc }: { readonly cosigner: string; readonly hasRpc: boolean },
  options: GlobalOptions,
): Promise<HeightReports> {
  try {
    const body = await ask(options, { method: 'POST', path: '/history', body: question, timeoutMs: EXPLAIN_MS_MAX });
    return answerSchema.parse(body);
  } catch (error) {
    if (!(error instanceof ConsoleError) || error.detail.code !== 'ADMIN_UNREACHABLE') throw error;
    return await reportsOfStopped({ home: options.home, cosigner, hasRpc, question });
  }
}
