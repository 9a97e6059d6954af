/** Checks whether the nodes of each chain get their votes. */

import { shellWord } from '@quorumsign/base';
import { nodeLine, nodesByAddress, relayState } from '../../status/node-view.js';
import { CAUSES } from '../causes.js';
import { eachChain, type Found, type RunningCheck } from '../check.js';
import { diagnose, hasLostAllRelays, heightAlarm, isRelayAway } from './diagnosis.js';
import type { ChainFacts, RunningFacts } from './facts.js';

/** What follows from any lack of signatures. */
export const LOST_VOTES: readonly string[] = [
  'requests-refused',
  'proposals-lost',
  'votes-lost',
  'missing-blocks',
  'missed-with-others',
  'miss-rate',
];
/** A node that is refused hangs up, so these follow from a hold too. */
export const LOST_NODES: readonly string[] = ['no-node', 'node-away', 'relay-away'];
/** A node that votes sends several requests for each block. */
const SILENT_MS = 300_000;
/** A node that stays away for longer is `node-away`. */
const RESTART_MS = 60_000;

export const VOTE_CHECKS: readonly RunningCheck[] = [
  {
    /** A chain that should vote gets no signatures. */
    code: 'no-votes',
    severity: 'critical',
    state: 'NO VOTES',
    hides: [...LOST_VOTES, ...LOST_NODES, 'heights'],
    next: 'Look up its cause: docs/problems.md#why-no-votes-are-signed',
    run: eachChain(noVotes),
  },
  {
    /** Some or all cosigners have no connection with a node's relay. */
    code: 'relay-away',
    severity: 'warning',
    state: 'RELAY AWAY',
    failsDoctor: true,
    hides: ['no-node'],
    next: CAUSES['relay-away'].next,
    run: eachChain((chain) => {
      // During a hold, the cosigners hang up after each refusal.
      if (chain.seen.some(({ pause }) => pause)) return undefined;
      if (hasLostAllRelays(chain)) return { ...noVotesFor(chain, 'no-node'), severity: 'critical' };
      return absentRelays(chain).map((found) => ({ ...found, hides: [] }));
    }),
  },
  {
    /** No node of the chain is connected. */
    code: 'no-node',
    severity: 'critical',
    state: 'NO NODE',
    next: CAUSES['no-node'].next,
    run: eachChain((chain) => {
      // During a standby or a pause, the nodes may have another signer.
      if (!chain.lacksNode || chain.pause || chain.address === null) return undefined;
      const detail = unservedNodes(chain)
        .map(({ name, words }) => `${name}: ${words}`)
        .join('. ');
      return { ...noVotesFor(chain, 'no-node'), detail };
    }),
  },
  {
    /**
     * A node may be asking for heights that the chain has not reached, and each one that is signed costs a later vote.
     * Compare with an explorer: docs/chains.md#height-limits
     */
    code: 'heights',
    severity: 'critical',
    kind: 'height',
    state: 'HEIGHTS',
    next: 'Stop a node that is ahead of the chain at once',
    run: eachChain(heightAlarm),
  },
  {
    /** The chain has an entry, but no key yet. */
    code: 'no-key',
    severity: 'warning',
    state: 'NO KEY',
    next: 'Run quorumsign keys generate',
    run: eachChain(({ chainId, address }, { own }) => {
      if (address !== null || own.epoch === 0) return undefined;
      const next = `Run quorumsign keys generate --chain-id ${shellWord(chainId)}`;
      if (own.chains.some((each) => each.address !== null)) return { cause: `${chainId} has no key yet`, next };
      return { severity: 'critical', cause: 'NO KEY yet, so nothing is signed', next };
    }),
  },
  {
    /** Requests have got no signature in time. */
    code: 'votes-lost',
    severity: 'warning',
    next: 'Run quorumsign doctor on each cosigner',
    run: eachChain(({ chainId, progress }) => {
      if (progress?.unsigned?.outcome !== 'given-up') return undefined;
      return { cause: `the last request for ${chainId} was not signed in time`, detail: progress.unsigned.reason };
    }),
  },
  {
    /** One of the chain's nodes has no cosigner. If it is gone for good, take it out of `nodes`. */
    code: 'node-away',
    severity: 'warning',
    state: 'NODE AWAY',
    failsDoctor: true,
    next: CAUSES['no-node'].next,
    run: eachChain((chain, { hearsAll }) =>
      (hearsAll && !chain.lacksNode && !chain.pause ? unservedNodes(chain) : [])
        .filter(({ isRelayAway }) => !isRelayAway)
        .map(({ name, words }) => ({
          subject: name,
          cause: `no cosigner serves ${name} of ${chain.chainId}`,
          detail: words,
        })),
    ),
  },
  {
    /** A connected node has asked for nothing for 5 minutes, while others vote. It has no peers, catches up, or keeps restarting. */
    code: 'node-silent',
    severity: 'warning',
    kind: 'node',
    next: 'Look at its log',
    run: eachChain(silentNodes),
  },
];

