/**
 * `status`, `leader` and `config reload`: commands that ask the running cosigner over its admin
 * socket.
 */

import { Problem, usageError } from '@quorumsign/base';
import { type Cluster, clusterSchema, type Reported, reportedSchema } from '@quorumsign/daemon';
import { viewChain, viewCluster } from '@quorumsign/daemon/status';
import { assertHome, homePaths } from '@quorumsign/home';
import { type AdminRequest, adminRequest, ConsoleError } from '@quorumsign/net/http';
import { z } from 'zod';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../context.js';
import { clusterText } from './cluster-text.js';
import { repeatUntilStopped } from './repeat.js';

type Answer = Awaited<ReturnType<typeof adminRequest>>;

const WATCH_MS = 1000;
/** Opening an encrypted share takes seconds. */
const RELOAD_MS_MAX = 60_000;
/** zod would compile a checker for each schema, which takes longer than checking one answer without it. */
const ONCE = { jitless: true };

/** @throws ConsoleError `ADMIN_UNREACHABLE`; Problem `FILE` if the folder is no home */
async function readStatus(options: GlobalOptions): Promise<Reported> {
  return reportedSchema.parse(await ask(options, { method: 'GET', path: '/status' }), ONCE);
}

/** The status of the running cosigner and of the others. */
export async function readCluster(options: GlobalOptions): Promise<Cluster> {
  return clusterSchema.parse(await ask(options, { method: 'POST', path: '/cluster', body: {} }), ONCE);
}

/**
 * `status`: the cluster, as this cosigner and those that it reaches see it. With `watch`, it
 * redraws until the process is stopped.
 */
export async function status(
  flags: { readonly watch: boolean; readonly chain?: string | undefined },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { isTerminal } = context.stdout;
  // https://no-color.org
  const noColour = (context.environment.NO_COLOR ?? '') !== '';
  const print = async (): Promise<false> => {
    const { others, ...own } = await readCluster(options);
    const whole = viewCluster(own, others);
    const view = flags.chain === undefined ? whole : viewChain(whole, flags.chain);
    if (view === undefined)
      throw usageError(
        `--chain: this cosigner has no chain ${JSON.stringify(flags.chain)}. quorumsign status lists them`,
      );
    if (flags.watch && isTerminal) context.stdout.write('\u001b[H\u001b[2J');
    const only = (of: Reported) => ({
      ...of,
      chains: of.chains.filter(({ chainId }) => chainId === (flags.chain ?? chainId)),
      signers: of.signers && {
        ...of.signers,
        groups: of.signers.groups
          .map((group) => ({ ...group, chainIds: group.chainIds.filter((id) => id === (flags.chain ?? id)) }))
          .filter(({ chainIds }) => chainIds.length > 0),
      },
      findings: of.findings?.filter(({ chainId }) => chainId === undefined || chainId === (flags.chain ?? chainId)),
    });
    const told = others.map((each) => ({ ...each, status: each.status && only(each.status) }));
    if (options.output === 'json') printAnswer(context, options, { json: { ...only(own), others: told }, text: '' });
    else context.stdout.write(`${clusterText(view, isTerminal && !noColour)}\n`);
    return false;
  };
  await print();
  if (flags.watch) await repeatUntilStopped(context, WATCH_MS, print);
}

export async function leaderShow(options: GlobalOptions, context: CommandContext): Promise<void> {
  const { leader, term } = await readStatus(options);
  printAnswer(context, options, { json: { leader, term }, text: leader ?? 'nobody leads' });
}

/** @throws Problem `REFUSED` with the reason */
export async function leaderTransfer(
  to: string | undefined,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  await ask(options, { method: 'POST', path: '/leader/transfer', body: to === undefined ? {} : { to } });
  printAnswer(context, options, {
    json: { begun: true, to: to ?? null },
    text: `handing over${to === undefined ? '' : ` to ${to}`}`,
  });
}

/**
 * Makes the running cosigner read quorumsign.yaml again.
 *
 * @throws Problem `REFUSED` with the reason, also if only some chains were refused
 */
export async function configReload(options: GlobalOptions, context: CommandContext): Promise<void> {
  const answer = await send(options, { method: 'POST', path: '/config/reload', body: {}, timeoutMs: RELOAD_MS_MAX });
  const schema = z.object({ changes: z.array(z.string()) });
  const partly = answer.status === 409 ? schema.safeParse(answer.body).data : undefined;
  // On the stream of the refusal, so that it stays ahead of it.
  if (partly !== undefined) context.stderr.write(`Partly applied: ${withoutControls(partly.changes.join('; '))}\n`);
  const { changes } = schema.parse(bodyOf(answer));
  printAnswer(context, options, { json: { changes }, text: changes.join('\n') || 'nothing has changed' });
}

/** @throws Problem `REFUSED` with the reason; ConsoleError `ADMIN_UNREACHABLE`, … */
export async function ask(options: GlobalOptions, request: AdminRequest): Promise<unknown> {
  return bodyOf(await send(options, request));
}

function send(options: GlobalOptions, request: AdminRequest): Promise<Answer> {
  return adminRequest(homePaths(options.home).adminSocket, request).catch(async (error: unknown) => {
    // The error asks the operator to start the cosigner. That would not help in a folder that is no
    // home, so check this first.
    if (error instanceof ConsoleError && error.detail.code === 'ADMIN_UNREACHABLE') await assertHome(options.home);
    throw error;
  });
}

function bodyOf(answer: Answer): unknown {
  if (answer.status === 200 || answer.status === 202) return answer.body;
  const said = z.object({ error: z.string(), code: z.string().optional() }).safeParse(answer.body).data;
  const problem = (said?.error ?? `answer ${answer.status}`).replace(/^REFUSED: /, '');
  throw new Problem({ code: 'REFUSED', problem, reason: said?.code });
}
