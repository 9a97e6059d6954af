/** Acts on a cluster that signs. None of their slips may stop it, or make it forget a vote. */

import { foldRecords, planReset } from '@quorumsign/core';
import type { Script } from '../disasters/estate.js';
import { onEach, pause, resume } from './commands.js';
import { change, recover } from './epoch-changes.js';
import type { Host } from './host.js';
import { oldFile } from './moves.js';
import type { Scene } from './scene.js';
import { BLOCK_MS, CHAIN } from './stage.js';
import { assertSigns, mend } from './way-out.js';

/** The wrong chain is reset, a member misses a pause and its resume, or old files come back. */
export function* routine(scene: Scene): Script {
  const { stage, fleet, ledger } = scene;
  yield* mend(scene);
  // Until a member has stored the cluster's first vote, `standBy` rightly holds it.
  yield BLOCK_MS;
  // Without a fresh endpoint, nothing could refute such a reset.
  const isWatched =
    fleet.hosts.every(({ rpc }) => rpc.isConfigured) &&
    stage.plan.careless?.endpoints.some((lags) => lags.every((lag) => lag === 0));
  if (isWatched && stage.slips('reset-of-live-chain', 0.4)) {
    scene.nodes.areAway = true;
    yield BLOCK_MS;
    const isUnchecked = stage.slips('reset-while-endpoints-are-down', 0.5);
    for (const host of fleet.hosts) yield* resetStore(scene, host, isUnchecked ? 'unchecked' : 'checked');
    if (isUnchecked) yield stage.random.chance(0.5) ? stage.longOutageMs() : 2 * BLOCK_MS;
    yield* fleet.heal();
    yield* scene.nodes.replay();
    // The refusal says to take the reset back.
    if (isUnchecked) for (const host of fleet.hosts) yield* resetStore(scene, host);
    yield* fleet.heal();
  }
  if (stage.slips('late-member', 0.5)) {
    const [late, ...hosts] = fleet.some(1 + fleet.needed);
    if (stage.random.chance(0.5)) late?.stop();
    yield* onEach(scene, hosts, (host) => pause(scene, host));
    late?.stop();
    const floor = ledger.open.height;
    yield* onEach(scene, hosts, (host) => resume(scene, host, { floor }));
  }
  yield* oldFile(scene);
  if (stage.random.chance(0.2)) yield* change(scene);
  yield* assertSigns(scene, 'an old file or a late member');
}

/** The chain begins again. The playbook that resets it misses a machine, and runs once more. */
export function* reset(scene: Scene): Script {
  const { stage, fleet, ledger, nodes } = scene;
  yield* mend(scene);
  for (const host of fleet.hosts) host.stop();
  ledger.beginAgain();
  const missed = Number(stage.slips('machine-forgotten', 0.3));
  for (const host of fleet.some(fleet.hosts.length - missed)) yield* resetStore(scene, host);
  yield* fleet.heal();
  yield 3 * BLOCK_MS;
  nodes.areAway = true;
  if (missed > 0 || stage.slips('reset-repeated', 0.6)) for (const host of fleet.hosts) yield* resetStore(scene, host);
  // A new `standBy` rightly holds a chain that has no vote since its reset.
  const entries = fleet.entries.filter(({ standBy }) => !standBy);
  if (stage.random.chance(0.6)) yield* oldFile(scene, entries);
  yield* assertSigns(scene, 'a reset');
}

/** After the recovery, the old files and the last reset's playbook come again. */
export function* disaster(scene: Scene): Script {
  const { stage, fleet, ledger, nodes } = scene;
  const from = ledger.resetNumber === 0 && stage.random.chance(0.5) ? 'old-backups' : 'stores';
  nodes.areAway = true;
  yield* recover(scene, from);
  if (ledger.resetNumber > 0 && stage.slips('reset-repeated', 0.7))
    for (const host of fleet.hosts) yield* resetStore(scene, host);
  yield* oldFile(scene);
  yield* fleet.heal();
  yield* nodes.replay();
  // With every record gone, nothing but the chain could refute a careless floor.
  if (from === 'old-backups') yield* mend(scene);
}

/**
 * `state reset`. It leaves the cosigner stopped.
 *
 * @param mistake - it names the next number, although the chain goes on. `unchecked`: no endpoint
 *   answers the command
 */
function* resetStore({ stage, ledger }: Scene, host: Host, mistake?: 'checked' | 'unchecked'): Script {
  const isMistake = mistake !== undefined;
  let isDone = false;
  host.stop();
  const resetNumber = isMistake ? ledger.resetNumber + 1 : ledger.resetNumber;
  const { floor: configuredFloor, standBy } = host.entry ?? {};
  const claim = { chainId: CHAIN, floor: undefined, configuredFloor, standBy, resetNumber, nowMs: host.wallMs };
  stage.say(`reset number ${resetNumber} on ${host.name}`);
  host.site.disk?.open((disk) => {
    if (disk instanceof Error) throw disk;
    const [known, shown] = [foldRecords(disk.records), mistake === 'unchecked' ? undefined : host.rpc.recentVotes()];
    let verdict = planReset(known, claim, shown);
    if (verdict.kind === 'refused') stage.count('refusal', verdict.refusal.code);
    if (verdict.kind === 'refused' && verdict.refusal.code === 'CHAIN_GOES_ON' && !isMistake)
      verdict = planReset(known, { ...claim, forgets: verdict.refusal.height }, shown);
    isDone = verdict.kind === 'refused';
    if (verdict.kind === 'plan')
      disk.append(verdict.records, () => {
        isDone = true;
      });
    else if (!isMistake) stage.fail('no dead end', `a reset is refused with ${verdict.refusal.code}`);
  });
  yield* stage.until(() => isDone, 5000);
}
