// How much a day of votes adds to the history of one cosigner of three.
// Votes with random hashes and signatures go through the real observer, metrics and writer.
//
//   --chains N    of the cluster. This cosigner gets the votes of a third, at 1 s blocks
//   --blocks N    that are written

import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger, systemClock } from '@quorumsign/base';
import { createMetrics } from '@quorumsign/daemon/status';
import { HistoryWriter, verifyHistory } from '@quorumsign/home/history';
import { encodeVoteSignBytes } from '@quorumsign/sign-state';
import { createObserver } from '../../packages/daemon/dist/history/observer.js';
import { checkNone, suite, temporaryDirectory, whole } from '../support/suite.mjs';

/** After so many votes the writer gets time to flush. */
const VOTES_AT_ONCE = 500;
const BLOCKS_A_DAY = 86_400;
const FIRST_HEIGHT = 20_000_000;
const { flags } = suite({ parts: ['the history'], flags: { chains: whole(1, 256), blocks: whole(1, 300) } });
const count = Math.ceil(flags.chains / 3);

const directory = temporaryDirectory('history');
const chains = Array.from({ length: count }, (_, at) => ({
  chainId: `some-chain-${at}`,
  node: `tcp://10.0.0.${at}:26659`,
  publicKey: randomBytes(32),
}));
let nowMs = Date.now();
const date = () => new Date(nowMs);
const writer = new HistoryWriter(
  { directory, bytesMax: 1e12, packs: true },
  { clock: systemClock, date, logger: silentLogger },
);
const nothing = () => {};
const observer = createObserver(createMetrics(), writer, { asked: nothing }, { signed: nothing, failed: nothing });

const votes = Array.from({ length: flags.blocks }, (_, at) => votesAt(FIRST_HEIGHT + at, nowMs + 1000 * at)).flat();
for (const [at, vote] of votes.entries()) {
  nowMs += 500 / count;
  observer.signed(vote);
  if (at % VOTES_AT_ONCE === 0) await sleep(110);
}
await writer.close();
printSizes();
const { entries, problems } = await verifyHistory(directory);
checkNone(`the ${entries} entries are whole`, problems);

function votesAt(height, atMs) {
  const blockIds = chains.map(() => ({ hash: randomBytes(32), partSetTotal: 1, partSetHash: randomBytes(32) }));
  return ['prevote', 'precommit'].flatMap((step) =>
    chains.map((chain, at) => {
      const timestamp = { seconds: BigInt(Math.floor(atMs / 1000)), nanos: Math.floor(Math.random() * 1e9) };
      const vote = { type: step, height: BigInt(height), round: 0, blockId: blockIds[at], timestamp, ...chain };
      const signBytes = encodeVoteSignBytes(vote);
      return { ...chain, step, signBytes, signature: randomBytes(64), latencyMs: 20 * Math.random() };
    }),
  );
}

function printSizes() {
  const files = readdirSync(directory).filter((name) => name.includes('.jsonl'));
  const [closed, next] = [files.slice(0, -1), files.slice(1)];
  for (const ending of ['.jsonl', '.br']) {
    const at = closed.findLastIndex((name) => name.endsWith(ending));
    if (at < 0) continue;
    const bytes =
      statSync(join(directory, closed[at])).size / (Number.parseInt(next[at], 10) - Number.parseInt(closed[at], 10));
    const megabytes = (2 * BLOCKS_A_DAY * bytes) / 1e6;
    console.log(`${ending}: ${bytes.toFixed(0)} bytes a vote, ${megabytes.toFixed(0)} MB a day for a chain`);
  }
}
