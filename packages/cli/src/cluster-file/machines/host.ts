/** The `quorumsign` command of one cosigner, run as the user of its home. Every answer is checked. */

import { Problem } from '@quorumsign/base';
import type { PartRequest } from '@quorumsign/daemon/apply';
import type { Act } from '@quorumsign/home/history';
import { z } from 'zod';
import { outlastsCaller, parseJson, type Reply, type Request } from '../../channel/messages.js';
import type { Operation } from '../../command-table/table.js';
import { type CosignerEntry, serviceOf } from '../file/schema.js';
import { commandOf, replyOf } from './as-command.js';
import type { CallOptions, Channel, Cut } from './channel.js';
import { machineProblem } from './failure.js';
import { type Machine, NO_ANSWER, type Outcome, type RunOptions } from './machine.js';
import { SCRIPTS } from './scripts.js';
import { PROGRAM, SERVICE, SERVICE_HOME } from './service.js';
import { inShell, withoutGreeting } from './shell.js';

/** Above the longest wait of a command for its cosigner. */
const COMMAND_MS_MAX = 90_000;

export interface Asked extends Reply {
  /** What is known of a request that got no reply. */
  readonly fate?:
    | 'has not begun there'
    | 'is cancelled there, but may have taken effect before'
    | 'MAY STILL RUN there';
}

export class Host {
  readonly entry: CosignerEntry;
  readonly name: string;
  readonly home: string;
  /** The wanted release answers as soon as it is unpacked. */
  program: string;
  readonly #machine: Machine;
  readonly #act: Act | undefined;
  #channel: { readonly program: string; readonly opened: Promise<Channel> } | undefined;
  #holdsInputBack = false;

  constructor(entry: CosignerEntry, machine: Machine, act?: Act) {
    this.entry = entry;
    this.#act = act;
    this.name = entry.name;
    this.home = entry.home ?? SERVICE_HOME;
    this.program = serviceOf(entry) === 'systemd' ? PROGRAM : 'quorumsign';
    this.#machine = machine;
  }

  /** @param act - for a request that comes as a command. A pod has no `env`, so it describes that command itself */
  command(args: readonly string[], act?: Act): string[] {
    const user = serviceOf(this.entry) === 'systemd' ? ['runuser', '-u', SERVICE, '--'] : [];
    const env = act && !this.entry.kubectl ? ['env', `QUORUMSIGN_ACT=${JSON.stringify(act)}`] : [];
    return this.behindLogin([...user, ...env, this.program, `--home=${this.home}`, ...args]);
  }

  /** For a program whose output is read. A pod has no login, and no shell. */
  behindLogin(argv: readonly string[]): string[] {
    return this.entry.kubectl === undefined ? inShell('run', 'exec "$@"', argv) : [...argv];
  }

  async run(argv: readonly string[], options: Partial<RunOptions> = {}): Promise<Outcome> {
    const outcome = await this.#machine.run(argv, { timeoutMs: COMMAND_MS_MAX, ...options });
    return { ...outcome, stdout: withoutGreeting(outcome.stdout) };
  }

  /** @returns the output. @throws Problem `machine` */
  async must(argv: readonly string[], options?: Partial<RunOptions>): Promise<string> {
    const outcome = await this.run(argv, options);
    if (outcome.code === 0) return outcome.stdout;
    throw machineProblem(this.name, replyOf(outcome));
  }

  /** @throws Problem `machine` */
  script(name: keyof typeof SCRIPTS, args: readonly string[], options?: Partial<RunOptions>): Promise<string> {
    return this.must(inShell(name, SCRIPTS[name], args), options);
  }

  /** Known after the first request. Such a login gets each request as a command, which cannot be cancelled. */
  get holdsInputBack(): boolean {
    return this.#holdsInputBack;
  }

  /** Never rejects. */
  async call(asked: Request, given: Partial<CallOptions> = {}): Promise<Asked> {
    const request = { ...asked, act: this.#act };
    const options = { timeoutMs: COMMAND_MS_MAX, ...given };
    if (this.#holdsInputBack) return await this.#asCommand(request, options);
    const wasOpen = this.#channel?.program === this.program;
    let end = await this.#send(request, options);
    // The connection may have ended while the operator was reading a plan.
    if (wasOpen && 'stage' in end && end.stage !== 'begun' && !end.isGivenUp) end = await this.#send(request, options);
    if (!('stage' in end)) return end;
    if (!wasOpen && end.stage === 'held back') {
      this.#holdsInputBack = true;
      return await this.#asCommand(request, options);
    }
    const cut = replyOf(
      end.stage === 'not sent' ? end : { ...end, code: NO_ANSWER, stderr: end.stderr || 'the connection has ended' },
    );
    if (end.stage !== 'begun') return { ...cut, fate: 'has not begun there' };
    return {
      ...cut,
      fate: outlastsCaller(request) ? 'MAY STILL RUN there' : 'is cancelled there, but may have taken effect before',
    };
  }

  async #send(request: Request, options: CallOptions): Promise<Reply | Cut> {
    const { program } = this;
    if (this.#channel?.program !== program) {
      void this.#channel?.opened.then((old) => old.close());
      this.#channel = { program, opened: this.#machine.open(this.command(['cluster', 'serve'])) };
    }
    const used = this.#channel;
    const end = await (await used.opened).call(request, options);
    if ('stage' in end && this.#channel === used) this.#channel = undefined;
    return end;
  }

  async #asCommand(request: Request, options: CallOptions): Promise<Asked> {
    const { args, stdin } = commandOf(request, options.givenMs);
    const reply = replyOf(await this.run(this.command(args, request.act), { ...options, stdin }), options.onSays);
    return reply.code === NO_ANSWER ? { ...reply, fate: 'MAY STILL RUN there' } : reply;
  }

  async #succeed(request: Request, signal?: AbortSignal): Promise<Reply> {
    const reply = await this.call(request, { signal });
    if (reply.code === 0) return reply;
    throw machineProblem(this.name, reply);
  }

  /** @returns what the command would print. @throws Problem `machine` */
  async perform(operation: Operation): Promise<string> {
    return (await this.#succeed({ operation, output: 'text' })).text;
  }

  /** @throws Problem `machine` */
  async ask<T>(schema: z.ZodType<T>, operation: Operation): Promise<T> {
    return this.check(schema, (await this.#succeed({ operation, output: 'json' })).result);
  }

  /** @throws Problem `machine` */
  async part<T>(schema: z.ZodType<T>, part: PartRequest, signal?: AbortSignal): Promise<T> {
    return this.check(schema, (await this.#succeed({ part }, signal)).result);
  }

  /** @throws Problem `machine` */
  async change(request: PartRequest): Promise<void> {
    await this.part(z.object({}), request);
  }

  /** @throws Problem `machine` */
  parse<T>(schema: z.ZodType<T>, text: string): T {
    return this.check(schema, parseJson(z.unknown(), text));
  }

  /** @throws Problem `machine` */
  check<T>(schema: z.ZodType<T>, result: unknown): T {
    const checked = schema.safeParse(result);
    if (checked.success) return checked.data;
    throw new Problem('MACHINE_FAILED', 'Its answer cannot be read. Check that it runs this release', {
      place: this.name,
    });
  }
}
