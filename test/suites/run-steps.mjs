// Runs suites one after the other, and counts them. One that prints `!! SKIPPED` fails, unless the caller has named it.

import { spawn, spawnSync } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { OVERLOADED } from '../support/excuse.mjs';

const TAIL_LINES = 60;
/** The exit code of `timeout` for a command that it has ended. */
const TIMED_OUT = 124;
/** A harness has this long to take down what it has set up, such as mounts and namespaces. */
const CLEAN_UP_SECONDS = 120;

/** @returns {{ name: string, seconds: number, command: string }[]} the form of each suite that these flags choose */
export function stepsOf(suites, { all = false, release = false, only = [], tiersHaveChanged = false }) {
  const formOf = ({ name, when, both, short = both, long = both }) => {
    const isLong = release || (when === 'tiers' && tiersHaveChanged);
    if (when === 'first') return both;
    if (only.length > 0 && !only.includes(name)) return undefined;
    if (only.length > 0) return isLong ? (long ?? short) : (short ?? long);
    if (isLong) return long;
    return all || when === 'always' ? short : undefined;
  };
  return suites.flatMap((suite) => {
    const form = formOf(suite);
    return form === undefined ? [] : { name: suite.name, seconds: form[0], command: form[1] };
  });
}

/**
 * @param {object} options
 * @param {string[]} options.maySkip - suites that may leave out what this machine cannot run
 * @param {boolean} options.release - otherwise any suite may leave votes unjudged that were late on an overloaded machine
 * @param {(text: string) => void} options.write
 * @param {AbortSignal} options.signal - ends the running suite. It fails, and so does each one after it
 */
export async function runSteps(steps, { maySkip, release, write, signal }) {
  const again = (open) =>
    [
      '.ci/run',
      ...(release ? ['--release'] : []),
      ...maySkip.map((name) => `--may-skip ${name}`),
      ...open.map(({ name }) => `--only ${name}`),
    ].join(' ');
  const results = [];
  for (const step of steps) {
    if (signal.aborted) break;
    write(`\n== ${step.name}\n`);
    const isAllowed = (skip) => maySkip.includes(step.name) || (!release && skip.endsWith(OVERLOADED));
    results.push(await runStep(step, { isAllowed, write, signal }));
    write(`-- ${summaryOf(results.at(-1))}\n`);
  }
  const having = (verdict) => results.filter((each) => each.verdict === verdict);
  const [passed, failed, skipped] = ['passed', 'FAILED', 'skipped'].map(having);
  const open = [...failed, ...steps.slice(results.length)];
  const lastPage = [
    ...results.flatMap(({ name, skips }) => skips.map((line) => `${name}: ${line}`)),
    ...failed.flatMap(({ name, hasOnlySkipped, tail }) =>
      hasOnlySkipped
        ? ['', `!! FAILED ${name}, because it has skipped something. To leave that out, give --may-skip ${name}`]
        : ['', `!! FAILED ${name}, the end of its output:`, ...tail],
    ),
    '',
    ...results.map(summaryOf),
    '',
    ...(open.length > 0 ? [`To run what has not passed: ${again(open)}`] : []),
    `${results.reduce((sum, { seconds }) => sum + seconds, 0)} s in all`,
    `${passed.length} passed, ${open.length} failed${skipped.length > 0 ? `, ${skipped.length} skipped` : ''}`,
  ];
  write(`${lastPage.join('\n')}\n`);
  return { results, isGreen: open.length === 0 };
}

async function runStep({ name, seconds, command }, { isAllowed, write, signal }) {
  const startMs = performance.now();
  // `timeout` ends the processes that the check has started, too.
  const args = [`--kill-after=${CLEAN_UP_SECONDS}`, `${seconds}`, 'bash', '-c', `exec 2>&1; ${command}`];
  const child = spawn('timeout', args, { stdio: ['ignore', 'pipe', 'inherit'] });
  // For that it makes a process group, which the terminal's Ctrl-C does not reach.
  using _listener = addAbortListener(signal, () => child.kill());
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text) => {
    output += text;
    write(text);
  });
  const read = once(child.stdout, 'close');
  const [status] = await once(child, 'exit');
  // The shell ends before a harness has cleaned up. But nothing may stay, and disturb the next suite.
  await Promise.race([read, sleep(CLEAN_UP_SECONDS * 1000, undefined, { ref: false })]);
  spawnSync('bash', ['-c', `kill -KILL -- -${child.pid}`]);
  child.stdout.destroy();
  if (status === TIMED_OUT) output += `It has exceeded its limit of ${seconds} s.\n`;
  // With CI set, vitest begins what a test prints with colour codes, which would hide a skip.
  const lines = stripVTControlCharacters(output).split('\n');
  const skips = lines.filter((line) => line.startsWith('!! SKIPPED'));
  const hasFailed = status !== 0 || signal.aborted || !skips.every(isAllowed);
  const verdict = hasFailed ? 'FAILED' : skips.length > 0 ? 'skipped' : 'passed';
  return {
    name,
    verdict,
    hasOnlySkipped: status === 0 && !signal.aborted,
    skips,
    tail: lines.slice(-TAIL_LINES),
    seconds: Math.round((performance.now() - startMs) / 1000),
  };
}

function summaryOf({ name, verdict, seconds }) {
  return `${name}: ${verdict} in ${seconds}s`;
}
