// A reader's shell. It keeps its variables and its directory from block to block, and ends at the
// first command that fails.

import { ok } from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { untilWithin } from '../support/until.mjs';

const WAIT_MS_MAX = 90_000;
const PROMPT = '<the block has ended>\n';

export const until = untilWithin(WAIT_MS_MAX);

export class Terminal {
  #shell;
  #screen = '';

  /** @param {{ home: string, cwd?: string, path?: string }} place */
  constructor({ home, cwd = home, path = process.env.PATH }) {
    mkdirSync(home, { recursive: true });
    this.home = home;
    // In a process group of its own, so that `close` reaches what a block has left running.
    this.#shell = spawn('bash', ['-euo', 'pipefail'], { cwd, env: { HOME: home, PATH: path }, detached: true });
    this.#shell.stdout.on('data', (text) => {
      this.#screen += text;
    });
    this.#shell.stdin.write('exec 2>&1\n');
  }

  /** Does not wait for the block's end. @param {string} block */
  start(block) {
    console.log(`$ ${block}`);
    this.#screen = '';
    // Without `eval`, a failure on the left of `&&` would not end the shell.
    this.#shell.stdin.write(`eval '${block.replaceAll("'", "'\\''")}' </dev/null\nprintf '${PROMPT}'\n`);
  }

  /** @param {string} block @returns {Promise<string>} what it has printed */
  async run(block) {
    this.start(block);
    await this.shows(new RegExp(PROMPT));
    const printed = this.#screen.replace(PROMPT, '');
    process.stdout.write(printed.replace(/^(?=.)/gm, '    '));
    return printed;
  }

  /** @param {RegExp} pattern */
  async shows(pattern) {
    try {
      await until(String(pattern), () => {
        ok(this.#shell.exitCode === null, `a command has ended with ${this.#shell.exitCode}`);
        return pattern.test(this.#screen);
      });
    } catch (error) {
      throw new Error(`${error.message}:\n${this.#screen}`);
    }
  }

  close() {
    try {
      process.kill(-this.#shell.pid, 'SIGKILL');
    } catch (error) {
      if (error.code !== 'ESRCH') throw error;
    }
  }
}
