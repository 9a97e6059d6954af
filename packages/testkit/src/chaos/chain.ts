/** Reads from a node which blocks a validator has signed (CometBFT's RPC, `/commit`). */

import { z } from 'zod';

const FOR_THE_BLOCK = 2;
const FOR_NIL = 3;
const REQUEST_MS_MAX = 5000;

const int = z.union([z.string(), z.number()]).transform(Number);
const commitSchema = z.object({
  signed_header: z.object({
    commit: z.object({
      round: int,
      signatures: z.array(
        z.object({ block_id_flag: int, validator_address: z.string(), timestamp: z.string() }).partial(),
      ),
    }),
  }),
});
const statusSchema = z.object({ sync_info: z.object({ latest_block_height: int, catching_up: z.boolean() }) });
const blockSchema = z.object({
  block: z.object({ evidence: z.object({ evidence: z.array(z.looseObject({ type: z.string().optional() })) }) }),
});

/** What became of one validator's vote at a height. */
export interface CommitOf {
  readonly height: number;
  /**
   * When the validator signed the block by its own clock, ms since 1970; undefined: its vote is not
   * in the block.
   */
  readonly signedMs: number | undefined;
  /** The same time for a vote for no block; absent if the block has no such vote of the validator. */
  readonly nilMs?: number;
  /** Rounds that failed before this block. */
  readonly round: number;
  /** Pieces of evidence in this block that name the validator. */
  readonly evidence: number;
  /** Whether the block lacks any vote of the control validator; absent if there is none. */
  readonly hasControlMissed?: boolean;
}

export class Chain {
  readonly #url: string;
  readonly #address: string;
  readonly #control: string | undefined;

  /**
   * @param url - of a node's RPC
   * @param address - of the validator, hexadecimal
   * @param control - address of a validator that signs without the cluster
   */
  constructor(url: string, address: string, control?: string) {
    this.#control = control?.toUpperCase();
    this.#url = url.replace(/\/+$/, '');
    this.#address = address.toUpperCase();
  }

  /** @throws Error if the node does not answer, or has only old blocks */
  async latest(): Promise<number> {
    const { sync_info: sync } = statusSchema.parse(await this.#get('status'));
    if (sync.catching_up) throw new Error(`${this.#url} is catching up`);
    return sync.latest_block_height;
  }

  /**
   * @param height - below the latest one: only then all nodes agree.
   * @throws Error if the node does not answer
   */
  async commitOf(height: number): Promise<CommitOf> {
    const { commit } = commitSchema.parse(await this.#get(`commit?height=${height}`)).signed_header;
    const { block } = blockSchema.parse(await this.#get(`block?height=${height}`));
    const timeOf = (address: string, ...flags: number[]) =>
      commit.signatures.find(
        (each) => each.validator_address?.toUpperCase() === address && flags.includes(each.block_id_flag ?? 0),
      )?.timestamp;
    const time = timeOf(this.#address, FOR_THE_BLOCK);
    const nilTime = timeOf(this.#address, FOR_NIL);
    return {
      height,
      signedMs: time === undefined ? undefined : Date.parse(time),
      ...(nilTime === undefined ? {} : { nilMs: Date.parse(nilTime) }),
      ...(this.#control === undefined
        ? {}
        : { hasControlMissed: timeOf(this.#control, FOR_THE_BLOCK, FOR_NIL) === undefined }),
      round: commit.round,
      evidence: block.evidence.evidence.filter((each) => JSON.stringify(each).includes(this.#address)).length,
    };
  }

  async #get(path: string): Promise<unknown> {
    const answer = await fetch(`${this.#url}/${path}`, { signal: AbortSignal.timeout(REQUEST_MS_MAX) }).catch(
      (cause: unknown) => {
        throw new Error(`the RPC of the node at ${this.#url} does not answer`, { cause });
      },
    );
    const body: unknown = JSON.parse(await answer.text());
    const { result, error } = z.object({ result: z.unknown(), error: z.unknown() }).partial().parse(body);
    if (result === undefined)
      throw new Error(
        `${this.#url}/${path}: ${JSON.stringify(error) ?? 'expected the RPC of a node, found another server'}`,
      );
    return result;
  }
}
