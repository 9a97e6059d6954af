import { appendFile, readdir, readFile, writeFile } from 'node:fs/promises';
import { FORMATS, type Format } from '@quorumsign/base';
import { markRecord } from '@quorumsign/core';
import { type LogRecord, openStore, readStore, replaceStore } from '@quorumsign/home/store';
import { floorMark } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { FORMAT_ROWS } from '../../../../test/support/formats-page.js';
import { EpochRecord, LogEntry, LogSnapshot } from '../../../core/src/gen/cosigner/cosigner.js';
import { RECORD_ENTRY, RECORD_EPOCH, RECORD_SNAPSHOT } from '../../../core/src/signing/storage/records.js';
import { crc32c } from '../../../home/src/store/crc32c.js';
import { contentOf, expectNewer, type Home, makeHome } from './homes.js';

const OWNER = { cluster: 'main-1', cosigner: 'alpha' };
const MARK = markRecord(floorMark(7n, 'main-1', 0));

const append =
  (...records: LogRecord[]) =>
  async (home: Home): Promise<void> => {
    const store = await openStore(home.path('store'), OWNER);
    await store.append(records);
    await store.close();
  };

function epochOf(recordsVersion: number | undefined): LogRecord {
  const record = { number: 1, name: new Uint8Array(), begunMs: 0n, recordsVersion };
  return { type: RECORD_EPOCH, payload: EpochRecord.encode(record).finish() };
}

/** With a length that no segment of this release has. */
async function raiseSegment(home: Home): Promise<void> {
  const file = home.path(
    'store',
    (await readdir(home.path('store'))).find((name) => name.startsWith('segment-')) ?? '',
  );
  const bytes = await readFile(file);
  expect(bytes.readUInt32LE(8)).toBe(FORMATS.storeFile.version);
  bytes.writeUInt32LE(FORMATS.storeFile.version + 1, 8);
  bytes.writeUInt32LE(crc32c(bytes, 0, 4092), 4092);
  await writeFile(file, bytes);
  await appendFile(file, 'more');
}

const snapshot = LogSnapshot.encode({ index: 1n, term: 1n, data: Uint8Array.of(8, 2, 0x12, 0x7f) }).finish();
const entry = LogEntry.encode({ index: 1n, term: 1n, data: new Uint8Array(), kind: 0 }).finish();
const CASES: readonly { format: Format; by: string; make(home: Home): Promise<void> }[] = [
  { format: 'storeFile', by: 'its header', make: raiseSegment },
  // The record before the version would be damage in a store of this release.
  { format: 'storeRecord', by: 'its version', make: append({ ...MARK, payload: Uint8Array.of(1) }, epochOf(2)) },
  { format: 'storeRecord', by: 'its type', make: append({ type: 14, payload: Uint8Array.of(1) }) },
  { format: 'pause', by: 'its version', make: append({ type: 13, payload: Uint8Array.of(8, 3) }) },
  { format: 'reset', by: 'its version', make: append({ type: 12, payload: Uint8Array.of(8, 2) }) },
  {
    format: 'storeRecord',
    by: 'its kind',
    make: append({ type: RECORD_ENTRY, payload: Uint8Array.of(...entry, 32, 1) }),
  },
  { format: 'mark', by: 'its first byte', make: append({ ...MARK, payload: Uint8Array.of(2, 0) }) },
  { format: 'logSnapshot', by: 'its version', make: append({ type: RECORD_SNAPSHOT, payload: snapshot }) },
];
const COMMANDS = {
  start: 3,
  'state show': 3,
  'config check': 2,
  'keys show': 3,
  'state reset main-1 --reset-number 1 --yes': 3,
  'pause main-1': 3,
  'recover --floor 100 --yes': 2,
};

for (const { format, by, make } of CASES) {
  const { title } = FORMATS[format];
  it(`${title} of a newer release is called that, by ${by}, and no command touches the store`, async () => {
    const home = await makeHome();
    await make(home);
    const before = await contentOf(home.path(), /lock$/);
    for (const [line, expected] of Object.entries(COMMANDS)) {
      const { code, said } = await home.command(line);
      expect(code, `${line}: ${said}`).toBe(expected);
      expectNewer(said.replace(/Nothing was changed/, ''), title);
    }
    expect(await contentOf(home.path(), /lock$/)).toEqual(before);
  });
}

describe('store record', () => {
  it('without a version is read', async () => {
    const home = await makeHome();
    await replaceStore(home.path('store'), OWNER, async () => [epochOf(undefined), MARK]);
    expect(await home.command('state show')).toEqual({ code: 0, said: 'main-1  height 7, all rounds\n' });
    expect((await home.command('start')).code).toBe(0);
  });

  it('has its version in the first record of a new store, as the page says', async () => {
    const [first] = (await readStore((await makeHome()).path('store'))).records;
    expect(first?.type).toBe(RECORD_EPOCH);
    expect(EpochRecord.decode(first?.payload ?? new Uint8Array()).recordsVersion).toBe(FORMATS.storeRecord.version);
    expect(FORMAT_ROWS.get(FORMATS.storeRecord.title)?.isStated).toBe(true);
  });
});
