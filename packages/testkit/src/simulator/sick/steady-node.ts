/**
 * The validator's only node. As CometBFT does, it keeps its cosigner until that one disconnects it,
 * however slow the answers are. It then takes the cosigner that has waited longest.
 */

import type { NodeSurroundings } from '../node.js';
import type { Plan } from '../plan.js';
import { signBytesOf } from '../votes.js';

export const STEADY_NODE = 'steady-node';
/** A node's retries and its handshake with the next cosigner. */
const TURN_MS = 200;

/** A block is missed unless its node has the precommit within half of the block time. */
export function isInTime(height: number, nowMs: number, { blockMs }: Plan): boolean {
  return nowMs <= (height - 0.5) * blockMs;
}

export class SteadyNode {
  readonly #plan: Plan;
  readonly #world: NodeSurroundings;
  readonly #travelMs: (cosigner: string) => number;
  readonly #cosigners: string[];
  /** Withdraws the open request, and repeats it at the next cosigner. */
  #askAgain: (() => void) | undefined;
  #isStopped = false;
  readonly #inTime = new Set<bigint>();

  constructor(plan: Plan, world: NodeSurroundings, travelMs: (cosigner: string) => number) {
    this.#plan = plan;
    this.#world = world;
    this.#travelMs = travelMs;
    this.#cosigners = [...world.random.some(plan.members, plan.members.length)];
    world.queue.at(plan.blockMs, () => this.#vote());
    world.queue.at(3 * plan.blockMs, () => this.#showBlock(3n, []));
  }

  get home(): string {
    return this.#cosigners[0] ?? '';
  }

  stop(): void {
    this.#isStopped = true;
  }

  disconnectedBy(cosigner: string): void {
    if (cosigner !== this.home) return;
    this.#cosigners.push(...this.#cosigners.splice(0, 1));
    this.#askAgain?.();
  }

  #vote(): void {
    const { queue, wallMs } = this.#world;
    const [chainId = ''] = this.#plan.chains;
    const vote = { chainId, height: this.#world.height(chainId), round: 0, block: 7, timeMs: Math.floor(wallMs()) };
    this.#ask(signBytesOf({ ...vote, step: 'prevote' }), () =>
      this.#ask(signBytesOf({ ...vote, step: 'precommit' }), () => {
        if (isInTime(Number(vote.height), queue.nowMs, this.#plan)) this.#inTime.add(vote.height);
        queue.at(Number(vote.height) * this.#plan.blockMs, () => this.#vote());
      }),
    );
  }

  /** As an RPC endpoint does, when the next block has come. */
  #showBlock(height: bigint, missedBefore: readonly bigint[]): void {
    if (this.#isStopped) return;
    const { blockMs, chains, members } = this.#plan;
    const missed = this.#inTime.delete(height) ? missedBefore : [...missedBefore, height];
    for (const name of missed === missedBefore ? [] : members)
      this.#world.process(name)?.operate(
        (core) => void core.heightsSeen(chains[0] ?? '', { readings: [], blockMs, missed }),
        () => {},
      );
    this.#world.queue.after(blockMs, () => this.#showBlock(height + 1n, missed));
  }

  #ask(message: Uint8Array, settled: () => void): void {
    if (this.#isStopped) return;
    const { queue, tell, process } = this.#world;
    const cosigner = this.home;
    const request = { node: STEADY_NODE, cosigner, message, extension: undefined };
    let withdraw: (() => void) | undefined;
    const askAgain = (): void => {
      this.#askAgain = undefined;
      withdraw?.();
      queue.after(TURN_MS, () => this.#ask(message, settled));
    };
    const travel = (arrive: () => void): void =>
      queue.after(this.#travelMs(cosigner), () => this.#askAgain === askAgain && arrive());
    this.#askAgain = askAgain;
    tell({ kind: 'asked', ...request });
    travel(() => {
      withdraw = process(cosigner)?.sign(
        message,
        undefined,
        (outcome) =>
          travel(() => {
            tell({ kind: 'answered', ...request, outcome });
            if (outcome.kind === 'gave-up') return this.disconnectedBy(cosigner);
            this.#askAgain = undefined;
            settled();
          }),
        STEADY_NODE,
      );
    });
  }
}
