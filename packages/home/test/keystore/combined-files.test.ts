import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ownVectors } from '../../../../test/support/vectors.js';
import { importValidatorKey } from '../../src/other-signers/validator-key.js';
import { importValidatorState } from '../../src/other-signers/validator-state.js';
import type { KeyFile } from './vectors.js';

const files = ownVectors<{ old: KeyFile & { last_height: string }; 'gen-validator': { Key: KeyFile } }>(
  'home',
  'combined-keys',
);
const folder = await mkdtemp(join(tmpdir(), 'quorumsign-combined-'));
afterAll(() => rm(folder, { recursive: true }));

async function write(content: unknown): Promise<string> {
  const file = join(folder, 'key.json');
  await writeFile(file, JSON.stringify(content));
  return file;
}

describe('a file with key and state in one', () => {
  it('of Tendermint 0.27 gives both, and its whole last height counts as signed', async () => {
    const file = await write(files.old);
    const height = BigInt(files.old.last_height);
    const state = { writtenBy: 'CometBFT', height, floor: height, last: undefined };
    expect(await importValidatorKey(file)).toMatchObject({ address: files.old.address });
    expect(await importValidatorState(file)).toMatchObject(state);
  });

  it('from gen-validator gives the key', async () => {
    const file = await write(files['gen-validator']);
    const { address } = files['gen-validator'].Key;
    expect(await importValidatorKey(file)).toMatchObject({ address });
    await expect(importValidatorState(file)).rejects.toThrow(/but a validator's new key .*; give a height/);
  });

  it('is refused if its key or its state is damaged', async () => {
    const { last_height: _, ...headless } = files.old;
    await expect(importValidatorState(await write({ ...files.old, last_height: 5 }))).rejects.toThrow(
      /height: expected/,
    );
    await expect(importValidatorKey(await write(headless))).rejects.toThrow(/KEY_FILE_MALFORMED/);
    await expect(importValidatorKey(await write({ ...files.old, address: '00' }))).rejects.toThrow(/KEY_FILE_MISMATCH/);
  });
});
