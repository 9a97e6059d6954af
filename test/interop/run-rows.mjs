// The command line of a list of rows. It installs missing programs,
// runs the rows one after the other, and prints a table at the end. `--only TEXT` (repeatable): the
// row with that name, or all rows whose names contain it. `--list`: prints the names. `--keep`:
// leaves the nodes' homes. `--limit SECONDS`: time limit of each row.

import { install } from '../support/chain/nodes.mjs';
import { checkNone, fail, skip, suite, test } from '../support/suite.mjs';

const COLUMNS = ['heights', 'missed', 'evidence', 'longestGapMs', 'killGapMs', 'verdict'];

/**
 * @param {[name: string, run: (options: any) => Promise<any>, options?: object][]} rows - `run` gets the options,
 *   and makes its own checks or returns an `outcomeOf`. These options are for this function: `node`, the name of
 *   the program whose path becomes the option `program`; `needs`, more such names, by option; `lacking()`, any other
 *   reason to skip the row; `secondsMax`, its time limit
 * @param {(name: string) => object} defaultsOf - the options that a row does not give
 */
export async function runRows(rows, defaultsOf) {
  const { flags, chosen } = suite({ parts: rows.map(([name]) => name), flags: { keep: false, limit: 0 } });
  const table = {};
  for (const [name, run, options] of rows.filter(([each]) => chosen.includes(each))) {
    let outcome;
    const verdict = await test(name, async () => {
      outcome = await attempt(name, run, { ...defaultsOf(name), ...options }, flags);
    });
    table[name] = { ...outcome, verdict };
  }
  console.table(table, COLUMNS);
}

async function attempt(name, run, { node, needs, lacking, secondsMax, ...options }, { keep, limit }) {
  const lack = lacking?.();
  if (lack !== undefined) return skip(name, lack);
  for (const [option, needed] of Object.entries({ program: node, ...needs })) {
    const { program, reason } = install(needed);
    if (program === undefined) return skip(name, reason);
    options[option] = program;
  }
  // A late row still runs to its end, so that the next one does not start beside its processes. All waits in a
  // row have a limit.
  const seconds = limit || secondsMax;
  using _late = setTimeout(() => fail(`expected the row to end within ${seconds} s`), seconds * 1000);
  const outcome = await run({ ...options, keep });
  if (outcome !== undefined) checkNone('the row is good', [...outcome.problems]);
  return outcome;
}
