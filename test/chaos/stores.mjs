// Reads the marks from the stores of cosigners, without the product's code. The format is described
// in `packages/home/src/store/batch.ts` and `packages/sign-state/src/mark-record.ts`.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const BLOCK = 4096;
const BATCH = 0x54414251;
const MARK = 5;

/**
 * The highest mark in a store.
 *
 * @returns {{ height: bigint, round: number, step: number, signBytes: Buffer } | undefined}
 */
export function highestMark(store, chainId) {
  let highest;
  for (const file of readdirSync(store).filter((name) => name.startsWith('segment-'))) {
    const bytes = readFileSync(join(store, file));
    for (let at = BLOCK; at + BLOCK <= bytes.length; at += BLOCK) {
      if (bytes.readUInt32LE(at) !== BATCH) continue;
      const end = at + bytes.readUInt32LE(at + 16);
      for (let record = at + 32; record + 5 <= end;) {
        const length = bytes.readUInt32LE(record + 1);
        const payload = bytes.subarray(record + 5, record + 5 + length);
        record += 5 + length;
        if (bytes[record - length - 5] !== MARK) continue;
        const mark = readMark(payload);
        if (mark.chainId === chainId && (highest === undefined || place(mark) > place(highest))) highest = mark;
      }
    }
  }
  return highest;
}

function readMark(payload) {
  const idEnd = 25 + payload.readUInt16LE(23);
  return {
    height: payload.readBigUInt64LE(1),
    round: payload.readUInt32LE(9),
    step: payload[13],
    chainId: payload.toString('utf8', 25, idEnd),
    signBytes: payload.subarray(idEnd + 4),
  };
}

export function place({ height, round, step }) {
  return (height << 40n) + (BigInt(round) << 8n) + BigInt(step);
}

/**
 * Compares the stores of stopped cosigners with the last signature that a node saw. t cosigners
 * gave a share of it, so t stores must remember it or something higher.
 *
 * @param signed `height`, `round`, `step` (1 to 3) and `block`, the hash in hexadecimal
 * @returns what is wrong, in words
 */
export function judgeStores(cluster, threshold, chainId, signed) {
  const marks = cluster.names.map((name) => highestMark(join(cluster.home(name), 'store'), chainId));
  const remember = marks.filter((mark) => mark !== undefined && place(mark) >= place(signed));
  const problems = [];
  if (remember.length < threshold)
    problems.push(`expected ${threshold} stores with the mark of height ${signed.height}, found ${remember.length}`);
  for (const mark of remember)
    if (
      place(mark) === place(signed) &&
      mark.signBytes.length > 0 &&
      !mark.signBytes.toString('hex').includes(signed.block)
    )
      problems.push(`a store remembers another block at height ${signed.height} than the one that was signed`);
  return problems;
}
