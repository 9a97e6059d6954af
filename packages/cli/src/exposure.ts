/**
 * Refuses settings that would let others read the memory of this process: a debugger, files that
 * Node writes about its heap, and code that is loaded besides our own. Every command refuses them,
 * because `cluster create` holds the whole key and `start` holds a share.
 *
 * The program does not simply restart itself without these settings. So the operator learns that
 * such an option is set, and no second process has to forward signals and exit codes. The launcher
 * takes care of SIGUSR1 (`bin/quorumsign.js`).
 */

import { writeFileSync } from 'node:fs';
import { Problem, usageError } from '@quorumsign/base';

const DEBUGGER = 'lets every user of this machine read the key through a debugger';
const FILES = 'writes what this process holds to disk';
const CODE = 'loads code that can read the key';

/** Node options, by the beginning of their names, and what each does. */
const EXPOSING: readonly (readonly [RegExp, string])[] = [
  // `--inspect-port` opens nothing.
  [/^--inspect(-brk|-brk-node|-wait)?$/, DEBUGGER],
  [/^--(heapsnapshot|heap-prof|cpu-prof|report|tls-keylog|abort-on-uncaught-exception|trace-event)/, FILES],
  [/^(-r|--(experimental-)?(require|import|loader|package-map|snapshot-blob|(default-)?config-file))$/, CODE],
];

export interface ProcessSettings {
  /** Node's options from the command line. */
  readonly execArgv: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The address of a debugger that is already open. */
  readonly debuggerUrl: string | undefined;
}

/**
 * @throws Problem `USAGE` for an option, `DEBUGGER_OPEN` if a signal came before the launcher
 *   could prevent it
 */
export function assertUnexposed({ execArgv, environment, debuggerUrl }: ProcessSettings): void {
  const { NODE_OPTIONS = '', NODE_DEBUG = '' } = environment;
  refuseOptions(execArgv, 'the command line of node');
  refuseOptions(splitNodeOptions(NODE_OPTIONS), 'NODE_OPTIONS');
  // Its value `stream` prints everything that is read, even a passphrase.
  if (NODE_DEBUG !== '') throw usageError(`NODE_DEBUG is set to ${NODE_DEBUG}: it ${FILES}; unset it`);
  if (debuggerUrl !== undefined)
    throw new Problem(
      'DEBUGGER_OPEN',
      `others could read this process through Node's debugger at ${debuggerUrl}, which SIGUSR1 opens`,
    );
}

function refuseOptions(options: readonly string[], where: string): void {
  for (const option of options) {
    // Node accepts both `-` and `_` between words.
    const name = (option.split('=', 1)[0] ?? '').replaceAll('_', '-');
    const found = EXPOSING.find(([pattern]) => pattern.test(name));
    if (found !== undefined) throw usageError(`${name} in ${where} is refused: it ${found[1]}; start again without it`);
  }
}

/**
 * Splits the options as Node does. Spaces separate options, except between double quotes. There, a
 * backslash keeps the next character as it is.
 */
function splitNodeOptions(text: string): string[] {
  const words = text.match(/(?:"(?:\\.|[^"\\])*"?|[^ "])+/gs) ?? [];
  return words.map((word) =>
    word.replace(/"((?:\\.|[^"\\])*)"?/gs, (_, quoted: string) => quoted.replace(/\\(.)/gs, '$1')),
  );
}

/**
 * Keeps the memory of this process out of core files (core(5)), if the system has such a setting. A
 * size limit of 0 is not enough, because it does not apply to programs that get the core through a
 * pipe. The core still contains the registers.
 */
export function keepMemoryOutOfCores(): void {
  try {
    writeFileSync('/proc/self/coredump_filter', '0', { flag: 'r+' });
  } catch {
    // Only Linux has this file, and a container may forbid it. The unit file also sets a size
    // limit.
  }
}
