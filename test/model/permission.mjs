// The variants of `Permission.tla`. `without` names the rules that are switched off.

import { variantsOf } from './variants.mjs';

const RULES = {
  honest: 3,
  threshold: 2,
  margin: 0,
  liars: 0,
  ahead: 0,
  pauses: 2,
  resumes: 1,
  beginsHeld: false,
  slowClocks: false,
  stopped: false,
  corrections: false,
  without: [],
  invariants: ['PauseHolds', 'RefusalIsVoid'],
  temporal: undefined,
};
const SLOW = { slowClocks: true };
const ONE_PAUSE = { beginsHeld: true, pauses: 1 };
const ONE_LIAR = { ...ONE_PAUSE, threshold: 3, margin: 1, liars: 1 };
const ONE_AWAY = { threshold: 3, margin: 1, resumes: 0, invariants: ['NeverPaused'] };
const CORRECTED = { ...ONE_PAUSE, ...SLOW, corrections: true };
/** Neither invariant needs these. `core/src/signing/holds/README.md` says what each is for. */
const EXTRAS = ['holds at once', 'still held itself', 'HELD_AGAIN', 'offers only after an answer', 'offers expire'];

const without = (rule, bounds = {}) => ({ name: `no "${rule}"`, without: [rule], ...bounds });

/** Must hold. */
const RIGHT = [
  { name: '2 of 3, slow clocks', ...SLOW },
  { name: '2 of 3, stopped members', stopped: true },
  { name: '2 of 3, a correction', ...CORRECTED, stopped: true },
  { name: '3 of 4, one liar', ...ONE_LIAR, stopped: true },
  { name: 'no extras, slow clocks', ...SLOW, without: EXTRAS },
  { name: 'no extras, one liar', ...ONE_LIAR, stopped: true, without: EXTRAS },
  without('seconding', ONE_AWAY),
];

/** Must be refuted. */
const WRONG = [
  { name: 'a pause can succeed', ...ONE_AWAY },
  { name: 'a resume can succeed', ...ONE_PAUSE, invariants: ['NeverResumed'] },
  without('t have stored', SLOW),
  without('counts its own number', SLOW),
  without('pause asks first', SLOW),
  without('clock', { stopped: true }),
  without('step of 2', { ...CORRECTED, stopped: true }),
  without('survey asks t', SLOW),
  without('names its hold', ONE_PAUSE),
  without('stores last', ONE_PAUSE),
  without('UNCONFIRMED', ONE_PAUSE),
  without('only later holds', ONE_PAUSE),
  without('ends up to its number'),
  without('margin', ONE_LIAR),
  // No rule is broken in these. They are the limits of the protocol.
  { name: 'limit, stopped and a slow clock', ...SLOW, stopped: true },
  { name: 'limit, a liar invents a hold', ...ONE_LIAR, ahead: 50 },
];

/** The constants of a variant, as TLC reads them. */
function constantsOf({ honest, without: rules, ...variant }) {
  const members = [...'abcde'.slice(0, honest)];
  const plain = Object.keys(RULES).filter((key) => ['number', 'boolean'].includes(typeof variant[key]));
  return [
    ...members.map((member) => `  ${member} = ${member}`),
    `  Honest = {${members.join(', ')}}`,
    `  Without = {${rules.map((rule) => `"${rule}"`).join(', ')}}`,
    ...plain.map((key) => `  ${key[0].toUpperCase()}${key.slice(1)} = ${String(variant[key]).toUpperCase()}`),
  ];
}

export const PERMISSION = variantsOf('Permission', { rules: RULES, right: RIGHT, wrong: WRONG, constantsOf }).map(
  (variant) => ({ ...variant, name: `permission: ${variant.name}` }),
);
