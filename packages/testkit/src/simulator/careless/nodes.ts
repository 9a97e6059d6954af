/** The validator's nodes. They ask both signers, each time for another block, and also at old heights. */

import type { Outcome } from '@quorumsign/core';
import type { Script } from '../disasters/estate.js';
import { verifyFast } from '../fast-frost.js';
import type { Random } from '../random.js';
import { signBytesOf, withTime } from '../votes.js';
import type { WholeKey } from '../whole-key.js';
import type { Fleet } from './fleet.js';
import type { Host } from './host.js';
import type { Judge } from './judge.js';
import type { Ledger } from './ledger.js';
import { BLOCK_MS, CHAIN, type Stage } from './stage.js';

/** A new store leaves the first height out, so one would prove nothing. */
const REPLAYED_HEIGHTS = 3;
/** Long enough for an election, and for a leader that lacks the chain to hand over. */
const PROBED_BLOCKS = 12;

export interface NodesSurroundings {
  readonly stage: Stage;
  readonly judge: Judge;
  readonly ledger: Ledger;
  readonly fleet: Fleet;
}

export class Nodes {
  /** They do not ask the cluster for new heights. Such a vote would hide a floor that is too low. */
  areAway = true;
  readonly #scene: NodesSurroundings;
  readonly #random: Random;
  #requests = 0;

  constructor(scene: NodesSurroundings) {
    this.#scene = scene;
    this.#random = scene.stage.fork();
    scene.stage.queue.after(BLOCK_MS, () => this.#nextBlock());
  }

  /** A node that catches up asks for the last heights that have a vote. */
  *replay(): Script {
    const { judge, ledger, fleet, stage } = this.#scene;
    for (const height of judge.heights.slice(-REPLAYED_HEIGHTS)) {
      ledger.askOutside(height);
      const outcome = this.#ask(this.#random.pick(fleet.hosts), height);
      yield* stage.until(() => outcome() !== undefined, 150);
    }
  }

  /** @returns whether a new height gets signed through each of these cosigners */
  *probe(
    hosts: readonly Host[],
    { key, blocks = PROBED_BLOCKS }: { key?: WholeKey; blocks?: number } = {},
  ): Script<boolean> {
    const { ledger, stage } = this.#scene;
    let left = hosts;
    this.areAway = true;
    for (let tried = 0; tried < blocks && left.length > 0; tried++) {
      const height = ledger.open.height + 1n;
      yield* stage.until(() => ledger.open.height >= height, BLOCK_MS);
      const outcomes = left.map((host) => this.#ask(host, height, { block: 254, key }));
      yield* stage.until(() => outcomes.every((outcome) => outcome() !== undefined), BLOCK_MS - 60);
      left = left.filter((_, at) => outcomes[at]?.()?.kind !== 'signed');
    }
    this.areAway = false;
    return left.length === 0;
  }

  #nextBlock(): void {
    const { ledger, fleet, stage } = this.#scene;
    ledger.commit(stage.wallMs);
    for (const host of fleet.hosts) if (host.site.process?.isReady) host.input((core) => host.rpc.show(core));
    ledger.askOutside(ledger.open.height);
    const asked = this.areAway ? 0 : this.#random.pick([1, 1, 1, 2]);
    for (const host of this.#random.some(fleet.hosts, asked)) this.#ask(host, ledger.open.height);
    stage.queue.after(BLOCK_MS, () => this.#nextBlock());
  }

  #ask(
    host: Host,
    height: bigint,
    given: { block?: number; key?: WholeKey | undefined } = {},
  ): () => Outcome | undefined {
    const { ledger, stage } = this.#scene;
    const { block = 1 + (this.#requests++ % 250), key = ledger.keyAt(height) } = given;
    const [timeMs, { groupKey }, { process }] = [stage.wallMs, key.group, host.site];
    const message = signBytesOf({ chainId: CHAIN, height, round: 0, step: 'precommit', block, timeMs });
    const asked = { node: 'node', cosigner: host.name, message, extension: undefined };
    let outcome: Outcome | undefined;
    const answer = (answered: Outcome): void => {
      outcome = answered;
      stage.tell({ kind: 'answered', ...asked, outcome });
      if (answered.kind !== 'signed') return;
      const signBytes = withTime(message, answered.timestamp);
      if (verifyFast(groupKey, signBytes, answered.signature))
        ledger.include({ height, timeMs, signBytes, signature: () => answered.signature });
      else stage.fail('only the key of a height signs', `another one has signed ${height}`);
    };
    if (process?.isReady !== true) return () => undefined;
    host.input((core) => {
      const id = core.sign(message, undefined, answer, undefined, groupKey);
      stage.queue.after(BLOCK_MS, () => {
        if (outcome === undefined && process.isUp) host.input(() => core.withdraw(id));
      });
    });
    return () => outcome;
  }
}
