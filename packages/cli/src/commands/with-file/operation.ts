/** A command for the whole cluster: its question is asked here, and the machines' answers are printed here. */

import { EXIT_FAILED, EXIT_OK, EXIT_UNREACHABLE, type ExitCode } from '@quorumsign/base';
import { z } from 'zod';
import { printAnswer } from '../../answer.js';
import { fieldsSchemaOf, parseJson } from '../../channel/messages.js';
import { clusterContext } from '../../cluster-file/context.js';
import type { Answer, OperationRequest } from '../../cluster-file/operations/request.js';
import { runOperation } from '../../cluster-file/operations/run.js';
import { type Values, withDefaults } from '../../command-table/fields.js';
import { fieldsOf, type OnFile, type Row } from '../../command-table/row.js';
import { type CommandContext, type GlobalOptions, withoutControls } from '../../context.js';
import { checkFailed } from '../../errors.js';
import { isMany, manyAnswer, replyOfAnswer } from '../../many-chains.js';
import { confirm } from '../confirm.js';
import { pausedAnswer } from '../pause.js';
import { clearScreen, watch } from '../repeat.js';
import { doctorText } from './doctor-text.js';

/** @param given - what was typed. @throws Problem `USAGE`, `REFUSED`; and as `runOperation` */
export async function onMachines(
  { row, given, file, only }: OnFile & { readonly row: Row; readonly given: Values },
  globals: GlobalOptions,
  context: CommandContext,
): Promise<ExitCode> {
  const { operation, input } = await operationOf(row, given);
  const options = { output: globals.output, place: { file } };
  const isWatching = given.watch === true;
  let exitCode: ExitCode = EXIT_OK;
  await runOperation(clusterContext(context, globals), {
    operation,
    input,
    file,
    only,
    output: options.output,
    approve: async (cluster, risk = row.risk?.(operation)) => {
      const chainId = 'chainId' in operation && !isMany(given) && operation.chainId;
      if (risk !== undefined) await confirm(chainId || cluster, risk, globals, context);
    },
    repeat: isWatching ? (draw) => watch(context, draw) : undefined,
    show: (answers, isEach) => {
      if (isWatching) clearScreen(context);
      if (isMany(given)) {
        const replies = answers.map((each) => ({
          ...each,
          ...(each.paused && replyOfAnswer(pausedAnswer(each.paused))),
        }));
        const answer = manyAnswer(row.name, replies);
        exitCode = answer.exitCode ?? EXIT_OK;
        return printAnswer(context, options, answer);
      }
      if (answers[0]?.paused) return printAnswer(context, options, pausedAnswer(answers[0].paused));
      const errors = operation.do === 'doctor' ? showFindings(answers, options, context) : 0;
      if (operation.do !== 'doctor') show(answers, isEach, options, context);
      const code = answers.find((each) => each.code !== 0)?.code ?? (errors > 0 ? EXIT_FAILED : EXIT_OK);
      exitCode = ([0, 1, 2, 3, 4, 5] as const).find((each) => each === code) ?? EXIT_UNREACHABLE;
    },
  });
  return isWatching ? EXIT_OK : exitCode;
}

/** A flag that was left out is not sent. So a machine on 0.4.0 refuses a newer flag only if it is typed. */
export async function operationOf(row: Row, given: Values): Promise<Pick<OperationRequest, 'operation' | 'input'>> {
  const input = withDefaults(fieldsOf(row), given);
  const texts = (await (await row.prepare?.())?.(input)) ?? {};
  const sent = Object.entries(row.input ?? {}).map(([key, field]) => [key, (field.isSentAsText ? texts : given)[key]]);
  const values = Object.fromEntries(sent.filter(([, value]) => value !== undefined));
  // Each machine would refuse it too, but only after the question. With --all, the machines name the chains.
  fieldsSchemaOf(row).parse(isMany(given) ? { chainId: '', ...values } : values);
  return { operation: { do: row.name, ...values }, input };
}

type Printing = Pick<GlobalOptions, 'output' | 'place'>;

/** @returns the number of faults */
function showFindings(answers: readonly Answer[], options: Printing, context: CommandContext): number {
  const { text, errors } = doctorText(answers);
  // Beside its findings, a machine says only its own count.
  const uncounted = answers.map((each) => (each.result === undefined ? each : { ...each, refusal: undefined }));
  if (options.output === 'json') show(uncounted, true, options, context);
  else printAnswer(context, options, { json: null, text });
  const problem = checkFailed(errors);
  if (problem !== undefined) context.stderr.write(`quorumsign: ${problem.message}\n`);
  return errors;
}

function show(answers: readonly Answer[], isEach: boolean, options: Printing, context: CommandContext): void {
  const named = (name: string, text: string): string => text.trimEnd().replace(/^/gm, `${name}: `);
  const isDone = answers.every(({ code }) => code === 0);
  for (const [at, { name, text, refusal, next }] of answers.entries()) {
    if (options.output === 'text' && text !== '') {
      const isLast = isDone && at === answers.length - 1;
      printAnswer(context, options, { json: null, text: isEach ? named(name, text) : text, next: isLast ? next : [] });
    }
    if (refusal !== undefined) context.stderr.write(`${withoutControls(named(name, refusal.message))}\n`);
  }
  if (options.output === 'text') return;
  const cosigners = answers.map((each) => ({
    name: each.name,
    exitCode: each.code,
    answer: resultOf(each),
    refusal: each.refusal,
  }));
  const json = isEach ? { cosigners } : cosigners[0]?.answer;
  if (json !== null) printAnswer(context, options, { json, text: '' });
}

/** `history` has no single result: it prints a line of JSON for each event. */
function resultOf({ result, text }: Answer): unknown {
  return result ?? (text === '' ? null : text.split('\n').flatMap((line) => parseJson(z.unknown(), line) ?? []));
}
