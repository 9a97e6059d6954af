/** `recover` in the home of a cosigner that was not needed for the last signature. */

import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EntryData, foldRecords, LogEntry, newStoreRecords, RECORD_ENTRY } from '@quorumsign/core';
import { addressOf } from '@quorumsign/home/keystore';
import { readStore, replaceStore } from '@quorumsign/home/store';
import { encodeVoteSignBytes } from '@quorumsign/sign-state';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../src/program.js';
import { testContext } from './context.js';
import { makeOnce } from './make-once.js';
import { freePort } from './ports.js';
import { NO_OLD_DISKS, recoverTogether } from './recover-together.js';
import { ALL } from './running-cluster.js';

const { privateKey } = generateKeyPairSync('ed25519');
const stranger = generateKeyPairSync('ed25519').privateKey;
const timestamp = { seconds: 1n, nanos: 0 };
const signBytes = encodeVoteSignBytes({
  type: 'prevote',
  height: 90n,
  round: 0,
  blockId: undefined,
  timestamp,
  chainId: 'one',
});

let directory: string;
const inHome = (...parts: string[]) => join(directory, 'cluster', 'alpha', ...parts);
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-marks-'));
  const { d = '', x = '' } = privateKey.export({ format: 'jwk' });
  const publicKey = Buffer.from(x, 'base64url');
  const both = Buffer.concat([Buffer.from(d, 'base64url'), publicKey]);
  const key = {
    address: addressOf(publicKey),
    pub_key: { type: 'tendermint/PubKeyEd25519', value: publicKey.toString('base64') },
    priv_key: { type: 'tendermint/PrivKeyEd25519', value: both.toString('base64') },
  };
  await writeFile(join(directory, 'key.json'), JSON.stringify(key), { mode: 0o600 });
  await makeOnce('cluster', join(directory, 'cluster'), async () => {
    const context = testContext(directory);
    const ports = await Promise.all(ALL.map(freePort));
    const args = [
      ...['cluster', 'create', '--chain-id', 'one', '--threshold', '2', '--plaintext-shares', '--floor', '50'],
      ...ALL.flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${ports[at]}`]),
      ...['--key', join(directory, 'key.json'), '--out', join(directory, 'cluster')],
    ];
    expect(await run(args, context), context.err).toBe(0);
  });
});
afterEach(() => rm(directory, { recursive: true }));

async function recover(floor: number, ...more: string[]) {
  const homes = ['alpha', 'beta'].map((name) => join(directory, 'cluster', name));
  const { code: exit, err } = await recoverTogether(homes, [...NO_OLD_DISKS, '--yes', '--floor', `${floor}`, ...more]);
  const [mark] = foldRecords((await readStore(inHome('store'))).records).marks;
  return { exit, err, mark };
}

async function writeLog(kind: EntryData['kind']): Promise<void> {
  const entry: LogEntry = { index: 1n, term: 1n, kind: 0, data: EntryData.encode({ kind }).finish() };
  const records = [...newStoreRecords([]), { type: RECORD_ENTRY, payload: LogEntry.encode(entry).finish() }];
  await replaceStore(inHome('store'), { cluster: 'one', cosigner: 'alpha' }, async () => records);
}

async function inLog(key: KeyObject): Promise<void> {
  const none = new Uint8Array();
  const result = { signBytes, signature: sign(null, signBytes, key), extensionHash: none, extensionSignature: none };
  await writeLog({ $case: 'result', result });
}

async function inHistory(key: KeyObject): Promise<void> {
  const entry = {
    ...{ n: 1, at: '2026-01-01T00:00:00.000Z', after: '', kind: 'signed', node: 'sentry', ms: 1 },
    ...{ chain: 'one', height: '90', round: 0, step: 'prevote', bytes: Buffer.from(signBytes).toString('base64') },
    signature: sign(null, signBytes, key).toString('base64'),
  };
  await mkdir(inHome('audit'));
  await writeFile(inHome('audit', '000000000001.jsonl'), `${JSON.stringify(entry)}\n`);
}

describe.each([
  ['log', inLog],
  ['history', inHistory],
])('a signature in the %s', (_place, write) => {
  it('refutes a floor that is too low, and becomes the mark at the next height', async () => {
    await write(privateKey);
    expect(await recover(88)).toMatchObject({ exit: 1, err: expect.stringContaining('has signed at 90') });
    const { err, mark } = await recover(89);
    expect(err).toContain('SIGNED AT THE NEXT HEIGHT: one 90, round 0, prevote');
    expect(mark).toMatchObject({ height: 90n, step: 'prevote' });
    expect(Buffer.from(mark?.signBytes?.bytes ?? [])).toEqual(Buffer.from(signBytes));
  });

  it('is not forgotten by a second recovery', async () => {
    await write(privateKey);
    expect(await recover(95)).toMatchObject({ exit: 0 });
    expect(await recover(88)).toMatchObject({ exit: 1 });
  });

  it('does not count if another key has made it', async () => {
    await write(stranger);
    expect(await recover(77)).toMatchObject({ exit: 0, mark: { height: 77n } });
  });
});

it('a refusal does not suggest to move the history if the store knows the signature too', async () => {
  await inLog(privateKey);
  await inHistory(privateKey);
  expect((await recover(88)).err).toContain('Do not delete the store');
});

const FIRST_FILE = '000000000001.jsonl';
it.each([
  ['is a directory', () => mkdir(inHome('audit', FIRST_FILE))],
  ['cannot be unpacked', () => writeFile(inHome('audit', `${FIRST_FILE}.br`), 'no brotli')],
  ['is of a newer release', () => writeFile(inHome('audit', FIRST_FILE), '{"version":99,"seq":1}\n')],
])('a history whose file %s stops a recovery, until the operator gives it up', async (_, damage) => {
  await mkdir(inHome('audit'), { recursive: true });
  await damage();
  expect(await recover(77)).toMatchObject({ exit: 2, err: expect.stringMatching(/add --unreadable .*audit/) });
  expect(await recover(77, '--unreadable', inHome('audit'))).toMatchObject({ exit: 0 });
});

it('a history that can be read counts, also if the operator has given it up', async () => {
  await inHistory(privateKey);
  expect(await recover(77, '--unreadable', inHome('audit'))).toMatchObject({ exit: 1 });
});

it('an intent in the log refutes no floor, but nothing is signed at its step of the next height', async () => {
  await writeLog({ $case: 'intent', intent: { signBytes } });
  expect(await recover(77)).toMatchObject({ exit: 0, mark: { height: 77n } });
  expect(await recover(89)).toMatchObject({
    exit: 0,
    mark: { height: 90n, round: 0, step: 'prevote', signBytes: undefined },
  });
});
