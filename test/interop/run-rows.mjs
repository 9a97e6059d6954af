// The command line of a list of rows. It installs missing programs,
// runs the rows one after the other, and prints a table at the end. `--only TEXT` (repeatable): the
// row with that name, or all rows whose names contain it. `--list`: prints the names. `--keep`:
// leaves the nodes' homes. `--limit SECONDS`: time limit of each row.

import { install } from '../support/chain/nodes.mjs';
import { check, fail, skip, suite, test } from '../support/suite.mjs';
import { table } from './table.mjs';

export async function runRows(rows) {
  const { flags, chosen } = suite({ parts: rows.map(({ name }) => name), flags: { keep: false, limit: 0 } });
  const results = [];
  for (const row of rows.filter(({ name }) => chosen.includes(name))) {
    const startMs = performance.now();
    let outcome;
    const verdict = await test(row.name, async () => {
      outcome = await attempt(row, flags);
    });
    results.push({ row, outcome, verdict, seconds: Math.round((performance.now() - startMs) / 1000) });
  }
  console.log(`\n${table(results)}`);
}

async function attempt(row, { keep, limit }) {
  const { program, reason } = install(row.program);
  if (program === undefined) return skip(row.name, reason);
  const lacking = await row.lacking?.();
  if (lacking !== undefined) return skip(row.name, lacking);
  const limitMs = limit * 1000 || row.limitMs;
  let timer;
  const late = new Promise((_resolve, reject) => {
    const say = () => reject(new Error(`expected the row to end within ${limitMs} ms, it did not`));
    timer = setTimeout(say, limitMs);
  });
  const running = row.run({ program, keep });
  try {
    const outcome = await Promise.race([running, late]);
    check('the row is good', outcome.good, outcome.problems?.join('\n'));
    return outcome;
  } catch (error) {
    fail(error.message, error.cause);
    // Waits for the end of the row, so that the next one does not start beside its processes. All
    // waits in a row have a limit.
    await Promise.allSettled([running]);
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}
