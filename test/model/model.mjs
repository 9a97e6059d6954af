// Checks the model of the safety argument (test/model/README.md): `node test/model/model.mjs`.
// The real rules must hold in every reachable state. Each broken rule must be refuted.
//   --only TEXT   runs the variants whose names contain it
//   --trace       also prints the counterexamples, with the changes of each step

import { availableParallelism } from 'node:os';
import { check, skipAllIf, suite, test } from '../support/suite.mjs';
import { check as explore, prepareChecker } from './checker.mjs';
import { EPOCHS } from './epochs.mjs';
import { FAILOVER } from './failover.mjs';
import { PERMISSION } from './permission.mjs';
import { SIGNING } from './signing.mjs';

const WORKERS_MAX = 2;
const VARIANTS = [...SIGNING, ...EPOCHS, ...PERMISSION, ...FAILOVER];

const { flags, chosen } = suite({ parts: VARIANTS.map(({ name }) => name), flags: { trace: false } });
await skipAllIf('model', prepareChecker());
for (const variant of VARIANTS.filter(({ name }) => chosen.includes(name)))
  await test(variant.name, () => judge(variant));

function judge(variant) {
  const { name, module, configuration, mustHold, invariants, temporal, small } = variant;
  const workers = mustHold || temporal !== undefined ? Math.min(WORKERS_MAX, availableParallelism()) : 1;
  const result = explore({ name, module, configuration, workers, small });
  const violated = result.violated ?? temporal;
  const passed = mustHold
    ? result.verdict === 'holds'
    : result.verdict === 'violated' && [temporal, ...invariants].includes(violated);
  const found = result.verdict === 'violated' ? `not ${violated}` : result.verdict;
  const steps = result.verdict === 'violated' ? `, ${result.steps} steps` : '';
  check(`must ${mustHold ? 'hold' : 'fail'}: ${found}; ${result.states} states, depth ${result.depth}${steps}`, passed);
  if (result.verdict === 'no answer' || (mustHold && !passed)) console.log(result.output);
  else if (flags.trace) console.log(`\n${result.trace ?? 'no counterexample'}\n`);
}
