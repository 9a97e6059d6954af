import { expect, it } from 'vitest';
import {
  type DatedHeight,
  judgeQuietBlocks,
  type QuietBlocksVerdict,
  type QuietEndpoint,
  type QuietEvidence,
} from '../../src/signing/holds/quiet-blocks.js';

/** Block N is dated N seconds. */
const at = (height: number, laterMs = 0): DatedHeight => ({ height: BigInt(height), timeMs: height * 1000 + laterMs });
const WORD_MS = 200_000;

/** The commits just below the tip: `S` is signed, `-` is not, `?` was not read. */
function shows(commits: string, tip: number, more: Partial<QuietEndpoint> = {}): QuietEndpoint {
  const read = [...commits].flatMap((sign, index) =>
    sign === '?' ? [] : { ...at(tip - commits.length + index), isSigned: sign === 'S' },
  );
  return { name: 'a', tip: at(tip), commits: read, ...more };
}

/** It is the time of the first endpoint's tip. */
function judge(endpoints: QuietEndpoint[], more: Partial<QuietEvidence> = {}): QuietBlocksVerdict {
  const nowMs = endpoints[0]?.tip.timeMs ?? WORD_MS;
  return judgeQuietBlocks({ wordMs: WORD_MS, nowMs, blockMs: 1000, endpoints, lastSigned: undefined, ...more });
}

const quiet = (floor: number, ...lagging: string[]): object => ({ kind: 'quiet', floor: BigInt(floor), lagging });
const waits = (code: string, ...lagging: string[]): object => ({ kind: 'waits', code, lagging });
const needs = (blocks: number, ...lagging: string[]): object => ({ ...waits('too-few-blocks', ...lagging), blocks });
const signs = (height: number): object => ({ kind: 'still-signs', height: BigInt(height) });
const GOOD = shows('S--', 203);

it('a seen commit shows no quiet', () => {
  expect(judge([shows('S-', 202)])).toEqual(needs(2));
  expect(judge([{ ...GOOD, tip: at(202) }])).toEqual(needs(2));
  expect(judge([GOOD])).toEqual(quiet(203));
});

it('a signature in a seen commit counts', () => {
  expect(judge([{ ...GOOD, seenSigned: at(203) }])).toEqual(needs(3));
  expect(judge([shows('---', 204, { seenSigned: at(204) })])).toEqual(signs(204));
});

it('a block dated before the word shows no quiet', () => {
  expect(judge([shows('-----', 202)])).toEqual(needs(2));
  expect(judge([shows('-----', 202)], { nowMs: 204_000 })).toEqual(needs(2));
  expect(judge([shows('-----', 202)], { wordMs: WORD_MS - 1 })).toEqual(quiet(202));
});

it('a chain whose clock is a little ahead is waited for that much longer', () => {
  expect(judge([{ ...GOOD, aheadMs: 999 }])).toEqual(quiet(203));
  expect(judge([{ ...GOOD, aheadMs: 1000 }])).toEqual(needs(2));
});

it('a height that was not read shows no quiet', () => {
  for (const commits of ['????', '--?-', '---?']) expect(judge([shows(commits, 205)])).toEqual(needs(2));
  expect(judge([shows('-?--', 205)])).toEqual(quiet(205));
  expect(judge([shows('', 203)], { history: GOOD.commits })).toEqual(needs(2));
});

it('waits longer than the longest finished gap, and at most 20 blocks', () => {
  for (const [gap, blocks] of [
    [0, 2],
    [1, 2],
    [2, 3],
    [18, 19],
    [19, 20],
    [20, 20],
  ] as const) {
    const after = (count: number): QuietEndpoint => shows(`S-S${'-'.repeat(gap)}S-S${'-'.repeat(count)}`, 201 + count);
    expect(judge([after(blocks - 1)])).toEqual(needs(blocks));
    expect(judge([after(blocks)])).toEqual(quiet(201 + blocks));
  }
});

it('a gap is of commits that were read, in the last 100 blocks', () => {
  expect(judge([shows('S-???-S--', 203)])).toEqual(needs(3));
  expect(judge([GOOD], { history: shows('-----S-', 107).commits })).toEqual(needs(3));
  expect(judge([GOOD], { history: shows('-----S-', 106).commits })).toEqual(quiet(203));
  expect(judge([shows('S-------', 203)])).toEqual(quiet(203));
});

