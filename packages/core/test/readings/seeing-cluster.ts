import { encodeVoteSignBytes, floorMark } from '@quorumsign/sign-state';
import type { Outcome } from '../../src/signing/types.js';
import { blockOf } from '../core-cluster.js';
import { CHAIN, EpochCluster, START_MS } from '../epochs/epoch-cluster.js';

export interface Shown {
  readonly signBytes: Uint8Array;
  readonly signature: Uint8Array;
}

/** A cluster with endpoints that the test plays. */
export class SeeingCluster extends EpochCluster {
  get up(): string[] {
    return [...this.members.values()].flatMap(({ name, core }) => (core === undefined ? [] : name));
  }

  precommit(height: bigint, laterMs = 0, block = 1): Uint8Array {
    const ms = START_MS + this.nowMs + laterMs;
    const timestamp = { seconds: BigInt(Math.floor(ms / 1000)), nanos: (ms % 1000) * 1e6 };
    const blockId = blockOf(block);
    return encodeVoteSignBytes({ type: 'precommit', height, round: 0, blockId, timestamp, chainId: CHAIN });
  }

  answer(name: string, signBytes: Uint8Array): Outcome {
    let outcome: Outcome | undefined;
    this.input(name, (core) =>
      core.sign(signBytes, undefined, (given) => {
        outcome = given;
      }),
    );
    this.until(() => outcome !== undefined);
    return outcome as Outcome;
  }

  /** The cluster signs a precommit. */
  own(name: string, height: bigint, laterMs = 0): Shown {
    const signBytes = this.precommit(height, laterMs);
    const outcome = this.answer(name, signBytes);
    if (outcome.kind !== 'signed') throw new Error(`height ${height}: ${JSON.stringify(outcome)}`);
    return { signBytes, signature: outcome.signature };
  }

  /** Another signer with the whole key does. */
  secondSignersVote(height: bigint, laterMs = 1): Shown {
    const signBytes = this.precommit(height, laterMs);
    return { signBytes, signature: this.signElsewhere(signBytes) };
  }

  show({ signBytes, signature }: Shown, names = this.up): void {
    for (const name of names) this.input(name, (core) => core.precommitSeen(signBytes, signature));
    this.run(50);
  }

  witness(height: bigint, names = this.up): void {
    for (const name of names)
      this.input(name, (core) => core.heightsSeen(CHAIN, { readings: [{ height, ageMs: 0 }], blockMs: 1000 }));
  }

  resume(name: string, height: bigint): string | undefined {
    const claim = { floor: floorMark(height, CHAIN, START_MS + this.nowMs) };
    let problem: string | undefined;
    this.input(name, (core) =>
      core.order({ kind: 'resume', chainId: CHAIN, hold: undefined, claim }, (outcome) => {
        if (outcome.kind === 'refused') problem = outcome.text;
      }),
    );
    this.run(50);
    return problem;
  }

  /** For each cosigner that is up: why it holds back, or `-`. */
  holds(): string[] {
    return this.up.map((name) => this.core(name).status().chains[0]?.pause?.cause ?? '-');
  }

  restart(names = this.up): void {
    for (const name of names) this.kill(name);
    for (const name of names) this.start(name);
    this.run(1000);
  }

  /** All stores are new, as after `cluster create`. */
  withNewStores(standBy: boolean): this {
    const names = this.up;
    for (const name of names) this.kill(name);
    this.standBy = standBy;
    for (const name of names) this.restore(name, []);
    for (const name of names) this.start(name);
    this.run(1000);
    return this;
  }
}
