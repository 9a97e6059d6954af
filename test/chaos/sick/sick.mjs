// Makes cosigners sick beside a real chain: `npm run chaos:sick`. This file runs each row in namespaces of
// its own, and collects the results. README.md describes the set-up.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { install } from '../../support/chain/nodes.mjs';
import { program, sleep } from '../../support/cluster.mjs';
import { run } from '../../support/programs.mjs';
import { buildRelease } from '../../support/releases.mjs';
import { readOptions, USAGE } from './rows.mjs';
import { linesOf, tableOf, totalsOf } from './table.mjs';

const NODE = 'CometBFT 0.38.25';
const HORCRUX = 'Horcrux 3.3.2';
const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--mount-proc'];
const DEVICES = ['/dev/fuse', '/dev/net/tun', '/dev/loop-control'];
const COMMANDS = ['cc', 'ip', 'nsenter', 'flock', 'fsfreeze', 'mkfs.ext4'];
/** The start of a row takes most of its CPU time, so two rows do not start together. */
const STAGGER_MS = 6000;
/** For a row, besides its fault. */
const ROW_MS_MAX = 420_000;

const here = (file) => join(import.meta.dirname, file);
let isInterrupted = false;
const interrupted = new Promise((resolve) => {
  // The handlers stay, so that a second signal does not end the run before it has cleaned up.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, resolve);
  process.stdout.on('error', resolve);
}).then(() => {
  isInterrupted = true;
});

let options;
try {
  options = readOptions(process.argv.slice(2));
} catch (error) {
  console.error(`${error.message}\nSee npm run chaos:sick -- --help`);
  process.exit(2);
}
if (options.help) console.log(USAGE);
else if (options.list) for (const { name, event } of options.rows) console.log(`${name.padEnd(33)} ${event}`);
else {
  const results = await main();
  console.log(`${isInterrupted ? '\ninterrupted; ' : ''}${totalsOf(results)}`);
  process.exitCode = isInterrupted || results.some(({ verdict }) => verdict === 'failed') ? 1 : 0;
}

async function main() {
  const { reason, ...programs } = findPrograms();
  if (reason !== undefined) {
    console.log(`!! SKIPPED sick cosigners: ${reason}`);
    return options.rows.map(() => ({ verdict: 'skipped' }));
  }
  const tools = mkdtempSync(join(tmpdir(), 'quorumsign-sick-tools-'));
  try {
    for (const tool of ['disk', 'router']) run(tools, 'cc', '-O1', '-o', tool, here(`${tool}.c`));
    return await runRows({ ...programs, tools });
  } finally {
    rmSync(tools, { recursive: true });
  }
}

function findPrograms() {
  if (spawnSync('unshare', [...NAMESPACES, 'true']).status !== 0)
    return { reason: 'it needs root on Linux, for namespaces and mounts' };
  const lacking = [
    ...DEVICES.filter((device) => spawnSync('sh', ['-c', 'test -c "$0" && : <"$0"', device]).status !== 0),
    ...COMMANDS.filter((command) => spawnSync('sh', ['-c', 'command -v "$0"', command]).status !== 0),
  ];
  if (lacking.length > 0) return { reason: `it needs ${lacking.join(', ')}` };
  const node = install(NODE);
  const ours = options.release === undefined ? { program, reason: undefined } : buildRelease(options.release);
  const signer = options.signer === 'horcrux' ? install(HORCRUX) : ours;
  return { node: node.program, signer: signer.program, reason: node.reason ?? signer.reason };
}

async function runRows(programs) {
  const { rows, signer, release = '', cluster, seconds, jobs, report, strikes, setUp } = options;
  const nodes = `${setUp.sentries === 1 ? 'one node' : 'two sentries'}${setUp.hasRelay ? ' with a relay' : ''}`;
  const faults = strikes === undefined ? `faults of ${seconds} s` : `${strikes} strikes, blocks of ${setUp.blockMs} ms`;
  const title =
    `${signer === 'horcrux' ? HORCRUX : `Quorumsign ${release}`.trim()}, ${cluster}, on ${NODE}, ${nodes}: ${faults}; ` +
    `${rows.length} rows, ${jobs} at a time on ${availableParallelism()} cores.`;
  const results = new Map();
  const inOrder = () => rows.flatMap((row) => results.get(row) ?? []);
  const write = () => report === undefined || writeFileSync(report, `${title}\n\n${tableOf(inOrder())}`);
  write();
  console.log(title);
  const waiting = rows.values();
  let nextStartMs = 0;
  const work = async () => {
    for (const row of waiting) {
      const startMs = Math.max(nextStartMs, performance.now());
      nextStartMs = startMs + STAGGER_MS;
      while (!isInterrupted && performance.now() < startMs) await sleep(200);
      const result = isInterrupted ? undefined : await runRow(row, programs);
      if (result === undefined) return;
      results.set(row, result);
      console.log(linesOf(result));
      write();
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, rows.length) }, work));
  if (report === undefined) console.log(`\n${tableOf(inOrder())}`);
  return inOrder();
}

/** @returns undefined if it was interrupted */
async function runRow(row, programs) {
  const { signer, names, threshold, setUp, keep } = options;
  const startMs = performance.now();
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-sick-'));
  const order = JSON.stringify({ row, signer, names, threshold, setUp, programs, directory });
  const command = ['sh', here('first-process.sh'), directory, process.execPath, here('row.mjs'), order];
  const log = openSync(join(directory, 'row.log'), 'a');
  // No signal to this process group may reach the process that thaws. A row ends when its input does.
  const child = spawn('unshare', [...NAMESPACES, ...command], { detached: true, stdio: ['pipe', log, log] });
  closeSync(log);
  const end = () => child.stdin.destroy();
  const timer = setTimeout(end, row.forMs + ROW_MS_MAX);
  void interrupted.then(end);
  await once(child, 'exit');
  clearTimeout(timer);
  const file = join(directory, 'result.json');
  const result = existsSync(file)
    ? JSON.parse(readFileSync(file, 'utf8'))
    : { verdict: 'failed', problem: 'the row has ended without a result: see row.log' };
  const isKept = !isInterrupted && (keep || ['failed', 'skipped'].includes(result.verdict));
  if (!isKept) rmSync(directory, { recursive: true });
  const seconds = Math.round((performance.now() - startMs) / 1000);
  return isInterrupted ? undefined : { ...result, name: row.name, seconds, logs: isKept ? directory : undefined };
}
