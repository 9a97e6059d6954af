/**
 * The configuration for a command. A cosigner runs beside an invalid entry of `chains`, so the
 * commands of the other chains do too.
 *
 * A command that needs the floor or the key of every entry calls `loadConfig` instead, before it does
 * anything: a recovery, an export, an import of all chains, `store init`, `members change --out`.
 */

import { loadUsableConfig, type UsableConfig } from '@quorumsign/home';
import { type CommandContext, withoutControls } from '../context.js';

/**
 * Leaves out each invalid entry, and warns of it.
 *
 * @param needed - the chains that the command acts on
 * @throws Problem `FILE`; `CONFIG`, also if an invalid entry may be that of a needed chain
 */
export async function loadCommandConfig(
  home: string,
  { stderr }: Pick<CommandContext, 'stderr'>,
  needed: readonly string[] = [],
): Promise<UsableConfig> {
  const { config, bad } = await loadUsableConfig(home);
  const unlisted = needed.filter((id) => !config.chains.some(({ chainId }) => chainId === id));
  for (const { chainId, error } of bad.all) {
    const hasNoId = /^chains\.\d+$/.test(chainId);
    if (unlisted.some((id) => hasNoId || id === chainId)) throw error;
    stderr.write(withoutControls(`!! The entry of ${chainId} is invalid, and is ignored. ${error.message}\n`));
  }
  return { config, bad };
}
