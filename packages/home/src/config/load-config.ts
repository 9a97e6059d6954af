/** Reads the configuration of a home. */

import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { chainFileName } from '@quorumsign/keystore';
import { HomeError } from '../errors.js';
import { homePaths } from '../home-paths.js';
import { readTextFile } from '../text-file.js';
import type { HasShare } from './check-config.js';
import {
  CONFIG_BYTES_MAX,
  COPY_THE_CONFIG,
  parseConfig,
  parseUsableConfig,
  type UsableConfig,
} from './parse-config.js';
import type { Config } from './schema.js';

/** The most entries of a folder that are searched for homes. */
const ENTRIES_MAX = 64;

/** @throws HomeError `FILE`, `CONFIG` */
export async function loadConfig(home: string): Promise<Config> {
  return parseConfig(await readConfigText(home), homePaths(home).config, await hasShareIn(home));
}

/** For a cosigner, which serves the valid chains beside one that is not. @throws HomeError `FILE`, `CONFIG` */
export async function loadUsableConfig(home: string): Promise<UsableConfig & { readonly text: string }> {
  const text = await readConfigText(home);
  return { ...parseUsableConfig(text, homePaths(home).config, await hasShareIn(home)), text };
}

/** By the names of these files alone, in any epoch. */
export function hasShareAmong(paths: readonly string[]): HasShare {
  const stems = new Set(paths.map((path) => /^(.+)\.(?:age|share)$/.exec(basename(path))?.[1]));
  return (chainId) => stems.has(chainFileName(chainId));
}

async function hasShareIn(home: string): Promise<HasShare> {
  // The code that opens the shares reports a directory that cannot be read.
  return hasShareAmong(await readdir(homePaths(home).shares, { recursive: true }).catch(() => []));
}

function readConfigText(home: string): Promise<string> {
  return readTextFile(homePaths(home).config, CONFIG_BYTES_MAX, COPY_THE_CONFIG).catch((error: unknown) =>
    rethrow(error, home),
  );
}

/**
 * Refuses a folder that is no home. This is for commands that do not need the configuration. They
 * report all other problems themselves.
 *
 * @throws HomeError `FILE` as {@link loadConfig} does, if quorumsign.yaml is missing
 */
export async function assertHome(home: string): Promise<void> {
  await stat(homePaths(home).config).catch(async (error: unknown) => {
    if (isMissing(error)) throw await noHome(home, error);
  });
}

async function rethrow(error: unknown, home: string): Promise<never> {
  if (error instanceof HomeError && isMissing(error.cause)) throw await noHome(home, error);
  throw error;
}

function isMissing(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT';
}

/**
 * The error for a typical beginner's mistake: the wrong folder, or the folder that `cluster create`
 * made around the homes.
 */
async function noHome(home: string, cause: unknown): Promise<HomeError> {
  const homes = await homesIn(home);
  const remedy =
    homes.length === 0
      ? 'give a directory that cluster create made for one cosigner'
      : `use one of the homes in it: ${homes.map((each) => `--home ${each}`).join(', ')}`;
  const problem = `${home} is no home of a cosigner: it has no quorumsign.yaml; ${remedy} (--home DIR or QUORUMSIGN_HOME)`;
  return new HomeError({ code: 'FILE', path: homePaths(home).config, problem }, { cause });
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
