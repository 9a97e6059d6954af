// A folder for certificates made by our command and by OpenSSL.

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { temporaryDirectory } from '../support/suite.mjs';

export const root = fileURLToPath(new URL('../..', import.meta.url));
const COMMAND_MS_MAX = 60_000;

export class Lab {
  constructor() {
    this.directory = temporaryDirectory('certs');
    mkdirSync(join(this.directory, 'bin'));
    // An operator types `quorumsign`. So the commands of the documents must find it in the path.
    symlinkSync(join(root, 'packages', 'cli', 'bin', 'quorumsign.js'), join(this.directory, 'bin', 'quorumsign'));
    const path = [join(this.directory, 'bin'), process.env.PATH].join(delimiter);
    this.environment = { ...process.env, PATH: path, HOME: this.directory };
  }

  path(...parts) {
    return join(this.directory, ...parts);
  }

  write(name, text) {
    writeFileSync(this.path(name), text, { mode: 0o600 });
    return this.path(name);
  }

  read(name) {
    return readFileSync(this.path(name), 'utf8');
  }

  /** Runs a program in the lab's folder. Returns its exit code and everything that it printed. */
  run(program, args, options = {}) {
    const { cwd = this.directory, input } = options;
    const done = spawnSync(program, args, {
      cwd,
      input,
      env: this.environment,
      encoding: 'utf8',
      timeout: COMMAND_MS_MAX,
    });
    if (done.error !== undefined) throw done.error;
    // This process sees no Ctrl-C while it runs one command after the other.
    if (done.signal !== null) throw new Error(`${program} was ended by ${done.signal}`);
    return { code: done.status, text: done.stdout + done.stderr, out: done.stdout };
  }

  /** Runs a program that must succeed, because the other checks need its result. */
  must(program, ...args) {
    const { code, text } = this.run(program, args);
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} ended with ${code}: ${text}`);
    return text;
  }

  openssl(...args) {
    return this.must('openssl', ...args);
  }

  quorumsign(...args) {
    return this.run('quorumsign', args);
  }
}

/** Whether a program is installed. */
export function isInstalled(program, ...args) {
  return spawnSync(program, args, { encoding: 'utf8' }).status === 0;
}
