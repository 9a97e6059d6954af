/** A command for the whole cluster: its question is asked here, and the machines' answers are printed here. */

import { Problem } from '@quorumsign/base';
import { type Operation, parseJson } from '@quorumsign/daemon/channel';
import type { Command } from 'commander';
import { z } from 'zod';
import { forward } from '../../cluster-file/commands/forward.js';
import type { Answer } from '../../cluster-file/commands/request.js';
import type { Forwarded } from '../../cluster-file/commands/table.js';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../../context.js';
import { EXIT_FAILED, EXIT_OK, EXIT_UNREACHABLE, type ExitCode } from '../../exit-code.js';
import { confirm } from '../confirm.js';
import { printPaused } from '../pause.js';
import { riskOfResume } from '../resume.js';
import { doctorText } from './doctor-text.js';
import { clusterContext } from './file-commands.js';
import { operationOf } from './operation-of.js';

/** @throws Problem `USAGE`, `REFUSED`; and as `forward` */
export async function onMachines(
  name: Forwarded,
  command: Command,
  globals: GlobalOptions,
  context: CommandContext,
): Promise<ExitCode> {
  const { file, only } = command.opts<{ file: string; only: string[] }>();
  const given = await operationOf(name, command);
  const { operation } = given;
  const options = { output: globals.output, place: { file } };
  let exitCode: ExitCode = EXIT_OK;
  await forward(clusterContext(context, globals), {
    ...given,
    file,
    only,
    output: options.output,
    approve: async (cluster, risk = riskOf(operation)) => {
      if (risk !== undefined)
        await confirm(('chainId' in operation && operation.chainId) || cluster, risk, globals, context);
    },
    show: (answers, isEach) => {
      if (answers[0]?.paused) return printPaused(answers[0].paused, options, context);
      const errors = name === 'doctor' ? showFindings(answers, options, context) : 0;
      if (name !== 'doctor') show(answers, isEach, options, context);
      const code = answers.find((each) => each.code !== 0)?.code ?? (errors > 0 ? EXIT_FAILED : EXIT_OK);
      exitCode = ([0, 1, 2, 3, 4, 5] as const).find((each) => each === code) ?? EXIT_UNREACHABLE;
    },
  });
  return exitCode;
}

function riskOf(operation: Operation): string | undefined {
  switch (operation.do) {
    case 'resume':
      return riskOfResume(operation.chainId);
    case 'state allow-jump':
      return `Every cosigner will sign ${operation.chainId} up to height ${operation.to}. If the chain is not there, every vote up to that height can be lost for good. Take the height from a node that you trust.`;
    case 'state reset':
      return `Each cosigner restarts, and unless it has reset number ${operation.resetNumber} already, forgets all that it has signed for ${operation.chainId}. If that chain goes on from where it was, the validator signs twice and loses its stake. Its nodes must be stopped.`;
    case 'keys refresh':
      return 'Every cosigner gets new key shares, and needs a new backup.';
    case 'keys remove':
      return "Every cosigner's share of this key is destroyed. Check first that the chain has your votes with the other key, and that no transaction waits.";
    case 'recover':
      return 'Each machine that takes part gets a new store. The validator can double sign if a height is too low, if a destroyed disk still exists, or if a snapshot or clone is not named with --restored.';
    default:
      return undefined;
  }
}

type Printing = Pick<GlobalOptions, 'output' | 'place'>;

/** @returns the number of faults */
function showFindings(answers: readonly Answer[], options: Printing, context: CommandContext): number {
  const { text, errors } = doctorText(answers);
  // Beside its findings, a machine says only its own count.
  const uncounted = answers.map((each) => (each.result === undefined ? each : { ...each, refusal: undefined }));
  if (options.output === 'json') show(uncounted, true, options, context);
  else printAnswer(context, options, { json: null, text });
  if (errors > 0) context.stderr.write(`quorumsign: ${new Problem({ code: 'CHECK_FAILED', errors }).message}\n`);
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
