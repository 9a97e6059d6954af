import { mkdtemp, open, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BLOCK_BYTES } from '../../src/store/block-directory.js';
import { createStore, openStore, readStore } from '../../src/store/node-store.js';
import { IDENTITY, record, texts } from './records.js';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorumsign-store-'));
});
afterAll(() => rm(folder, { recursive: true }));

/** More appends than one of the small segments holds. */
const APPENDS_A_SNAPSHOT = 15;
const APPENDS = 10 * APPENDS_A_SNAPSHOT;

/** Writes a store whose one record counts up, while `work` runs. */
async function writeBeside(directory: string, segmentBytes: number, work: (synced: () => number) => Promise<void>) {
  await createStore(directory, IDENTITY, [record('0')], { segmentBytes });
  const log = await openStore(directory, IDENTITY, { segmentBytes });
  let synced = 0;
  let ended = false;
  const writing = (async () => {
    for (let count = 1; !ended; count++) {
      const records = [record(String(count))];
      await (count % APPENDS_A_SNAPSHOT === 0 ? log.snapshot(records) : log.append(records));
      synced = count;
    }
  })();
  try {
    await work(() => synced);
  } finally {
    ended = true;
    await writing;
    await log.close();
  }
}

describe('a store that is read while it is written', () => {
  it.each([
    ['some blocks', 8 * BLOCK_BYTES],
    ['many blocks', 512 * BLOCK_BYTES],
  ])('with segments of %s never looks damaged, and shows all that was synced before', async (name, segmentBytes) => {
    await writeBeside(join(folder, name), segmentBytes, async (synced) => {
      while (synced() < APPENDS) {
        const before = synced();
        const { records } = await readStore(join(folder, name));
        expect(Number(texts(records).at(-1))).toBeGreaterThanOrEqual(before);
      }
    });
  });

  it('is reported as damaged, with the place, when a synced batch is broken', async () => {
    const directory = join(folder, 'damaged');
    await createStore(directory, IDENTITY, []);
    const log = await openStore(directory, IDENTITY);
    for (const text of ['a', 'b', 'c']) await log.append([record(text)]);
    const file = (await readdir(directory)).filter((name) => name.startsWith('segment-')).at(-1) ?? '';
    const handle = await open(join(directory, file), 'r+');
    // Header and snapshot are the first two blocks, "a" the third.
    await handle.write(Uint8Array.of(0xff), 0, 1, 2 * BLOCK_BYTES + 20);
    await handle.close();
    await expect(readStore(directory)).rejects.toThrow(`STORE_DAMAGED: ${file}, byte ${2 * BLOCK_BYTES}: expected`);
    await log.close();
  });
});