it('a lagging endpoint is named and not waited for', () => {
  const other = (laterMs: number): QuietEndpoint => shows('S', 197, { name: 'b', tip: at(197, laterMs) });
  expect(judge([GOOD, other(0)])).toEqual(needs(2));
  expect(judge([GOOD, other(-1)])).toEqual(quiet(203, 'b'));
});

it('the signatures of a lagging endpoint count, unless they are above every fresh tip', () => {
  expect(judge([shows('--', 230), shows('SS', 206, { name: 'b' })])).toEqual(signs(205));
  expect(judge([GOOD, shows('S---S', 170, { name: 'b' })])).toEqual(needs(4, 'b'));
  const old = { height: 204n, timeMs: 0 };
  expect(judge([GOOD, { name: 'b', tip: old, seenSigned: old, commits: [] }])).toEqual(quiet(203, 'b'));
});

it('there is no floor without a fresh endpoint', () => {
  expect(judge([])).toEqual(waits('no-fresh-endpoint'));
  expect(judge([{ ...GOOD, isDown: true }])).toEqual(waits('no-fresh-endpoint'));
  for (const blockMs of [undefined, 99, 100]) {
    expect(judge([GOOD], { blockMs, nowMs: 206_300 })).toEqual(quiet(203));
    expect(judge([GOOD], { blockMs, nowMs: 206_301 })).toEqual(waits('no-fresh-endpoint', 'a'));
  }
});

it('the floor is the highest fresh tip, also of an endpoint that has gone down', () => {
  expect(judge([shows('', 205, { isDown: true }), GOOD])).toEqual(quiet(205));
});

it('a signature from before the word raises the floor and blames nobody', () => {
  const lastSigned = { height: 204n, timeMs: WORD_MS - 1 };
  expect(judge([GOOD], { lastSigned })).toEqual(needs(2));
  expect(judge([shows('--', 206)], { lastSigned })).toEqual(needs(2));
  expect(judge([shows('--', 207)], { lastSigned })).toEqual(quiet(207));
});

it('a signature blames the signer if it is dated more than 3 s after the word', () => {
  expect(judge([shows('S--', 206)], { lastSigned: at(203) })).toEqual(quiet(206));
  expect(judge([shows('S--', 206)], { wordMs: WORD_MS - 1 })).toEqual(signs(203));
  expect(judge([], { lastSigned: at(203, 1) })).toEqual(signs(203));
});

it('blocks from the future are refused', () => {
  expect(judge([shows('--', 210)], { nowMs: 207_000 })).toEqual(quiet(210));
  expect(judge([shows('--', 210)], { nowMs: 206_999 })).toEqual(waits('future-blocks'));
  expect(judge([GOOD, shows('S', 210)])).toEqual(waits('future-blocks'));
  expect(judge([{ ...GOOD, aheadMs: 3001 }])).toEqual(waits('future-blocks'));
});

it('clocks that differ are refused', () => {
  expect(judge([GOOD], { clocksApartMs: 3000 })).toEqual(quiet(203));
  expect(judge([GOOD], { clocksApartMs: 3001 })).toEqual(waits('clocks-differ'));
});

it('one lying endpoint sets no absurd floor', () => {
  const liar = (tip: number): QuietEndpoint => shows('--', tip, { tip: { ...GOOD.tip, height: BigInt(tip) } });
  expect(judge([GOOD, liar(226)], { lastSigned: at(200) })).toEqual(quiet(226));
  expect(judge([GOOD, liar(227)], { lastSigned: at(200) })).toEqual(quiet(203));
  expect(judge([GOOD, liar(227)], { lastSigned: at(200, -1) })).toEqual(quiet(227));
  expect(judge([liar(220)], { lastSigned: at(200, 3000), nowMs: 202_000 })).toEqual(quiet(220));
  expect(judge([GOOD, shows('--', 900)], { lastSigned: at(200) })).toEqual(quiet(203));
  expect(judge([GOOD, liar(235)])).toEqual(quiet(235));
  expect(judge([GOOD, liar(236)])).toEqual(waits('heights-differ'));
});
