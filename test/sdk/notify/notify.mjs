// What reaches the operator's phone, on a real Cosmos SDK chain: `node test/sdk/notify/notify.mjs`.
// `--only STEP` (repeatable) chooses among `steps.mjs`. Each chain runs in namespaces of its own, from
// which no route leads to a real service.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { buildRelease } from '../../support/releases.mjs';
import { installNode } from '../sdk-net.mjs';
import { CHAINS } from './steps.mjs';

const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--mount-proc'];
/** 0.3.0, the last release without `notify`. */
const OLD_RELEASE = 'bd15f6e1';
const here = (path) => fileURLToPath(new URL(path, import.meta.url));

const all = CHAINS.flatMap(({ steps }) => Object.keys(steps));
const { only = all } = parseArgs({ options: { only: { type: 'string', multiple: true } } }).values;
if (!only.every((name) => all.includes(name))) throw new Error(`--only takes ${all.join(', ')}`);

const isRoot = spawnSync('unshare', [...NAMESPACES, 'true']).status === 0 && existsSync('/dev/loop-control');
const [node, old] = isRoot ? [installNode(), buildRelease(OLD_RELEASE)] : [];
const reason = isRoot ? (node.reason ?? old.reason) : 'it needs root on Linux, for namespaces and a loop device';
if (reason !== undefined) {
  console.log(`!! SKIPPED notify on the Cosmos SDK: ${reason}`);
  process.exit(0);
}

for (const [chain, { steps }] of CHAINS.entries()) {
  if (!only.some((name) => name in steps)) continue;
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-notify-'));
  const order = JSON.stringify({ chain, only, node: join(node.folder, 'sdkd'), old: Object(old).program });
  const command = [
    'sh',
    here('../../chaos/sick/first-process.sh'),
    directory,
    process.execPath,
    here('chain.mjs'),
    order,
  ];
  // No signal to this process group may reach the process that thaws the disk. A chain ends when its input does.
  const child = spawn('unshare', [...NAMESPACES, ...command], {
    detached: true,
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  const [code] = await once(child, 'exit');
  if (code === 0) rmSync(directory, { recursive: true });
  else {
    console.log(`kept: ${directory}`);
    process.exitCode = 1;
  }
}
console.log(`notify on the Cosmos SDK: ${process.exitCode ? 'FAILED' : 'ok'}. No real service was reached`);
