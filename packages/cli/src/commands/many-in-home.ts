/** `pause` and `resume` for several chains, in the home of one cosigner. */

import type { CommandAnswer } from '../answer.js';
import { riskOfResume } from '../command-table/signing.js';
import type { Input } from '../command-table/table.js';
import { type CommandContext, type GlobalOptions, withoutControls } from '../context.js';
import { CHAINS_AT_ONCE_MAX, chooseChains, manyAnswer, replyOfAnswer, sideBySide } from '../many-chains.js';
import { ifStopped } from './ask-cosigner.js';
import { confirm } from './confirm.js';
import { readCluster } from './status.js';
import { loadCommandConfig } from './usable-config.js';

/** @param one - the command for one chain. @throws Problem `USAGE`, `ADMIN_UNREACHABLE`, `CONFIG` */
export async function manyInHome<Given extends Input<'pause'>>(
  { verb, input }: { readonly verb: 'pause' | 'resume'; readonly input: Given },
  one: (input: Given, options: GlobalOptions, context: CommandContext) => Promise<CommandAnswer>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const running = await (verb === 'pause' ? readCluster(options).catch(ifStopped) : readCluster(options));
  const { cluster, threshold, chains } = running ?? (await loadCommandConfig(options.home, context)).config;
  const others = running?.others.flatMap(({ status }) => status?.chains ?? []) ?? [];
  const chosen = chooseChains(verb, input, [...chains, ...others], threshold);
  if (verb === 'resume' && chosen.chainIds.length > 0)
    await confirm(cluster, riskOfResume(chosen.chainIds), options, context);
  const tell = (text: string): void => context.stderr.write(`${withoutControls(text)}\n`);
  // Only one command at a time can open the store of a stopped cosigner.
  const atOnce = running ? CHAINS_AT_ONCE_MAX : 1;
  const approved = { ...options, yes: true, isRemote: true } as const;
  const replies = await sideBySide(chosen, { atOnce, tell }, async (chainId, write) => {
    const own = { ...input, chainId, moreChains: [], all: false };
    return replyOfAnswer(await one(own, approved, { ...context, stderr: { isTerminal: false, write } }));
  });
  return manyAnswer(verb, replies);
}
