/** The `quorumsign` command of one cosigner, run as the user of its home. Every answer is checked. */

import type { PartRequest } from '@quorumsign/home/apply';
import { z } from 'zod';
import { type CosignerEntry, serviceOf } from '../file/schema.js';
import { type Machine, NO_ANSWER, type Outcome, type RunOptions } from './machine.js';
import { SCRIPTS } from './scripts.js';
import { PROGRAM, SERVICE, SERVICE_HOME } from './service.js';
import { inShell, withoutGreeting } from './shell.js';

/** Above the longest wait of a command for its cosigner. */
const COMMAND_MS_MAX = 90_000;
const REASON_CHARACTERS_MAX = 1500;
const OTHER_HOST_KEY =
  'Its ssh host key has CHANGED, so this may be another machine. If you have reinstalled it, compare the fingerprint at its console, remove the old key with ssh-keygen -R, and log in once by hand';

export class MachineError extends Error {
  override readonly name = 'MachineError';
  readonly isAway: boolean;
  readonly reason: string;

  constructor(machine: string, { code, stderr, stdout }: Outcome) {
    // One line, so that a machine cannot print what looks like a step of the plan.
    const said = `${stdout} ${stderr}`
      .slice(-REASON_CHARACTERS_MAX)
      .replace(/\s+/g, ' ')
      .replace(/\p{C}/gu, '?')
      .trim();
    // No later run catches such a machine up.
    const hasOtherKey = code === NO_ANSWER && /IDENTIFICATION HAS CHANGED.*Host key verification failed/s.test(stderr);
    const reason = hasOtherKey ? OTHER_HOST_KEY : said.replace(/^quorumsign: /, '') || `exit code ${code}`;
    super(`${machine}: ${reason}`);
    this.reason = reason;
    this.isAway = code === NO_ANSWER && !hasOtherKey;
  }
}

export class Host {
  readonly entry: CosignerEntry;
  readonly name: string;
  readonly home: string;
  /** The wanted release answers as soon as it is unpacked, because an older one has no `cluster part`. */
  program: string;
  readonly #machine: Machine;

  constructor(entry: CosignerEntry, machine: Machine) {
    this.entry = entry;
    this.name = entry.name;
    this.home = entry.home ?? SERVICE_HOME;
    this.program = serviceOf(entry) === 'systemd' ? PROGRAM : 'quorumsign';
    this.#machine = machine;
  }

  command(args: readonly string[]): string[] {
    const user = serviceOf(this.entry) === 'systemd' ? ['runuser', '-u', SERVICE, '--'] : [];
    return this.behindLogin([...user, this.program, `--home=${this.home}`, ...args]);
  }

  /** For a program whose output is read. A pod has no login, and no shell. */
  behindLogin(argv: readonly string[]): string[] {
    return this.entry.kubectl === undefined ? inShell('run', 'exec "$@"', argv) : [...argv];
  }

  async run(argv: readonly string[], options: Partial<RunOptions> = {}): Promise<Outcome> {
    const outcome = await this.#machine.run(argv, { timeoutMs: COMMAND_MS_MAX, ...options });
    return { ...outcome, stdout: withoutGreeting(outcome.stdout) };
  }

  /** @returns the output. @throws MachineError */
  async must(argv: readonly string[], options?: Partial<RunOptions>): Promise<string> {
    const outcome = await this.run(argv, options);
    if (outcome.code === 0) return outcome.stdout;
    // Half an answer in JSON says nothing to a reader, and may have settings with a password.
    throw new MachineError(this.name, outcome.stdout.startsWith('{') ? { ...outcome, stdout: '' } : outcome);
  }

  /** @throws MachineError */
  script(name: keyof typeof SCRIPTS, args: readonly string[], options?: Partial<RunOptions>): Promise<string> {
    return this.must(inShell(name, SCRIPTS[name], args), options);
  }

  /** @throws MachineError */
  async ask<T>(schema: z.ZodType<T>, args: readonly string[], stdin?: string, signal?: AbortSignal): Promise<T> {
    return this.parse(schema, await this.must(this.command(['--output=json', ...args]), { stdin, signal }));
  }

  /** @throws MachineError */
  part<T>(schema: z.ZodType<T>, request: PartRequest, signal?: AbortSignal): Promise<T> {
    return this.ask(schema, ['cluster', 'part', '/dev/stdin'], JSON.stringify(request), signal);
  }

  /** @throws MachineError */
  async change(request: PartRequest): Promise<void> {
    await this.part(z.object({}), request);
  }

  /** @throws MachineError */
  parse<T>(schema: z.ZodType<T>, text: string): T {
    try {
      return schema.parse(JSON.parse(text));
    } catch {
      const stderr = 'Its answer cannot be read. Check that it runs this release';
      throw new MachineError(this.name, { code: 1, stdout: '', stderr });
    }
  }
}
