/**
 * One row describes a command. Its flags and its help follow from the row. An operation is a command that can
 * also run on another machine: its `--file`, its request on the channel, and the command that carries it
 * through a slow login follow from the row too.
 */

import type { ExitCode } from '@quorumsign/base';
import type { Act } from '@quorumsign/home/history';
import type { CommandAnswer } from '../answer.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { type Fields, type InputOf, list, type SentOf, type Values } from './fields.js';

/** The caller prints the answer, or sends it. Only a command that writes as it goes returns a bare exit code. */
export type Handler<Input = Values> = (
  input: Input,
  options: GlobalOptions,
  context: CommandContext,
) => Promise<CommandAnswer | ExitCode> | CommandAnswer | ExitCode;

/** The table loads the code of no command. So each starts fast, and a cosigner holds only its own. */
type Lazy<Code> = () => Promise<Code>;

type Urgency = Act['urgency'];

/** What `--file` and `--only` say. */
export interface OnFile {
  readonly file: string;
  readonly only: readonly string[];
}

export const DEFAULT_FILE = 'cluster.yaml';
export const ONLY = list('name', 'log in only to this cosigner; repeatable');

/** The groups of `--help` and of `docs/commands.md`, in their order. */
export const JOBS = {
  daily: 'Daily work',
  look: 'Look after the cluster',
  chains: 'Chains and their sign state',
  keys: 'Keys and members',
  backups: 'Backups and certificates',
  run: 'Run a process',
  alone: 'Without cluster.yaml, on one machine at a time',
  steps: 'Steps that cluster apply, recover or the Helm chart take for you',
} as const;
export type Job = keyof typeof JOBS;

interface CommandRow<Input = Values> {
  /** The words after `quorumsign`. */
  readonly name: string;
  readonly about: string;
  /** Without it, a verb has the job of its noun. */
  readonly job?: Job;
  /** What to type after `quorumsign`, if the name is not enough. */
  readonly example?: string;
  readonly input?: Fields;
  /** It leaves an entry in the history. Every operation does unless it `onlyReads`, by default with a message. */
  readonly act?: Urgency | ((given: Partial<Input>) => Urgency);
  /** Its noun alone means this command. */
  readonly isDefault?: true;
  /** With `--file`, this runs on the operator's computer in place of `handler`. */
  readonly withFile?: { readonly about: string; readonly handler: Lazy<Handler<Input & OnFile>> };
  /** The file says what this would change, and the next `cluster apply` would undo it. So `--file` only advises. */
  readonly leftToApply?: {
    readonly first: string;
    readonly flag?: string;
    /** With this flag, the command is meant for no home and no cluster. */
    readonly unless?: string;
  };
}

/** One cosigner that knows most; the leader; every machine; or as `cluster-file/operations/run.ts` says for it. */
export type Where = 'one' | 'leader' | 'each' | 'own';

interface OperationRow<Input = Values, Sent = Values> extends CommandRow<Input> {
  /** Unlike `input`, these are never sent. Each path is one of them, unless it `isSentAsText`. */
  readonly local?: Fields;
  /** Those of `local` that go with `--file`, and are then used on the operator's computer. */
  readonly usedWithFile?: readonly string[];
  /** Runs there before any login. It refuses what must not be sent, and returns the text of each file. */
  readonly prepare?: Lazy<(input: Input) => Promise<Values>>;
  /** Where it runs with `--file`. Without this, only `cluster apply` sends it. */
  readonly where?: Where;
  /** With `--file`, the operator confirms this once for all machines. */
  readonly risk?: (operation: Sent) => string;
  /** It asks when it has the facts to show. */
  readonly asksItself?: true;
  /** It changes nothing, so a signal may end it without a word. */
  readonly onlyReads?: true;
  /** An ssh key of `onCall` may give it. Its answer must have no secret. */
  readonly isForOnCall?: true;
  /** It changes the homes, so new backups follow. */
  readonly outdatesBackups?: true;
  /** Votes are missed until the operator's next step, so no machine is waited for that it does not need. */
  readonly isUrgent?: true;
  /** It goes on when its caller is gone. All others are cancelled then. */
  readonly outlastsCaller?: true;
  /** What the first look takes in beside the homes. One that outdates the backups gets `offline`, unless it is urgent. */
  readonly looksAt?: readonly ('fitness' | 'offline' | 'backups')[];
}

/** Any row, as the code that serves all of them sees it. A noun without a handler only has other commands below it. */
export interface Row extends OperationRow {
  readonly handler?: Lazy<Handler>;
  readonly isOperation?: true;
}

/**
 * `types` is only for the compiler. A handler takes the type of its input from its row, so `table.ts` checks
 * that they fit, and not the two functions below.
 */
export type TypedRow<Types> = Row & { readonly types?: Types };

type None = Record<never, never>;

export function command<const Name extends string, Input extends Fields = None, Run = never>(
  row: { name: Name; input?: Input; handler?: Lazy<Run> } & NoInfer<CommandRow<InputOf<Input>>>,
): TypedRow<{ name: Name; input: InputOf<Input>; handler: Run }> {
  return row as Row;
}

export function operation<
  const Name extends string,
  Run,
  Input extends Fields = None,
  Local extends Fields = None,
  const At extends Where = never,
>(
  row: { name: Name; input?: Input; local?: Local; handler: Lazy<Run>; where?: At } & NoInfer<
    OperationRow<InputOf<Input & Local>, SentOf<Input>>
  >,
): TypedRow<{ name: Name; input: InputOf<Input & Local>; handler: Run; sent: SentOf<Input>; where: At }> {
  return { ...(row as Row), isOperation: true };
}

/** @returns undefined for a command that leaves no entry */
export function urgencyOf({ act, isOperation, onlyReads }: Row, given: Values): Urgency | undefined {
  return (typeof act === 'function' ? act(given) : act) ?? (isOperation && !onlyReads ? 'message' : undefined);
}

export function fieldsOf({ input, local }: Row): Fields {
  return { ...input, ...local };
}
