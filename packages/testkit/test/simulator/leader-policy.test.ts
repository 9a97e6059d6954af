import { expect, it } from 'vitest';
import { drawPlan } from '../../src/simulator/draw-plan.js';
import { CHAINS, UnevenCluster } from './uneven-cluster.js';

const SEEDS = Number(process.env.QUORUMSIGN_SEEDS ?? 20);
/** The best member restarts soon after it was made leader. */
const RESTARTED_LEADER = 495;
const BLOCK_MS = 1500;
/** More than two cooldowns. */
const WATCHED_BLOCKS = 17;

function play(seed: number): { changes: number; problem: string | undefined } {
  const cluster = new UnevenCluster(drawPlan(seed, { size: seed % 3 === 0 ? [5, 3] : [3, 2] }));
  const { members, leaders, stage } = cluster;
  const { random } = stage;
  const withNodes = random.some(members, 1 + random.below(members.length));
  for (const { disk } of random.some(members, 1 + random.below(members.length - stage.plan.threshold)))
    disk.health.slowMs = random.between(20, 60);
  const wasReset = random.pick(CHAINS);
  const acts = [
    ...random.some(members, 1 + random.below(members.length - 1)).map((each) => () => cluster.reset(each, wasReset)),
    ...random
      .some(members, 1 + random.below(members.length))
      .map((each) => () => cluster.remove(each, random.pick(CHAINS))),
  ];
  for (const act of random.some(acts, acts.length)) {
    cluster.block(withNodes, random.between(400, BLOCK_MS));
    act();
  }
  // The last announcement is on its way for this long.
  cluster.run(120);
  const before = leaders.length;
  for (let block = 0; block < WATCHED_BLOCKS; block++) cluster.block(withNodes, BLOCK_MS);
  // A new store may leave out the first height of a chain that had no node so far.
  cluster.block(members, BLOCK_MS);
  const signed = cluster.block(members, BLOCK_MS).size;
  const changes = leaders.length - before;
  const most = Math.max(...members.map((each) => cluster.signableUnder(each).length));
  const story = `seed ${seed}: leaders ${leaders.slice(before - 1).join(' ')}; ${signed} of ${most} chains signed`;
  return { changes, problem: stage.violation?.text ?? (changes > 1 || signed < most ? story : undefined) };
}

it(
  'with removals, resets and slow members together, the leader changes at most once after the view is stable, and can then sign the most chains',
  () => {
    const played = [...Array.from({ length: SEEDS }, (_, at) => at + 1), RESTARTED_LEADER].map(play);
    expect(played.flatMap(({ problem }) => problem ?? [])).toEqual([]);
    expect(played.map(({ changes }) => changes)).toContain(1);
  },
  SEEDS * 3000,
);
