/**
 * A validator with two sentries. Both sentries ask for each vote. A height has a prevote, a
 * precommit, and now and then a proposal.
 */

import { createHash, randomBytes } from 'node:crypto';
import { isProblem, systemClock } from '@quorumsign/base';
import {
  type TestBlockId,
  TestNode,
  type TestNodeOptions,
  type TestSignResult,
  type TestTimestamp,
} from '@quorumsign/privval/test-node';
import type { Checker } from './checker.js';
import { isBusy } from './patience.js';

/** A vote is missed if no sentry has it within this time. */
export const MISSED_MS = 1000;

/** Errors of a node that got a wrong answer, as opposed to none. */
const WRONG_ANSWERS = ['SIGNATURE_INVALID', 'NODE_PANIC', 'REPLY_MALFORMED', 'REPLY_TOO_LONG'];

type VoteType = 'prevote' | 'precommit';
type Step = 'proposal' | VoteType;

export interface ValidatorOptions {
  readonly chainId: string;
  /** Gets every signature. */
  readonly checker: Pick<Checker, 'add'>;
  /** Default 2. */
  readonly sentries?: number;
  /** Default 5000, as a node has it. */
  readonly readTimeoutMs?: number;
  readonly isMachineBusy?: () => boolean;
}

export function blockOf(seed: string | number | bigint): TestBlockId {
  const hash = (text: string) => Uint8Array.from(createHash('sha256').update(text).digest());
  return { hash: hash(`block ${seed}`), partSetTotal: 1, partSetHash: hash(`parts ${seed}`) };
}

/** A node on loopback that asks for signatures. */
export function testNode(chainId: string, more: Partial<TestNodeOptions> = {}): TestNode {
  return new TestNode(
    { listen: 'tcp://127.0.0.1:0', chainId, retries: 50, ...more },
    { clock: systemClock, randomBytes: (length) => Uint8Array.from(randomBytes(length)) },
  );
}

export class Validator {
  readonly isMachineBusy: () => boolean;
  readonly checker: Pick<Checker, 'add'>;
  nodes: TestNode[];
  asked = 0;
  missed: string[] = [];
  /**
   * Votes that were signed too late while the machine was overloaded. They say nothing about the
   * signer.
   */
  delayed: string[] = [];
  refused: string[] = [];
  /** For each refusal that `#isLate` excuses: how many heights the sentry was behind. */
  late: number[] = [];
  /** The latest position that was asked for; see `positionOf`. */
  latest = 0n;
  latencies: number[] = [];
  lastSignedMs: number | undefined;
  longestGapMs = 0;
  /** Resolves when every sentry has its answer for the last vote that was signed. */
  pending: Promise<unknown> | undefined;

  constructor({ chainId, sentries = 2, checker, readTimeoutMs = 5000, isMachineBusy = isBusy }: ValidatorOptions) {
    this.isMachineBusy = isMachineBusy;
    this.checker = checker;
    this.nodes = Array.from({ length: sentries }, () => testNode(chainId, { readTimeoutMs }));
  }

  /** @returns the addresses at which the sentries wait for their signer */
  async start(): Promise<string[]> {
    for (const node of this.nodes) await node.start();
    return this.nodes.map((node) => node.address);
  }

  async stop(): Promise<void> {
    for (const node of this.nodes) await node.stop();
  }

