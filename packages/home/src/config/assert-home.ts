/** Tells a home from another folder. This is apart from `load-config.ts`, so that `status` and `pause` load no YAML parser. */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isMissing, type Problem } from '@quorumsign/base';
import { badFile } from '../files/problems.js';
import { homePaths } from '../home-paths.js';

/** The most entries of a folder that are searched for homes. */
const ENTRIES_MAX = 64;

/**
 * Refuses a folder that is no home. This is for commands that do not need the configuration. They
 * report all other problems themselves.
 *
 * @throws Problem `FILE` as `loadConfig` does, if quorumsign.yaml is missing
 */
export async function assertHome(home: string): Promise<void> {
  await stat(homePaths(home).config).catch(async (error: unknown) => {
    if (isMissing(error)) throw await noHome(home, error);
  });
}

/**
 * The error for a typical beginner's mistake: the wrong folder, or the folder that `cluster create`
 * made around the homes.
 */
export async function noHome(home: string, cause: unknown): Promise<Problem> {
  const homes = await homesIn(home);
  const remedy =
    homes.length === 0
      ? 'give a directory that cluster create made for one cosigner'
      : `use one of the homes in it: ${homes.map((each) => `--home ${each}`).join(', ')}`;
  const problem = `${home} is no home of a cosigner: it has no quorumsign.yaml; ${remedy} (--home DIR or QUORUMSIGN_HOME)`;
  return badFile(homePaths(home).config, problem, cause);
}

async function homesIn(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch(() => []); // This is only a hint. Unreadable folders are not suggested.
  const homes: string[] = [];
  for (const name of names.sort().slice(0, ENTRIES_MAX)) {
    const home = join(folder, name);
    const found = await stat(homePaths(home).config).catch(() => undefined);
    if (found?.isFile() === true) homes.push(home);
  }
  return homes;
}
