// Runs each story with real cosigners, also after one has failed: `node test/processes/all.mjs`.

import { join } from 'node:path';
import { checkProgram, suite, test } from '../support/suite.mjs';

const STORIES = 'kill transfer chains many-chains rollback replace life recover backup explain generate dns';
const FLAGS = { kill: ['--seconds', '40'] };

for (const name of suite({ parts: STORIES.split(' ') }).chosen) {
  const command = [process.execPath, join(import.meta.dirname, `${name}.mjs`), ...(FLAGS[name] ?? [])];
  await test(name, () => checkProgram(`${name}.mjs`, command));
}
