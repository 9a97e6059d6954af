/** A command that the operator has given with `--file`, and how it runs on one machine. */

import { parseDurationMs, shellWord } from '@quorumsign/home';
import type { MarkRecord } from '@quorumsign/sign-state';
import type { Session } from '../apply/session.js';
import { NO_ANSWER, type Outcome } from '../machines/machine.js';

/** `resume` may wait for 20 slow blocks. */
const COMMAND_MS_MAX = 15 * 60_000;
/** These change nothing. */
export const READS: readonly string[] = ['status', 'explain', 'doctor', 'keys show', 'keys pubkey'];
/** The exit codes with which a command says what it has done. With 4, it has lost its cosigner or caller. */
const CLEAR_ENDS: readonly number[] = [0, 1, 2, 3, 5];

export interface ForwardRequest {
  readonly file: string;
  readonly only: readonly string[];
  /** Such as `keys next`. */
  readonly command: string;
  /** The global flags. */
  readonly globals: readonly string[];
  /** The command's own flags, each as `--name=value`, and then its arguments. */
  readonly args: readonly string[];
  readonly stdin?: Uint8Array | undefined;
  /** For `keys next`: a file on this computer. Only its key shares leave it. */
  readonly keyFile?: string | undefined;
  /** Asks the operator, once for all machines. It throws to say no. @param risk - in place of the command's usual one */
  approve(cluster: string, risk?: string): Promise<void>;
  /** Gets the answers before any backup is fetched. `isEach`: every machine has its own. */
  show(answers: readonly Answer[], isEach: boolean): void;
}

export interface Answer extends Outcome {
  readonly name: string;
  /** In place of the output, for a pause whose homes were counted on this computer. */
  readonly paused?: { readonly chainId: string; readonly mark: MarkRecord | undefined; readonly missing: string[] };
}

/** If a change gets no clear answer, the operator is told what is known of it. */
export async function runOn(session: Session, name: string, request: ForwardRequest): Promise<Answer> {
  const { context } = session;
  const { command, globals, args, stdin } = request;
  if (session.observed.away.some((each) => each.name === name))
    return { name, code: NO_ANSWER, stdout: '', stderr: '' };
  const host = session.host(name);
  const timeoutMs = COMMAND_MS_MAX + (parseDurationMs(flagOf(request, 'wait')) ?? 0);
  const stop = new AbortController();
  const run = (isTethered: boolean): Promise<Outcome> => {
    const argv = host.command([...globals, ...command.split(' '), ...(isTethered ? ['--tethered'] : []), ...args]);
    return host.run(argv, { stdin, timeoutMs, signal: stop.signal, isTethered });
  };
  // A pause should get through even on a bad connection.
  if (READS.includes(command) || command === 'pause') return { name, ...(await run(false)) };
  // At any other time, a signal ends this process at once.
  const listeners = [context.onStop?.(() => stop.abort()), context.onHangup?.(() => stop.abort())];
  try {
    let outcome = session.seen(name)?.hasTether ? await run(true) : undefined;
    let fate = 'is cancelled there, but may have taken effect before';
    if (outcome === undefined || outcome.notBegun === 'late') {
      const why = outcome === undefined ? 'it has release 0.3.0' : 'its login is very slow, or holds input back';
      const advice = command === 'resume' ? ` If you interrupt it: ${pauseFirst(request)}` : '';
      context.tell(`!! Ctrl-C will NOT stop this command on ${name}, because ${why}.${advice}`);
      outcome = await run(false);
      fate = 'MAY STILL RUN there';
    }
    if (isUnclear(outcome))
      context.tell(`!! No result from ${name}: ${command} ${outcome.notBegun ? 'has not begun there' : fate}`);
    return { name, ...outcome };
  } finally {
    for (const remove of listeners) remove?.();
  }
}

/** This cosigner has done its part, and too few others have. */
export function isUnconfirmed({ code, stderr }: Outcome): boolean {
  return code !== 0 && /\bUNCONFIRMED\b/.test(stderr);
}

export function isUnclear({ code }: Outcome): boolean {
  return !CLEAR_ENDS.includes(code);
}

/** A pause also ends a resume that still waits, because that one is for the hold before it. */
export function pauseFirst(request: ForwardRequest): string {
  return `Start no other signer before this has succeeded: quorumsign pause ${shellWord(chainOf(request))} -f ${shellWord(request.file)}`;
}

/** The chain of `pause` or `resume`. */
export function chainOf(request: ForwardRequest): string {
  return flagOf(request, 'chain-id') || (request.args.at(-1) ?? '');
}

export function flagOf({ args }: ForwardRequest, name: string): string {
  return args.find((each) => each.startsWith(`--${name}=`))?.slice(name.length + 3) ?? '';
}
