/** The validator moves to the cluster, and back to the outside signer. */

import type { Script } from '../disasters/estate.js';
import { type Flags, onEach, pause, resume, resumeSurveyed, survey } from './commands.js';
import type { Entry, Host } from './host.js';
import type { Scene } from './scene.js';
import { BLOCK_MS, CHAIN } from './stage.js';

/** What a careful operator adds to the chain's height. */
const FLOOR_AHEAD = 12n;

export function* move(scene: Scene): Script {
  const { stage, ledger, fleet, nodes } = scene;
  for (const host of fleet.hosts)
    if (host.entry === undefined && !stage.slips('machine-forgotten', 0.15)) host.configure({ standBy: true });
  nodes.areAway = stage.random.chance(0.7);
  if (ledger.outside === 'running' && !stage.slips('signer-left-running', 0.25)) ledger.outside = 'stopped';
  yield stage.random.pick([0, 100, BLOCK_MS]);
  if (nodes.areAway && ledger.outside === 'stopped' && stage.slips('move-after-an-outage', 0.15)) {
    for (const host of fleet.hosts) host.stop();
    yield stage.longOutageMs();
    yield* fleet.heal();
  }
  const ahead = ledger.open.height + FLOOR_AHEAD;
  const isAhead = stage.slips('floor-ahead', ledger.outside === 'running' ? 0.4 : 0.05);
  const first = isAhead ? { floor: ahead } : stage.random.chance(0.5) ? wrongFlags(scene) : rightFlags(scene);
  yield* onEach(scene, machines(scene), (host) => resume(scene, host, first));
  if (first.floor === ahead) {
    yield* stage.until(() => ledger.open.height > ahead, 2 * Number(FLOOR_AHEAD) * BLOCK_MS);
    yield* nodes.replay();
  } else if (stage.random.chance(0.5)) yield* nodes.replay();
  if (stage.random.chance(0.4)) return;
  ledger.outside = 'stopped';
  const second = stage.slips('command-repeated', 0.2) ? first : rightFlags(scene);
  yield* onEach(scene, machines(scene), (host) => resume(scene, host, second));
  if (stage.random.chance(0.5)) for (const host of fleet.some()) if (host.entry?.standBy) host.configure({});
}

/** The outside signer starts only if the pause has succeeded, with the state that it printed. */
export function* rollBackByPause(scene: Scene): Script {
  const { stage, fleet, ledger } = scene;
  const waiting: Script<unknown>[] = [];
  const replaces = fleet.hosts
    .map(({ chain }) => chain?.mark?.height ?? 0n)
    .find((height) => height > ledger.open.height);
  const flags = { ...rightFlags(scene), replaces };
  // A resume that still waits in another terminal goes on during the pause, or after it.
  if (stage.slips('resume-left-waiting', 0.3))
    for (const host of fleet.some(fleet.needed)) {
      const surveyed = yield* survey(scene, host);
      if (surveyed.kind === 'done') waiting.push(resumeSurveyed(scene, host, flags, surveyed));
    }
  const racing = stage.random.chance(0.5) ? waiting.splice(0).map((each) => stage.spawn(each)) : [];
  yield stage.random.pick([0, 2, 30]);
  const away = fleet.some(stage.slips('member-misses-pause', 0.3) ? 1 : 0);
  for (const host of away) host.stop();
  const answer = yield* onEach(scene, machines(scene), (host) => pause(scene, host));
  // It comes back to members that have forgotten what they had heard of each other.
  for (const host of away.length > 0 ? [...away, ...fleet.some()] : []) host.restart();
  const results = [...racing, ...waiting.map((each) => stage.spawn(each))];
  if (answer.kind === 'done' && stage.random.chance(0.8)) yield* startOutside(scene, answer.mark?.height ?? 0n);
  yield* stage.until(() => results.every((result) => result() !== undefined), 60_000);
}

/** The outside signer starts when every cosigner has let go of the chain. */
export function* rollBackByRemoval(scene: Scene): Script {
  const { fleet, stage } = scene;
  for (const host of fleet.hosts) host.configure(undefined);
  yield* fleet.heal();
  yield BLOCK_MS;
  yield* startOutside(
    scene,
    storedHeights(fleet.hosts).reduce((a, b) => (a > b ? a : b)),
  );
  if (stage.random.chance(0.5)) for (const host of fleet.some()) host.configure({ standBy: true });
}

