// Runs a cluster at five votes a second, by default for half an hour (`--minutes M`). The resident memory
// of each cosigner must stay under a limit. Neither it nor the live heap may go on growing, and no vote
// may be missed, refused or signed twice.

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { launched } from '../bench/fleet-cluster.mjs';
import { residentMiB } from '../bench/usage.mjs';
import { sleep } from '../support/cluster.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { check, number, suite } from '../support/suite.mjs';

const VOTES_PER_SECOND = 5;
/** Beyond an empty Node, whose own size depends much on its version. */
const OWN_MIB_MAX = 110;
/**
 * The mean of the last quarter may be this much above that of the third. The garbage collector
 * alone causes such differences.
 */
const GROWTH_MIB_MAX = 5;
const SAMPLE_MS = 5000;

const minutes = number('a number above 0', (value) => value > 0, 30);
const { flags } = suite({ parts: ['the memory of a cluster stays bounded'], flags: { minutes } });
const { cluster, validator, contest } = await signingCluster({ chainId: 'soak-1', start: false });
const emptyMiB = Number(execFileSync(process.execPath, ['-p', 'process.memoryUsage.rss()'], { env: {} })) / 2 ** 20;
const weightFile = join(cluster.directory, 'weight');
for (const name of cluster.names)
  cluster.programs.set(name, launched(join(import.meta.dirname, 'weighed-build.mjs'), weightFile));
await cluster.startAll();
const elections = await cluster.countElections();
let liveEarly;
const samples = new Map(cluster.names.map((name) => [name, []]));
let told = 0;
const startMs = performance.now();
const endMs = startMs + flags.minutes * 60_000;
let sampleMs = startMs;
for (let vote = 0; performance.now() < endMs; vote++) {
  const dueMs = startMs + (vote * 1000) / VOTES_PER_SECOND;
  if (dueMs > performance.now()) await sleep(dueMs - performance.now());
  await validator.vote(vote % 2 === 0 ? 'prevote' : 'precommit', BigInt(Math.floor(vote / 2) + 1));
  if (performance.now() < sampleMs) continue;
  sampleMs += SAMPLE_MS;
  await contest(`vote ${vote}`);
  for (; told < validator.missed.length; told++)
    console.log(`   missed before ${new Date().toISOString()}: ${validator.missed[told]}`);
  for (const [name, each] of samples) each.push(residentMiB(cluster.processes.get(name)));
  // A forced collection in the second half would disturb the resident sizes that are compared.
  if (sampleMs - startMs > (endMs - startMs) / 3) liveEarly ??= await weigh();
}
await validator.pending;
console.log(`elections in ${flags.minutes} minutes: ${await elections()}`);
const liveLate = await weigh();

for (const [name, each] of samples) {
  const quarter = (at) => mean(each.slice((each.length * at) / 4, (each.length * (at + 1)) / 4));
  const [own, live, late] = [Math.max(...each) - emptyMiB, liveLate[name] - liveEarly[name], quarter(3) - quarter(2)];
  check(`${name} adds ${own.toFixed(0)} MiB to an empty Node's ${emptyMiB.toFixed(0)}`, own < OWN_MIB_MAX);
  check(`its live heap grows by ${live.toFixed(1)} MiB after the first third`, live <= GROWTH_MIB_MAX);
  check(`it grows by ${late.toFixed(1)} MiB from the third quarter to the last`, late <= GROWTH_MIB_MAX);
}

/**
 * No vote is asked for meanwhile, so this is usually the longest gap of a run.
 *
 * @returns {Promise<Record<string, number>>} the live heap of each cosigner with its buffers, MiB
 */
async function weigh() {
  const live = {};
  for (const [name, child] of cluster.processes) {
    child.kill('SIGUSR2');
    await cluster.until(async () => existsSync(weightFile), `the live heap of ${name}`);
    live[name] = Number(readFileSync(weightFile, 'utf8'));
    rmSync(weightFile);
  }
  return live;
}

function mean(numbers) {
  return numbers.reduce((sum, each) => sum + each, 0) / numbers.length;
}
