/** Reads the configuration of a home. */

import { readdir } from 'node:fs/promises';
import { basename } from 'node:path';
import { isMissing } from '@quorumsign/base';
import { readTextFile } from '../files/text-file.js';
import { homePaths } from '../home-paths.js';
import { chainFileName } from '../keystore/share-files.js';
import { noHome } from './assert-home.js';
import type { HasShare } from './check-config.js';
import {
  CONFIG_BYTES_MAX,
  COPY_THE_CONFIG,
  parseConfig,
  parseUsableConfig,
  type UsableConfig,
} from './parse-config.js';
import type { Config } from './schema.js';

/** @throws Problem `FILE`, `CONFIG` */
export async function loadConfig(home: string): Promise<Config> {
  return parseConfig(await readConfigText(home), homePaths(home).config, await hasShareIn(home));
}

/** For a cosigner, which serves the valid chains beside one that is not. @throws Problem `FILE`, `CONFIG` */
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

async function readConfigText(home: string): Promise<string> {
  return await readTextFile(homePaths(home).config, CONFIG_BYTES_MAX, COPY_THE_CONFIG).catch(async (error: Error) => {
    throw isMissing(error.cause) ? await noHome(home, error) : error;
  });
}
