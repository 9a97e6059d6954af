import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { foldRecords } from '@quorumsign/core';
import { floorMark } from '@quorumsign/sign-state';
import { afterAll, expect, it } from 'vitest';
import { makeHome } from '../src/create/new-home.js';
import { readStore } from '../src/store/index.js';
import { homeContext, makeCluster } from './homes.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-new-home-'));
afterAll(() => rm(folder, { recursive: true }));
let count = 0;

const GRANTED = [{ chainId: 'one', floor: floorMark(9n, 'one', 1), standBy: false, neverSigned: false }];

it.each([
  ['a key share without a granted floor stands by', '{ chainId: one, floor: "0" }', [], 'standby', []],
  ['so does one whose entry says generate', '{ chainId: one, key: generate }', [], 'standby', []],
  ['a key that is yet to be made does not', '{ chainId: two, key: generate }', [], undefined, []],
  ['a granted floor is the first mark', '{ chainId: one }', GRANTED, undefined, [9n]],
])('%s', async (_title, entry, beginnings, hold, heights) => {
  const out = join(folder, `${count++}`);
  await makeCluster(out);
  const [home, config, store] = ['', 'quorumsign.yaml', 'store'].map((name) => join(out, 'alpha', name));
  await rm(store, { recursive: true });
  await writeFile(config, (await readFile(config, 'utf8')).replace(/^chains:\n( .*\n)+/m, `chains: [${entry}]\n`));
  await makeHome(homeContext(), home, {}, { beginnings });
  const { chainRecords, marks } = foldRecords((await readStore(store)).records);
  expect([...chainRecords.values()].map((record) => record.hold)).toEqual([hold]);
  expect(marks.map(({ height }) => height)).toEqual(heights);
});
