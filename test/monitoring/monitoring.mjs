// Checks the alerts with Prometheus, from Debian: `node test/monitoring/monitoring.mjs`. First promtool gives
// each rule series that are written for it, and plays whole incidents, and random outages from `--seeds N`. Then a real Prometheus
// scrapes real cosigners.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromDebian, installOnce } from '../support/programs.mjs';
import { checkProgram, skipAllIf, suite, temporaryDirectory, test } from '../support/suite.mjs';
import { incidentCases } from './incidents.mjs';
import { patternCases } from './patterns.mjs';
import { RULES } from './prometheus.mjs';
import { runScenarios } from './scenarios.mjs';

/** promtool limits the samples of a query. */
const SEEDS_AT_ONCE = 40;
const PARTS = { promtool, patterns, 'real cosigners': () => runScenarios(`${folder}/usr/bin/prometheus`) };

const { chosen, flags } = suite({ parts: Object.keys(PARTS), flags: { seeds: 40 } });
const { folder, reason } = installOnce('prometheus', (made) => fromDebian(made, 'prometheus'));
await skipAllIf('monitoring', reason);
const checkPromtool = (what, ...args) => checkProgram(what, [`${folder}/usr/bin/promtool`, ...args]);
for (const name of chosen) await test(name, PARTS[name]);

async function promtool() {
  const cases = ['rules', 'days'].map((name) => join(import.meta.dirname, `${name}.test.yaml`));
  const incidents = join(temporaryDirectory('incidents'), 'incidents.test.json');
  writeFileSync(incidents, await incidentCases());
  await checkPromtool('the rules are valid', 'check', 'rules', RULES);
  await checkPromtool('each case raises its alerts', 'test', 'rules', ...cases, incidents);
}

async function patterns() {
  const file = join(temporaryDirectory('patterns'), 'patterns.test.json');
  for (let seed = 1; seed <= flags.seeds; seed += SEEDS_AT_ONCE) {
    writeFileSync(file, await patternCases(seed, Math.min(SEEDS_AT_ONCE, flags.seeds - seed + 1)));
    await checkPromtool(`misses that add up raise an alert, from seed ${seed}`, 'test', 'rules', file);
  }
}
