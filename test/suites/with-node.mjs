// Runs a command with the oldest supported Node or the pinned one first in the PATH. Without a
// command, it prints the path of that Node.

import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { pinnedNode } from '../../deploy/release/node.mjs';
import { PLATFORM } from '../../deploy/release/system.mjs';
import { fromConda, installOnce } from '../support/programs.mjs';

/** The oldest build of Node 26 that conda-forge has. */
const OLDEST = '26.1';
const [which, program, ...args] = process.argv.slice(2);
try {
  if (which !== 'oldest' && which !== 'pinned') throw new Error('Usage: with-node.mjs oldest|pinned [COMMAND...]');
  const node = which === 'oldest' ? oldestNode() : pinnedNode(PLATFORM).program;
  if (program === undefined) console.log(node);
  else {
    const env = { ...process.env, PATH: `${dirname(node)}${delimiter}${process.env.PATH}` };
    console.error(`With Node ${spawnSync('node', ['--version'], { env, encoding: 'utf8' }).stdout.trim()}`);
    // In place of this process, so that a signal reaches the command.
    process.execve('/usr/bin/env', ['env', program, ...args], env);
  }
} catch (error) {
  console.error(`!! ${error.message}`);
  process.exitCode = 2;
}

/** @returns {string} */
function oldestNode() {
  const { folder, reason } = installOnce(`nodejs-${OLDEST}`, (made) => {
    fromConda(made, `nodejs=${OLDEST}`);
    // Its `bin` also has an npm and an openssl, which must not hide those of the machine.
    mkdirSync(join(made, 'alone'));
    symlinkSync('../bin/node', join(made, 'alone', 'node'));
  });
  if (folder !== undefined) return join(folder, 'alone', 'node');
  console.error(`!! SKIPPED Node ${OLDEST} needs micromamba and conda-forge: ${reason}`);
  process.exit(program === undefined ? 2 : 0);
}
