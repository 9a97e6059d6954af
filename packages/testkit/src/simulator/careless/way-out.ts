/**
 * The faults stop, and the operator turns careful: reads the status, and follows the way out of each
 * refusal by its code. Every member has to sign in the end.
 */

import type { Script } from '../disasters/estate.js';
import { onEach, resume } from './commands.js';
import { recover } from './epoch-changes.js';
import type { Host } from './host.js';
import type { Scene } from './scene.js';

const ROUNDS_MAX = 8;

export function* mend(scene: Scene): Script {
  const { stage, ledger, fleet, nodes } = scene;
  const isTooHigh = ({ chain }: Host): boolean => (chain?.mark?.height ?? 0n) > ledger.open.height;
  const isStuck = (host: Host): boolean =>
    host.chain === undefined || host.chain.pause !== undefined || isTooHigh(host);
  stage.say('the operator sets everything right');
  ledger.outside = 'stopped';
  yield* fleet.heal();
  for (const host of fleet.hosts)
    if (host.chain === undefined || (host.entry?.floor ?? 0n) > ledger.open.height) host.configure({ standBy: true });
  for (let round = 0; round < ROUNDS_MAX; round++) {
    yield* fleet.heal();
    const stuck = fleet.hosts.find(isTooHigh) ?? fleet.hosts.find(isStuck);
    if (stuck === undefined && scene.judge.claims.size === 0) {
      yield* nodes.replay();
      if ((yield* nodes.probe(fleet.hosts)) && !fleet.hosts.some(isStuck)) return;
      continue;
    }
    // A vote between the reading of the height and the command would refute that height.
    nodes.areAway = true;
    const flags = {
      floor: ledger.open.height,
      replaces: stuck && isTooHigh(stuck) ? stuck.chain?.mark?.height : undefined,
    };
    const hosts = [...new Set([stuck ?? [], fleet.some(fleet.needed)].flat())].slice(0, fleet.needed);
    const answer = yield* onEach(scene, hosts, (host) => resume(scene, host, flags));
    if (answer.kind === 'refused' && answer.code === 'NOT_CORRECTABLE') yield* recover(scene, 'stores');
  }
  stage.fail('no dead end', describe(scene));
}

/** The cluster has to sign without any command. */
export function* assertSigns(scene: Scene, after: string): Script {
  const { fleet, nodes, stage } = scene;
  yield* fleet.heal();
  yield* nodes.replay();
  if (!(yield* nodes.probe(fleet.hosts)))
    stage.fail('an honest cluster goes on', `not after ${after}: ${describe(scene)}`);
}

function describe({ fleet, ledger }: Scene): string {
  const states = fleet.hosts.map(
    ({ name, chain }) =>
      `${name} ${chain ? `${chain.pause?.cause ?? 'free'} at ${chain.mark?.height}` : 'does not serve'}`,
  );
  return `the chain is at ${ledger.open.height}, ${states.join(', ')}`;
}
