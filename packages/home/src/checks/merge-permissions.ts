/**
 * Merges errors about secrets that others can read into one message for each folder. Such errors
 * usually come together, after a copy that lost the modes.
 */

import { basename, dirname } from 'node:path';
import { messageOf } from '@quorumsign/base';
import { PkiError } from '@quorumsign/net/pki';
import { KeystoreError } from '../keystore/errors.js';

interface OpenFile {
  readonly file: string;
  readonly mode: string;
}

/** The messages of errors, in order and without repetition. */
export function messagesOf(errors: readonly unknown[]): string[] {
  const folders = new Map<string, OpenFile[]>();
  for (const open of errors.map(openFileOf)) {
    if (open === undefined) continue;
    const folder = dirname(open.file);
    const files = folders.get(folder) ?? [];
    if (!files.some(({ file }) => file === open.file)) files.push(open);
    folders.set(folder, files);
  }
  const messages = errors.map((error) => {
    const file = openFileOf(error)?.file;
    const folder = file === undefined ? '' : dirname(file);
    const files = folders.get(folder) ?? [];
    if (files.length > 1) return describeFolder(folder, files);
    return messageOf(error);
  });
  return [...new Set(messages)];
}

/** Only files count. An error about a folder itself is not merged. */
function openFileOf(error: unknown): OpenFile | undefined {
  if (error instanceof KeystoreError && error.detail.code === 'KEY_FILE_PERMISSIONS' && error.detail.expected === '600')
    return error.detail;
  if (error instanceof PkiError && error.detail.code === 'KEY_PERMISSIONS')
    return { file: error.detail.what, mode: `0${error.detail.mode.toString(8)}` };
  return undefined;
}

function describeFolder(folder: string, files: readonly OpenFile[]): string {
  const found = files.map(({ file, mode }) => `${basename(file)} ${mode}`).join(', ');
  const paths = files.map(({ file }) => `'${file}'`).join(' ');
  return `KEY_FILE_PERMISSIONS: ${folder}: its secrets are open to other users (${found}); run: chmod 600 ${paths}`;
}
