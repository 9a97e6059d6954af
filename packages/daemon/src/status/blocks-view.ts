/** The part of the cluster's view that comes from the chain: blocks, endpoints, and a pause. Pure. */

import {
  bestReading,
  decodeStrip,
  endpointWords,
  hasLiveEndpoint,
  type Inclusion,
  type StripBlock,
} from './on-chain.js';
import type { EndpointJson, OnChain, Seen } from './status-schema.js';
import type { Line } from './words.js';

/** Every validator misses a block now and then. */
export const MISSED_IN_A_ROW_MIN = 3;
const MISSED_PART_FINE = 0.1;
/** So many of the newest runs of heights are named. */
const RUNS_MAX = 5;
/** The operator has chosen this, so it is no finding, and nobody is paged. */
const NOT_WATCHED: Line = {
  name: 'blocks',
  isFine: true,
  isNeutral: true,
  words:
    'NOT WATCHED: no cosigner that answers has an RPC endpoint. A second signer or a restored disk can go unnoticed',
};

export interface BlocksView {
  /** Why the chain is paused or stands by, and what to do. */
  readonly pause?: Line | undefined;
  /** Set if the whole cluster holds back from the chain. */
  readonly held?: 'paused' | 'standby' | undefined;
  /** Oldest first. Absent without `rpc`. */
  readonly strip?: readonly StripBlock[] | undefined;
  /** The strip in words, or that there is none. */
  readonly blocks?: Line | undefined;
  readonly endpoints?: readonly Line[] | undefined;
}

/** @param seen - this cosigner first */
export function viewBlocks(seen: readonly Seen[]): BlocksView {
  const best = bestReading(seen);
  if (best === undefined) return { ...pauseView(seen, undefined), blocks: NOT_WATCHED };
  const { onChain, cosigner } = best;
  const strip = decodeStrip(onChain);
  const isLive = hasLiveEndpoint(onChain);
  const isVoting = onChain.active !== false && onChain.missedInARow < MISSED_IN_A_ROW_MIN;
  const missed = strip.filter(({ inclusion }) => inclusion === 'missed').length;
  const words = [
    ...(strip.length === 0 ? ['none is known yet'] : [stripWords(strip), ...setWords(onChain)]),
    ...(isLive ? [] : ['No RPC endpoint is live']),
    ...(best === seen[0] ? [] : [`As ${cosigner} sees it`]),
  ].join('. ');
  const isFine = isLive && isVoting && missed <= MISSED_PART_FINE * strip.length;
  return {
    ...pauseView(seen, onChain),
    strip,
    blocks: { name: 'blocks', isFine, words },
    endpoints: endpointLines(seen),
  };
}

function setWords({ active }: OnChain): string[] {
  return active === null ? [] : [active ? 'In the active set' : 'NOT in the active set'];
}

/** Says all that the strip shows, so that nobody needs to see it. */
function stripWords(strip: readonly StripBlock[]): string {
  const part = (inclusion: Inclusion | undefined, name: string): string[] => {
    const blocks = strip.filter((each) => each.inclusion === inclusion);
    if (blocks.length === 0) return [];
    return [
      `${blocks.length} ${name}${inclusion === 'signed' ? '' : ` (${runsOf(blocks.map(({ height }) => height))})`}`,
    ];
  };
  const parts = [
    part('signed', 'signed'),
    part('nil', 'nil'),
    part('missed', 'missed'),
    part('outside', 'outside the set'),
    part(undefined, 'not known'),
  ];
  return `heights ${strip[0]?.height} to ${strip.at(-1)?.height}: ${parts.flat().join(', ')}`;
}

function runsOf(heights: readonly bigint[]): string {
  const firsts = heights.filter((height, at) => heights[at - 1] !== height - 1n);
  const lasts = heights.filter((height, at) => heights[at + 1] !== height + 1n);
  const runs = firsts.map((first, at) => (first === lasts[at] ? `${first}` : `${first} to ${lasts[at]}`));
  return `${runs.length > RUNS_MAX ? 'last: ' : ''}${runs.slice(-RUNS_MAX).join(', ')}`;
}

/** A line for each endpoint of any cosigner. A name such as 127.0.0.1 may be another machine for each. */
function endpointLines(seen: readonly Seen[]): Line[] {
  const lines = new Map<string, Line>();
  for (const chain of seen) {
    for (const endpoint of chain.onChain?.endpoints ?? []) {
      const key = `${endpoint.name} ${endpoint.state}`;
      if (!lines.has(key)) lines.set(key, endpointLine(endpoint, chain === seen[0] ? undefined : chain.cosigner));
    }
  }
  return [...lines.values()];
}

function endpointLine(endpoint: EndpointJson, teller: string | undefined): Line {
  const { name, state, problem } = endpoint;
  const words = `RPC endpoint ${endpointWords(endpoint)}${teller === undefined ? '' : ` (says ${teller})`}`;
  if (state === 'unknown') return { name, isFine: true, isNeutral: true, words };
  return { name, isFine: state === 'live' && problem === undefined, words };
}

function pauseView(seen: readonly Seen[], onChain: OnChain | undefined): Pick<BlocksView, 'pause' | 'held'> {
  // A cause of a later release is no standby.
  const paused = seen.find(({ pause }) => pause && pause.cause !== 'standby');
  if (paused?.pause) {
    const teller = paused === seen[0] ? '' : `${paused.cosigner} says: `;
    return { held: 'paused', pause: { name: 'PAUSED', isFine: false, words: `${teller}${paused.pause.text}` } };
  }
  const names = partStandby(seen);
  if (names !== undefined)
    return { pause: { name: 'standby', isFine: false, words: `only on ${names}, and not on the other cosigners` } };
  const text = seen.find(({ pause }) => pause)?.pause?.text;
  if (text === undefined) return {};
  const words = `${oldSignerWords(onChain)}. For now ${text}`;
  return { held: 'standby', pause: { name: 'standby', isFine: true, isNeutral: true, words } };
}

/** @returns the names of the cosigners that stand by, unless those are none or all that have the key */
export function partStandby(seen: readonly Seen[]): string | undefined {
  const names = seen.flatMap(({ cosigner, pause }) => (pause?.cause === 'standby' ? cosigner : []));
  return names.length > 0 && seen.some(({ pause, address }) => !pause && address !== null)
    ? names.join(' and ')
    : undefined;
}

/** A verified vote of the old signer shows that the key, the chain id and the endpoints are right. */
function oldSignerWords(onChain: OnChain | undefined): string {
  if (onChain === undefined || !hasLiveEndpoint(onChain))
    return 'no live RPC endpoint shows whether the old signer votes';
  const last = decodeStrip(onChain).findLast(({ inclusion }) => inclusion === 'signed' || inclusion === 'nil');
  if (last === undefined) return 'no recent block has a vote of this key';
  return onChain.active !== false && onChain.missedInARow < MISSED_IN_A_ROW_MIN
    ? `the old signer's votes are in the blocks, last at height ${last.height}, and match this cluster's key`
    : `the old signer's last vote is at height ${last.height}`;
}
