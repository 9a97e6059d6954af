// Makes cosigners sick beside a real chain: `npm run chaos:sick`. This file runs each row in namespaces of
// its own, and collects the results. README.md describes the set-up.
//
//   --signer NAME      whose cosigners are sick
//   --cluster T-of-N   2-of-3, with one sick cosigner; or 3-of-5, with two
//   --seconds N        that a fault lasts
//   --strikes N        other rows: N power cuts, and with --relay N ends of the relay
//   --relay            the cosigners reach the node through a relay
//   --sentries N       nodes of the validator; 2 needs --strikes
//   --block-ms N       400 needs --strikes
//   --jobs N           rows at a time
//   --release COMMIT   runs this release of Quorumsign, and not the checkout's build
//   --report FILE      gets the table, as Markdown
//   --keep             keeps the logs of the rows that pass too

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { install } from '../../support/chain/nodes.mjs';
import { program, sleep } from '../../support/cluster.mjs';
import { run } from '../../support/programs.mjs';
import { buildRelease, RELEASES } from '../../support/releases.mjs';
import { onEnd, oneOf, refuse, skipAllIf, suite, temporaryDirectory, test, whole } from '../../support/suite.mjs';
import { NAMES } from '../machines.mjs';
import { rowsFor } from './rows.mjs';
import { count, linesOf, tableOf } from './table.mjs';

const NODE = 'CometBFT 0.38.25';
const HORCRUX = 'Horcrux 3.3.2';
const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--mount-proc'];
const DEVICES = ['/dev/fuse', '/dev/net/tun', '/dev/loop-control'];
const COMMANDS = ['cc', 'ip', 'nsenter', 'flock', 'fsfreeze', 'mkfs.ext4'];
/** The start of a row takes most of its CPU time, so two rows do not start together. */
const STAGGER_MS = 6000;
/** For a row, besides its fault. */
const ROW_MS_MAX = 420_000;
/** A shorter fault has no blocks after its onset. */
const SECONDS_MIN = 8;

const here = (file) => join(import.meta.dirname, file);
const { flags, chosen: rows } = suite({
  parts: rowsFor,
  flags: {
    signer: oneOf(['quorumsign', 'horcrux'], 'quorumsign'),
    cluster: oneOf(['2-of-3', '3-of-5'], '2-of-3'),
    seconds: whole(SECONDS_MIN, 60),
    strikes: whole(1),
    relay: false,
    sentries: oneOf([1, 2], 1),
    'block-ms': oneOf([1000, 400], 1000),
    jobs: whole(1, 1),
    release: oneOf(RELEASES),
    report: undefined,
    keep: false,
  },
});
const setUp = { hasRelay: flags.relay, sentries: flags.sentries, blockMs: flags['block-ms'] };
if (flags.release !== undefined && flags.signer !== 'quorumsign') refuse('--release is only for --signer quorumsign');
if (setUp.hasRelay && (flags.signer !== 'quorumsign' || setUp.sentries > 1))
  refuse('--relay is only for --signer quorumsign with one sentry');
if (flags.strikes === undefined && (setUp.sentries > 1 || setUp.blockMs !== 1000))
  refuse('--sentries and --block-ms need --strikes');

const { reason, ...found } = findPrograms();
await skipAllIf('sick cosigners', reason);
const tools = temporaryDirectory('sick-tools');
for (const tool of ['disk', 'router']) run(tools, 'cc', '-O1', '-o', tool, here(`${tool}.c`));
await runRows({ ...found, tools });

function findPrograms() {
  if (spawnSync('unshare', [...NAMESPACES, 'true']).status !== 0)
    return { reason: 'it needs root on Linux, for namespaces and mounts' };
  const lacking = [
    ...DEVICES.filter((device) => spawnSync('sh', ['-c', 'test -c "$0" && : <"$0"', device]).status !== 0),
    ...COMMANDS.filter((command) => spawnSync('sh', ['-c', 'command -v "$0"', command]).status !== 0),
  ];
  if (lacking.length > 0) return { reason: `it needs ${lacking.join(', ')}` };
  const node = install(NODE);
  const ours = flags.release === undefined ? { program, reason: undefined } : buildRelease(flags.release);
  const signer = flags.signer === 'horcrux' ? install(HORCRUX) : ours;
  return { node: node.program, signer: signer.program, reason: node.reason ?? signer.reason };
}

async function runRows(programs) {
  const { signer, release = '', cluster, seconds, jobs, report, strikes } = flags;
  const nodes = `${setUp.sentries === 1 ? 'one node' : 'two sentries'}${setUp.hasRelay ? ' with a relay' : ''}`;
  const faults = strikes === undefined ? `faults of ${seconds} s` : `${strikes} strikes, blocks of ${setUp.blockMs} ms`;
  const title =
    `${signer === 'horcrux' ? HORCRUX : `Quorumsign ${release}`.trim()}, ${cluster}, on ${NODE}, ${nodes}: ${faults}; ` +
    `${rows.length} rows, ${jobs} at a time on ${availableParallelism()} cores.`;
  const results = new Map();
  const table = () => tableOf(rows.flatMap((row) => results.get(row) ?? []));
  const write = () => report === undefined || writeFileSync(report, `${title}\n\n${table()}`);
  if (report === undefined) onEnd(() => console.log(`\n${table()}`));
  write();
  console.log(title);
  const waiting = rows.values();
  let nextStartMs = 0;
  const work = async () => {
    for (const row of waiting) {
      const startMs = Math.max(nextStartMs, performance.now());
      nextStartMs = startMs + STAGGER_MS;
      await sleep(Math.max(0, startMs - performance.now()));
      let result;
      await test(row.name, async () => {
        result = await runRow(row, programs);
        count(result);
      });
      // An interrupted row does not get here, so nothing tells of a failure that the signal has caused.
      console.log(linesOf(result));
      results.set(row, result);
      write();
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, rows.length) }, work));
}

async function runRow(row, programs) {
  const { signer, cluster, keep } = flags;
  const [threshold, members] = cluster.split('-of-').map(Number);
  const names = NAMES.slice(0, members);
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-sick-'));
  const order = JSON.stringify({ row, signer, names, threshold, setUp, programs, directory });
  const command = ['sh', here('first-process.sh'), directory, process.execPath, here('row.mjs'), order];
  const log = openSync(join(directory, 'row.log'), 'a');
  // No signal to this process group may reach the process that thaws. A row ends when its input does.
  const child = spawn('unshare', [...NAMESPACES, ...command], { detached: true, stdio: ['pipe', log, log] });
  closeSync(log);
  const exited = once(child, 'exit');
  let isKept = false;
  onEnd(async () => {
    if (isKept) return;
    child.stdin.destroy();
    await exited;
    rmSync(directory, { recursive: true });
  });
  const timer = setTimeout(() => child.stdin.destroy(), row.forMs + ROW_MS_MAX);
  await exited;
  clearTimeout(timer);
  const file = join(directory, 'result.json');
  const result = existsSync(file)
    ? JSON.parse(readFileSync(file, 'utf8'))
    : { verdict: 'failed', problem: 'the row has ended without a result: see row.log' };
  isKept = keep || ['failed', 'skipped'].includes(result.verdict);
  return { ...result, name: row.name, logs: isKept ? directory : undefined };
}
