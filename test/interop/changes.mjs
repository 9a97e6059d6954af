// Long rows about changes of epoch, on chains of real nodes. The flags are in `run-rows.mjs`.

import { refreshed } from './refreshed-row.mjs';
import { runRows } from './run-rows.mjs';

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
  row('refreshes for a minute', 4, (each) => refreshed({ ...each, refreshes: 3 })),
  row('refreshes for an hour', 70, (each) => refreshed({ ...each, refreshes: 180 })),
]);
