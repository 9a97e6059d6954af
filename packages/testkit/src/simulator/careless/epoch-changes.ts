/** Refreshes, replaced members and recoveries. They come in any state of the chain, also while it is held. */

import { hash } from 'node:crypto';
import {
  changeFrom,
  knowledgeOf,
  newcomerRecords,
  planRecovery,
  type RecoveryDeps,
  recoveredRecords,
} from '@quorumsign/core';
import type { Script } from '../disasters/estate.js';
import { addressOf, CLUSTER } from '../epochs.js';
import { verifyFast } from '../fast-frost.js';
import type { Scene } from './scene.js';
import { BLOCK_MS, CHAIN, IDLE_CHAIN } from './stage.js';

const CHANGE_MS_MAX = 20_000;

/** New shares for all. New machines get any quorumsign.yaml that the cluster has had. */
export function* change({ stage, fleet, judge }: Scene): Script {
  const {
    random,
    plan: { members, threshold },
  } = stage;
  yield* fleet.heal();
  const calm = judge.refutations.trouble();
  const hosts = fleet.some(members.length);
  const renewed = hosts.slice(threshold, threshold + random.below(members.length - threshold + 1));
  const shareSet = hosts[0]?.shareSet;
  if (shareSet === undefined) return stage.fail('no key is lost', 'a member has no key shares');
  const dealers = hosts.slice(0, threshold).map(({ name }) => name);
  const wanted = { members, threshold, dealers, renewed: renewed.map(({ name }) => name) };
  const made = changeFrom({ cluster: CLUSTER, shareSet, addressOf }, wanted, random.bytes(16));
  for (const host of renewed) {
    stage.count('act', 'replace', host.name);
    host.renew([]);
    host.newStore(newcomerRecords());
    if (host.entry !== undefined) host.configure(random.pick(fleet.entries));
    host.start();
  }
  for (const host of hosts) host.input((core) => core.changeEpoch(made, () => {}));
  const isOver = (): boolean =>
    hosts.every(({ status }) => status?.epoch.number === made.epoch && status.change === undefined);
  if (!(yield* stage.until(isOver, CHANGE_MS_MAX))) stage.fail('no dead end', 'a change of epoch does not end');
  calm();
  for (const { name, rpc } of hosts) {
    rpc.shown = undefined;
    judge.refutations.forget(name);
  }
}

/**
 * All members recover together, with the chain's true height.
 *
 * @param from - `old-backups`: they are older than the chain, whose key shares are copied in afterwards
 */
export function* recover({ stage, fleet, ledger, judge }: Scene, from: 'stores' | 'old-backups'): Script {
  const deps: RecoveryDeps = {
    sha256: (bytes) => hash('sha256', bytes, 'buffer'),
    verify: verifyFast,
    wallMs: () => stage.wallMs,
  };
  yield* fleet.heal();
  stage.count('act', `recover-from-${from}`);
  const before = new Map(fleet.hosts.map((host) => [host, host.shareSet]));
  for (const [host, shareSet] of before) {
    host.stop();
    if (from === 'old-backups' && shareSet !== undefined)
      host.renew([{ ...shareSet, chains: shareSet.chains.filter(({ chainId }) => chainId === IDLE_CHAIN) }]);
  }
  yield BLOCK_MS;
  const heights = new Map([[IDLE_CHAIN, 1n]]);
  if (from === 'stores') heights.set(CHAIN, ledger.open.height);
  judge.refutations.floor(heights.get(CHAIN) ?? 0n);
  // No member has a disk anywhere else.
  const destroyed = stage.plan.members;
  const answers = {
    heights,
    lost: [],
    destroyed,
    restored: [],
    copies: [],
    olderShares: false,
    beganAgain: ledger.resetNumber > 0 ? [CHAIN] : [],
  };
  const homes = fleet.hosts.map(({ site, entry }) =>
    knowledgeOf({ ...site.contents(), standBy: entry?.standBy ? [CHAIN] : [] }, deps),
  );
  const outcome = planRecovery({ homes, answers, nonce: `${stage.wallMs}` }, deps);
  if (outcome.kind !== 'plan')
    return stage.fail(
      'no dead end',
      `the recovery ends with ${outcome.kind === 'refused' ? outcome.refusal.kind : outcome.questions[0]?.kind}`,
    );
  for (const [host, old] of before) {
    const own = recoveredRecords(outcome.plan, host.name);
    if (own === undefined) return stage.fail('no key is lost', `${host.name} has no part in the recovery`);
    host.site.copyShares(own.shares);
    host.site.retireStore();
    host.newStore(own.records);
    const { shareSet } = host;
    if (from === 'old-backups' && shareSet && old) host.site.home.keep({ ...shareSet, chains: old.chains });
  }
  yield* fleet.heal();
}
