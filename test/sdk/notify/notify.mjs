// What reaches the operator's phone, on a real Cosmos SDK chain: `node test/sdk/notify/notify.mjs`.
// `--only STEP` (repeatable) chooses among `steps.mjs`. Each chain runs in namespaces of its own, from
// which no route leads to a real service.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildRelease, OLDEST_PEER } from '../../support/releases.mjs';
import { check, skipAllIf, suite } from '../../support/suite.mjs';
import { installNode } from '../sdk-net.mjs';
import { CHAINS } from './steps.mjs';

const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--mount-proc'];
const here = (path) => fileURLToPath(new URL(path, import.meta.url));

const { chosen: only } = suite({ parts: CHAINS.flatMap(({ steps }) => Object.keys(steps)) });

const isRoot = spawnSync('unshare', [...NAMESPACES, 'true']).status === 0 && existsSync('/dev/loop-control');
const [node, old] = isRoot ? [installNode(), buildRelease(OLDEST_PEER)] : [];
const reason = isRoot ? (node.reason ?? old.reason) : 'it needs root on Linux, for namespaces and a loop device';
await skipAllIf('notify on the Cosmos SDK', reason);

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
  check(`with mock services: ${only.filter((name) => name in steps).join(', ')}`, code === 0, `kept: ${directory}`);
}
