import type { Slices } from '../../src/epochs/ceremony/sliced.js';

/** Does all slices at once. */
export function whole<T>(slices: Slices<T>): T {
  let step = slices.next();
  while (step.done !== true) step = slices.next();
  return step.value;
}
