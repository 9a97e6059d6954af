/** `history`, `explain` and `audit verify`: what the cosigners have seen. */

import { EXIT_OK, type ExitCode, usageError } from '@quorumsign/base';
import {
  blockReportSchema,
  explanationOf,
  heightReportSchema,
  heightSchema,
  reportsOfStopped,
  wordsOf,
} from '@quorumsign/daemon';
import { homePaths } from '@quorumsign/home';
import { type HistoryEntry, type OnNewer, readHistory, verifyActs, verifyHistory } from '@quorumsign/home/history';
import { z } from 'zod';
import type { CommandAnswer } from '../answer.js';
import type { Input } from '../command-table/table.js';
import { type CommandContext, type GlobalOptions, withoutControls } from '../context.js';
import { checkFailed } from '../errors.js';
import { ask, ifStopped } from './ask-cosigner.js';
import { durationMs } from './flag-values.js';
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
  flags: Input<'history'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<ExitCode> {
  const nowMs = context.now().getTime();
  const sinceMs = flags.acts && flags.since === undefined ? nowMs : durationMs('--since', flags.since ?? '1h');
  await loadCommandConfig(options.home, context);
  const paths = homePaths(options.home);
  const warned = new Set<string>();
  const warn = ({ message }: Error): void => {
    if (!warned.has(message)) context.stderr.write(withoutControls(`warning: events are left out. ${message}\n`));
    warned.add(message);
  };
  const newActs = reader(paths.acts, nowMs - sinceMs, warn);
  const newEvents = reader(paths.history, nowMs - sinceMs, warn);
  const show = (entry: HistoryEntry): void => {
    const text = options.output === 'json' ? JSON.stringify(entry) : withoutControls(`${entry.at}  ${wordsOf(entry)}`);
    context.stdout.write(`${text}\n`);
  };
  const print = async (): Promise<false> => {
    const acts = await Array.fromAsync(newActs());
    for await (const entry of flags.acts ? [] : newEvents()) {
      while (acts[0] !== undefined && acts[0].at <= entry.at) acts.splice(0, 1).forEach(show);
      show(entry);
    }
    acts.forEach(show);
    return false;
  };
  await print();
  if (flags.follow) await repeatUntilStopped(context, FOLLOW_MS, print);
  return EXIT_OK;
}

/** @returns a function that gives the entries which it has not given before */
function reader(directory: string, sinceMs: number, onNewer: OnNewer): () => AsyncGenerator<HistoryEntry> {
  let [since, last] = [new Date(sinceMs), 0];
  return async function* () {
    for await (const entry of readHistory(directory, since, onNewer)) {
      if (entry.n <= last) continue;
      [since, last] = [new Date(entry.at), entry.n];
      yield entry;
    }
  };
}

/** `explain`: the story of a height, from all cosigners that answer. */
export async function explain(
  flags: Input<'explain'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { config, bad } = await loadCommandConfig(options.home, context);
  const { chains, cosigner } = config;
  const ids = [...chains, ...bad.all].map(({ chainId }) => chainId);
  const chain = flags.chain ?? (ids.length === 1 ? ids[0] : undefined);
  if (chain === undefined || !ids.includes(chain))
    throw usageError(
      `--chain: ${chain === undefined ? 'name a chain' : `there is no chain ${chain}`}; this home has ${ids.join(', ')}`,
    );
  const question = heightSchema.safeParse({ chain, height: flags.height }).data;
  if (question === undefined) throw usageError(`expected a height, found ${JSON.stringify(flags.height)}`);
  const hasRpc = chains.some(({ chainId, rpc = [] }) => chainId === chain && rpc.length > 0);
  const asked = ask(options, '/history', answerSchema, { body: question, timeoutMs: EXPLAIN_MS_MAX });
  // If this cosigner does not run, only its own history is read.
  const answer =
    (await asked.catch(ifStopped)) ?? (await reportsOfStopped({ home: options.home, cosigner, hasRpc, question }));
  const { facts, text } = explanationOf(question, answer, context.now());
  return { json: facts, text };
}

export async function auditVerify(
  _input: object,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  await loadCommandConfig(options.home, context);
  const paths = homePaths(options.home);
  const [{ entries, since, ...events }, acts] = [await verifyHistory(paths.history), await verifyActs(paths.acts)];
  const problems = [...events.problems, ...acts.problems];
  const counts = [
    since && `${entries} entries since ${since}`,
    acts.since && `${acts.entries} acts since ${acts.since}`,
  ];
  const sound = counts.some(Boolean)
    ? `${counts.filter(Boolean).join(', ')}, and none was changed or removed`
    : 'the history is empty';
  return {
    json: { ok: problems.length === 0, entries, since: since ?? null, acts: acts.entries, problems },
    text: problems.length === 0 ? sound : problems.join('\n'),
    problem: checkFailed(problems.length),
  };
}
