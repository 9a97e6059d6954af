// A cosigner that tells its live memory. It is for tests with throwaway keys only.
// `node weighed-build.mjs FILE start …`. Each SIGUSR2 collects all garbage, and writes the MiB that are left.

import { renameSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const [file] = process.argv.splice(2, 1);
setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');
process.on('SIGUSR2', async () => {
  collect();
  // Another thread frees the buffers, and only the next collection waits for it.
  await sleep(200);
  collect();
  const { heapUsed, external } = process.memoryUsage();
  writeFileSync(`${file}.new`, String((heapUsed + external) / 2 ** 20));
  renameSync(`${file}.new`, file);
});
await import('../../packages/cli/bin/quorumsign.js');
