/**
 * Makes the command line from the table of commands, and runs one. A flag overrides an environment
 * variable, which overrides the configuration file, which overrides the default.
 */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { EXIT_OK, EXIT_USAGE, type ExitCode, messageOf, shellWord, usageError } from '@quorumsign/base';
import { LOG_FORMATS, LOG_LEVELS } from '@quorumsign/home';
import { Command, CommanderError } from 'commander';
import { type CommandAnswer, nextStepLines, printAnswer } from './answer.js';
import { dashed, type Fields, flag, text, type Values, withDefaults } from './command-table/fields.js';
import { DEFAULT_FILE, fieldsOf, ONLY, type Row, urgencyOf } from './command-table/row.js';
import { TABLE } from './command-table/table.js';
import { type CommandContext, type GlobalOptions, withoutControls } from './context.js';
import { exitCodeOf } from './errors.js';
import { addChainIdFlag, addFields, readFields, refuseUnreadVariables } from './flags.js';
import { overview } from './help.js';
import { VERSION } from './version.js';

/**
 * Runs one command line, given without the program's own name. Never rejects: it prints errors and
 * returns the exit code.
 */
export async function run(args: readonly string[], context: CommandContext): Promise<ExitCode> {
  let exitCode: ExitCode = EXIT_OK;
  const program = build(context, (code) => {
    exitCode = code;
  });
  try {
    context.assertUnexposed();
    await program.parseAsync([...args], { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCode : EXIT_USAGE;
    context.stderr.write(`quorumsign: ${withoutControls(messageOf(error))}\n`);
    return exitCodeOf(error);
  }
}

/** The whole tree of commands. `end` gets the exit code of a command that has not thrown. */
export function build(context: CommandContext, end: (code: ExitCode) => void): Command {
  // Commander passes these settings on to each command below.
  const program = new Command('quorumsign')
    .description('A threshold remote signer for Tendermint and CometBFT validators')
    .version(VERSION, '--version', 'print the version of this program')
    .exitOverride()
    .configureHelp({ showGlobalOptions: true })
    .showHelpAfterError('see quorumsign --help')
    .configureOutput({
      writeOut: (words) => context.stdout.write(words),
      writeErr: (words) => context.stderr.write(words),
    })
    .hook('preAction', (_program, command) => refuseUnreadVariables(command, context.environment));
  program.helpInformation = () => overview(program);
  addFields(program, globalFields(context));
  const commands = new Map<string, Command>();
  for (const row of TABLE) {
    const [first = '', second] = row.name.split(' ');
    const noun = second === undefined ? program : commands.get(first);
    if (noun === undefined) throw new Error(`expected a row for ${first} before that of ${row.name}`);
    const command = noun
      .command(second ?? first, { isDefault: row.isDefault === true })
      .description(row.about)
      .showHelpAfterError(`see quorumsign ${row.name} --help`);
    if (row.example !== undefined) command.addHelpText('after', `\nExample:\n  quorumsign ${row.example}`);
    commands.set(row.name, command);
    addFields(command, fieldsOf(row));
    addChainIdFlag(command, fieldsOf(row));
    addFields(command, fileFields(row));
    if (row.handler !== undefined) command.action(async () => end(await runRow(row, command, context)));
  }
  return program;
}

function globalFields({ userDirectory }: CommandContext): Fields {
  const hasVariable = true;
  return {
    home: text('dir', "work in this cosigner's home, and not with cluster.yaml", {
      hasVariable,
      ...(userDirectory !== undefined && { default: join(userDirectory, '.quorumsign') }),
    }),
    output: text('form', 'print answers as text or json', {
      hasVariable,
      short: 'o',
      choices: ['text', 'json'],
      default: 'text',
    }),
    logLevel: text('level', 'log from this level on; default as in quorumsign.yaml', {
      hasVariable,
      choices: LOG_LEVELS,
    }),
    logFormat: text('format', 'log as json or text; default as in quorumsign.yaml', {
      hasVariable,
      choices: LOG_FORMATS,
    }),
    // It has no variable, because a leftover one would choose the passphrase of a new cluster.
    offlinePassphraseFile: text('file', 'read the passphrase of the backup keys and the CA; - asks for it'),
    reason: text('text', 'why you give a command that changes something; the history and the receivers get it'),
    yes: flag('ask no questions; a passphrase is still needed', { short: 'y' }),
  };
}

function fileFields({ where, withFile, leftToApply }: Row): Fields {
  const file = (about: string) => text('file', about, { short: 'f' });
  if (leftToApply !== undefined) return { file: file('says how cluster apply does this job') };
  if (withFile !== undefined) return { file: file(withFile.about), only: ONLY };
  return where === undefined
    ? {}
    : { file: file("the cluster's file; default ./cluster.yaml, unless this computer has a home"), only: ONLY };
}

function globalsOf(command: Command): GlobalOptions {
  const { home, output, yes = false, logLevel, logFormat, offlinePassphraseFile } = command.optsWithGlobals();
  if (home === '') throw usageError('--home is empty; give a directory');
  return {
    get home() {
      if (typeof home === 'string') return home;
      throw usageError(
        'give --home DIR or set QUORUMSIGN_HOME: this user has no home directory in which to look for one',
      );
    },
    place: command.getOptionValueSourceWithGlobals('home') === 'cli' ? { home } : undefined,
    output,
    yes,
    offlinePassphraseFile,
    logLevel,
    logFormat,
  };
}

async function runRow(row: Row, command: Command, context: CommandContext): Promise<ExitCode> {
  const options = globalsOf(command);
  const given = readFields(command, fieldsOf(row));
  const file = fileOf(row, command, given);
  const { home, reason } = command.optsWithGlobals();
  // Most commands leave no entry, and need not load the code for it.
  const acts = urgencyOf(row, given) && (await import('./acts.js'));
  const act = acts?.actOf(row, given, context, reason);
  const acting = { ...context, act };
  const run = async (): Promise<CommandAnswer | ExitCode | undefined> =>
    file === undefined
      ? await (await row.handler?.())?.(withDefaults(fieldsOf(row), given), options, acting)
      : await runWithFile(row, { command, given, file }, options, acting);
  // With the cluster's file, each machine records the act by itself.
  const isInHome = home && file === undefined && row.input?.file?.default !== DEFAULT_FILE;
  const answer = await (acts && isInHome ? acts.recorded({ ...row, home, act }, context, run) : run());
  if (typeof answer !== 'object') return answer ?? EXIT_OK;
  printAnswer(context, options, answer);
  if (answer.problem !== undefined) throw answer.problem;
  return answer.exitCode ?? EXIT_OK;
}

/** @returns the cluster's file, if the command is meant for it and not for a home. @throws Problem `USAGE` */
function fileOf(row: Row, command: Command, given: Values): string | undefined {
  if (fileFields(row).file === undefined) return undefined;
  const { file, only = [] } = command.opts();
  const needsHome = inputForAHome(row, command, given);
  if (file !== undefined && needsHome !== undefined)
    throw usageError(`${needsHome} does not go with --file. Leave it out, or run the command in a cosigner's home`);
  const unless = row.leftToApply?.unless;
  const isNotForCluster = needsHome !== undefined || (unless !== undefined && unless in given);
  const meant = file ?? (isNotForCluster ? undefined : fileHere(command));
  if (meant === undefined && only.length > 0)
    throw usageError(
      needsHome ? `${needsHome} works in one home, so give --home in place of --only` : '--only needs --file',
    );
  return meant;
}

/** A typed flag or argument that has a meaning only in a home, such as a path. */
function inputForAHome({ local = {}, usedWithFile = [] }: Row, command: Command, given: Values): string | undefined {
  const key = Object.keys(local).find(
    (each) => each in given && command.getOptionValueSource(each) !== 'env' && !usedWithFile.includes(each),
  );
  return key && (local[key]?.isArgument ? command.args[0] : `--${dashed(key)}`);
}

/**
 * On an operator's computer, a command means the cluster whose file is at hand. So what a cosigner suggests can be
 * pasted. A home that is named, or that exists in the default place, always wins.
 */
function fileHere(command: Command): string | undefined {
  const { home } = command.optsWithGlobals<{ home?: string }>();
  const hasHome =
    home !== undefined && (command.getOptionValueSourceWithGlobals('home') !== 'default' || existsSync(home));
  return hasHome || !existsSync(DEFAULT_FILE) ? undefined : DEFAULT_FILE;
}

async function runWithFile(
  row: Row,
  { command, given, file }: { readonly command: Command; readonly given: Values; readonly file: string },
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer | ExitCode> {
  if (row.leftToApply !== undefined) {
    const { first, flag: more = [] } = row.leftToApply;
    const step = { text: `${first}. Then run`, command: ['cluster', 'apply', more].flat() };
    const byHand = 'To do it by hand instead, give --home DIR, and no --file';
    throw usageError([...nextStepLines([step], { file }), byHand].join('\n'));
  }
  if (options.output === 'text' && resolve(fileHere(command) ?? '') !== resolve(file))
    context.stderr.write(withoutControls(`Here, each command that is suggested needs -f ${shellWord(file)}\n`));
  const onFile = { file, only: command.opts().only };
  if (row.withFile !== undefined)
    return (await row.withFile.handler())({ ...withDefaults(fieldsOf(row), given), ...onFile }, options, context);
  const { onMachines } = await import('./commands/with-file/operation.js');
  return await onMachines({ row, given, ...onFile }, options, context);
}