  /** One vote, asked by every sentry at once; missed when none has it in time. */
  async vote(type: VoteType, height: bigint, block = blockOf(height)): Promise<number | undefined> {
    return this.#ask(type, height, block, (node, timestamp) =>
      node.signVote({ type, height, round: 0, blockId: block, timestamp }),
    );
  }

  async propose(height: bigint, block = blockOf(height)): Promise<number | undefined> {
    return this.#ask('proposal', height, block, (node, timestamp) =>
      node.signProposal({ height, round: 0, polRound: -1, blockId: block, timestamp }),
    );
  }

  /**
   * Each sentry wants another block. One of them must get its vote. Refusals are right, and not
   * counted.
   */
  async dispute(type: VoteType, height: bigint): Promise<number | undefined> {
    this.asked++;
    const startMs = performance.now();
    const answers = await Promise.allSettled(
      this.nodes.map((_node, at) => this.voteAt(at, type, height, blockOf(`${height} of ${at}`))),
    );
    if (answers.some((each) => each.status === 'fulfilled' && each.value.kind === 'signed'))
      return this.#voted(`${type} ${height}`, startMs);
    this.missed.push(`${type} ${height}: no sentry has a vote`);
    return undefined;
  }

  /** Asks for a vote through one sentry only. It is not counted. */
  async voteAt(sentry: number, type: VoteType, height: bigint, block: TestBlockId): Promise<TestSignResult> {
    const asked = this.#sentry(sentry).signVote({ type, height, round: 0, blockId: block, timestamp: now() });
    return this.#judged(type, height, block, asked);
  }

  /** Asks for a proposal through one sentry only. It is not counted as a vote. */
  async proposeAt(sentry: number, height: bigint, block: TestBlockId): Promise<TestSignResult> {
    const timestamp = now();
    const asked = this.#sentry(sentry).signProposal({ height, round: 0, polRound: -1, blockId: block, timestamp });
    return this.#judged('proposal', height, block, asked);
  }

  #sentry(index: number): TestNode {
    const node = this.nodes[index];
    if (node === undefined) throw new RangeError(`there is no sentry ${index}`);
    return node;
  }

  /**
   * A sentry whose signer stopped asks again after a pause, as a node does. By then the other
   * sentry may have the vote, and the validator may have gone on. Then the rule allows a refusal,
   * with exactly this reason.
   */
  #isLate(position: bigint, { description }: { description: string }, hasVote: boolean): boolean {
    return hasVote && position < this.latest && /^(height|step)-regression: last signed /.test(description);
  }

  /** Waits for an answer. A wrong one counts as a refusal, even if another sentry has the vote. */
  async #judged(
    step: Step,
    height: bigint,
    block: TestBlockId,
    asked: Promise<TestSignResult>,
  ): Promise<TestSignResult> {
    const answer = await asked.catch((error: unknown) => {
      if (isProblem(error, 'test-node') && WRONG_ANSWERS.includes(error.code))
        this.refused.push(`${step} ${height}: ${error.message}`);
      throw error;
    });
    if (answer.kind !== 'signed') return answer;
    this.checker.add({
      height,
      round: 0,
      step,
      block: Buffer.from(block.hash).toString('hex'),
      signature: answer.signature,
    });
    return answer;
  }

  async #ask(
    step: Step,
    height: bigint,
    block: TestBlockId,
    request: (node: TestNode, timestamp: TestTimestamp) => Promise<TestSignResult>,
  ): Promise<number | undefined> {
    this.asked++;
    const position = positionOf(height, step);
    if (position > this.latest) this.latest = position;
    let hasVote = false;
    const startMs = performance.now();
    const timestamp = now();
    const asked = this.nodes.map(async (node) => {
      const answer = await this.#judged(step, height, block, request(node, timestamp));
      if (answer.kind === 'refused') {
        if (this.#isLate(position, answer, hasVote)) this.late.push(Number(this.latest / 4n - BigInt(height)));
        else this.refused.push(`${step} ${height}: ${answer.description}`);
        throw new Error(answer.description);
      }
      hasVote = true;
      return answer;
    });
    // A sentry that is still waiting when the other has the vote ends by itself, within its own
    // timeouts.
    const settled = Promise.allSettled(asked);
    const problem = await Promise.any(asked).then(
      () => undefined,
      (error: AggregateError) => error.errors.map(String).join('; '),
    );
    if (problem !== undefined) {
      this.missed.push(`${step} ${height}: ${problem}`);
      return undefined;
    }
    this.pending = settled;
    return this.#voted(`${step} ${height}`, startMs);
  }

  /** @returns how long the vote took, ms */
  #voted(what: string, startMs: number): number {
    const endMs = performance.now();
    if (endMs - startMs > MISSED_MS)
      (this.isMachineBusy() ? this.delayed : this.missed).push(
        `${what}: signed after ${Math.round(endMs - startMs)} ms`,
      );
    this.latencies.push(endMs - startMs);
    if (this.lastSignedMs !== undefined) this.longestGapMs = Math.max(this.longestGapMs, endMs - this.lastSignedMs);
    this.lastSignedMs = endMs;
    return endMs - startMs;
  }
}

/** Height and step as one number that only grows; rounds are all 0. */
function positionOf(height: bigint, step: Step): bigint {
  return BigInt(height) * 4n + BigInt(['proposal', 'prevote', 'precommit'].indexOf(step));
}

function now(): TestTimestamp {
  const ms = Date.now();
  return { seconds: BigInt(Math.floor(ms / 1000)), nanos: (ms % 1000) * 1_000_000 };
}
