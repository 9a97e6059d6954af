/** Which cosigner serves a node. Pure. */

import type { NodeJson, Seen, StatusJson } from './status-schema.js';
import { ageInWords, groupBy, type Line } from './words.js';

export type SeenNode = NodeJson & { readonly cosigner: string };

/** By what a relay says. Any note outranks `away`, which may be one cosigner's own trouble. */
export const RELAY_WORDS: ReadonlyMap<string, string> = new Map([
  ['node-away', 'its relay runs, but cannot reach the node'],
  ['other-signer', 'its relay runs, but the node does not answer: it hangs, or uses another signer'],
  ['waiting', 'its relay waits for more cosigners to name the key'],
  ['away', 'its relay is away'],
]);

/** What all cosigners say of each node of a chain. */
export function nodesByAddress(seen: readonly Seen[]): [address: string, alike: SeenNode[]][] {
  const nodes = seen.flatMap(({ cosigner, nodes: list }) => list.map((node) => ({ cosigner, ...node })));
  return [...groupBy(nodes, ({ address }) => address)];
}

/** @returns undefined if no cosigner knows of a relay there */
export function relayState(seen: readonly NodeJson[]): string | undefined {
  const states = seen.map(({ relay, isRelayUnreached }) => (isRelayUnreached ? 'away' : relay));
  return ['asked', 'spare', ...RELAY_WORDS.keys()].find((state) => states.includes(state));
}

/**
 * A node talks to one cosigner at a time. The others stand by.
 *
 * @param isUsed - any node of the chain is served. Where nodes dial, they may leave an address
 *   unused
 * @param isBeforeMove - the node still has its old signer
 */
export function nodeLine(name: string, seen: readonly SeenNode[], isUsed: boolean, isBeforeMove: boolean): Line {
  const who = (list: readonly SeenNode[], between: string) => list.map(({ cosigner }) => cosigner).join(between);
  const serving = seen.filter(({ connected }) => connected);
  const standing = seen.filter(({ connected, standby }) => !connected && standby === true);
  const standby = standing.length === 0 ? '' : ` (standby: ${who(standing, ', ')})`;
  const relay = relayState(seen);
  if (relay === 'asked' || relay === 'spare') {
    const asked = who(
      seen.filter((node) => node.relay === 'asked'),
      ' and ',
    );
    return { name, isFine: true, words: `served by ${asked || 'another cosigner'} through a relay${standby}` };
  }
  // A relay that has lost its node is still connected.
  if (serving.length > 0 && (relay ?? 'away') === 'away')
    return { name, isFine: true, words: `served by ${who(serving, ' and ')}${standby}` };
  if (isUsed && seen.every((node) => node.standby === undefined))
    return { name, isFine: true, words: 'no node uses it' };
  const [last] = seen.flatMap(({ lastFailure }) => lastFailure ?? []).sort((a, b) => a.ageMs - b.ageMs);
  const ofRelay = relay === undefined ? '' : `; ${RELAY_WORDS.get(relay)}`;
  const isFailing = last !== undefined && (relay ?? 'away') === 'away';
  const failure = isFailing ? `${ofRelay}; ${ageInWords(last.ageMs)} ago: ${last.error}` : ofRelay;
  if (isBeforeMove) return { name, isFine: true, isNeutral: true, words: `not served yet${standby}${failure}` };
  return { name, isFine: false, words: `NOT SERVED${standby}${failure}` };
}

/** Whether any cosigner serves a node of the chain, or has none to serve. */
export function isServed(seen: readonly { readonly nodes: readonly NodeJson[] }[]): boolean {
  const nodes = seen.flatMap((chain) => chain.nodes);
  return nodes.length === 0 || nodes.some(({ connected, relay }) => connected || relay === 'spare');
}

/** Whether a cosigner runs that did not answer, perhaps behind a broken link. It may serve a node. */
export function hasUnheardPeer(reports: readonly Pick<StatusJson, 'cosigner' | 'peers'>[]): boolean {
  const heard = reports.map(({ cosigner }) => cosigner);
  return reports.flatMap(({ peers }) => peers).some(({ name, connected }) => connected && !heard.includes(name));
}
