// The operator: one directory, one terminal. Everything that a row does through it is counted.

import { equal } from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { program } from '../support/cluster.mjs';

const COMMAND_MS_MAX = 10 * 60_000;

/** Starts a command in a process group of its own, as a shell does. `printed` grows while it runs. */
export function launch(command, args, options) {
  const child = spawn(command, args, { ...options, detached: true, timeout: COMMAND_MS_MAX, killSignal: 'SIGKILL' });
  child.stdin.end();
  const printed = { stdout: '', all: '' };
  for (const name of ['stdout', 'stderr'])
    child[name].on('data', (text) => {
      printed.all += text;
      if (name === 'stdout') printed.stdout += text;
    });
  return { child, printed, ended: once(child, 'close').then(([code, signal]) => ({ code, signal, ...printed })) };
}

export class Operator {
  commands = 0;
  edits = 0;
  /** What the newest command has printed so far. */
  screen = { all: '' };
  program = program;
  /** Runs each command that the job needs. */
  around = (command) => command();

  constructor(desk) {
    this.desk = desk;
    mkdirSync(desk);
    writeFileSync(`${desk}.pass`, 'the offline passphrase\n', { mode: 0o600 });
  }

  start(args) {
    // Release 0.3.0 seals nothing, and has no such flag.
    const passphrase = this.program === program ? ['--offline-passphrase-file', `${this.desk}.pass`] : [];
    // What follows `--` is no flag.
    const end = args.includes('--') ? args.indexOf('--') : args.length;
    const started = launch(this.program, args.toSpliced(end, 0, ...passphrase), { cwd: this.desk });
    this.screen = started.printed;
    return started;
  }

  /** @param killAt - the command is killed when it has printed this */
  run(args, killAt = undefined) {
    const { child, printed, ended } = this.start(args);
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', () => killAt?.test(printed.all) && child.kill('SIGKILL'));
    return ended;
  }

  /** A command that the job needs. */
  async types(...args) {
    this.commands++;
    return await this.around(() => this.looks(...args));
  }

  /** A command that only the test needs. */
  async looks(...args) {
    const { code, stdout, all } = await this.run(args);
    const isData = code === 0 && args.includes('json');
    console.log(
      `$ quorumsign ${args.join(' ')}\n${isData ? all.replace(stdout, '') : all}`.replace(/^(?=.)/gm, '    '),
    );
    equal(code, 0, `the exit code of ${args.join(' ')}`);
    return isData ? JSON.parse(stdout) : all;
  }

  apply(...flags) {
    return this.types('cluster', 'apply', '--yes', ...flags);
  }

  status() {
    return this.looks('status', '-f', 'cluster.yaml', '-o', 'json');
  }

  edit(change) {
    this.edits++;
    const path = join(this.desk, 'cluster.yaml');
    const file = parse(readFileSync(path, 'utf8'));
    change(file);
    writeFileSync(path, stringify(file));
  }
}
