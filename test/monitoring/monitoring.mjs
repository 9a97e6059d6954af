// Checks the alerts with Prometheus, from Debian: `npm run test:monitoring`. First promtool gives
// each rule series that are written for it, and plays whole incidents. Then a real Prometheus
// scrapes real cosigners.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { fromDebian, installOnce } from '../support/programs.mjs';
import { incidentCases } from './incidents.mjs';
import { RULES } from './prometheus.mjs';
import { runScenarios } from './scenarios.mjs';

const { folder, reason } = installOnce('prometheus', (made) => fromDebian(made, 'prometheus'));
if (reason !== undefined) {
  console.log(`!! SKIPPED monitoring: ${reason}`);
  process.exit(0);
}
const cases = ['rules', 'days'].map((name) => fileURLToPath(new URL(`${name}.test.yaml`, import.meta.url)));
const run = (...args) => spawnSync(`${folder}/usr/bin/promtool`, args, { stdio: 'inherit' }).status === 0;
const directory = mkdtempSync(join(tmpdir(), 'quorumsign-incidents-'));
const incidents = join(directory, 'incidents.test.json');
writeFileSync(incidents, await incidentCases());
const isRight = run('check', 'rules', RULES) && run('test', 'rules', ...cases, incidents);
rmSync(directory, { recursive: true });
const problems = isRight ? await runScenarios(`${folder}/usr/bin/prometheus`) : ['promtool has failed'];
for (const each of problems) console.log(`!! ${each}`);
console.log(`the alerts in Prometheus: ${problems.length === 0 ? 'ok' : 'FAILED'}`);
process.exitCode = problems.length === 0 ? 0 : 1;
