// Reads from a chain what became of our validator's votes: votes missing from the blocks, double
// signs, and failed rounds.
//
// For a height below the newest one, `/commit` is taken from the next block. So all nodes agree on
// it. A node that sees two votes of its own validator writes that to its log, and tells no other
// node. So the logs of the nodes are read as well as the blocks.

import { SENTRIES } from './net.mjs';

const FOR_THE_BLOCK = 2;
/** With equal powers the proposers of successive heights take turns. */
const VALIDATORS = 4;

/**
 * @returns over a range of heights: their number, those that we missed, those that another validator missed, evidence, log lines
 *   about conflicting votes, rounds that failed, and the longest time between two precommits of our validator
 *   that are in blocks
 */
export async function judge(net, from, to, address = net.address) {
  const missed = [];
  const missedByOthers = [];
  const signedMs = [];
  const evidence = [];
  const rounds = new Map();
  const proposers = new Map();
  for (let height = from; height <= to; height++) {
    const { validators } = await net.rpc(`validators?height=${height}&per_page=100`);
    const index = validators.findIndex((validator) => validator.address === address);
    const { signed_header: header } = await net.rpc(`commit?height=${height}`);
    const precommit = header.commit.signatures[index];
    if (precommit?.block_id_flag === FOR_THE_BLOCK) signedMs.push(Date.parse(precommit.timestamp));
    else missed.push(height);
    if (header.commit.signatures.some((each) => each !== precommit && each.block_id_flag !== FOR_THE_BLOCK))
      missedByOthers.push(height);
    rounds.set(height, header.commit.round);
    if (header.commit.round === 0) proposers.set(height % VALIDATORS, header.header.proposer_address);
    const { block } = await net.rpc(`block?height=${height}`);
    evidence.push(...block.evidence.evidence.map((each) => `${each.type} in block ${height}`));
  }
  const longestGapMs = Math.max(...signedMs.slice(1).map((ms, at) => ms - signedMs[at]));
  return {
    heights: to - from + 1,
    missed,
    missedByOthers,
    evidence,
    longestGapMs,
    conflicts: conflicts(net),
    ...failedRounds(rounds, proposers, address),
  };
}

/** Whether both sentries have caught up, and the last three blocks have our votes. */
export async function isVoting(net, address = net.address) {
  const height = await net.height();
  for (const at of SENTRIES) if ((await net.height(at)) < height) return false;
  return height > 3 && (await judge(net, height - 3, height - 1, address)).missed.length === 0;
}

/**
 * What no row allows, in words. Missed heights are not among it, because some rows allow them. A
 * round that failed at another validator's turn is only printed.
 */
export function faultsOf({ evidence, conflicts, failedByOurs, failedByOthers }, { ended }) {
  for (const round of failedByOthers) console.log(`   round ${round} failed at another validator's turn`);
  return [...evidence, ...conflicts, ...ended, ...failedByOurs.map((round) => `failed round ${round} at our turn`)];
}

/** What the table of rows shows of a range that `judge` has read. The row has failed if there are problems. */
export function outcomeOf({ heights, missed, evidence, longestGapMs }, problems) {
  return { problems, heights, missed: missed.length, evidence: evidence.length, longestGapMs };
}

/** The outcome of a range in which no height may be missed. */
export function flawless(judged, net) {
  return outcomeOf(judged, [...judged.missed.map((height) => `missed height ${height}`), ...faultsOf(judged, net)]);
}

/** One outcome for several ranges. */
export function totalOf(outcomes) {
  const all = (field) => outcomes.flatMap((outcome) => outcome[field]);
  const sum = (field) => all(field).reduce((total, each) => total + each);
  const longestGapMs = Math.max(...all('longestGapMs'));
  return {
    problems: all('problems'),
    heights: sum('heights'),
    missed: sum('missed'),
    evidence: sum('evidence'),
    longestGapMs,
  };
}

/**
 * A failed round counts against its proposer, as far as the blocks show who that was. Otherwise it
 * counts as ours.
 */
function failedRounds(rounds, proposers, address) {
  const ours = [];
  const others = [];
  for (const [height, decided] of rounds) {
    for (let round = 0; round < decided; round++) {
      const proposer = proposers.get((height + round) % VALIDATORS);
      (proposer === undefined || proposer === address ? ours : others).push(`${height}/${round}`);
    }
  }
  return { failedByOurs: ours, failedByOthers: others };
}

export function conflicts(net) {
  return net.nodes.flatMap((at) =>
    net
      .log(at)
      .split('\n')
      .filter((line) => /conflicting vote/i.test(line))
      .map((line) => `node${at}: ${line.slice(0, 160)}`),
  );
}
