// What the rows of `moves.mjs` share. Signers take turns on one chain. Between two turns nobody
// signs, so heights are missed there. Within a turn our cosigners may miss none. No height may have
// evidence or a conflicting vote.

import { equal } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { faultsOf, judge, outcomeOf } from '../support/chain/outcome.mjs';

/** timeout_commit: the node's default. */
export const COMMIT = '1s';
/** Heights of a turn. Our validator proposes one of every four. */
const HEIGHTS = 6;
/** A new signer must be seen within so many heights. Its node has to catch up first. */
const WAITED_HEIGHTS_MAX = 20;
const WAIT_MS_MAX = 60_000;

export class Move {
  #net;
  #address;
  #first;
  /** The last height that was looked at. */
  #last;
  #problems = [];

  /** `first`: the first height at which `address` is a validator. */
  constructor(net, address, first) {
    this.#net = net;
    this.#address = address;
    this.#first = first;
    this.#last = first - 1;
  }

  /**
   * Waits for a precommit that the signer before cannot have made. The next turn begins after it.
   */
  async untilSigned() {
    const from = Math.max(this.#first, (await this.#net.height()) + 2);
    for (let height = from; height < from + WAITED_HEIGHTS_MAX; height++) {
      if ((await this.#judge(height, height)).missed.length > 0) continue;
      this.#last = height;
      return;
    }
    throw new Error(`expected a precommit of ${this.#address} within ${WAITED_HEIGHTS_MAX} heights from ${from}`);
  }

  /** Waits for the end of the next gap. @returns the heights of that gap */
  async untilSignedAgain() {
    const lost = [];
    for (let height = this.#last + 1; height < this.#last + 2 * WAITED_HEIGHTS_MAX; height++) {
      if ((await this.#judge(height, height)).missed.length > 0) lost.push(height);
      else if (lost.length > 0) {
        this.#last = height;
        return lost;
      }
    }
    throw new Error(`no gap has ended; missed: ${lost.join(', ')}`);
  }

  /** New cosigners leave out the first height that a node asks for. */
  skipHeight() {
    this.#last++;
  }

  /** Our cosigners have signed each height since the last call, and sign some more. */
  async signedByUs(who) {
    const { missed, failedByOurs } = await this.#turn(who);
    this.#problems.push(
      ...missed.map((height) => `${who}: missed height ${height}`),
      ...failedByOurs.map((round) => `${who}: failed round ${round} at our turn`),
    );
  }

  /** A signer of another maker signs. Its speed is not under test, so it may miss a few heights. */
  async signedByOther(who) {
    const { missed } = await this.#turn(who);
    if (missed.length >= HEIGHTS / 2) this.#problems.push(`${who}: missed heights ${missed.join(', ')}`);
  }

  /** The highest height that has our precommit. Call it when the signer has stopped. */
  async lastSigned() {
    let height = (await this.#net.height()) + 1;
    const { missed } = await this.#judge(this.#first, height);
    while (missed.includes(height)) height--;
    return height;
  }

  /** What the table shows. It counts the heights that were missed between turns too. */
  async outcome() {
    const judged = await this.#judge(this.#first, this.#last);
    console.log(`   in all: heights ${this.#first} to ${this.#last}, ${inWords(judged.missed)}`);
    // Rounds fail while nobody signs. Each turn has counted its own.
    return outcomeOf(judged, [...this.#problems, ...faultsOf({ ...judged, failedByOurs: [] }, this.#net)]);
  }

  async #turn(who) {
    const from = this.#last + 1;
    this.#last = Math.max(this.#last, await this.#net.height()) + HEIGHTS;
    const judged = await this.#judge(from, this.#last);
    console.log(`   ${who}: heights ${from} to ${this.#last}, ${inWords(judged.missed)}`);
    return judged;
  }

  async #judge(from, to) {
    await this.#net.untilHeight(to + 1, WAIT_MS_MAX);
    return judge(this.#net, from, to, this.#address);
  }
}

function inWords(missed) {
  const firsts = missed.filter((height) => !missed.includes(height - 1));
  const lasts = missed.filter((height) => !missed.includes(height + 1));
  const ranges = firsts.map((first, at) => (first === lasts[at] ? first : `${first} to ${lasts[at]}`));
  return missed.length === 0 ? 'none missed' : `missed ${ranges.join(', ')}`;
}

/** Writes a passphrase into a file. Returns the flags that name it. */
export function passphraseFlags(net) {
  const file = join(net.directory, 'pass');
  writeFileSync(file, 'correct horse battery staple\n', { mode: 0o600 });
  return ['--passphrase-file', file];
}

/** `config check`, then `start`, on each machine. */
export async function checkAndStart(cluster, lock) {
  for (const name of cluster.names) await cluster.must(name, 'config', 'check');
  cluster.startFlags = lock;
  await cluster.startAll();
}

/** The floor that `state show` prints. */
export async function floorOf(cluster, name) {
  return Number(/height (\d+), all rounds/.exec(await cluster.must(name, 'state', 'show'))?.[1]);
}

export async function assertAddress(cluster, address) {
  const [key] = JSON.parse(await cluster.must('alpha', 'keys', 'show', '-o', 'json'));
  equal(key.address, address);
}
