// Runs a cluster at five votes a second, by default for half an hour (`--minutes M`). It measures
// the resident memory of each cosigner, which must stay under a limit and not grow in the second
// half. Exit code 0 only if no vote was missed, refused or signed twice, and no cosigner was too
// large or growing.

import { residentMiB } from '../bench/usage.mjs';
import { sleep } from '../support/cluster.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { check, refuse, suite } from '../support/suite.mjs';

const VOTES_PER_SECOND = 5;
const RESIDENT_MIB_MAX = 150;
/**
 * The mean of the last quarter may be this much above that of the third. The garbage collector
 * alone causes such differences.
 */
const GROWTH_MIB_MAX = 5;
const SAMPLE_MS = 5000;

const { flags } = suite({ parts: ['the memory of a cluster stays bounded'], flags: { minutes: 30 } });
if (!(flags.minutes > 0)) refuse('--minutes takes a number above 0.');
const { cluster, validator, contest } = await signingCluster({ chainId: 'soak-1' });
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
}
await validator.pending;

for (const [name, each] of samples) {
  const quarter = (at) =>
    mean(each.slice(Math.floor((each.length * at) / 4), Math.floor((each.length * (at + 1)) / 4)));
  const [third, last] = [quarter(2), quarter(3)];
  const most = Math.max(...each);
  console.log(
    `${name}: resident at most ${most.toFixed(0)} MiB; third quarter ${third.toFixed(1)}, last ${last.toFixed(1)}`,
  );
  check(`${name} stays under ${RESIDENT_MIB_MAX} MiB`, most < RESIDENT_MIB_MAX);
  check(`${name} does not grow in the second half`, last - third <= GROWTH_MIB_MAX);
}

function mean(numbers) {
  return numbers.reduce((sum, each) => sum + each, 0) / numbers.length;
}
