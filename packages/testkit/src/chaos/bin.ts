/** The command for a cluster elsewhere. */

import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';
import { Chain } from './chain.js';
import { ChainWitness } from './chain-witness.js';
import type { Cost } from './cost.js';
import { Elsewhere } from './elsewhere.js';
import { hasMissedTooMany, type Outcome, percentile, runScenario, verdictOf } from './engine.js';
import { LASTING_SCENARIOS } from './lasting-scenarios.js';
import type { Scenario, Whom } from './scenario.js';

const WHOM: readonly Whom[] = ['leader', 'follower', 'serving', 'all'];
const LAST_LOOK_MS = 2000;

const collect = (value: string, before: string[]) => [...before, value];
const program = new Command('quorumsign-chaos')
  .usage('--cosigner <name=url>... --rpc <url> --validator <address> --strike <command> [options]')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .description(
    'Runs a command of yours against cosigners of a running cluster, again and again, and reads from the chain whether the validator missed a ' +
      'block. IT DOES WHAT YOUR COMMAND DOES: begin on a test network. After a missed block it strikes no more.',
  )
  .requiredOption(
    '--cosigner <name=url>',
    'HTTP address of a cosigner, such as alpha=http://10.0.4.1:7080; once for each',
    collect,
    [],
  )
  .requiredOption('--rpc <url>', 'RPC of any node of the chain, such as http://10.0.4.9:26657')
  .requiredOption('--validator <address>', 'hexadecimal address of the validator (quorumsign keys show)')
  .requiredOption(
    '--strike <command>',
    'for the shell, with {name} for the cosigner: ssh {name} sudo systemctl kill -s KILL quorumsign',
  )
  .option('--heal <command>', 'undoes it; not needed where something restarts the cosigner')
  .option(
    '--whom <whom>',
    'leader, follower (one at random), serving (one that serves a node), or all (at once)',
    'leader',
  )
  .option('--for <seconds>', 'time until --heal', '0')
  .option('--rounds <n>', 'how often', '10')
  .option('--wait <seconds>', 'for a command to end, and for all cosigners to be ready again', '300')
  .option('--go-on', 'also after a missed block', false)
  .option(
    '--scenario <name>',
    'chooses the victim of a lasting fault, which your --strike makes: one round of 60 s, with 2 misses allowed at its onset',
  )
  .option('--control <address>', 'another validator; a block that it misses too is counted apart')
  .option('--list', 'prints the scenarios')
  .on('option:list', () => {
    for (const { name, event } of LASTING_SCENARIOS) process.stdout.write(`${name.padEnd(25)} ${event}\n`);
    process.exit(0);
  });

program.parse();
const options = program.opts<{
  cosigner: string[];
  rpc: string;
  validator: string;
  strike: string;
  heal?: string;
  whom: string;
  for: string;
  rounds: string;
  wait: string;
  goOn: boolean;
  scenario?: string;
  control?: string;
}>();
const isGiven = (name: string): boolean => program.getOptionValueSource(name) === 'cli';
const lasting = LASTING_SCENARIOS.find(({ name }) => name === options.scenario);
const problem = problemOf();
if (problem === undefined) {
  const code = await main().catch(failed);
  // An interrupted round may still wait for something.
  process.stdout.write('', () => process.exit(code));
} else {
  process.stderr.write(`${problem}\n`);
  process.exitCode = 2;
}

function problemOf(): string | undefined {
  const wrong = options.cosigner.find((each) => !/^[A-Za-z0-9._-]+=https?:\/\/./.test(each));
  if (wrong !== undefined) return `--cosigner: expected NAME=http://HOST:PORT, found ${wrong}`;
  if (!/^https?:\/\/./.test(options.rpc)) return `--rpc: expected http://HOST:PORT, found ${options.rpc}`;
  for (const name of ['validator', 'control'] as const)
    if (options[name] !== undefined && !/^[0-9a-fA-F]{40}$/.test(options[name]))
      return `--${name}: expected 40 hexadecimal digits, found ${options[name]}`;
  if (options.control?.toUpperCase() === options.validator.toUpperCase())
    return '--control must be another validator than --validator';
  if (options.scenario !== undefined) {
    if (lasting === undefined) return `--scenario: expected a name from --list, found ${options.scenario}`;
    if (isGiven('whom')) return '--scenario says whom it strikes: leave --whom out';
    if (options.heal === undefined) return '--scenario needs --heal, because its fault does not end by itself';
  }
  if (!WHOM.some((whom) => whom === options.whom)) return `--whom: expected ${WHOM.join(', ')}, found ${options.whom}`;
  for (const name of ['for', 'rounds', 'wait'] as const)
    if (!/^[0-9]{1,6}$/.test(options[name])) return `--${name}: expected a whole number, found ${options[name]}`;
  for (const name of ['rounds', 'wait'] as const)
    if (Number(options[name]) === 0) return `--${name}: expected at least 1, found 0`;
  if (options.cosigner.length === 0) return '--cosigner: expected one for each cosigner, found none';
  return undefined;
}

