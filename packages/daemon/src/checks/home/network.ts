/** Tries the ways from this machine to the other cosigners, the nodes and the RPC endpoints. */

import { assertNotRetired, type CurrentEpoch, homePaths, type Names, openNames, readEndpoints } from '@quorumsign/home';
import { historyBegin } from '@quorumsign/home/history';
import { parseListenAddress } from '@quorumsign/net/http';
import { parseNodeAddress } from '@quorumsign/privval';
import type { WatchedChain } from '../../chain-watch/chain-watch.js';
import { lookOnce } from '../../chain-watch/look-once.js';
import { type Found, fine, type HomeCheck } from '../check.js';
import { type HomeFacts, knownEpoch } from './facts.js';
import { measureConnect } from './measurements.js';

const ROUND_TRIP_MS_FINE = 100;

export const NETWORK_CHECKS: readonly HomeCheck[] = [
  {
    /** Another cosigner is over 100 ms away. */
    code: 'round-trip',
    severity: 'warning',
    also: [],
    next: 'If votes come late, move the cosigners closer together',
    run: async ({ peers }) =>
      peers
        .filter(({ rttMs }) => (rttMs ?? 0) > ROUND_TRIP_MS_FINE)
        .map(({ name, rttMs }) => ({
          subject: name,
          cause: `${rttMs} ms away: each signature waits for the way there and back`,
        })),
  },
  {
    /**
     * This cosigner is stopped, and a peer or node accepts no connection from its machine. Start that one, or open the
     * firewall.
     */
    code: 'connections',
    severity: 'warning',
    also: [],
    what: 'cluster',
    next: 'Then run quorumsign doctor again',
    run: connections,
  },
  {
    /** An RPC endpoint gives this machine no new blocks. */
    code: 'rpc-answers',
    severity: 'warning',
    also: [],
    what: 'rpc',
    next: 'Fix it, or replace it under rpc',
    run: endpoints,
  },
];

/** A running cosigner knows its connections, and a probe would disturb its nodes. */
async function connections(facts: HomeFacts): Promise<Found[]> {
  if (facts.isRunning) return [];
  const { cosigner, cosigners, peers, chains } = facts.config;
  const epoch = await expectedEpoch(facts);
  const others = (epoch?.members ?? cosigners).filter(({ name }) => name !== cosigner);
  const nodes = chains.flatMap((chain) => chain.nodes).flatMap((node) => (node.kind === 'dial' ? [node.address] : []));
  const names = openNames(facts);
  const [toOthers, toNodes] = await Promise.all([
    Promise.all(others.map(({ name, address }) => tryWay(name, parseListenAddress(peers[name] ?? address), names))),
    Promise.all(nodes.map((address) => tryWay(address, targetOf(address), names))),
  ]).finally(names.close);
  const running = toOthers.filter(({ accepts }) => accepts).length;
  const chainIds = chains.map(({ chainId }) => chainId).join(', ');
  const stopped: Found = {
    severity: 'critical',
    cause: `NO VOTES for ${chainIds}: ${running} of ${epoch?.threshold} needed cosigners accept connections`,
    next: 'Start the cosigners',
  };
  return [
    ...(running < (epoch?.threshold ?? 0) ? [stopped] : []),
    { ...fine('does not run here, so only the ways to the others are tried'), subject: cosigner },
    ...[...toOthers, ...toNodes].map(({ found }) => found),
  ];
}

/** @returns undefined if nobody expects this home's cluster to run: not yet, or no longer */
async function expectedEpoch(facts: HomeFacts): Promise<CurrentEpoch | undefined> {
  // A history that cannot be read is there all the same.
  if ((await historyBegin(homePaths(facts.home).history).catch(() => 'unreadable')) === undefined) return undefined;
  return assertNotRetired(facts.home).then(
    () => knownEpoch(facts),
    () => undefined,
  );
}

type Target = Parameters<typeof measureConnect>[0];

async function tryWay(subject: string, target: Target, names: Names): Promise<{ accepts: boolean; found: Found }> {
  const { found, dnsTrouble } = await measureConnect(target, names.addressBook);
  if (typeof found === 'string') return { accepts: false, found: { subject, cause: found } };
  const text = `accepts connections, after ${found.toFixed(1)} ms`;
  if (dnsTrouble === undefined) return { accepts: true, found: { ...fine(text), subject } };
  const next = 'Check the name servers in /etc/resolv.conf';
  return { accepts: true, found: { subject, cause: `${text}, but ${dnsTrouble}`, next } };
}

function targetOf(node: string): Target {
  const address = parseNodeAddress(node);
  return address.kind === 'unix' ? { path: address.path } : { host: address.host, port: address.port };
}

async function endpoints(facts: HomeFacts): Promise<Found[]> {
  const chains: WatchedChain[] = [];
  for (const chain of facts.config.chains) {
    // The check `rpc-files` reports a file that cannot be read.
    const read = await readEndpoints(facts.home, chain).catch(() => []);
    if (read.length > 0) chains.push({ chainId: chain.chainId, endpoints: read, publicKeys: [] });
  }
  if (chains.length === 0) return [];
  const { views } = await lookOnce(chains, facts);
  return views.flatMap(({ chainId, endpoints: seen }) =>
    seen.map(({ name: subject, state, height, problem }) =>
      state === 'live' && problem === undefined
        ? { ...fine(`RPC endpoint of ${chainId}, at height ${height}`), chainId, subject }
        : {
            chainId,
            subject,
            cause: `RPC endpoint of ${chainId}: ${problem ?? 'it is too slow to show its last blocks'}`,
          },
    ),
  );
}
