/**
 * Says which changes of the configuration a running cosigner can apply, and which need a restart or
 * a change of epoch.
 */

import type { SharedChain } from '@quorumsign/core';
import { nextKeyId } from '@quorumsign/sign-state';
import type { CosignerConfig } from './config.js';

/** They need a restart. */
export const FIXED_SETTINGS: readonly [string, (config: CosignerConfig) => unknown][] = [
  ['cluster', (config) => config.cluster],
  ['cosigner', (config) => config.cosigner],
  ['peer.listen', (config) => config.peerListen],
  ['raft', (config) => [config.heartbeatMs, config.electionMs]],
  ['signing.deadline', (config) => config.deadlineMs],
];

/** @returns the changes that need a restart, in words; empty if the new configuration can be applied now */
export function reloadProblems(before: CosignerConfig, after: CosignerConfig): string[] {
  const changed = FIXED_SETTINGS.filter(([, part]) => JSON.stringify(part(before)) !== JSON.stringify(part(after)));
  return changed.map(([name]) => `${name} changed`);
}

/** For a chain that waits for its key, and whose entry no longer says so. */
export function keylessProblem(
  before: CosignerConfig,
  { chainId, generatesKey }: CosignerConfig['chains'][number],
  hasKey: (chainId: string) => boolean,
): string | undefined {
  const generated = before.chains.some((each) => each.chainId === chainId && each.generatesKey);
  if (!generated || generatesKey || hasKey(chainId)) return undefined;
  return `chain ${chainId} has no key yet, and "key: generate" is gone`;
}

/** The ids of the chains that only the first configuration has. */
export function goneChains(before: CosignerConfig, after: CosignerConfig): string[] {
  const kept = new Set(after.chains.map(({ chainId }) => chainId));
  return before.chains.flatMap(({ chainId }) => (kept.has(chainId) ? [] : chainId));
}

/** With their names in quorumsign.yaml. */
const SWITCHES = [
  ['standBy', 'standBy'],
  ['generatesNextKey', 'nextKey'],
] as const;

/** Describes the changes to the chains in words. Changes of their nodes are not included. */
export function chainChanges(before: CosignerConfig, after: CosignerConfig): string[] {
  const removed = goneChains(before, after).map((chainId) => `chain ${chainId} removed`);
  const changed = after.chains.flatMap(({ chainId, floor, ...more }) => {
    const old = before.chains.find((each) => each.chainId === chainId);
    if (old === undefined) return [`chain ${chainId} added`];
    const changes = [];
    for (const key of ['limits', 'rawBytes', 'priority'] as const)
      if (JSON.stringify(more[key]) !== JSON.stringify(old[key])) changes.push(`${key} of ${chainId} changed`);
    for (const [key, name] of SWITCHES)
      if (Boolean(more[key]) !== Boolean(old[key]))
        changes.push(`${name} of ${chainId} is ${more[key] ? 'set' : 'gone'}`);
    if (floor !== undefined && floor.height !== old.floor?.height)
      changes.push(`floor of ${chainId}: nothing at or below height ${floor.height} is signed`);
    return changes;
  });
  return [...changed, ...removed];
}

/**
 * The chains that are new, with their shares. A change of epoch may have left out a chain that only
 * this cosigner had. It is new again when it comes with a share. A next key is added like a chain.
 */
export function newChains(
  before: CosignerConfig,
  after: CosignerConfig,
  added: readonly SharedChain[],
): (CosignerConfig['chains'][number] & Partial<SharedChain>)[] {
  return after.chains.flatMap((chain) => {
    const isKnown = before.chains.some(({ chainId }) => chainId === chain.chainId);
    const shared = added.find(({ chainId }) => chainId === chain.chainId);
    const next = added.find(({ chainId }) => chainId === nextKeyId(chain.chainId));
    return [
      ...(isKnown && shared === undefined ? [] : [{ ...chain, ...shared }]),
      ...(next === undefined ? [] : [{ ...chain, ...next, floor: undefined }]),
    ];
  });
}