/** @returns the exit code */
async function main(): Promise<number> {
  const target = new Elsewhere({
    cosigners: new Map(
      options.cosigner.map((each) => [each.slice(0, each.indexOf('=')), each.slice(each.indexOf('=') + 1)]),
    ),
    strike: options.strike,
    heal: options.heal,
    waitMsMax: Number(options.wait) * 1000,
    tell: (line) => process.stdout.write(`${new Date().toISOString()} ${line}\n`),
  });
  const chain = new Chain(options.rpc, options.validator, options.control);
  await target.check(options.validator);
  await chain.latest();
  const witness = new ChainWitness({ chain, countsNil: lasting !== undefined, nowMs: () => performance.now(), sleep });
  const run: Run = { scenario: scenarioOf(), gapsMs: [], costs: [] };
  const ran = await Promise.race([runRounds(target, witness, run), interrupted()]).then(() => 0, failed);
  const healed = await target.close().then(
    () => 0,
    (error: unknown) =>
      failed(error, `. --heal has failed, so THE FAULT IS NOT UNDONE: see to ${target.struck.join(', ')} now`),
  );
  if (options.heal === undefined && target.struck.length > 0)
    process.stderr.write(`There is no --heal, so THE FAULT MAY STILL BE ON: see to ${target.struck.join(', ')} now\n`);
  // A round that has ended early has blocks too. The node may be gone, so this does not wait long.
  if (ran !== 0) await Promise.race([witness.begin().catch(failed), sleep(LAST_LOOK_MS)]);
  return Math.max(ran, healed, report(target, witness, run));
}

/** The rounds so far. An interrupted run has them too. */
interface Run {
  readonly scenario: Scenario;
  readonly gapsMs: number[];
  readonly costs: Cost[];
}

function scenarioOf(): Scenario {
  const forMs = Number(options.for) * 1000;
  if (lasting !== undefined) return isGiven('for') ? { ...lasting, forMs } : lasting;
  const whom = WHOM.find((each) => each === options.whom) ?? 'leader';
  return { name: 'command', event: options.strike, fault: 'command', whom, forMs };
}

async function runRounds(target: Elsewhere, witness: ChainWitness, run: Run): Promise<void> {
  await runScenario(run.scenario, {
    target,
    witness,
    rounds: lasting === undefined || isGiven('rounds') ? Number(options.rounds) : 1,
    random: Math.random,
    sleep,
    mayStrike: (problems) => options.goOn || !hasMissedTooMany({ ...run, ...problems }),
    told: (round, gapMs, { missed }, cost) => {
      run.gapsMs.push(gapMs);
      process.stdout.write(
        `round ${round}: longest time between two votes ${gapMs} ms, ${missed.length} missed so far\n`,
      );
      if (cost === undefined) return;
      run.costs.push(cost);
      process.stdout.write(
        `  of ${cost.blocks} blocks, ${cost.atOnset.length} missed at the onset, ${cost.later.length} after it, ${cost.onHealing.length} on healing\n`,
      );
    },
  });
}

/** The handlers stay, so that a second signal does not end the process before it has healed. */
function interrupted(): Promise<never> {
  return new Promise((_resolve, reject) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
      process.on(signal, () => reject(new Error(`ended by ${signal}`)));
    for (const stream of [process.stdout, process.stderr]) stream.on('error', reject);
  });
}

/** @returns the exit code */
function failed(error: unknown, advice = ''): number {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}${advice}\n`);
  return 1;
}

/** @returns the exit code */
function report({ noticed }: Elsewhere, witness: ChainWitness, run: Run): number {
  const outcome: Outcome = { ...run, ...witness.problems(), blocks: witness.blocks() };
  const { gapsMs, missed, doubled } = outcome;
  const verdict = verdictOf(outcome);
  const findings = verdict === 'passed' ? [] : [...missed.map((height) => `missed: ${height}`), ...doubled];
  if (verdict === 'skipped')
    findings.push(
      'SKIPPED: the control has missed too many blocks. Is --control an active validator? Is its machine overloaded?',
    );
  if (verdict === 'passed' && gapsMs.length === 0) findings.push('no round was completed');
  if (gapsMs.length > 0 && noticed === 0)
    findings.push(
      'no cosigner was ever away or sick, and there was no election: does --strike hit anything? Is --for long enough?',
    );
  const lines = [
    ...findings.map((each) => `!! ${each}`),
    `${gapsMs.length} rounds; the cluster showed ${noticed} strikes`,
    `${witness.heights} heights: ${missed.length} missed, ${doubled.length} doubled, ${witness.laterRounds} not decided at the first try`,
  ];
  const ofControl = witness.blocks().filter((each) => each.hasControlMissed);
  if (options.control !== undefined)
    lines.push(
      `the control missed ${ofControl.length}, and the validator ${ofControl.filter((each) => !each.isSigned).length} of those too`,
    );
  if (gapsMs.length > 0)
    lines.push(`longest time between two votes: p50 ${percentile(gapsMs, 0.5)} ms, max ${percentile(gapsMs, 1)} ms`);
  process.stdout.write(`${lines.join('\n')}\n`);
  return findings.length === 0 ? 0 : 1;
}
