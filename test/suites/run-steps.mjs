// Runs checks one after the other, and counts them. A check that prints `!! SKIPPED` has not passed.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { stripVTControlCharacters } from 'node:util';

const TAIL_LINES = 60;

/** @returns whether none has failed */
export async function runSteps(steps, { maySkip, write }) {
  const results = [];
  for (const step of steps) {
    write(`\n== ${step.name}\n`);
    results.push(await runStep(step, { maySkip, write }));
    write(`-- ${summaryOf(results.at(-1))}\n`);
  }
  const having = (verdict) => results.filter((each) => each.verdict === verdict);
  const [passed, failed, skipped] = ['passed', 'FAILED', 'skipped'].map(having);
  const lastPage = [
    ...results.flatMap(({ name, skips }) => skips.map((line) => `${name}: ${line}`)),
    ...failed.flatMap(({ name, tail }) => ['', `!! FAILED ${name}, the end of its output:`, ...tail]),
    '',
    ...results.map(summaryOf),
    '',
    `${skipped.length} skipped, wholly or in part; ${results.reduce((sum, { seconds }) => sum + seconds, 0)} s in all`,
    `${passed.length} passed, ${failed.length} failed`,
  ];
  write(`${lastPage.join('\n')}\n`);
  return failed.length === 0;
}

async function runStep({ name, seconds, command }, { maySkip, write }) {
  const startMs = performance.now();
  // `timeout` ends the processes that the check has started, too.
  const child = spawn('timeout', ['--kill-after=10', `${seconds}`, 'bash', '-c', `exec 2>&1; ${command}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text) => {
    output += text;
    write(text);
  });
  const [status] = await once(child, 'close');
  // With CI set, vitest begins what a test prints with colour codes, which would hide a skip.
  const lines = stripVTControlCharacters(output).split('\n');
  const skips = lines.filter((line) => line.startsWith('!! SKIPPED'));
  const hasFailed = status !== 0 || (skips.length > 0 && !maySkip);
  const verdict = hasFailed ? 'FAILED' : skips.length > 0 ? 'skipped' : 'passed';
  return {
    name,
    verdict,
    skips,
    tail: lines.slice(-TAIL_LINES),
    seconds: Math.round((performance.now() - startMs) / 1000),
  };
}

function summaryOf({ name, verdict, seconds }) {
  return `${name}: ${verdict} in ${seconds}s`;
}
