// Simulates whole clusters from seeds: `npm run simulate -- --schedules N` or `--minutes M`. With
// both, it runs as many of the N schedules as there is time for. `--seed S` is the first seed.
// `--raft broken` breaks Raft on purpose. A failing seed is printed. `--seed S --explain` tells its
// story, and `--shrink` makes the plan smaller before. `--changes 1`, `--lost-disks 1` and
// `--turns 1` say which share of the schedules has a change of epoch, lost disks, and a chain that
// changes its speed. `--resets 1` says the same of `state reset`, `--recoveries 1` of disasters,
// `--endpoints 1` of RPC endpoints and second signers, `--rotations 1` of next keys, and
// `--removals 1` of chains that are removed for a while. `--careless 1` is the share of schedules
// with a careless operator, whose slips are counted in the summary. `--sick 1` is the share in which
// all but t members fall sick for good. `--every-kind` adds some schedules of each kind that no seed
// draws by itself.

import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { stopAtEnd } from '../support/fixture.mjs';
import { check, fail, number, oneOf, skip, suite, whole } from '../support/suite.mjs';
import { WorkerProcess } from './worker-process.mjs';

const share = number('a share of the schedules from 0 to 1', (value) => value >= 0 && value <= 1);
/** The flags that change what a seed draws. */
const PLAN = {
  raft: oneOf(['sound', 'broken'], 'sound'),
  disk: oneOf(['records', 'store']),
  curve: oneOf(['fast', 'ed25519']),
  changes: share,
  'lost-disks': share,
  turns: share,
  endpoints: share,
  rotations: share,
  removals: share,
  careless: share,
  resets: share,
  sick: share,
  recoveries: share,
};
const { flags } = suite({
  parts: ['schedules'],
  flags: {
    schedules: whole(1),
    minutes: number('a number above 0', (value) => value > 0),
    seed: 1,
    ...PLAN,
    'every-kind': false,
    explain: false,
    shrink: false,
    workers: whole(1, Math.min(availableParallelism(), 8)),
  },
});
const optionOf = (flag) => (flag === 'lost-disks' ? 'lostDisks' : flag);
const options = /** @type {import('@quorumsign/testkit/simulator').PlanOptions} */ (
  Object.fromEntries(Object.keys(PLAN).map((name) => [optionOf(name), flags[name]]))
);
const first = flags.seed;
const OTHER_KINDS = [
  { schedules: 400, raft: 'broken' },
  { schedules: 200, recoveries: 1 },
  { schedules: 400, careless: 1 },
  { schedules: 60, sick: 1 },
];
const FAILURES_MAX = 5;

if (flags.explain) await explain();
else {
  // The kinds share the workers, because a new worker is slower until V8 has compiled the core.
  const workers = Array.from({ length: flags.workers }, () => stopAtEnd(new WorkerProcess()));
  await simulate(workers, options, flags.schedules);
  for (const { schedules, ...kind } of flags['every-kind'] ? OTHER_KINDS : [])
    await simulate(workers, { ...options, ...kind }, schedules);
}

async function simulate(workers, options, schedules) {
  const { minutes } = flags;
  const endMs = minutes === undefined ? undefined : performance.now() + minutes * 60_000;
  const count = schedules ?? (endMs === undefined ? 1000 : Number.MAX_SAFE_INTEGER);
  const total = { schedules: 0, events: 0, simulatedMs: 0, signed: 0, denied: 0, shares: 0, cpuMs: 0 };
  const failures = [];
  const tally = new Map();
  const startedMs = performance.now();
  let next = first;
  let toldMs = startedMs;
  const hasMore = () =>
    next < first + count && (endMs === undefined || performance.now() < endMs) && failures.length < FAILURES_MAX;
  await Promise.all(
    workers.map(async (worker) => {
      while (hasMore()) {
        const from = next++;
        const result = await worker.run({ from, to: from + 1, options });
        for (const key of Object.keys(total)) total[key] += result[key];
        for (const [name, times] of result.tallies) tally.set(name, (tally.get(name) ?? 0) + times);
        failures.push(...result.failures);
        for (const { seed, text } of result.failures) fail(`seed ${seed}: ${text}\n   ${commandFor(seed, options)}`);
        if (performance.now() - toldMs > 10_000) {
          toldMs = performance.now();
          console.log(
            `   ${total.schedules} schedules, ${rate(total.schedules, startedMs)}/s, ${failures.length} violations`,
          );
        }
      }
    }),
  );
  const seconds = (performance.now() - startedMs) / 1000;
  const hours = total.simulatedMs / 3_600_000;
  for (const name of [...tally.keys()].sort()) console.log(`${String(tally.get(name)).padStart(9)}  ${name}`);
  console.log(
    `seeds ${first} to ${next - 1}, commit ${commit()}${flagsOf(options)}: ${total.schedules} schedules, ${total.events} events, ` +
      `${total.signed} signed, ${total.denied} denied, ${total.shares} shares released; ${hours.toFixed(2)} simulated hours in ` +
      `${seconds.toFixed(0)} s (${rate(total.schedules, startedMs)} schedules/s, ${((hours / seconds) * 3600).toFixed(0)} hours per hour; ` +
      `${(total.cpuMs / Math.max(1, total.schedules)).toFixed(0)} ms of processor a schedule)`,
  );
  const undone = first + count - next;
  if (schedules !== undefined && undone > 0)
    skip(`${undone} of ${count} schedules`, failures.length >= FAILURES_MAX ? 'enough have failed' : 'time is up');
  if (failures.length === 0)
    check(`no rule is broken in ${total.schedules} schedules${flagsOf(options)}`, total.schedules > 0);
}

async function explain() {
  const { describePlan, drawPlan, runPlan, shrink, tellLine } = await import('@quorumsign/testkit/simulator');
  const drawn = drawPlan(first, options);
  const plan = flags.shrink ? await shrink(drawn) : drawn;
  for (const line of describePlan(plan)) console.log(line);
  for (const fault of plan.faults) console.log(`  at ${fault.atMs.toFixed(0)}: ${JSON.stringify(fault)}`);
  const { violation } = await runPlan(plan, (event, atMs) => {
    const line = tellLine(event);
    if (line !== undefined) console.log(`${atMs.toFixed(1).padStart(9)}  ${line}`);
  });
  check('no rule is broken', violation === undefined, violation?.text);
}

function commandFor(seed, options) {
  return `npm run simulate -- --seed ${seed}${flagsOf(options)} --explain --shrink`;
}

function flagsOf(options) {
  const given = Object.keys(PLAN).filter((name) => options[optionOf(name)] !== PLAN[name].byDefault);
  return given.map((name) => ` --${name} ${options[optionOf(name)]}`).join('');
}

function rate(schedules, startedMs) {
  return (schedules / ((performance.now() - startedMs) / 1000)).toFixed(1);
}

function commit() {
  const { stdout } = spawnSync('git', ['rev-parse', '--short', 'HEAD'], { encoding: 'utf8' });
  const { stdout: changes } = spawnSync('git', ['status', '--porcelain', '-uno'], { encoding: 'utf8' });
  return `${stdout.trim() || 'unknown'}${changes ? ' with changes' : ''}`;
}
