/** An ordinary command with `--file`: its question is asked here, and its flags go to the machines. */

import { type Answer, forward } from '@quorumsign/cluster-file';
import { readTextFile, sealedSeedText } from '@quorumsign/home';
import type { Command } from 'commander';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../../context.js';
import { CliError, usageError } from '../../errors.js';
import { EXIT_FAILED, EXIT_OK, EXIT_UNREACHABLE, type ExitCode } from '../../exit-code.js';
import { confirm } from '../confirm.js';
import { printPaused } from '../pause.js';
import { riskOfResume, WAITING, waitsForBlocks } from '../resume.js';
import { doctorText } from './doctor-text.js';
import { clusterContext } from './file-commands.js';

const STATE_BYTES_MAX = 1024 * 1024;
const RISKS: Readonly<Record<string, string>> = {
  'keys refresh': 'Every cosigner gets new key shares, and needs a new backup.',
  'keys remove':
    "Every cosigner's share of this key is destroyed. Check first that the chain has your votes with the other key, and that no transaction waits.",
  recover:
    'Each machine that takes part gets a new store. The validator can double sign if a height is too low, if a destroyed disk still exists, or if a snapshot or clone is not named with --restored.',
};

/** @throws CliError `USAGE`, `REFUSED`; and as `forward` */
export async function onMachines(
  name: string,
  command: Command,
  options: GlobalOptions,
  context: CommandContext,
): Promise<ExitCode> {
  const { file, only, state, chainId, key, neverSigned, whileHeld } = command.opts<{
    file: string;
    only: string[];
    state?: string;
    chainId?: string;
    key?: string;
    neverSigned?: boolean;
    whileHeld?: boolean;
  }>();
  const keyFile = name === 'keys next' ? key : undefined;
  // The chain's mark knows nothing of what another signer has signed with this key.
  if (keyFile !== undefined && !neverSigned && !whileHeld)
    throw usageError(
      `A next key must never have signed on ${chainId}, and no other signer may have it. If that is so, add --never-signed.`,
    );
  const ownRisk = name === 'resume' ? riskOfResume(`${command.args[0] ?? chainId}`) : RISKS[name];
  // The seed is sealed here, so that the key file stays on this computer.
  const sealed = name === 'keys add-seed' ? Buffer.from(await sealedSeedText(command.opts())) : undefined;
  let exitCode: ExitCode = EXIT_OK;
  await forward(clusterContext(context), {
    file,
    only,
    command: name,
    globals: [`--output=${name === 'doctor' ? 'json' : options.output}`, '--yes'],
    args: [...flagsOf(command), ...(command.args.length === 0 ? [] : ['--', ...command.args])],
    stdin: state === undefined ? sealed : await readState(state),
    keyFile,
    approve: async (cluster, risk = ownRisk) => {
      if (risk !== undefined) await confirm(command.args[0] ?? chainId ?? cluster, risk, options, context);
      // The machine's own words arrive only with its answer.
      if (name === 'resume' && waitsForBlocks(command.opts())) context.stderr.write(WAITING);
    },
    show: (given, isEach) => {
      if (given[0]?.paused) return printPaused(given[0].paused, options, context);
      // A machine repeats what was said here before it was asked.
      const answers = given.map((each) => ({
        ...each,
        stderr: each.stderr.replace(`!! ${ownRisk}\n`, '').replace(WAITING, ''),
      }));
      const errors = name === 'doctor' ? showFindings(answers, options, context) : 0;
      if (name !== 'doctor') show(answers, isEach, options, context);
      const code = answers.find((each) => each.code !== 0)?.code ?? (errors > 0 ? EXIT_FAILED : EXIT_OK);
      exitCode = ([0, 1, 2, 3, 4, 5] as const).find((each) => each === code) ?? EXIT_UNREACHABLE;
    },
  });
  return exitCode;
}

function flagsOf(command: Command): string[] {
  return command.options.flatMap((option) => {
    const [key, flag] = [option.attributeName(), option.long ?? ''];
    const value: unknown = command.getOptionValue(key);
    if (value === undefined || command.getOptionValueSource(key) === 'default' || ['file', 'only'].includes(key))
      return [];
    if (key === 'state') return `${flag}=/dev/stdin`;
    if (['key', 'sealed'].includes(key) && command.name() === 'add-seed') return '--sealed=/dev/stdin';
    if (key === 'key' && command.name() === 'next') return [];
    // A path would mean another file there, and a key must not be split on a cosigner.
    if (['watch', 'homeKey', 'plaintextShares'].includes(key) || /<(file|dir)>/.test(option.flags))
      throw usageError(`${flag} does not go with --file. Leave it out, or run the command in a cosigner's home`);
    return value === true ? flag : [value].flat().map((each) => `${flag}=${each}`);
  });
}

/** The key file lies beside the state, and old nodes have both in one file. Neither may leave this computer. */
async function readState(file: string): Promise<Uint8Array> {
  const text = await readTextFile(file, STATE_BYTES_MAX);
  if (/"(last_)?height"\s*:/.test(text) && !/priv_?key/i.test(text)) return Buffer.from(text);
  throw usageError(
    `${file} is no sign state, or has a private key too. Nothing was sent. Give the state alone, or --floor`,
  );
}

/** @returns the number of faults */
function showFindings(answers: readonly Answer[], options: GlobalOptions, context: CommandContext): number {
  const { text, errors } = doctorText(answers);
  // Beside its findings, a machine says only its own count.
  const uncounted = answers.map((each) => (each.stdout === '' ? each : { ...each, stderr: '' }));
  if (options.output === 'json') show(uncounted, true, options, context);
  else printAnswer(context, options, { json: null, text });
  if (errors > 0) context.stderr.write(`quorumsign: ${new CliError({ code: 'CHECK_FAILED', errors }).message}\n`);
  return errors;
}

function show(answers: readonly Answer[], isEach: boolean, options: GlobalOptions, context: CommandContext): void {
  const named = (name: string, text: string): string => text.trimEnd().replace(/^/gm, `${name}: `);
  for (const { name, stdout, stderr } of answers) {
    if (stderr !== '') context.stderr.write(`${withoutControls(named(name, stderr))}\n`);
    if (options.output === 'text' && stdout !== '')
      printAnswer(context, options, { json: null, text: isEach ? named(name, stdout) : stdout });
  }
  if (options.output === 'text') return;
  const cosigners = answers.map((each) => ({ name: each.name, exitCode: each.code, answer: jsonOf(each) }));
  const json = isEach ? { cosigners } : cosigners[0]?.answer;
  if (json !== null) printAnswer(context, options, { json, text: '' });
}

function jsonOf({ name, stdout }: Answer): unknown {
  try {
    return stdout === '' ? null : JSON.parse(stdout);
  } catch {
    throw new CliError({
      code: 'REFUSED',
      problem: `The answer of ${name} is no JSON. The command may have run there`,
    });
  }
}
