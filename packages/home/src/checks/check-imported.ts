/**
 * Finds a home whose share is still a shard of Horcrux. Nothing is lost: one command is missing.
 */

import { resolve } from 'node:path';
import { Problem } from '@quorumsign/base';
import { homePaths } from '../home-paths.js';
import { isShareAwaited } from '../keystore/share-files.js';

/** @throws Problem `HOME` with the command to type; KeystoreError */
export async function checkImported(home: string, chainId: string): Promise<void> {
  if (!(await isShareAwaited(homePaths(home).shares, chainId))) return;
  const problem = `the share of chain ${chainId} is not imported yet. Stop Horcrux on every machine, for good, then run: quorumsign keys import --from horcrux HORCRUX_HOME --home ${resolve(home)}`;
  throw new Problem({ code: 'HOME', problem });
}
