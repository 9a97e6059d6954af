/** The machine's side of a request. It calls the handler that the command line calls, and sends the answer back as data. */

import { EXIT_OK, type ExitCode, usageError } from '@quorumsign/base';
import { asFile, readTextFile } from '@quorumsign/home';
import { z } from 'zod';
import { actOf, carriedAct, newAct, recorded } from '../acts.js';
import type { CommandAnswer } from '../answer.js';
import { type Values, withDefaults } from '../command-table/fields.js';
import { fieldsOf, urgencyOf } from '../command-table/row.js';
import { type Input, rowOf } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { exitCodeOf, refusalOf } from '../errors.js';
import { parseJson, type Reply, type Request } from './messages.js';
import { assertAsksForChannel, guardOnCall } from './on-call.js';
import { serve } from './serve.js';

/** The first home of the largest cluster has a few megabytes. */
const PART_BYTES_MAX = 16 * 1024 * 1024;
/** These steps change nothing, and give nothing out. */
const UNRECORDED: readonly string[] = ['report', 'unlock', 'try-secret'];

/**
 * `cluster serve`: the one process that an operator's run has on this machine. Never resolves: the end of the
 * channel ends the process.
 *
 * @throws Problem `USAGE`
 */
export function clusterServe(
  { onCall }: Input<'cluster serve'>,
  { home }: GlobalOptions,
  context: CommandContext,
): Promise<never> {
  if (onCall !== undefined) assertAsksForChannel(context);
  const guard = onCall === undefined ? undefined : guardOnCall(onCall, context);
  const caller = context.caller?.();
  if (caller === undefined) throw usageError('cluster serve needs a process of its own');
  return new Promise(() =>
    serve({
      input: caller.input,
      exit: caller.cancel,
      write: (text) => context.stdout.write(text),
      every: context.every,
      perform: (request, say, givenMs) => {
        const run = (allowed: Request): Promise<Reply> => perform(allowed, say, home, { ...context, givenMs });
        return guard === undefined ? run(request) : guard(request, run);
      },
    }),
  );
}

/** `cluster part`: one step of `cluster apply` that has come without a channel. */
export async function clusterPart(
  { request }: { readonly request: string },
  { home }: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  return await performPart(await readTextFile(request, PART_BYTES_MAX), home, { ...context, act: carriedAct(context) });
}

/** Never rejects. The operator has approved the request on the other side. */
export async function perform(
  request: Request,
  say: (text: string) => void,
  home: string,
  system: CommandContext,
): Promise<Reply> {
  let printed = '';
  const write = (text: string): void => {
    printed += text;
  };
  const context = {
    ...system,
    act: request.act,
    stderr: { isTerminal: false, write: say },
    stdout: { isTerminal: false, write },
  };
  const failure = (error: unknown) => ({ code: exitCodeOf(error), refusal: refusalOf(error) });
  try {
    const answer =
      'part' in request
        ? await performPart(JSON.stringify(request.part), home, context)
        : await performOperation(
            request.operation,
            { home, output: request.output, yes: true, isRemote: true },
            context,
          );
    if (typeof answer === 'number') return { code: answer, text: printed };
    const { json: result, text, next, problem, exitCode: code = EXIT_OK } = answer;
    return { code, result, text, next, ...(problem && failure(problem)) };
  } catch (error) {
    return { text: printed, ...failure(error) };
  }
}

async function performPart(text: string, home: string, context: CommandContext): Promise<CommandAnswer> {
  // It loads the whole cosigner, which a pause must not wait for.
  const { doPart } = await import('@quorumsign/daemon/apply');
  const step = parseJson(z.object({ do: z.string() }), text)?.do ?? '';
  // Every run that changes a machine takes its lease, also one that names no act.
  const unnamed =
    step === 'lock' ? newAct('cluster apply, or another command that changes the machines', context) : undefined;
  const act = UNRECORDED.includes(step) ? undefined : (context.act ?? unnamed);
  return { json: await recorded({ home, act }, context, () => doPart(context, home, text)), text: '', isJson: true };
}

async function performOperation(
  operation: Values,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer | ExitCode> {
  const row = rowOf(operation);
  const [fields, handler] = [fieldsOf(row), await row.handler?.()];
  const act = urgencyOf(row, operation) && (context.act ?? actOf(row, operation, context));
  const run = (given: Values) =>
    recorded(
      { ...row, home: options.home, act },
      context,
      async () => (await handler?.(withDefaults(fields, given), options, context)) ?? EXIT_OK,
    );
  const file = Object.keys(operation).find((key) => fields[key]?.isSentAsText);
  if (file === undefined) return await run(operation);
  return await asFile(options.home, String(operation[file]), (path) => run({ ...operation, [file]: path }));
}
