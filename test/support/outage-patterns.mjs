// Outages that come and go, drawn from a seed, and the status that each cosigner has meanwhile.

import { runningFacts } from '@quorumsign/daemon';
import { fleetStatus } from './fleet-status.mjs';
import { createJudge } from './judged-status.mjs';

export const NAMES = ['alpha', 'beta', 'gamma'];
export const SECONDS = 600;
/** So many misses must be told, if one cosigner can see them all. */
const MISSES_MIN = 15;
/** And if it runs for so long afterwards. */
const LEFT_SECONDS_MIN = 20;
/** A cosigner reads so many blocks from before its start, and keeps so many in all. */
const [READ_BACK, VIEW] = [20, 100];
const FIRST_HEIGHT = 1000;
/** `after`: the seconds until the silence shows. `down`: the cosigners that do not run. */
const OUTAGES = [
  { cause: 'no-node', after: 20 },
  { cause: 'not-asked', after: 30 },
  { cause: 'no-quorum', after: 20, down: ['alpha', 'beta'] },
  { down: NAMES },
  // The votes are signed, and come too late.
  {},
];
const BASE = Object.fromEntries(NAMES.map((cosigner) => [cosigner, fleetStatus(1, { cosigner })]));

/** @returns {() => number} from 0 to below 1 */
function randomOf(seed) {
  let state = Math.imul(seed, 0x9e3779b1) >>> 0;
  return () => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x297a2d39) >>> 0;
    return state / 2 ** 32;
  };
}

/**
 * One rhythm with a little jitter, because a guard that is fooled once is then fooled every time. Single cosigners
 * restart in between. A healthy validator has no outage, and misses one block in a hundred.
 */
export function drawPattern(seed, { isHealthy = false } = {}) {
  const random = randomOf(seed);
  const oneOf = (all) => all[Math.floor(random() * all.length)];
  const blockSeconds = oneOf([0.4, 1, 2, 5, 6]);
  const [out, back, kinds] = [1 + 80 * random(), 1 + 120 * random(), [oneOf(OUTAGES), oneOf(OUTAGES)]];
  const restartChance = oneOf([0, 0.003, 0.02]);
  const startedAt = Object.fromEntries(NAMES.map((name) => [name, { second: -1, height: 0 }]));
  const moments = [];
  let [blocks, outage, sinceSecond, untilSecond] = ['s'.repeat(VIEW), undefined, 0, 30];
  for (let second = 0; second < SECONDS; second++) {
    if (second >= untilSecond && !isHealthy) {
      [outage, sinceSecond] = [outage ? undefined : oneOf(kinds), second];
      untilSecond = second + (outage ? out : back) * (0.9 + 0.2 * random());
    }
    while (blocks.length < VIEW + second / blockSeconds) blocks += outage || random() < 0.01 ? 'm' : 's';
    const down = outage?.down ?? (random() < restartChance ? [oneOf(NAMES)] : []);
    for (const name of NAMES)
      startedAt[name] = down.includes(name) ? undefined : (startedAt[name] ?? { second, height: blocks.length });
    moments.push({ blocks, outage, sinceSecond, startedAt: { ...startedAt } });
  }
  return moments;
}

/** Whether the misses add up so that a message is owed. */
export function isOwed(moments) {
  return moments.some(({ blocks, startedAt }, second) =>
    NAMES.some((name) => {
      const started = startedAt[name];
      if (started === undefined || moments[second + LEFT_SECONDS_MIN]?.startedAt[name] !== started) return false;
      return second < SECONDS - 120 && countOf('m', viewOf(blocks, started)) >= MISSES_MIN;
    }),
  );
}

/** @returns a function that gives a running cosigner's status with its findings. A restart empties its memory */
export function createCluster(moments) {
  const processes = new Map();
  const processOf = (name, second) =>
    processes.getOrInsertComputed(`${name} ${moments[second].startedAt[name].second}`, emptyMemory);
  const told = (name, second) => processOf(name, second).addTo(statusOf(name, moments[second], second), 1000 * second);
  return (name, second, inside) => {
    const others = NAMES.filter((each) => each !== name).map((other) => ({
      name: other,
      status: moments[second].startedAt[other] && told(other, second),
    }));
    return createJudge()(told(name, second), { others, inside, memory: processOf(name, second), nowMs: 1000 * second });
  };
}

function emptyMemory() {
  return runningFacts({ own: BASE.alpha, others: [], nowMs: 0 }).memory;
}

function statusOf(name, { blocks, outage, sinceSecond, startedAt }, second) {
  const base = BASE[name];
  const [{ chainId, nodes }] = base.chains;
  const [height, view] = [String(FIRST_HEIGHT + blocks.length), viewOf(blocks, startedAt[name])];
  const watched = blocks.slice(startedAt[name].height);
  const isSilent = second - Math.max(sinceSecond, startedAt[name].second) >= outage?.after;
  const chain = {
    ...base.chains[0],
    height,
    nodes: [{ ...nodes[0], connected: outage?.cause !== 'no-node' }],
    silence: isSilent ? { chainId, cause: outage.cause, sinceMs: 1000 * sinceSecond, text: '' } : undefined,
    onChain: {
      height,
      active: true,
      blocks: view,
      missedInARow: view.length - 1 - view.lastIndexOf('s'),
      counts: { signed: countOf('s', watched), nil: 0, missed: countOf('m', watched), outside: 0 },
      endpoints: [{ name: 'rpc', state: 'live', height }],
    },
  };
  const peers = base.peers.map((peer) => ({ ...peer, connected: startedAt[peer.name] !== undefined }));
  return { ...base, ready: outage?.cause !== 'no-quorum', peers, chains: [chain] };
}

function viewOf(blocks, started) {
  return blocks.slice(Math.max(started.height - READ_BACK, blocks.length - VIEW));
}

function countOf(letter, text) {
  let count = 0;
  for (let at = text.indexOf(letter); at >= 0; at = text.indexOf(letter, at + 1)) count++;
  return count;
}
