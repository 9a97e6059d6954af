// A 2-of-3 cluster believes one peer, so a lying cosigner can pause a chain and raise its mark (docs/safety.md).
// This undoes both as an operator and a chain would, but only if the liar has really sent them.

import { Frame } from '../../packages/core/dist/gen/cosigner/cosigner.js';

/** As in `Permit` of cosigner.proto. */
const OPERATOR_HOLD = 3;

export class AllowedHarm {
  /** What was undone, in words. */
  undone = [];
  #frames = [];
  #heights = new Set();
  #hasPaused = false;

  /** @param {Buffer} frame - the liar sends it */
  sent(frame) {
    this.#frames.push(frame);
    const read = decoded(frame);
    for (const height of heightsIn(read)) this.#heights.add(height);
    this.#hasPaused ||= read?.pauses?.notes.some(({ pause }) => pause?.permit?.hold === OPERATOR_HOLD);
  }

  /** @param {{ height: bigint }} votes - the last height that the node has asked for. It follows the mark */
  async undo(cluster, names, votes) {
    for (const name of names) {
      const [chain] = (await cluster.status(name))?.chains ?? [];
      const mark = BigInt(chain?.height ?? 0);
      if (mark > votes.height && this.#hasNamed(mark)) {
        votes.height = mark;
        this.undone.push(`a mark at height ${mark}`);
      }
      if (this.#hasPaused && chain?.pause?.cause === 'operator') {
        // The liar may disturb this too. The next vote that is not signed tries again.
        const { status } = await cluster.runBeside(
          name,
          'resume',
          chain.chainId,
          '--floor',
          `${votes.height}`,
          '--yes',
        );
        if (status === 0) this.undone.push('a pause');
      }
    }
  }

  /** In sign bytes and stored marks, which are only bytes to the schema, a height has eight bytes. */
  #hasNamed(height) {
    const fixed = Buffer.alloc(8);
    fixed.writeBigUInt64LE(height);
    return this.#heights.has(height) || this.#frames.some((frame) => frame.includes(fixed));
  }
}

function decoded(frame) {
  try {
    return Frame.decode(frame);
  } catch {
    return undefined; // A cosigner cannot read it either.
  }
}

function heightsIn(message) {
  if (typeof message !== 'object' || message instanceof Uint8Array) return [];
  return Object.entries(message).flatMap(([name, value]) => (name === 'height' ? value : heightsIn(value)));
}
