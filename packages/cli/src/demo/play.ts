/**
 * What happens in the demo. Two sentries ask for the votes of one block after the other, over
 * SecretConnection. The leader is killed and comes back, and once the sentries ask for different
 * blocks.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { TextSink } from '../context.js';
import { type Checker, percentile } from './checker.js';
import type { LocalCluster } from './local-cluster.js';
import { isBusy } from './patience.js';
import { blockOf, MISSED_MS, type Validator } from './validator.js';

const HEIGHTS = 40n;
const PROPOSE_EVERY = 5n;
const KILL_AT = 12n;
const RESTART_AT = 20n;
const CONFLICT_AT = 28n;
/** Heights from one line to the next where no line is redrawn. */
const PLAIN_EVERY = 4;
const CLEAR_LINE = '\r\u001b[2K';

export interface Stage {
  /** Its cosigners run. */
  readonly cluster: LocalCluster;
  readonly validator: Validator;
  readonly view: View;
  readonly blockMs: number;
  readonly signal: AbortSignal;
}

export interface Played {
  /** Why the second of the two different blocks was refused; undefined if none was. */
  readonly refusal: string | undefined;
  readonly wasBusy: boolean;
}

/** @throws Problem `WAIT_FAILED`; the reason of the signal */
export async function play(stage: Stage): Promise<Played> {
  const { cluster, validator, view, blockMs, signal } = stage;
  let killed: string | undefined;
  let caughtUp: Promise<void> | undefined;
  let refusal: string | undefined;
  let wasBusy = false;
  for (let height = 1n; height <= HEIGHTS; height++) {
    const startMs = performance.now();
    if (height % PROPOSE_EVERY === 0n) await validator.propose(height);
    if (height === CONFLICT_AT) refusal = await conflict(stage, height);
    if (height === KILL_AT) killed = await killLeader(stage, height);
    else await validator.vote('prevote', height);
    await validator.vote('precommit', height);
    signal.throwIfAborted();
    if (height === RESTART_AT && killed !== undefined) {
      // Votes go on meanwhile. So the longest gap is caused by the cluster, not by this loop.
      caughtUp = restart(stage, killed);
      caughtUp.catch(() => {}); // It is awaited below.
    }
    wasBusy ||= isBusy();
    view.show(lineOf(height, await cluster.leader(), validator), height);
    await sleep(Math.max(0, blockMs - (performance.now() - startMs)), undefined, { signal });
  }
  await caughtUp;
  return { refusal, wasBusy };
}

/** Kills the leader while a prevote is under way, not between two votes. @returns its name */
async function killLeader({ cluster, validator, view }: Stage, height: bigint): Promise<string> {
  const leader = await cluster.untilLeader();
  view.say(`kill -9 of the leader, ${leader}`);
  await Promise.all([validator.vote('prevote', height), cluster.kill(leader)]);
  return leader;
}

async function restart({ cluster, view }: Stage, name: string): Promise<void> {
  view.say(`${name} is started again`);
  cluster.start(name);
  await cluster.untilReady(name);
  view.say(`${name} follows again and has caught up`);
}

/** Two sentries of a proposer make different blocks for one height. @returns the refusal */
async function conflict({ validator, view }: Stage, height: bigint): Promise<string | undefined> {
  const answers = await Promise.all(
    [0, 1].map((sentry) => validator.proposeAt(sentry, height, blockOf(`${height} of sentry ${sentry}`))),
  );
  const refusal = answers.find((answer) => answer.kind === 'refused')?.description;
  const signed = answers.filter((answer) => answer.kind === 'signed').length;
  const other = refusal === undefined ? '' : `, the other refused: ${refusal}`;
  view.say(`two sentries ask for different blocks at height ${height}: ${signed} signed${other}`);
  return refusal;
}

function lineOf(height: bigint, leader: string | undefined, { latencies, missed }: Validator): string {
  const recent = latencies.slice(-10);
  const ms = (value = Number.NaN) => `${value.toFixed(1).padStart(6)} ms`;
  const times = `last ${ms(recent.at(-1))}  median ${ms(percentile(recent, 0.5))}`;
  return `height ${String(height).padStart(3)}  leader ${(leader ?? 'nobody').padEnd(6)}  ${times}  missed ${missed.length}`;
}

/** What the demo shows while it runs: events, and a line about the current height. */
export interface View {
  say(text: string): void;
  show(line: string, height: bigint | number): void;
}

/** @param isLive - whether the line about the height is redrawn in its place */
export function createView(sink: Pick<TextSink, 'write'>, isLive: boolean): View {
  return {
    say: (text) => sink.write(`${isLive ? CLEAR_LINE : ''}* ${text}\n`),
    show: (line, height) => {
      if (isLive) sink.write(`${CLEAR_LINE}${line}`);
      else if (Number(height) % PLAIN_EVERY === 0) sink.write(`${line}\n`);
    },
  };
}

export interface Summary {
  readonly json: {
    readonly ok: boolean;
    readonly asked: number;
    readonly signatures: number;
    readonly doubleSigns: number;
    readonly problems: readonly string[];
  };
  readonly text: string;
}

/** The end of the demo: its figures, and whether all went well. */
export function summaryOf(
  { latencies, missed, delayed, refused, asked, longestGapMs }: Validator,
  { signatures, doubled }: Checker,
  { refusal, wasBusy }: Played,
): Summary {
  const rows = {
    'votes and proposals asked': asked,
    [`missed (no sentry had it after ${MISSED_MS / 1000} s)`]: missed.length,
    ...(delayed.length === 0 ? {} : { 'signed late: the machine was busy': delayed.length }),
    'latency p50 / p99': `${percentile(latencies, 0.5).toFixed(1)} / ${percentile(latencies, 0.99).toFixed(1)} ms`,
    'longest gap between two signatures': `${longestGapMs.toFixed(0)} ms`,
    'signatures seen by the checker': signatures,
    'double signs': doubled.length,
  };
  const late = delayed.length === 0 ? '' : `, and these votes were late for it: ${delayed.join('; ')}`;
  const problems = [
    ...missed,
    ...doubled.map((each) => `double sign at ${each}`),
    ...refused.map((each) => `wrongly refused: ${each}`),
    ...(refusal === undefined ? ['neither of the two different blocks was refused'] : []),
  ];
  const lines = [
    '',
    ...Object.entries(rows).map(([name, value]) => `${name.padEnd(38)} ${value}`),
    ...(wasBusy ? ['', `This machine was overloaded. The times above are longer than the cluster needs${late}.`] : []),
    ...problems.map((each) => `!! ${each}`),
  ];
  const json = { ok: problems.length === 0, asked, signatures, doubleSigns: doubled.length, problems };
  return { json, text: lines.join('\n') };
}
