/** The validator gets a new key, perhaps because the old one was stolen. Then the old key shares are copied back. */

import { DEFAULT_LIMITS, type SharedChain } from '@quorumsign/core';
import { nextKeyId } from '@quorumsign/sign-state';
import type { Script } from '../disasters/estate.js';
import type { WholeKey } from '../whole-key.js';
import { onEach, resume } from './commands.js';
import type { Host } from './host.js';
import type { Scene } from './scene.js';
import { BLOCK_MS, CHAIN, IDLE_CHAIN } from './stage.js';
import { assertSigns, mend } from './way-out.js';

const NEXT = nextKeyId(CHAIN);

export function* rotate(scene: Scene): Script {
  const { stage, fleet, ledger, judge } = scene;
  yield* mend(scene);
  const retired = ledger.key;
  const olds = new Map(fleet.hosts.flatMap((host) => keysIn(host, CHAIN).map((old) => [host, old] as const)));
  const shares = [...olds.values()].map(({ share }) => share);
  const key = stage.deal(
    shares.map(({ identifier }) => identifier).sort((a, b) => a - b),
    shares[0]?.epoch,
  );
  if (stage.slips('key-stolen', 0.5)) {
    ledger.outside = 'stolen';
    judge.claims.add({ excuse: 'STOLEN_KEY' });
  }
  const fromHeight = ledger.open.height + 4n;
  ledger.next = { key, fromHeight };
  for (const [host, old] of olds) {
    const own = key.shares.filter(({ identifier }) => identifier === old.share.identifier);
    writeKeys(host, [old, ...own.map((share) => ({ chainId: NEXT, group: key.group, share }))]);
    for (const next of keysIn(host, NEXT))
      host.input((core) => core.setChain({ ...next, limits: DEFAULT_LIMITS, rawBytes: {} }));
    host.input((core) => core.setSwitch(CHAIN, fromHeight));
  }
  if (stage.random.chance(0.3)) fleet.strike(stage.fork());
  yield 4 * BLOCK_MS;
  ledger.outside = 'stopped';
  yield* assertSigns(scene, 'the switch to the next key');
  judge.claims.clear();
  // Votes of the retired key say nothing of the new one.
  for (const { name } of fleet.hosts) judge.refutations.forget(name);
  ledger.key = key;
  ledger.next = undefined;
  for (const host of fleet.hosts) {
    writeKeys(
      host,
      keysIn(host, NEXT).map((next) => ({ ...next, chainId: CHAIN })),
    );
    if (stage.random.chance(0.2)) host.restart();
    else host.input((core) => core.removeKey(CHAIN, retired.group.groupKey));
  }
  yield* fleet.heal();
  if (stage.slips('old-key-shares', 0.6)) yield* copyBack(scene, olds, retired);
  yield* assertSigns(scene, 'the removal of the old key');
}

function* copyBack(scene: Scene, olds: ReadonlyMap<Host, SharedChain>, retired: WholeKey): Script {
  const { stage, fleet, nodes, ledger } = scene;
  const spares = new Map(fleet.some().map((host) => [host, keysIn(host, CHAIN)]));
  const hosts = [...spares.keys()];
  for (const [host, old] of olds) {
    if (!spares.has(host)) continue;
    writeKeys(host, [old]);
    host.restart();
  }
  yield* fleet.heal();
  const floor = ledger.open.height;
  if (stage.random.chance(0.5)) yield* onEach(scene, hosts, (host) => resume(scene, host, { floor }));
  if (yield* nodes.probe(hosts.slice(0, 1), { key: retired, blocks: 2 }))
    stage.fail('a retired key signs nothing', 'its shares were copied back');
  for (const [host, spare] of spares) {
    writeKeys(host, spare);
    host.restart();
  }
}

function keysIn({ shareSet }: Host, keyId: string): SharedChain[] {
  return shareSet?.chains.filter(({ chainId }) => chainId === keyId) ?? [];
}

function writeKeys(host: Host, keys: readonly SharedChain[]): void {
  const { shareSet, site } = host;
  if (shareSet !== undefined) site.home.keep({ ...shareSet, chains: [...keysIn(host, IDLE_CHAIN), ...keys] });
}
