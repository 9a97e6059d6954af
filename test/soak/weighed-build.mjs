// A cosigner that tells its live memory. It is for tests with throwaway keys only.
// `node weighed-build.mjs FILE start …`. Each SIGUSR2 collects all garbage, and writes the MiB that are left.
//
// Compiled code does not count. V8 goes on compiling for over 20,000 votes, and a member that begins to sign
// or to lead compiles more. That would look like a leak. The resident size still has it.

import { renameSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Bytecode is in the trusted space. */
const CODE_SPACES = /code|trusted/;

const [file] = process.argv.splice(2, 1);
setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');
process.on('SIGUSR2', async () => {
  collect();
  // Another thread frees the buffers, and only the next collection waits for it.
  await sleep(200);
  collect();
  const bytes = getHeapSpaceStatistics()
    .filter((space) => !CODE_SPACES.test(space.space_name))
    .reduce((sum, space) => sum + space.space_used_size, process.memoryUsage().external);
  writeFileSync(`${file}.new`, String(bytes / 2 ** 20));
  renameSync(`${file}.new`, file);
});
await import('../../packages/cli/bin/quorumsign.js');
