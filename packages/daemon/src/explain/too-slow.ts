/** On a quick chain, signatures that each take well under a second can still lose every block. Pure. */

import { pinnedIdOf } from '@quorumsign/base';
import { isRequest } from '@quorumsign/home/history';
import type { BlockReport } from '../chain/block-question.js';
import type { HeightReport } from '../history/questions.js';

/** As for a sick cosigner: two votes that each take a sixth of a block, but from 150 to 500 ms. */
const PART_OF_BLOCK = 1 / 3;
const WAIT_MS_MIN = 300;
const WAIT_MS_MAX = 1000;

/** @returns undefined unless every node waited too long for this chain */
export function tooSlowFor(
  height: bigint,
  reports: readonly HeightReport[],
  { round }: BlockReport,
): string | undefined {
  const votes = reports.flatMap(({ cosigner, entries }) =>
    entries.flatMap((entry) => (isRequest(entry) && entry.step !== 'proposal' ? { ...entry, cosigner } : [])),
  );
  const at = (wanted: bigint): typeof votes => votes.filter((vote) => BigInt(vote.height) === wanted);
  const beginMs = (wanted: bigint): number => Math.min(...at(wanted).map((vote) => Date.parse(vote.at) - vote.ms));
  const gapsMs = [beginMs(height) - beginMs(height - 1n), beginMs(height + 1n) - beginMs(height)];
  const blockMs = Math.min(...gapsMs.filter((ms) => ms > 0));
  const all = at(height).filter((vote) => vote.kind === 'signed' && vote.round === (round ?? vote.round));
  // A relay may ask several cosigners for one vote, and waits only for the quickest.
  const signed = all
    .toSorted((a, b) => a.ms - b.ms)
    .filter(
      (vote, index, sorted) =>
        pinnedIdOf(vote.node) === undefined ||
        index === sorted.findIndex(({ node, step }) => node === vote.node && step === vote.step),
    );
  const waitOf = (node: string): number => signed.reduce((sum, vote) => sum + (vote.node === node ? vote.ms : 0), 0);
  const [quickest] = signed.toSorted((a, b) => waitOf(a.node) - waitOf(b.node));
  if (quickest === undefined || !Number.isFinite(blockMs)) return undefined;
  const waitedMs = waitOf(quickest.node);
  if (waitedMs < Math.max(WAIT_MS_MIN, Math.min(WAIT_MS_MAX, PART_OF_BLOCK * blockMs))) return undefined;
  return `not in the commit: the node waited ${waitedMs} ms for its votes at ${quickest.cosigner}, which is too slow for this chain. Look for a sick or distant cosigner in quorumsign status`;
}
