// Long rows about changes of epoch, on chains of real nodes. The flags are in `run-rows.mjs`.

import { liars } from './liars-row.mjs';
import { refreshed } from './refreshed-row.mjs';
import { runRows } from './run-rows.mjs';
import { allKilled, killed, withdrawn } from './steps-row.mjs';

function row(what, minutesMax, run) {
  return {
    name: `0.38.25 tcp ${what}`,
    version: '0.38.25',
    transport: 'tcp',
    program: 'CometBFT 0.38.25',
    limitMs: minutesMax * 60_000,
    run,
  };
}

await runRows([
  row('liars', 6, liars),
  ...['alpha', 'beta', 'gamma', 'newcomer', 'leaver'].map((who) => row(`each step, ${who} killed`, 30, killed(who))),
  row('each step, all killed', 30, allKilled),
  row('each step, withdrawn', 30, withdrawn),
  row('refreshes for an hour', 70, (each) => refreshed({ ...each, refreshes: 180 })),
]);
