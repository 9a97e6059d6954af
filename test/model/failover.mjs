// The variants of `Failover.tla`. Member 0 leads.

import { variantsOf } from './variants.mjs';

const RULES = {
  honest: [1, 2],
  liars: [],
  dead: [],
  untimely: [],
  voters: [1],
  longer: [[1]],
  stale: [],
  death: 'never',
  lateFrames: false,
  retriers: [],
  doubting: 'probes',
  answering: true,
  deaf: false,
  calming: ['reply'],
  invariants: ['KeepsLeader'],
  temporal: undefined,
  small: true,
};
const BAD_LINK = { untimely: [1] };
const DEAD = { death: 'at first', voters: [1, 2], longer: [[], [1], [2]], invariants: [], temporal: 'ReplacesLeader' };
const DIES = { ...DEAD, death: 'at any step', early: [1], voters: [1], longer: [[2]] };
const DEAF = { ...DEAD, death: 'never', deaf: true };
const TWO_DEAD = { ...DEAD, honest: [1, 2, 3], dead: [4], voters: [1], longer: [[3, 4]] };

/** Must hold. */
const RIGHT = [
  { name: 'failover: 3, one bad link', ...BAD_LINK },
  { name: 'failover: 3, one liar', honest: [1], liars: [2] },
  { name: 'failover: 5, one bad link, one liar', ...BAD_LINK, honest: [1, 2, 3], liars: [4], early: [1] },
  { name: 'failover: 3, a dead leader', ...DEAD, stale: [1, 2] },
  { name: 'failover: 3, a deaf leader', ...DEAF },
  { name: 'failover: 5, two are dead', ...TWO_DEAD },
  { name: 'failover: 3, the leader dies, with a retry', ...DIES, ...BAD_LINK, lateFrames: true, retriers: [1] },
];

/** Must be refuted. */
const WRONG = [
  { name: 'failover: a probe is believed', ...BAD_LINK, doubting: 'believes' },
  { name: 'failover: no doubt of its own', ...DEAD, doubting: 'ignores' },
  { name: 'failover: probes get no answer', ...BAD_LINK, answering: false },
  { name: 'failover: a heartbeat counts as a reply', ...DEAF, calming: ['reply', 'heartbeat'] },
  { name: 'failover: no retry, a campaign before the death', ...DIES, ...BAD_LINK },
  { name: 'failover: no retry, a late heartbeat', ...DIES, lateFrames: true },
  { name: 'failover: no retry, a pre-vote of the dead', ...TWO_DEAD, stale: [4], keepers: [3] },
];

/** The constants of a variant, as TLC reads them. */
function constantsOf(variant) {
  const { honest, death } = variant;
  const set = (members) => `{${members.join(', ')}}`;
  return [
    `  Honest = ${set(honest)}`,
    `  Liars = ${set(variant.liars)}`,
    `  Dead = ${set(variant.dead)}`,
    `  Untimely = ${set(variant.untimely)}`,
    `  Early = ${set(variant.early ?? honest)}`,
    `  Voters = ${set(variant.voters)}`,
    `  Longer = ${set(variant.longer.map(set))}`,
    `  Stale = ${set(variant.stale)}`,
    `  Keepers = ${set(variant.keepers ?? honest)}`,
    `  Death = "${death}"`,
    `  LateFrames = ${String(variant.lateFrames).toUpperCase()}`,
    `  Retriers = ${set(variant.retriers)}`,
    `  Doubting = "${variant.doubting}"`,
    `  Answering = ${String(variant.answering).toUpperCase()}`,
    `  Deaf = ${String(variant.deaf).toUpperCase()}`,
    `  Calming = ${set(variant.calming.map((type) => `"${type}"`))}`,
  ];
}

export const FAILOVER = variantsOf('Failover', {
  rules: RULES,
  right: RIGHT,
  wrong: WRONG,
  constantsOf,
  symmetric: false,
});
