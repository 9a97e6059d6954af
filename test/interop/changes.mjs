// Long rows about changes of epoch, on chains of real nodes. The flags are in `run-rows.mjs`.

import { liars } from './liars-row.mjs';
import { refreshed } from './refreshed-row.mjs';
import { runRows } from './run-rows.mjs';
import { allKilled, killed, withdrawn } from './steps-row.mjs';

const ROWS = [
  ['0.38.25 tcp liars', liars, { secondsMax: 6 * 60 }],
  ...['alpha', 'beta', 'gamma', 'newcomer', 'leaver'].map((who) => [
    `0.38.25 tcp each step, ${who} killed`,
    killed(who),
  ]),
  ['0.38.25 tcp each step, all killed', allKilled],
  ['0.38.25 tcp each step, withdrawn', withdrawn],
  ['0.38.25 tcp refreshes for an hour', refreshed, { refreshes: 180, secondsMax: 70 * 60 }],
];

await runRows(ROWS, () => ({ node: 'CometBFT 0.38.25', secondsMax: 30 * 60 }));
