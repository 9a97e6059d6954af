/**
 * Rules that concern several values of a configuration. The most important one is t > n/2: then
 * there are not enough shares to sign two messages at one height (`docs/safety.md`). This
 * file also calculates the safety margin. A low margin causes a warning, not an error.
 */

import { safetyMargin } from '@quorumsign/core';
import { parseListenAddress } from '@quorumsign/net/http';
import { isSameSocket } from './addresses.js';
import { nodeLabel } from './node-entry.js';
import type { Config } from './schema.js';

/** A problem, and its place in the document. */
export interface ConfigProblem {
  readonly path: readonly (string | number)[];
  readonly message: string;
}

/** @returns undefined if the threshold is valid, otherwise the problem */
export function thresholdProblem(threshold: number, cosigners: number): string | undefined {
  if (Number.isInteger(threshold) && 2 * threshold > cosigners && threshold <= cosigners) return undefined;
  const least = Math.floor(cosigners / 2) + 1;
  const why =
    threshold <= cosigners / 2 ? ': with half or fewer, two groups could sign two different blocks at one height' : '';
  return `${cosigners} cosigners need a threshold from ${least} to ${cosigners}, not ${threshold}${why}`;
}

/** @returns undefined unless the margin is 0 */
export function safetyMarginWarning(threshold: number, cosigners: number): string | undefined {
  if (safetyMargin(threshold, cosigners) > 0) return undefined;
  return (
    `the safety margin is 0: with ${threshold} of ${cosigners}, one cosigner that is cloned, rolled back to an old disk or broken ` +
    `into is enough for a double signature; ${threshold + 1} of ${cosigners + 1} would tolerate one`
  );
}

/** Whether the home has a key share of a chain. */
export type HasShare = (chainId: string) => boolean;

/** Checks everything that the schema cannot express. */
export function checkConfig(config: Config, hasShare: HasShare = () => false): ConfigProblem[] {
  const { cosigners, chains, threshold, raft } = config;
  const problems: ConfigProblem[] = [];
  const threshold_ = thresholdProblem(threshold, cosigners.length);
  if (threshold_ !== undefined) problems.push({ path: ['threshold'], message: threshold_ });
  if (!cosigners.some(({ name }) => name === config.cosigner)) {
    const names = cosigners.map(({ name }) => name).join(', ');
    problems.push({
      path: ['cosigner'],
      message: `"${config.cosigner}" is not one of the cosigners (${names})`,
    });
  }
  problems.push(
    ...duplicates(
      cosigners,
      ({ name }) => name,
      (at) => ['cosigners', at, 'name'],
      'a name of its own',
    ),
    ...duplicates(
      cosigners,
      ({ id }) => String(id),
      (at) => ['cosigners', at, 'id'],
      'an id of its own',
    ),
    ...duplicates(
      cosigners,
      ({ address }) => address,
      (at) => ['cosigners', at, 'address'],
      'an address of its own',
    ),
    ...duplicates(
      chains,
      ({ chainId }) => chainId,
      (at) => ['chains', at, 'chainId'],
      'a chain id of its own',
    ),
  );
  for (const [at, { chainId, keyOf }] of chains.entries())
    if (keyOf === chainId)
      problems.push({
        path: ['chains', at, 'keyOf'],
        message: `this must be the old id of the chain, not "${keyOf}" itself`,
      });
  for (const [at, { standBy, floor }] of chains.entries())
    if (standBy === true && floor !== undefined)
      problems.push({
        path: ['chains', at, 'standBy'],
        message: 'a floor would end the standby at once. Keep only one of them; quorumsign resume sets the floor',
      });
  problems.push(...nodeClashes(config, hasShare), ...listenClashes(config));
  if (raft.election < 3 * raft.heartbeat) {
    const message = `${raft.election}ms is too short; it must be at least three heartbeats (${3 * raft.heartbeat}ms)`;
    problems.push({ path: ['raft', 'election'], message });
  }
  return problems;
}

/**
 * A node serves only one chain, and a port can be bound only once. The first chain with a key share
 * keeps the node, so that an entry that is pasted above it does not cost it its votes.
 */
function nodeClashes({ chains }: Config, hasShare: HasShare): ConfigProblem[] {
  const ranked = [...chains.entries()].sort(
    ([, a], [, b]) => Number(hasShare(b.chainId)) - Number(hasShare(a.chainId)),
  );
  const owners = new Map<string, string>();
  const problems: ConfigProblem[] = [];
  for (const [at, { chainId, nodes }] of ranked)
    for (const [nodeAt, node] of nodes.entries()) {
      const label = nodeLabel(node);
      const owner = owners.get(label);
      if (owner === undefined) {
        owners.set(label, chainId);
        continue;
      }
      const other = owner === chainId ? '' : `, and ${owner} has this one`;
      problems.push({
        path: ['chains', at, 'nodes', nodeAt, node.kind === 'dial' ? 'address' : 'listen'],
        message: `"${label}" is used a second time; each needs an address of its own${other}`,
      });
    }
  return problems;
}

/**
 * Finds ports that are used twice: by the server for peers, for nodes, or for the status page.
 * `checkConfig` has already compared the nodes with each other.
 */
function listenClashes({ peer, http, chains }: Config): ConfigProblem[] {
  const own: [string, string][] = [
    ['peer.listen', peer.listen],
    ['http.listen', http.listen],
  ];
  const servers = chains.flatMap((chain, at) =>
    chain.nodes.flatMap((node, nodeAt) =>
      node.kind === 'listen'
        ? [{ path: ['chains', at, 'nodes', nodeAt, 'listen'], address: node.listen.slice('grpc://'.length) }]
        : [],
    ),
  );
  const listeners = [{ path: ['http', 'listen'], address: http.listen }, ...servers];
  return listeners.flatMap(({ path, address }) => {
    const clash = own.find(
      ([name, other]) =>
        name !== path.join('.') && isSameSocket(parseListenAddress(address), parseListenAddress(other)),
    );
    if (clash === undefined) return [];
    return [{ path, message: `"${address}" needs a port of its own, but ${clash[0]} is ${clash[1]}` }];
  });
}

function duplicates<T>(
  items: readonly T[],
  keyOf: (item: T) => string,
  path: (at: number) => (string | number)[],
  expected: string,
): ConfigProblem[] {
  const seen = new Set<string>();
  const problems: ConfigProblem[] = [];
  for (const [at, item] of items.entries()) {
    const key = keyOf(item);
    if (seen.has(key))
      problems.push({ path: path(at), message: `"${key}" is used a second time; each needs ${expected}` });
    seen.add(key);
  }
  return problems;
}
