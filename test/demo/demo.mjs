// Installs, builds, and runs `quorumsign demo` with the flags that it gets, such as `--plain`.
// `--no-build`: uses the build that is there.

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { excuseWhenPrinted } from '../support/excuse.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const flags = process.argv.slice(2);

try {
  install();
  await becomeTheCommand();
} catch (error) {
  // An expected problem is shown as a message only. A bug in this program (a TypeError and the
  // like) also needs its stack.
  if (!(error instanceof Error) || !['Error', 'Problem'].includes(error.name)) throw error;
  console.log(`\n* the demo ends here: ${error.message}`);
  process.exitCode = 1;
}

/** In this process, so that no signal and no exit code has to be passed on. */
async function becomeTheCommand() {
  excuseWhenPrinted(process.stdout);
  process.argv.splice(2, flags.length, 'demo', ...flags.filter((flag) => flag !== '--no-build'));
  await import('../../packages/cli/dist/linked/bin.cjs');
}

function install() {
  const steps = [['node', join(root, 'test/support/install.mjs')]];
  if (!existsSync(join(root, 'packages/cli/dist/bin.js')) || !flags.includes('--no-build'))
    steps.push(['npm', 'run', 'build', '--silent']);
  for (const [command, ...args] of steps) {
    const { status } = spawnSync(command, args, { cwd: root, stdio: 'inherit' });
    if (status !== 0) throw new Error(`${command} ${args.join(' ')} failed`);
  }
}
