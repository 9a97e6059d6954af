// Follows the tutorial and the move by hand, with the commands of their pages and real nodes.
// Each walk has a network namespace with only loopback, so the pages' ports and addresses are its own.
//
// `node test/manual/manual.mjs`. `--only NAME`: one procedure of `procedures.mjs`.

import { isolated, noIsolation } from '../interop/isolated.mjs';
import { install } from '../support/chain/nodes.mjs';
import { pass, skipAllIf, suite, test } from '../support/suite.mjs';
import { PROCEDURES } from './procedures.mjs';

const { chosen } = suite({ parts: Object.keys(PROCEDURES).filter((name) => PROCEDURES[name].suite === 'manual') });
const { program, reason = noIsolation() } = install('CometBFT 0.38.25');
await skipAllIf('all of it', reason);
for (const name of chosen)
  await test(name, async () => {
    const seconds = await isolated(import.meta.resolve('./walks.mjs'), 'walk', { name, program });
    pass(`${PROCEDURES[name].page}, "${PROCEDURES[name].section}", in ${seconds} s`);
  });
