// The runs of faults in the manual's report, as data.
//
// `on`: `cluster`, asked by the synthetic validator; `chain`, a real network; `command`, the same
// under `quorumsign-chaos`; `single`, a signer with the whole key. `options` go to that run.
// With `shown`, the other scenarios share one row, as far as they have cost no vote.

import { SCENARIOS } from '@quorumsign/testkit/chaos';

const MAIN = ['leader-killed', 'leader-hangs', 'leader-cut-off', 'all-killed'];
const named = (...names) => SCENARIOS.filter(({ name }) => names.includes(name));

const alone = (name, rounds, options = {}) => ({
  name,
  title: '2-of-3',
  on: 'cluster',
  scenarios: named(name),
  options: { size: [2, 3], rounds, ...options },
});

export const SECTIONS = [
  alone('leader-killed', 100, { isPlotted: true }),
  alone('leader-hangs', 10, { isPlotted: true }),
  alone('leader-cut-off', 10),
  alone('all-killed', 10, { isHasty: true }),
  {
    ...alone('others', 1),
    scenarios: SCENARIOS.filter(({ name }) => !MAIN.includes(name)),
    shown: ['follower-killed', 'shares-refreshed'],
  },
  { ...alone('leader-killed', 10, { isHasty: true }), name: 'killed-in-a-row', title: '2-of-3, in haste' },
  { ...alone('3-of-5', 3, { size: [3, 5] }), title: '3-of-5', scenarios: named(...MAIN) },
  {
    ...alone('calm-20', 1, { apartMs: 20 }),
    title: '20 ms apart',
    scenarios: [{ name: 'calm', event: 'nothing, for 10 s', fault: 'none', whom: 'nobody', forMs: 10_000 }],
  },
  ...[1, 20, 80].map((apartMs) => ({
    ...alone(`apart-${apartMs}`, 3, { apartMs }),
    title: `${apartMs} ms apart`,
    scenarios: named('leader-cut-off', 'connections-reset'),
  })),
  {
    name: 'command',
    title: '`quorumsign-chaos` kills the leader on a chain with 1 s between blocks',
    on: 'command',
    scenarios: [],
    options: { commit: '1s', rounds: 10 },
  },
  {
    name: 'chain-all-killed',
    title: 'chain, 1s, in haste',
    on: 'chain',
    scenarios: named('all-killed'),
    options: { commit: '1s', rounds: 5, isHasty: true },
  },
  ...['1s', '200ms'].map((commit) => ({
    name: `chain-${commit}`,
    title: `chain, ${commit}`,
    on: 'chain',
    scenarios: named('leader-killed', 'follower-killed', 'leader-hangs', 'all-killed'),
    options: { commit, rounds: 3 },
  })),
  {
    name: 'single',
    title: 'one key',
    on: 'single',
    scenarios: named('leader-killed', 'leader-hangs').map((each) => ({ ...each, mayMiss: true })),
    options: { rounds: 3 },
  },
];
