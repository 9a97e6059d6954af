/**
 * A schedule with an operator who is honest and careless. The operator goes through the acts of the
 * plan, and then has to get every member signing (`way-out.ts`). `judge.ts` watches over safety.
 */

import { FIRST_EPOCH, firstStoreRecords } from '@quorumsign/core';
import { floorMark } from '@quorumsign/sign-state';
import type { Script } from '../disasters/estate.js';
import { firstShareSet } from '../epochs.js';
import type { ActKind, CarelessPlan, Plan } from '../plan.js';
import { Random } from '../random.js';
import type { Report, Watch } from '../world-events.js';
import { change } from './epoch-changes.js';
import { Fleet } from './fleet.js';
import type { Entry } from './host.js';
import { Judge } from './judge.js';
import { Ledger } from './ledger.js';
import { move, oldFile, rollBackByPause, rollBackByRemoval, typo } from './moves.js';
import { Nodes } from './nodes.js';
import { outage, snapshots } from './outages.js';
import { rotate } from './rotation.js';
import type { Scene } from './scene.js';
import { BLOCK_MS, CHAIN, IDLE_CHAIN, Stage } from './stage.js';
import { disaster, reset, routine } from './upkeep.js';
import { mend } from './way-out.js';

const EVENTS_MAX = 500_000;

const ACTS: Readonly<Record<ActKind, (scene: Scene) => Script>> = {
  move,
  pause: rollBackByPause,
  unlist: rollBackByRemoval,
  'old-file': oldFile,
  outage,
  snapshots,
  typo,
  routine,
  reset,
  rotate,
  change,
  recover: disaster,
};

export function runCareless(plan: Plan, careless: CarelessPlan, watch: Watch): Report {
  const counts = { events: 0, signed: 0, denied: 0, shares: 0 };
  const stage: Stage = new Stage(plan, (event) => {
    watch(event, stage.queue.nowMs);
    if (event.kind === 'answered' && event.outcome.kind === 'signed') counts.signed++;
    if (event.kind === 'answered' && event.outcome.kind === 'denied') counts.denied++;
    if (event.kind === 'share-left') counts.shares++;
    judge.observe(event);
  });
  const judge = new Judge(stage);
  const ledger = new Ledger(stage, judge, careless.beginning !== 'never-signed');
  const parts = { stage, judge, ledger, fleet: new Fleet(stage, ledger, judge) };
  const ended = stage.spawn(play({ ...parts, nodes: new Nodes(parts) }, careless));
  while (stage.violation === undefined && ended() === undefined) {
    if (++counts.events > EVENTS_MAX) stage.fail('the cluster comes to rest', `not in ${EVENTS_MAX} events`);
    stage.queue.next(Number.POSITIVE_INFINITY)?.();
  }
  return { violation: stage.violation, simulatedMs: stage.queue.nowMs, tally: stage.tally, ...counts };
}

function* play(scene: Scene, { beginning, acts }: CarelessPlan): Script {
  const { stage, fleet, nodes } = scene;
  yield* begin(scene, beginning);
  for (const { kind, seed, mishaps } of acts) {
    stage.random = new Random(seed);
    stage.count('act', kind);
    for (let at = 0; at < mishaps; at++) fleet.strike(stage.random.fork(`mishap ${at}`));
    yield 1;
    yield* ACTS[kind](scene);
    yield* nodes.replay();
    nodes.areAway = stage.random.chance(0.2);
    yield stage.random.between(0, 2 * BLOCK_MS);
  }
  yield* mend(scene);
}

/** A new cluster has the chain from its first start, or gets it by a reload. */
function* begin(scene: Scene, beginning: CarelessPlan['beginning']): Script {
  const { stage, fleet, ledger, judge, nodes } = scene;
  const floors = { floor: ledger.open.height, 'early-floor': ledger.open.height - 5n, 'never-signed': 0n };
  const entry: Entry = beginning === 'standby' ? { standBy: true } : { floor: floors[beginning] };
  if (beginning !== 'standby') ledger.outside = 'stopped';
  fleet.entries.push(entry, entry, {}, { standBy: true });
  const keys = [
    { chainId: IDLE_CHAIN, ...stage.deal() },
    { chainId: CHAIN, ...ledger.key },
  ];
  const floor = entry.floor ? floorMark(entry.floor, CHAIN, stage.wallMs) : undefined;
  const first = { ...entry, chainId: CHAIN, floor };
  const isAdded = stage.random.chance(0.5);
  for (const [at, host] of fleet.hosts.entries()) {
    host.renew([firstShareSet(stage.plan, at, FIRST_EPOCH, keys)]);
    host.newStore(firstStoreRecords([{ chainId: IDLE_CHAIN, floor: undefined }, ...(isAdded ? [] : [first])]));
    if (!isAdded) host.configure(entry);
  }
  yield* fleet.heal();
  if (isAdded) for (const host of fleet.hosts) host.configure(entry);
  if (beginning === 'early-floor') {
    stage.count('slip', 'early-floor-in-file');
    if (fleet.hosts.some(({ rpc }) => (rpc.shown?.height ?? 0n) <= floors[beginning]))
      judge.claims.add({ excuse: 'UNSEEN_VOTES' });
  }
  yield* nodes.replay();
  nodes.areAway = false;
}
