// Bugs for the simulator to find. Each changes a few lines of the product to what they would be
// without one rule.

import { ANSWERS_BUGS } from './bugs/answers.mjs';
import { BINDING_BUGS } from './bugs/binding.mjs';
import { CARELESS_BUGS } from './bugs/careless.mjs';
import { EPOCHS_BUGS } from './bugs/epochs.mjs';
import { FENCE_BUGS } from './bugs/fence.mjs';
import { GOING_ON_BUGS } from './bugs/going-on.mjs';
import { HEIGHTS_BUGS } from './bugs/heights.mjs';
import { MARKS_BUGS } from './bugs/marks.mjs';
import { NEXT_KEY_BUGS } from './bugs/next-keys.mjs';
import { NONCES_BUGS } from './bugs/nonces.mjs';
import { PROPOSING_BUGS } from './bugs/proposing.mjs';
import { RAFT_BUGS } from './bugs/raft.mjs';
import { RECOVERY_BUGS } from './bugs/recovery.mjs';
import { REMOVED_CHAIN_BUGS } from './bugs/removed-chains.mjs';
import { RESET_BUGS } from './bugs/resets.mjs';
import { SIGHT_BUGS } from './bugs/sight.mjs';
import { STORE_BUGS } from './bugs/store.mjs';

export const MUTANTS = [
  ...MARKS_BUGS,
  ...PROPOSING_BUGS,
  ...BINDING_BUGS,
  ...NONCES_BUGS,
  ...ANSWERS_BUGS,
  ...GOING_ON_BUGS,
  ...HEIGHTS_BUGS,
  ...FENCE_BUGS,
  ...EPOCHS_BUGS,
  ...RESET_BUGS,
  ...SIGHT_BUGS,
  ...NEXT_KEY_BUGS,
  ...REMOVED_CHAIN_BUGS,
  ...RECOVERY_BUGS,
  ...CARELESS_BUGS,
  ...RAFT_BUGS,
  ...STORE_BUGS,
];
