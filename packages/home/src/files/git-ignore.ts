/** Keeps the secrets that a command writes out of Git, wherever their directory lies. */

import { appendFile, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isMissing } from '@quorumsign/base';
import { replacePrivateFile } from './private-file.js';
import { badFile, orMissing } from './problems.js';
import { fileProblem } from './text-file.js';

export const GIT_IGNORE = '.gitignore';

/**
 * Call it before the secrets are written. A new or empty directory is left out whole. Any other is the
 * operator's, so its `.gitignore` only gets the lines that it lacks.
 *
 * @param secrets - names in the directory. Their lines also cover the unfinished files of a killed run
 * @throws Problem `FILE`, `key`
 */
export async function keepOutOfGit(folder: string, secrets: readonly string[] = []): Promise<void> {
  const file = join(folder, GIT_IGNORE);
  const wanted = new Set(secrets.map((name) => `/${name.replace(/[\\*?[ ]/g, '\\$&')}*`));
  const isEmpty = await readdir(folder).then((names) => names.length === 0, isMissing);
  if (isEmpty) return await replacePrivateFile(file, '*\n');
  try {
    const lines = ((await readFile(file, 'utf8').catch(orMissing)) ?? '').split(/\r?\n/);
    const missing = [...wanted].filter((line) => !lines.includes(line) && !lines.includes('*'));
    if (missing.length === 0) return;
    await appendFile(file, `${lines.at(-1) === '' ? '' : '\n'}${missing.join('\n')}\n`, { mode: 0o600 });
  } catch (cause) {
    const problem = `it cannot be written (${fileProblem(cause)}), so Git could take a key. Make it writable, or add these lines: ${[...wanted].join(' ')}`;
    throw badFile(file, problem, cause);
  }
}