/** A floor gets one digit too many, in a command or in the file. */
export function* typo(scene: Scene): Script {
  const { stage, ledger, fleet } = scene;
  ledger.outside = 'stopped';
  const floor = 10n * ledger.open.height;
  if (stage.slips('typo-in-file', 0.4)) {
    for (const host of fleet.some()) if (host.entry !== undefined) host.configure({ floor });
  } else {
    stage.count('slip', 'typo-in-command');
    yield* onEach(scene, machines(scene), (host) => resume(scene, host, { floor }));
  }
  for (let left = stage.random.below(3); left > 0; left--) {
    yield stage.random.pick([0, BLOCK_MS]);
    if (stage.random.chance(0.2)) fleet.strike(stage.fork());
    const flags = { ...(stage.random.chance(0.3) ? wrongFlags(scene) : rightFlags(scene)), replaces: floor };
    if (flags.floor !== 0n) yield* onEach(scene, machines(scene), (host) => resume(scene, host, flags));
  }
}

/** Configuration management puts an earlier quorumsign.yaml back. */
export function* oldFile(scene: Scene, entries: readonly Entry[] = scene.fleet.entries): Script {
  const { stage, fleet, judge } = scene;
  const entry = stage.random.pick(entries);
  stage.count('slip', 'old-file');
  const isRefuted = isReturnRefuted(scene, entry);
  for (const host of stage.random.chance(0.5) ? fleet.hosts : fleet.some()) {
    if (host.entry === undefined && !entry.standBy && judge.pause === undefined && !isRefuted)
      judge.claims.add({ excuse: 'ENTRY_BACK' });
    const restarts = host.status !== undefined && stage.random.chance(0.3);
    if (restarts) host.stop();
    host.configure(entry);
    if (restarts) host.start();
    yield stage.random.pick([0, 100]);
  }
}

/** Whether every look at the endpoints shows a vote of the outside signer above all that the cluster knows. */
function isReturnRefuted({ stage, ledger, fleet }: Scene, { floor = 0n }: Entry): boolean {
  // A schedule is shorter than the minute after a reset in which a vote may be of the old chain.
  if (ledger.resetNumber > 0) return false;
  // The member with the endpoints may get its entry last. `refutations.ts` judges that.
  if (fleet.hosts.some(({ rpc }) => !rpc.isConfigured)) return false;
  const known = [floor, ...storedHeights(fleet.hosts)];
  const isShown = (lag: number): boolean => {
    const vote = ledger.blocks.at(-1 - lag)?.vote;
    return vote !== undefined && ledger.states.includes(vote) && known.every((height) => vote.height > height);
  };
  return (stage.plan.careless?.endpoints ?? []).some((lags) => lags.every(isShown));
}

function storedHeights(hosts: readonly Host[]): bigint[] {
  return hosts.map(({ site }) => site.store?.marks.find(({ chainId }) => chainId === CHAIN)?.height ?? 0n);
}

export function* startOutside({ ledger, stage, nodes }: Scene, height: bigint): Script {
  stage.say(`the outside signer starts above ${height}`);
  if (height > ledger.outsideMark) ledger.outsideMark = height;
  ledger.outside = 'running';
  yield* nodes.replay();
  yield stage.random.between(1, 3) * BLOCK_MS;
}

function machines({ stage, fleet }: Scene): Host[] {
  if (stage.slips('all-machines-at-once', 0.2)) return fleet.some(fleet.hosts.length);
  return fleet.some(fleet.needed > 1 && stage.slips('too-few-machines', 0.15) ? 1 : fleet.needed);
}

function rightFlags({ stage, ledger }: Scene): Flags {
  return stage.random.pick([{}, { state: ledger.lastOutside }, { floor: ledger.open.height }]);
}

function wrongFlags({ stage, ledger }: Scene): Flags {
  const { random } = stage;
  const last = ledger.lastOutside?.height ?? ledger.open.height;
  const early = last > 4n ? last - BigInt(1 + random.below(4)) : 1n;
  const slips: Readonly<Record<string, () => Flags>> = {
    'early-state': () => ({ state: ledger.states.at(-2 - random.below(3)) }),
    'stale-state': () => ({ state: ledger.states[random.below(ledger.states.length)] }),
    'foreign-state': () => ({ state: ledger.voteOf(stage.deal(), early), isForeign: true }),
    'state-of-other-chain': () => ({ state: ledger.voteOf(ledger.key, early, 'chain-2'), isForeign: true }),
    'early-floor': () => ({ floor: early }),
    'never-signed': () => ({ floor: 0n }),
  };
  const [name, flags] = random.pick(Object.entries(slips));
  stage.count('slip', name);
  return flags();
}
