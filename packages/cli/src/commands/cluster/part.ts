/** `cluster part`: one request of `cluster apply`, on the cosigner's machine. */

import { doPart } from '@quorumsign/daemon/apply';
import { readTextFile } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';

/** The first home of the largest cluster has a few megabytes. */
const REQUEST_BYTES_MAX = 16 * 1024 * 1024;

export async function part(file: string, options: GlobalOptions, context: CommandContext): Promise<void> {
  const json = await doPart(context, options.home, await readTextFile(file, REQUEST_BYTES_MAX));
  printAnswer(context, { output: 'json' }, { json, text: '' });
}
