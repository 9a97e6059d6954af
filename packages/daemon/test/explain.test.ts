/** `explain` from the files of two histories to its text. Alpha is asked, and the node uses beta. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger, systemClock } from '@quorumsign/base';
import { type HistoryEvent, HistoryWriter } from '@quorumsign/home/history';
import { expect, it, onTestFinished } from 'vitest';
import { holdText } from '../../core/src/signing/holds/gate-words.js';
import type { BlockReport } from '../src/explain/block-question.js';
import { explanationOf } from '../src/explain/explanation.js';
import { answerQuestion, askForHeight } from '../src/history/questions.js';
import { decodeMessage } from '../src/peer-questions/question-format.js';

type Timed = readonly [seconds: number, event: HistoryEvent];

const at = (seconds: number) => new Date(Date.parse('2026-01-01T12:00:00Z') + 1000 * seconds);
const missed = (seconds: number): BlockReport => ({ inclusion: 'missed', lastPrecommitAt: at(seconds).toISOString() });
const REQUEST = { chain: 'one', round: 0, step: 'precommit', node: 'tcp://n:1', bytes: '' } as const;
const signed = (height: number): HistoryEvent => ({
  kind: 'signed',
  ...REQUEST,
  height: `${height}`,
  ms: 5,
  signature: '',
});
const GIVEN_UP: HistoryEvent = { kind: 'given-up', ...REQUEST, height: '45', ms: 2000, reason: 'no leader' };
/** From second 1 to 900, with more requests than an answer holds. */
const OUTAGE: Timed[] = [[0, signed(44)], ...Array.from({ length: 300 }, (_, n): Timed => [3 * n + 3, GIVEN_UP])];

async function historyOf(events: readonly Timed[]): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'quorumsign-explain-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  let now = at(0);
  const writer = new HistoryWriter(
    { directory, bytesMax: 1e9 },
    { clock: systemClock, date: () => now, logger: silentLogger, freeBytes: async () => 1e12 },
  );
  for (const [seconds, event] of events) {
    now = at(seconds);
    writer.add(event);
  }
  await writer.close();
  return directory;
}

async function explained(height: number, events: readonly Timed[], block?: BlockReport, now = at(902)) {
  const [directory, beta] = await Promise.all([historyOf([[-20, signed(29)]]), historyOf(events)]);
  const question = { chain: 'one', height: `${height}` };
  const askOthers = async (bytes: Uint8Array) => [
    { name: 'beta', answer: await answerQuestion(beta, decodeMessage(bytes, 'alpha')), problem: undefined },
  ];
  const told = await askForHeight(question, { name: 'alpha', directory }, { askOthers });
  return explanationOf(question, { told, block }, now);
}

it('explain names an outage that goes on', async () => {
  const words =
    'the cluster cannot sign, at least since 2026-01-01T12:00:01.000Z: no leader. tcp://n:1 still waits at height 45';
  for (const height of [46, 48, 800])
    for (const block of [missed(4), undefined]) {
      const { text } = await explained(height, OUTAGE, block);
      expect(text.split('\n')[1]).toContain(words);
      expect(text.split(words)).toHaveLength(2);
    }
  expect((await explained(48, OUTAGE, missed(4))).facts).toMatchObject({ onChain: { fault: 'cluster' } });
});

it('explain blames an outage that is over only for the blocks of its time', async () => {
  const over: Timed[] = [...OUTAGE, [901, signed(45)]];
  expect((await explained(48, over, missed(4))).text).toContain('could not sign from');
  expect((await explained(48, OUTAGE, missed(4), at(5000))).text).toContain('could not sign from');
  expect((await explained(4000, OUTAGE, missed(4000), at(5000))).text).not.toContain('the cluster');
  expect((await explained(48, OUTAGE, { inclusion: 'signed' })).text).not.toContain('cannot sign');
});

it('explain does not call a stopped node catching up', async () => {
  const events: Timed[] = [
    [0, signed(75)],
    [20, signed(94)],
  ];
  for (const height of [76, 79, 93]) {
    const { text } = await explained(height, events, missed(1));
    expect(text).toContain('tcp://n:1 asked for height 75 at 2026-01-01T12:00:00.000Z (signed)');
    expect(text).toContain('"lost the connection to the node"');
    expect(text).not.toMatch(/catching up|not there yet|reach back/);
  }
  expect((await explained(5, events, { inclusion: 'nil' })).text).not.toMatch(/not there yet|lost the connection/);
  expect((await explained(9999, events)).text).toContain('not there yet');
});

it('explain names a standby that has ended', async () => {
  const after = async (reason: string) =>
    (await explained(48, [[0, { kind: 'refused', ...REQUEST, height: '45', ms: 1, reason }]], missed(4))).text;
  expect(await after(holdText('one', 'standby'))).toContain('at height 45, was refused: the cluster stands by');
  expect(await after('height-regression')).not.toMatch(/st(ood|ands) by/);
});

it('explain begins with its verdict', async () => {
  const linesWith = async (block: BlockReport) => (await explained(48, [[30, signed(48)]], block)).text.split('\n');
  expect((await linesWith(missed(4)))[1]).toMatch(/^On the chain: .*not in the commit/);
  expect((await linesWith({ inclusion: null, problem: 'pruned' }))[1]).toMatch(/^- precommit/);
});
