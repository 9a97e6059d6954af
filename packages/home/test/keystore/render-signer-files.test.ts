import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeVoteSignBytes, floorMark, type MarkRecord, parseSignBytes } from '@quorumsign/sign-state';
import { afterAll, describe, expect, it } from 'vitest';
import { renderTmkmsKey } from '../../src/other-signers/render-keys.js';
import { renderSignerState } from '../../src/other-signers/render-state.js';
import { importValidatorState } from '../../src/other-signers/validator-state.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-render-'));
afterAll(() => rm(folder, { recursive: true }));
const tmkms: { softsign: Record<string, string>; state: Record<string, object> } = JSON.parse(
  await readFile(new URL('../data/tmkms-files.json', import.meta.url), 'utf8'),
);

const BLOCK = {
  hash: Buffer.from('78874896827F0C9AA2A5B44F27C08BEB897973C24313C869367EAB91C4E53A83', 'hex'),
  partSetTotal: 1,
  partSetHash: Buffer.from('93153094BE4D59EFFF6543178E79432987C48A9FCD3B0A018DB9FC892C1A378D', 'hex'),
};

function markOf(type: 'prevote' | 'precommit', blockId: typeof BLOCK | undefined): MarkRecord {
  const timestamp = { seconds: 1n, nanos: 0 };
  const signBytes = parseSignBytes(
    encodeVoteSignBytes({ type, height: 500_001n, round: 2, blockId, timestamp, chainId: 'c' }),
  );
  return { height: 500_001n, round: 2, step: type, signBytes, chainId: 'c', timeMs: 0 };
}

const parsed = (mark: MarkRecord | undefined, form: 'tmkms' | 'cometbft') => JSON.parse(renderSignerState(mark, form));

describe('the state for tmkms', () => {
  it.each([
    ['never signed', undefined],
    ['prevote for a block at 500001/2', markOf('prevote', BLOCK)],
    ['precommit nil at 500001/2', markOf('precommit', undefined)],
  ])('is as tmkms writes it: %s', (name, mark) => {
    expect(parsed(mark, 'tmkms')).toEqual(tmkms.state[name]);
  });

  it('covers the whole height if the message is not known: tmkms would take any nil vote for the same one', () => {
    const unknown = { ...markOf('precommit', BLOCK), signBytes: undefined };
    expect(parsed(unknown, 'tmkms')).toEqual({ height: '500001', round: '2147483647', step: 2, block_id: null });
    expect(parsed(floorMark(7n, 'c', 0), 'tmkms')).toMatchObject({ height: '7', round: '2147483647' });
  });
});

it('the state for CometBFT is read back with the same height, and counts steps from 1', async () => {
  expect(parsed(markOf('precommit', BLOCK), 'cometbft')).toEqual({ height: '500001', round: 2, step: 3 });
  for (const mark of [undefined, markOf('prevote', BLOCK)]) {
    const file = join(folder, 'state.json');
    await writeFile(file, renderSignerState(mark, 'cometbft'), { mode: 0o600 });
    expect(await importValidatorState(file)).toMatchObject({ writtenBy: 'CometBFT', height: mark?.height ?? 0n });
  }
});

it('the key for tmkms is the expanded key in base64', () => {
  const text = tmkms.softsign['base64 of 64 bytes, expanded key (SHA-512 of the seed)'] ?? '';
  const expanded = Buffer.from(text, 'base64');
  expect(renderTmkmsKey(expanded.subarray(0, 32), expanded.subarray(32)).trim()).toBe(text);
  expect(() => renderTmkmsKey(expanded, expanded)).toThrow('expected two halves');
});
