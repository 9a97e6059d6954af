// Runs real nodes of every family against real cosigner processes. The flags are in `run-rows.mjs`.

import { ROWS } from './rows.mjs';
import { runRows } from './run-rows.mjs';

await runRows(ROWS);