function noVotes(chain: ChainFacts, { own }: RunningFacts): Found | undefined {
  // A newcomer cannot judge a silence, so it shows that of a member.
  const silence = own.epoch > 0 ? chain.silence : chain.seen.find((each) => each.silence)?.silence;
  if (!silence) return undefined;
  const { cause: reason, text: detail } = silence;
  const found = { ...noVotesFor(chain, reason), reason, detail };
  // Only refusals follow from a node that races ahead.
  return silence.cause === 'refused' ? found : { ...found, hides: [...LOST_VOTES, ...LOST_NODES] };
}

function noVotesFor(chain: ChainFacts, kind: string): Found {
  const { words, next } = diagnose(chain, kind);
  return { cause: `NO VOTES for ${chain.chainId}: ${words}`, next };
}

function unservedNodes(chain: ChainFacts): { name: string; words: string; isRelayAway: boolean }[] {
  return nodesByAddress(chain.seen)
    .map(([address, alike]) => ({
      ...nodeLine(address, alike, !chain.lacksNode, false),
      isRelayAway: isRelayAway(alike),
    }))
    .filter(({ isFine }) => !isFine);
}

/** Also if only some cosigners lack it. That costs nothing until the others fail, so nothing else would show it. */
function absentRelays(chain: ChainFacts): Found[] {
  return nodesByAddress(chain.seen).flatMap(([subject, alike]) => {
    const cut = alike.filter(({ connected, relay = 'away' }) => !connected && relay === 'away');
    if (relayState(alike) === undefined || cut.length === 0) return [];
    const relay = `the relay ${subject} of ${chain.chainId}`;
    if (cut.length === alike.length) return { subject, cause: `${relay} is away` };
    const cause = `${relay} runs, but has no connection with ${cut.map(({ cosigner }) => cosigner).join(', ')}`;
    // The node is served, so no other alert tells of this.
    return {
      subject,
      cause,
      kind: 'node',
      next: "Read the relay's log. Check the ids in its relay.yaml, and the firewall",
    };
  });
}

/** The time runs from the last request at any cosigner, and a reconnect does not begin it anew. */
function silentNodes({ chainId, height, seen, memory }: ChainFacts, { nowMs, hearsAll }: RunningFacts): Found[] {
  const signedAgeMs = Math.min(...seen.map(({ progress }) => progress?.signed?.ageMs ?? Infinity));
  return nodesByAddress(seen).flatMap(([address, alike]) => {
    // A node that dials may keep a connection that it never uses.
    const isServed = alike.some(({ connected, standby }) => connected && standby !== undefined);
    if (isServed) memory.nodes.getOrInsert(address, { servedMs: nowMs, quietSinceMs: nowMs }).servedMs = nowMs;
    const node = memory.nodes.get(address);
    if (node === undefined) return [];
    const ages = alike.flatMap(({ connected, askedAgeMs = connected ? 0 : null }) => askedAgeMs ?? []);
    node.quietSinceMs = Math.max(node.quietSinceMs, nowMs - Math.min(...ages));
    const silentMs = nowMs - node.quietSinceMs;
    if (!hearsAll || nowMs - node.servedMs > RESTART_MS || silentMs - signedAgeMs < SILENT_MS) return [];
    const cause = `${address} has asked for nothing for ${Math.floor(silentMs / 60_000)} min, and ${chainId} is at ${height}`;
    return { subject: address, cause };
  });
}
