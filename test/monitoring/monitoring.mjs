// Checks the alerts with Prometheus, from Debian: `npm run test:monitoring`. First promtool gives
// each rule series that are written for it, and plays whole incidents. Then a real Prometheus
// scrapes real cosigners.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromDebian, installOnce } from '../support/programs.mjs';
import { checkNone, checkProgram, skipAllIf, suite, temporaryDirectory, test } from '../support/suite.mjs';
import { incidentCases } from './incidents.mjs';
import { RULES } from './prometheus.mjs';
import { runScenarios } from './scenarios.mjs';

const PARTS = { promtool, 'real cosigners': scrape };

const { chosen } = suite({ parts: Object.keys(PARTS) });
const { folder, reason } = installOnce('prometheus', (made) => fromDebian(made, 'prometheus'));
await skipAllIf('monitoring', reason);
for (const name of chosen) await test(name, PARTS[name]);

async function promtool() {
  const program = `${folder}/usr/bin/promtool`;
  const cases = ['rules', 'days'].map((name) => join(import.meta.dirname, `${name}.test.yaml`));
  const incidents = join(temporaryDirectory('incidents'), 'incidents.test.json');
  writeFileSync(incidents, await incidentCases());
  await checkProgram('the rules are valid', [program, 'check', 'rules', RULES]);
  await checkProgram('each case raises its alerts', [program, 'test', 'rules', ...cases, incidents]);
}

async function scrape() {
  checkNone('the alerts in Prometheus', await runScenarios(`${folder}/usr/bin/prometheus`));
}
