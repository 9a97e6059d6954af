/** The machine's side of a request. It calls the handler that the command line calls, and sends the answer back as data. */

import { EXIT_OK, type ExitCode, usageError } from '@quorumsign/base';
import { asFile, readTextFile } from '@quorumsign/home';
import type { CommandAnswer } from '../answer.js';
import { type Values, withDefaults } from '../command-table/fields.js';
import { fieldsOf } from '../command-table/row.js';
import { rowOf } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { exitCodeOf, refusalOf } from '../errors.js';
import type { Reply, Request } from './messages.js';
import { serve } from './serve.js';

/** The first home of the largest cluster has a few megabytes. */
const PART_BYTES_MAX = 16 * 1024 * 1024;

/**
 * `cluster serve`: the one process that an operator's run has on this machine. Never resolves: the end of the
 * channel ends the process.
 *
 * @throws Problem `USAGE`
 */
export function clusterServe(_input: object, { home }: GlobalOptions, context: CommandContext): Promise<never> {
  const caller = context.caller?.();
  if (caller === undefined) throw usageError('cluster serve needs a process of its own');
  return new Promise(() =>
    serve({
      input: caller.input,
      exit: caller.cancel,
      write: (text) => context.stdout.write(text),
      every: context.every,
      perform: (request, say, givenMs) => perform(request, say, home, { ...context, givenMs }),
    }),
  );
}

/** `cluster part`: one step of `cluster apply` that has come without a channel. */
export async function clusterPart(
  { request }: { readonly request: string },
  { home }: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  return await performPart(await readTextFile(request, PART_BYTES_MAX), home, context);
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
  const context = { ...system, stderr: { isTerminal: false, write: say }, stdout: { isTerminal: false, write } };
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
  return { json: await doPart(context, home, text), text: '', isJson: true };
}

async function performOperation(
  operation: Values,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer | ExitCode> {
  const row = rowOf(operation);
  const [fields, handler] = [fieldsOf(row), await row.handler?.()];
  const run = async (given: Values) => (await handler?.(withDefaults(fields, given), options, context)) ?? EXIT_OK;
  const file = Object.keys(operation).find((key) => fields[key]?.isSentAsText);
  if (file === undefined) return await run(operation);
  return await asFile(options.home, String(operation[file]), (path) => run({ ...operation, [file]: path }));
}
