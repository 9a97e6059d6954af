/** The `quorumsign` command of one cosigner, run as the user of its home. Every answer is checked. */

import type { PartRequest } from '@quorumsign/home/apply';
import { z } from 'zod';
import { type CosignerEntry, serviceOf } from '../file/schema.js';
import { type Machine, NO_ANSWER, type Outcome, type RunOptions } from './machine.js';
import { PROGRAM, SCRIPTS, SERVICE, SERVICE_HOME } from './scripts.js';

/** Above the longest wait of a command for its cosigner. */
const COMMAND_MS_MAX = 90_000;
const REASON_CHARACTERS_MAX = 1500;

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
    const reason = said.replace(/^quorumsign: /, '') || `exit code ${code}`;
    super(`${machine}: ${reason}`);
    this.reason = reason;
    this.isAway = code === NO_ANSWER;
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
    return [...user, this.program, `--home=${this.home}`, ...args];
  }

  run(argv: readonly string[], options: Partial<RunOptions> = {}): Promise<Outcome> {
    return this.#machine.run(argv, { timeoutMs: COMMAND_MS_MAX, ...options });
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
    return this.must(['sh', '-ec', SCRIPTS[name], name, ...args], options);
  }

  /** @throws MachineError */
  async ask<T>(schema: z.ZodType<T>, args: readonly string[], stdin?: string): Promise<T> {
    return this.parse(schema, await this.must(this.command(['--output=json', ...args]), { stdin }));
  }

  /** @throws MachineError */
  part<T>(schema: z.ZodType<T>, request: PartRequest): Promise<T> {
    return this.ask(schema, ['cluster', 'part', '/dev/stdin'], JSON.stringify(request));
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
      const stderr = 'Its answer cannot be read. Check that its login prints nothing, and that it runs this release';
      throw new MachineError(this.name, { code: 1, stdout: '', stderr });
    }
  }
}
