/** The files of a relay. The identity is an Ed25519 seed in hex, like a cosigner's node identity. */

import { randomBytes, randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { link, mkdir, open, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  assertKnownVersion,
  messageOf,
  Problem,
  readInput,
  unseenCauses,
  versionKey,
  versionLine,
} from '@quorumsign/base';
import { KEY_BYTES, secretConnectionIdOf } from '@quorumsign/privval';
import { parse } from 'yaml';
import { type RelayConfig, relayConfigSchema, SERVICE_FILES } from '../config.js';

const FILE_BYTES_MAX = 256 * 1024;

export interface RelayFiles {
  readonly config: string;
  readonly identity: string;
  /** Gets a copy of the settings in effect. */
  readonly loaded?: string | undefined;
}

interface ConfigFile {
  readonly config: RelayConfig;
  readonly text: string;
}

export interface Identity {
  readonly id: string;
  readonly seed: Uint8Array;
}

/** @param home - is asked only if a path is not given */
export function relayFiles(
  given: { [Name in 'config' | 'identity']?: string | undefined },
  home: () => string,
): RelayFiles {
  const config = given.config ?? join(home(), 'relay.yaml');
  const isService = config === SERVICE_FILES.config && existsSync(dirname(SERVICE_FILES.loaded));
  const loaded = isService ? SERVICE_FILES.loaded : undefined;
  return { config, loaded, identity: given.identity ?? join(home(), 'identity') };
}

/** @throws Problem `RELAY_CONFIG`, `RELAY_IDENTITY` */
export async function loadFiles(files: RelayFiles): Promise<Identity & ConfigFile> {
  return { ...(await loadConfig(files.config)), ...(await loadIdentity(files.identity)) };
}

/** @throws Problem `RELAY_CONFIG` */
export async function loadConfig(file: string): Promise<ConfigFile> {
  let text = '';
  let document: unknown;
  try {
    text = await readText(file);
    document = parse(text, { logLevel: 'error' });
    assertKnownVersion('configuration', versionKey(document), 'it');
  } catch (cause) {
    const [unseen] = unseenCauses(text);
    const line = text.slice(0, unseen?.offset).split('\n').length;
    const why = [...(unseen ? [`line ${line}: ${unseen.message}`] : []), messageOf(cause).split(':\n')[0]];
    throw badFile('RELAY_CONFIG', `${file}: ${why.join('. ')}. See docs/nodes.md#the-relay`, {
      cause,
    });
  }
  const parsed = relayConfigSchema.safeParse(document);
  if (parsed.success) return { config: parsed.data, text };
  const problems = parsed.error.issues.map(({ path, message }) => `${path.join('.') || 'the file'}: ${message}`);
  throw badFile('RELAY_CONFIG', `${file}: ${problems.join('; ')}`);
}

/** A copy that cannot be renewed is removed, because it would name settings that are no longer in effect. */
export async function storeLoaded(file: string, text: string): Promise<void> {
  try {
    await writeFile(`${file}.new`, text, { mode: 0o600 });
    await rename(`${file}.new`, file);
  } catch (error) {
    await rm(file, { force: true });
    throw error;
  }
}

/** Makes the identity unless there is one. @returns its id @throws Problem `RELAY_IDENTITY` */
export async function ensureIdentity(file: string): Promise<string> {
  if (!existsSync(file))
    await storeIdentity(file).catch((cause: NodeJS.ErrnoException) => {
      // Another command was quicker, and its identity counts.
      if (cause.code === 'EEXIST' && existsSync(file)) return;
      throw badFile('RELAY_IDENTITY', `cannot write ${file}: ${messageOf(cause)}`, { cause });
    });
  return (await loadIdentity(file)).id;
}

/** The cosigners will pin the id. So the file is whole and on disk first, and never replaces another. */
async function storeIdentity(file: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const draft = `${file}.${randomUUID()}`;
  try {
    await writeFile(draft, `${randomBytes(KEY_BYTES).toString('hex')}\n`, { mode: 0o600, flag: 'wx', flush: true });
    await link(draft, file);
  } finally {
    await rm(draft, { force: true });
  }
  const directory = await open(dirname(file));
  await directory.sync().finally(() => directory.close());
}

async function loadIdentity(file: string): Promise<Identity> {
  try {
    const text = await readText(file);
    assertKnownVersion('nodeIdentity', versionLine(text), 'it');
    if (!/^[0-9a-f]{64}$/.test(text.trim()))
      throw new Error('these are not 64 hexadecimal digits. Restore the file, or remove it and make a new identity');
    const seed = Buffer.from(text.trim(), 'hex');
    return { seed, id: secretConnectionIdOf(seed) };
  } catch (cause) {
    const next = existsSync(file) ? '' : '. Make it with quorumsign relay id, and give the cosigners that id';
    throw badFile('RELAY_IDENTITY', `${file}: ${messageOf(cause)}${next}`, { cause });
  }
}

async function readText(file: string): Promise<string> {
  const content = await readInput(file, FILE_BYTES_MAX);
  if (content.length > FILE_BYTES_MAX) throw new Error(`it is longer than ${FILE_BYTES_MAX} bytes`);
  return content.toString('utf8');
}

function badFile(code: 'RELAY_CONFIG' | 'RELAY_IDENTITY', text: string, options?: ErrorOptions): Problem {
  // The text may quote a file, and must not control the terminal.
  return new Problem(code, text.replace(/[^\P{C}\n]/gu, '?'), options);
}
