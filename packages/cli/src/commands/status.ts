/** `status`: the cluster, as this cosigner and those that it reaches see it. */

import { EXIT_OK, type ExitCode, usageError } from '@quorumsign/base';
import { type Cluster, clusterSchema, type Reported } from '@quorumsign/daemon';
import { viewChain, viewCluster } from '@quorumsign/daemon/status';
import { type CommandAnswer, printAnswer } from '../answer.js';
import type { Input } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { ask } from './ask-cosigner.js';
import { clearScreen, watch } from './repeat.js';
import { clusterText } from './status-text.js';

/** The status of the running cosigner and of the others. */
export function readCluster(options: GlobalOptions): Promise<Cluster> {
  return ask(options, '/cluster', clusterSchema);
}

/** With `watch`, it redraws until the process is stopped. */
export async function status(
  { watch: isWatching, chain }: Input<'status'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer | ExitCode> {
  if (!isWatching) return await look(chain, options, context);
  await watch(context, async () => {
    const answer = await look(chain, options, context);
    clearScreen(context);
    printAnswer(context, options, answer);
  });
  return EXIT_OK;
}

async function look(
  chain: string | undefined,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { others, ...own } = await readCluster(options);
  const whole = viewCluster(own, others);
  const view = chain === undefined ? whole : viewChain(whole, chain);
  if (view === undefined)
    throw usageError(`--chain: this cosigner has no chain ${JSON.stringify(chain)}. quorumsign status lists them`);
  // https://no-color.org
  const hasColours = context.stdout.isTerminal && (context.environment.NO_COLOR ?? '') === '';
  if (options.output === 'text') return { json: undefined, text: clusterText(view, hasColours), hasColours };
  const only = (of: Reported) => ({
    ...of,
    chains: of.chains.filter(({ chainId }) => chainId === (chain ?? chainId)),
    signers: of.signers && {
      ...of.signers,
      groups: of.signers.groups
        .map((group) => ({ ...group, chainIds: group.chainIds.filter((id) => id === (chain ?? id)) }))
        .filter(({ chainIds }) => chainIds.length > 0),
    },
    findings: of.findings?.filter(({ chainId }) => chainId === undefined || chainId === (chain ?? chainId)),
  });
  const told = others.map((each) => ({ ...each, status: each.status && only(each.status) }));
  return { json: { ...only(own), others: told }, text: '' };
}
