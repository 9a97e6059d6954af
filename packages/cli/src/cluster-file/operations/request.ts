/** An operation that the operator has given with the cluster's file, and how it runs on one machine. */

import { refused } from '@quorumsign/base';
import { parseDurationMs } from '@quorumsign/home';
import type { MarkRecord } from '@quorumsign/sign-state';
import { type Input, type Operation, type OperationName, rowOf } from '../../command-table/table.js';
import type { Session } from '../apply/session.js';
import type { ClusterContext } from '../context.js';
import type { Asked } from '../machines/host.js';
import { NO_ANSWER } from '../machines/machine.js';
import type { Seen } from '../plan/types.js';

/** `resume` may wait for 20 slow blocks. */
const COMMAND_MS_MAX = 15 * 60_000;
/** The command gives up on its cosigner before that. */
const PAUSE_MS_MAX = 45_000;
/** The exit codes with which a command says what it has done. With 4, it has lost its cosigner. */
const CLEAR_ENDS: readonly number[] = [0, 1, 2, 3, 5];

export interface Asking<Name extends OperationName = OperationName> {
  readonly operation: Operation<Name>;
  readonly output: 'text' | 'json';
}

export interface OperationRequest<Name extends OperationName = OperationName> extends Asking<Name> {
  readonly file: string;
  readonly only: readonly string[];
  /** Also what is not sent, such as the key file of `keys next`. */
  readonly input: Input<Name>;
  /** Asks the operator, once for all machines. It throws to say no. @param risk - in place of the command's usual one */
  approve(cluster: string, risk?: string): Promise<void>;
  /** For `status --watch`: calls `draw` until the operator ends it. */
  readonly repeat?: ((draw: () => Promise<void>) => Promise<void>) | undefined;
  /** Gets the answers before any backup is fetched. `isEach`: every machine has its own. */
  show(answers: readonly Answer[], isEach: boolean): void;
}

export interface Answer extends Asked {
  readonly name: string;
  /** Of `pause` and `resume`, which have an answer for each chain. */
  readonly chainId?: string;
  /** The operator wants the whole command to end. */
  readonly isInterrupted?: boolean;
  /** In place of the result, for a pause whose homes were counted on this computer. */
  readonly paused?: { readonly chainId: string; readonly mark: MarkRecord | undefined; readonly missing: string[] };
}

export interface RunOnOptions {
  readonly output?: OperationRequest['output'];
  /** In place of telling the operator the machine's warnings and progress. */
  readonly onSays?: (text: string) => void;
  /** Cancels the operation. */
  readonly signal?: AbortSignal;
}

/** For an operation that changes nothing. A signal ends this process at once. */
export async function readOn(
  session: Session,
  name: string,
  operation: Operation,
  { output = 'json', ...options }: RunOnOptions & { readonly timeoutMs?: number } = {},
): Promise<Answer> {
  if (session.observed.away.some((each) => each.name === name))
    return { name, code: NO_ANSWER, text: '', fate: 'has not begun there' };
  const waitMs = ('wait' in operation && parseDurationMs(operation.wait ?? '')) || 0;
  const isQuick = rowOf(operation).outlastsCaller && !session.host(name).holdsInputBack;
  const timeoutMs = isQuick ? PAUSE_MS_MAX : COMMAND_MS_MAX + waitMs;
  const onSays = (text: string): void => session.context.tell(text.trimEnd().replace(/^/gm, `${name}: `));
  const calling = { timeoutMs, onSays, givenMs: session.context.givenMs, ...options };
  return { name, ...(await session.host(name).call({ operation, output }, calling)) };
}

/** A signal cancels the operation. If it gets no clear answer, the operator is told what is known of it. */
export async function runOn(
  session: Session,
  name: string,
  operation: Operation,
  options: RunOnOptions = {},
): Promise<Answer> {
  const { context } = session;
  if (session.host(name).holdsInputBack && !rowOf(operation).outlastsCaller)
    context.tell(
      `!! Ctrl-C will NOT stop this command on ${name}, because its login is very slow, or holds input back`,
    );
  const run = async (signal: AbortSignal): Promise<Answer> => {
    const answer = await readOn(session, name, operation, { ...options, signal });
    if (answer.fate !== undefined) context.tell(`!! No result from ${name}: ${operation.do} ${answer.fate}`);
    return { ...answer, ...(signal.aborted && { isInterrupted: true }) };
  };
  return await (options.signal ? run(options.signal) : untilStopped(context, run));
}

/** While `work` runs, Ctrl-C or a closed terminal aborts its signal, and does not end this process. */
export async function untilStopped<T>(context: ClusterContext, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const stop = new AbortController();
  const listeners = [context.onStop?.(() => stop.abort()), context.onHangup?.(() => stop.abort())];
  try {
    return await work(stop.signal);
  } finally {
    for (const remove of listeners) remove?.();
  }
}

/** This cosigner has done its part, and too few others have. */
export function isUnconfirmed({ refusal }: Answer): boolean {
  return refusal?.code === 'UNCONFIRMED';
}

export function isUnclear({ code }: Answer): boolean {
  return !CLEAR_ENDS.includes(code);
}

/** The cosigners that know most come first. */
export function ranked({ observed }: Session): string[] {
  const rank = ({ status, hasStore }: Seen): number =>
    status?.ready ? 3 + status.chains.length : status ? 2 : Number(hasStore);
  return observed.seen.toSorted((a, b) => rank(b) - rank(a)).map(({ name }) => name);
}

/** @throws Problem `REFUSED` */
export function best(session: Session): string {
  const [name] = ranked(session);
  if (name === undefined) throw refused('No machine of the cluster can be used. Run the command on a cosigner itself');
  return name;
}
