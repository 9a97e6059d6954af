// The variants of `Epochs.tla`. The real rules must hold. Each broken rule must be refuted.

import { variantsOf } from './variants.mjs';

/** The members of the old and of the next epoch. Letters from x on are liars. */
const REFRESH = { old: 'abc', next: 'abc', oldThreshold: 2, nextThreshold: 2 };
const REPLACED = { old: 'abc', next: 'abd', oldThreshold: 2, nextThreshold: 2 };
const ONE_LIAR = { old: 'abcx', next: 'adex', oldThreshold: 3, nextThreshold: 3 };

const RULES = {
  ...REFRESH,
  bytes: 2,
  deaths: 0,
  counting: 'attested',
  reopening: false,
  agreeing: true,
  invariants: ['NoDoubleSign'],
  temporal: undefined,
};
const IN_THE_END = { bytes: 0, deaths: 1, invariants: [], temporal: 'SignsInTheEnd' };

/** Must hold. */
const RIGHT = [
  { name: 'epochs: new shares for 2 of 3', invariants: ['TypeOK', 'NoDoubleSign'] },
  { name: 'epochs: a new member for 2 of 3', ...REPLACED },
  { name: 'epochs: 3 of 4, one liar', ...ONE_LIAR },
  { name: 'epochs: one dies, new shares for 2 of 3', ...IN_THE_END },
  { name: 'epochs: one dies, a new member for 2 of 3', ...IN_THE_END, ...REPLACED },
];

/** Must be refuted. */
const WRONG = [
  { name: 'epochs: t - 1 closings', ...ONE_LIAR, closings: 2 },
  { name: 'epochs: a cosigner that passes a closing on invents it', ...ONE_LIAR, counting: 'invented' },
  { name: 'epochs: a closing is taken back', ...ONE_LIAR, reopening: true },
  { name: 'epochs: one dies, only t\u2032 hold their shares', ...IN_THE_END, ...REPLACED, holders: 2 },
  { name: 'epochs: one dies, each member decides alone', ...IN_THE_END, agreeing: false },
];

/** The constants of a variant, as TLC reads them. */
function constantsOf(variant) {
  const { old, next, oldThreshold, nextThreshold } = variant;
  const set = (members) => `{${members.join(', ')}}`;
  const isLiar = (member) => member >= 'x';
  const honest = (members) => set([...members].filter((member) => !isLiar(member)));
  const liars = (members) => set([...members].filter(isLiar));
  const bytes = 'uv'.slice(0, variant.bytes).split('');
  return [
    ...[...new Set([...old, ...next, ...bytes])].map((value) => `  ${value} = ${value}`),
    `  OldHonest = ${honest(old)}`,
    `  OldLiars = ${liars(old)}`,
    `  OldThreshold = ${oldThreshold}`,
    `  NewHonest = ${honest(next)}`,
    `  NewLiars = ${liars(next)}`,
    `  NewThreshold = ${nextThreshold}`,
    `  Bytes = ${set(bytes)}`,
    `  Deaths = ${variant.deaths}`,
    `  Holders = ${variant.holders ?? Math.min(next.length, nextThreshold + 1)}`,
    `  Closings = ${variant.closings ?? oldThreshold}`,
    `  Counting = "${variant.counting}"`,
    `  Reopening = ${String(variant.reopening).toUpperCase()}`,
    `  Agreeing = ${String(variant.agreeing).toUpperCase()}`,
  ];
}

export const EPOCHS = variantsOf('Epochs', { rules: RULES, right: RIGHT, wrong: WRONG, constantsOf });
