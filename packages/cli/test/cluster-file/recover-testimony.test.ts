// One cluster goes through these tests in their order. Its chain has no RPC endpoint that could see another signer.

import { appendFileSync, cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ALL } from '../running-cluster.js';
import { type WorstDay, worstDay } from './worst-day.js';

const COPIES = ALL.flatMap((name) => [`--restored=${name}`, `--destroyed=${name}`]);
let day: WorstDay;

/** All homes come back as they were before `meanwhile`. */
async function rollBack(meanwhile: () => Promise<unknown>): Promise<void> {
  const { cluster } = day.lab;
  const snapshot = (name: string): string => `${cluster.home(name)}.snapshot`;
  for (const name of ALL) await cluster.stopOne(name);
  for (const name of ALL) {
    cpSync(cluster.home(name), snapshot(name), { recursive: true, filter: (path) => !path.endsWith('.sock') });
    cluster.launch(name, ['--passphrase-file', day.lab.passphraseFile(name)]);
  }
  for (const name of ALL) await cluster.logs(name, '"msg":"ready"');
  await day.lab.apply();
  await meanwhile();
  for (const name of ALL) await day.lab.empty(name);
  for (const name of ALL) {
    cpSync(snapshot(name), cluster.home(name), { recursive: true });
    rmSync(snapshot(name), { recursive: true });
  }
}

async function expectHeld(height: number): Promise<void> {
  expect(await day.votes(height + 1, height + 2)).toEqual(Array(2).fill(expect.stringMatching(/paused/i)));
  expect(await day.lab.forward('resume', 'main-1', `--floor=${height}`)).toMatchObject([{ code: 0 }]);
  await day.expectFloor({ old: height, next: height + 1 });
}

beforeAll(async () => {
  day = await worstDay({ hasRpc: false });
});
afterAll(() => day.end());

it('a recovery keeps a pause that only a backup knows', async () => {
  await rollBack(() => day.lab.forward('pause', 'main-1'));
  await day.recover('--floor=100', ...COPIES);
  expect(day.asked).toEqual([expect.stringMatching(/main-1 STAYS HELD: .*backups/)]);
  await expectHeld(100);
});

it('a backup that was fetched from a snapshot hides no pause', async () => {
  await rollBack(() => day.lab.forward('pause', 'main-1'));
  // The name of a backup has only whole seconds.
  await sleep(1000);
  for (const name of ALL) appendFileSync(join(day.lab.cluster.home(name), 'quorumsign.yaml'), '# edited\n');
  await day.lab.forward('backup create');
  await day.recover('--floor=150', ...COPIES);
  await expectHeld(150);
});

it('a recovery without the passphrase is possible, and holds the chain', async () => {
  await rollBack(() => day.lab.forward('pause', 'main-1'));
  const { offlinePassphraseFile } = day.lab.context;
  day.lab.context.offlinePassphraseFile = undefined;
  await day.recover('--floor=200', ...COPIES);
  day.lab.context.offlinePassphraseFile = offlinePassphraseFile;
  expect(day.asked).toEqual([expect.stringContaining('EVERY CHAIN STAYS HELD')]);
  await expectHeld(200);
});

it('a recovery takes a reset number that only a backup knows, and holds no chain that was resumed', async () => {
  await rollBack(() => day.lab.forward('state reset', 'main-1', '--reset-number=1', '--floor=1'));
  await day.recover('--floor=300', ...COPIES);
  expect(day.asked).toEqual([expect.not.stringContaining('HELD')]);
  const [status] = await day.lab.forward('status');
  expect(status?.result).toMatchObject({ chains: [{ resetNumber: 1 }] });
  await day.expectFloor({ old: 300, next: 301 });
});

it('a recovery that lowers a floor is refused before the question, unless the height is accepted', async () => {
  expect(await day.lab.forward('resume', 'main-1', '--floor=320')).toMatchObject([{ code: 0 }]);
  await rollBack(async () => {});
  await expect(day.recover('--floor=310', ...COPIES)).rejects.toThrow(/has the floor 320.*--accept-floor 310/);
  expect(day.asked).toEqual([]);
  await day.recover('--floor=310', '--accept-floor=310', ...COPIES);
  expect(day.asked).toEqual([expect.stringContaining('LOWERS the floor of main-1 from 320 to 310')]);
});
