// Runs programs as a user who has set nothing for them.

import { ok } from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

/** Below the limit of a suite, so that a hang has a name. */
const RUN_MS_MAX = 400_000;
/** What `npm run` and CI set, and a user's shell does not have. */
const OURS = /^(TURBO_|DO_NOT_TRACK$|CI$|INIT_CWD$|npm_(?!config_)|npm_config_local_prefix$)/;

class HangError extends Error {}

/** @typedef {{ cwd?: string, env?: Record<string, string>, limitMs?: number }} Where */

/** @param {string[]} command @param {Where} where */
export async function execute([program, ...args], { cwd, env, limitMs = RUN_MS_MAX } = {}) {
  const own = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OURS.test(name)));
  // `npm run` puts the checkout's commands first.
  const path = own.PATH.split(':').filter((each) => !each.endsWith('/node_modules/.bin'));
  const child = spawn(program, args, {
    cwd,
    env: { ...own, PATH: path.join(':'), ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const ended = Promise.all([once(child, 'close'), text(child.stdout), text(child.stderr)]);
  const result = await Promise.race([ended, sleep(limitMs, undefined, { ref: false })]);
  if (result === undefined) {
    const left = endTree(child.pid).join('\n');
    child.kill('SIGKILL');
    // An orphan of the program may still hold the pipes.
    for (const pipe of [child.stdout, child.stderr]) pipe.destroy();
    throw new HangError(`${[program, ...args].join(' ')} has not ended within ${limitMs} ms\n${left}`);
  }
  const [[status], stdout, stderr] = result;
  return { status, stdout, stderr };
}

/**
 * Ends a child of this process and all below it.
 *
 * @param {number} pid
 * @returns {string[]} their age, CPU time and wait, which tell a deadlock from a slow registry
 */
function endTree(pid) {
  const { stdout } = spawnSync('ps', ['-eo', 'pid,ppid,etime,time,wchan:20,args'], { encoding: 'utf8' });
  const [heading, ...lines] = (stdout ?? '').split('\n');
  const rows = lines.map((line) => ({ line, ids: line.trim().split(/\s+/, 2).map(Number) }));
  const tree = new Set(rows.filter(({ ids }) => ids[0] === pid && ids[1] === process.pid));
  for (const parent of tree) for (const row of rows) if (row.ids[1] === parent.ids[0]) tree.add(row);
  spawnSync('kill', ['-KILL', ...[...tree].map(({ ids }) => `${ids[0]}`)]);
  return [heading, ...[...tree].map(({ line }) => line.slice(0, 200))];
}

/** The same, for a program that must succeed. @returns its output, trimmed */
export async function must(command, where) {
  const { status, stdout, stderr } = await execute(command, where);
  ok(status === 0, `${command.join(' ')} ended with ${status}: ${stdout}${stderr}`);
  return stdout.trim();
}

/** The same, for a tool that is not under test. It gets a second try if it hangs. */
export function mustTool(command, where) {
  return must(command, where).catch((error) => {
    if (!(error instanceof HangError)) throw error;
    console.log(`!! ${error.message}, and is run again`);
    return must(command, where);
  });
}

/** The program must end with this code and these words. @param {RegExp} words */
export async function assertSays(command, code, words, where = undefined) {
  const { status, stdout, stderr } = await execute(command, where);
  const said = `${stdout}${stderr}`;
  ok(
    status === code && words.test(said),
    `${command.join(' ')}: expected ${code} and ${words}, found ${status}: ${said}`,
  );
}
