/** All cosigners are down at once, also for longer than a watch reads back at its start. */

import type { Script } from '../disasters/estate.js';
import { pauseHomes } from './commands.js';
import { startOutside } from './moves.js';
import type { Scene } from './scene.js';
import { BLOCK_MS } from './stage.js';
import { mend } from './way-out.js';

/** The operator starts the outside signer. It may be long gone again when the cosigners come back. */
export function* outage(scene: Scene): Script {
  const { stage, fleet, judge, ledger, nodes } = scene;
  yield* fleet.heal();
  for (const host of fleet.hosts) host.stop();
  yield BLOCK_MS;
  const isPaused = !stage.slips('outage-without-pause', 0.7) && (yield* pauseHomes(scene));
  if (!isPaused && judge.pause === undefined) judge.claims.add({ excuse: 'NOT_PAUSED' });
  yield* startOutside(scene, judge.heights.at(-1) ?? 0n);
  yield BLOCK_MS;
  if (stage.random.chance(0.5)) {
    ledger.outside = 'stopped';
    yield* comeBackLate(scene);
  } else {
    nodes.areAway = false;
    yield* fleet.heal();
  }
}

/** All homes are put back from snapshots, and have forgotten the last votes. */
export function* snapshots(scene: Scene): Script {
  const { stage, fleet, judge, ledger, nodes } = scene;
  yield* mend(scene);
  nodes.areAway = true;
  yield BLOCK_MS;
  const takenMs = stage.wallMs;
  const images = fleet.hosts.map(({ site }) => site.disk?.image());
  nodes.areAway = false;
  yield stage.random.between(2, 5) * BLOCK_MS;
  for (const host of fleet.hosts) host.stop();
  for (const [at, { site }] of fleet.hosts.entries()) site.disk?.restore(images[at]);
  ledger.forgetSince(takenMs);
  judge.forgetSince(takenMs);
  judge.claims.add({ excuse: 'SNAPSHOTS' });
  yield* comeBackLate(scene);
  yield* mend(scene);
}

/** The nodes come back at their old heights. A vote at the tip would hide what was forgotten. */
function* comeBackLate({ stage, fleet, nodes }: Scene): Script {
  nodes.areAway = true;
  yield stage.random.chance(0.8) ? stage.longOutageMs() : BLOCK_MS;
  yield* fleet.heal();
  yield 2 * BLOCK_MS;
  yield* nodes.replay();
}
