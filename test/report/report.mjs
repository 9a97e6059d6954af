// Measures the figures of docs/performance.md, and writes them there:
// `node test/suites/with-node.mjs pinned node test/report/report.mjs`.
// Give it the machine for an hour, as root. A part that fails does not keep the next from running.

import { join } from 'node:path';
import { checkProgram, suite, test } from '../support/suite.mjs';

const PARTS = {
  speed: ['bench/bench.mjs', '--report'],
  faults: ['chaos/chaos.mjs', '--report', '--seed', '7'],
  sickness: ['chaos/sick/report.mjs'],
};

suite();
for (const [name, [file, ...flags]] of Object.entries(PARTS))
  await test(name, () => checkProgram(name, [process.execPath, join(import.meta.dirname, '..', file), ...flags]));
