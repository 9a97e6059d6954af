// Runs each row in namespaces of its own, and collects the results.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { install } from '../../support/chain/nodes.mjs';
import { program, sleep } from '../../support/cluster.mjs';
import { run } from '../../support/programs.mjs';
import { buildRelease } from '../../support/releases.mjs';
import { onEnd, skipAllIf, temporaryDirectory, test } from '../../support/suite.mjs';
import { NAMES } from '../machines.mjs';
import { countWithKnownFailures } from './known-failures.mjs';
import { count, linesOf } from './table.mjs';

export const NODE = 'CometBFT 0.38.25';
export const HORCRUX = 'Horcrux 3.3.2';
const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--mount-proc'];
const DEVICES = ['/dev/fuse', '/dev/net/tun', '/dev/loop-control'];
const COMMANDS = ['cc', 'ip', 'nsenter', 'flock', 'fsfreeze', 'mkfs.ext4'];
/** The start of a row takes most of its CPU time, so two rows do not start together. */
const STAGGER_MS = 6000;
/** For a row, besides its fault. */
const ROW_MS_MAX = 420_000;

const here = (file) => join(import.meta.dirname, file);

/**
 * @param {{ row: any, flags: any }[]} runs - `flags`: those of `sick.mjs`
 * @param {number} jobs - rows at a time
 * @param {(run: any, result: any) => unknown} onResult
 */
export async function runRows(runs, jobs, onResult) {
  const programs = new Map();
  for (const flags of new Set(runs.map((each) => each.flags))) {
    const { reason, ...found } = findPrograms(flags);
    await skipAllIf('sick cosigners', reason);
    programs.set(flags, found);
  }
  const tools = temporaryDirectory('sick-tools');
  for (const tool of ['disk', 'router']) run(tools, 'cc', '-std=gnu23', '-O1', '-o', tool, here(`${tool}.c`));
  const waiting = runs.values();
  let nextStartMs = 0;
  const work = async () => {
    for (const each of waiting) {
      const startMs = Math.max(nextStartMs, performance.now());
      nextStartMs = startMs + STAGGER_MS;
      await sleep(Math.max(0, startMs - performance.now()));
      let result;
      await test(each.row.name, async () => {
        result = await runRow(each, { ...programs.get(each.flags), tools });
        if (each.flags['known-failures']) countWithKnownFailures(result);
        else count(result);
      });
      // An interrupted row does not get here, so nothing tells of a failure that the signal has caused.
      console.log(linesOf(result));
      onResult(each, result);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, runs.length) }, work));
}

function findPrograms(flags) {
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

async function runRow({ row, flags }, programs) {
  const { signer, cluster, keep } = flags;
  const setUp = { hasRelay: flags.relay, sentries: flags.sentries, blockMs: flags['block-ms'] };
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
