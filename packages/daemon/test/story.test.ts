/** `explain` says what became of a height, and why. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HistoryEntry, HistoryEvent } from '@quorumsign/home/history';
import { encodeVoteSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it, onTestFinished } from 'vitest';
import { caseOf } from '../src/explain/requests.js';
import * as story from '../src/explain/story.js';
import { askForHeight, type HeightReport } from '../src/history/questions.js';
import { encodeMessage } from '../src/peer-questions/question-format.js';

const NOON = Date.parse('2026-01-01T12:00:00Z');
let n = 0;

function entry(seconds: number, event: HistoryEvent): HistoryEntry {
  return { n: ++n, at: new Date(NOON + 1000 * seconds).toISOString(), after: '', ...event };
}

function request({ height = 12n, node = 'tcp://one:1', ms = 5, block = 1 } = {}) {
  const blockId = { hash: new Uint8Array(32).fill(block), partSetTotal: 1, partSetHash: new Uint8Array(32) };
  const timestamp = { seconds: 1n, nanos: 0 };
  const bytes = encodeVoteSignBytes({ type: 'precommit', height, round: 0, blockId, timestamp, chainId: 'one' });
  const text = Buffer.from(bytes).toString('base64');
  return { chain: 'one', height: String(height), round: 0, step: 'precommit' as const, node, ms, bytes: text };
}

const signed = (...of: Parameters<typeof request>): HistoryEvent => ({
  kind: 'signed',
  ...request(...of),
  signature: '',
});
const storyOf = (height: bigint, reports: HeightReport[]) => story.storyOf(caseOf({ chainId: 'one', height, reports }));
const by = (cosigner: string, ...entries: HistoryEntry[]): HeightReport => ({ cosigner, entries });

const refused = (...of: Parameters<typeof request>): HistoryEvent => ({
  kind: 'refused',
  ...request(...of),
  reason: 'height-regression: last signed height 900',
  code: 'MARK',
});

it('explain says that a relay has asked several cosigners, and whose logs show an absent one', () => {
  const node = `tcp://${'a'.repeat(40)}@one:1`;
  const reports = ['beta', 'gamma'].map((name) => by(name, entry(0, signed({ node }))));
  expect(storyOf(12n, reports).verdicts.join()).toContain('asked beta and gamma for the same precommit');
  expect(storyOf(12n, reports.slice(1)).verdicts.join()).not.toContain('relay');
  expect(storyOf(13n, reports).verdicts.join()).toContain('the relay was away');
});

it.each([
  { name: 'the same node, a minute later', seconds: 60, node: 'tcp://one:1' },
  { name: 'a new node, a day later', seconds: 86_400, node: 'tcp://two:1' },
])('explain says refused after a reset of the chain: $name', ({ seconds, node }) => {
  const reports = [by('alpha', entry(0, signed())), by('beta', entry(seconds, refused({ node, block: 2 })))];
  expect(storyOf(12n, reports).verdicts).toEqual([
    expect.stringMatching(
      /^precommit of round 0: REFUSED for tcp:.*: height-regression: last signed height 900\. An earlier/,
    ),
    expect.stringContaining('chains.md#a-chain-begins-again'),
  ]);
});

it.each([0.1, 5, 599])('explain never concludes "signed in time" if a node was refused %d s later', (seconds) => {
  const reports = [by('alpha', entry(0, signed())), by('beta', entry(seconds, refused({ node: 'tcp://two:1' })))];
  const { verdicts } = storyOf(12n, reports);
  expect(verdicts.join('\n')).not.toContain('signed in time');
  expect(verdicts.at(-1)).toMatch(/^tcp:\/\/two:1 was REFUSED \(height-regression/);
});

it('explain names the reset also for a height that this cluster never signed', () => {
  expect(storyOf(12n, [by('alpha', entry(0, refused()))]).verdicts.at(-1)).toContain('chains.md#a-chain-begins-again');
});

it('explain does not blame the peers of a cosigner that stops', () => {
  const lost = (peer: string) => entry(0, { kind: 'peer', peer, state: 'lost', reason: 'closed: shutting down' });
  const { verdicts } = storyOf(12n, [
    by('alpha', lost('beta'), entry(0.5, { kind: 'given-up', ...request(), reason: 'no leader' })),
    by('beta', lost('alpha'), entry(0.1, { kind: 'process', what: 'stopped', text: 'SIGTERM' })),
  ]);
  expect(verdicts[0]).toContain('Meanwhile beta was away');
});

it('explain does not say that all were away if they lost each other', () => {
  const lost = (peer: string) => entry(0, { kind: 'peer', peer, state: 'lost', reason: 'silent' });
  const { verdicts } = storyOf(12n, [
    by('alpha', lost('beta'), entry(0.5, { kind: 'given-up', ...request(), reason: 'no leader' })),
    by('beta', lost('alpha')),
  ]);
  expect(verdicts[0]).toContain('Meanwhile alpha and beta lost each other');
});

describe('the story of a height', () => {
  it('that was signed in time sends the operator to the node', () => {
    const { verdicts, lines } = storyOf(12n, [by('alpha', entry(0, signed()))]);
    expect(verdicts).toEqual([
      'precommit of round 0: signed 5 ms after the first node had asked.',
      expect.stringMatching(/Look at the node/),
    ]);
    expect(lines).toEqual(['12:00:00.000  alpha       precommit one 12/0 for tcp://one:1: signed after 5 ms']);
  });

  it('that was signed late names the cosigner that was lost, and the next leader', () => {
    const { verdicts } = storyOf(12n, [
      by('alpha', entry(2.6, signed({ ms: 2600 }))),
      by('beta', entry(0.1, { kind: 'peer', peer: 'gamma', state: 'lost', reason: 'silent' })),
      by('beta', entry(2.5, { kind: 'leader', leader: 'beta', term: '2' })),
    ]);
    expect(verdicts[0]).toMatch(/signed late, 2.6 s .* gamma was away: see the log there. beta became the leader/);
  });

  it('that was not signed has the reason', () => {
    const event: HistoryEvent = { kind: 'given-up', ...request({ ms: 2500 }), reason: 'no leader' };
    expect(storyOf(12n, [by('alpha', entry(3, event))]).verdicts[0]).toContain('NOT signed. no leader');
  });

  it('that was signed in time says which cosigner was lost meanwhile', () => {
    const lost = entry(0, { kind: 'peer', peer: 'gamma', state: 'lost', reason: 'silent' });
    const { verdicts } = storyOf(12n, [by('alpha', entry(0, signed())), by('beta', lost)]);
    expect(verdicts[1]).toBe('Meanwhile gamma was away: see the log there. No vote waited for that');
  });

  it('after one that was signed late sends the operator to that one', () => {
    const before = entry(0, signed({ height: 11n, ms: 5000 }));
    const { verdicts } = storyOf(12n, [by('alpha', before), by('alpha', entry(1, signed()))]);
    expect(verdicts[1]).toMatch(/^height 11 was signed late, .* quorumsign explain 11$/);
  });

  it('names a node that asked long after the others', () => {
    const late = (block: number) => [
      by('alpha', entry(0, signed())),
      by('beta', entry(6, { kind: 'refused', ...request({ node: 'tcp://two:1', block }), reason: 'no' })),
    ];
    expect(storyOf(12n, late(1)).verdicts[0]).toMatch(/had asked\. tcp:\/\/two:1 asked only 6\.0 s later: it hung/);
    expect(storyOf(12n, late(2)).verdicts[0]).toMatch(/different blocks\. .* safe\. tcp:\/\/two:1 asked only/);
  });

  it('for which two nodes asked for different blocks says so', () => {
    const other: HistoryEvent = { kind: 'refused', ...request({ node: 'tcp://two:1', block: 2 }), reason: 'no' };
    const reports = [by('alpha', entry(0, signed())), by('beta', entry(0.2, other))];
    expect(storyOf(12n, reports).verdicts[0]).toContain('asked for different blocks');
  });

  it('that nobody asked for says which node asked for its neighbours', () => {
    const reports = [by('alpha', entry(0, signed({ height: 11n })), entry(9, signed({ height: 13n })))];
    expect(storyOf(12n, reports).verdicts[0]).toMatch(/no node asked for height 12, but tcp:\/\/one:1 asked/);
  });

  it('is told although another cosigner lies about what was asked', () => {
    const event: HistoryEvent = { ...signed(), kind: 'abandoned', bytes: 'AAAA' } as HistoryEvent;
    const { verdicts } = storyOf(12n, [by('alpha', entry(0, signed())), by('liar', entry(0, event))]);
    expect(verdicts[0]).toContain('signed 5 ms after');
  });

  it('names the cosigner that reported nothing', () => {
    const reports = [
      by('alpha', entry(0, signed())),
      { cosigner: 'beta', entries: [], problem: 'it is not connected' },
    ];
    expect(storyOf(12n, reports).verdicts[1]).toBe('beta told nothing: it is not connected');
  });
});

it('explain does not call a former member silent', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorumsign-story-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const named = (...names: string[]) => names.map((name) => ({ name }));
  const ofGamma = async (entries: HistoryEntry[], epoch: object = {}): Promise<string> => {
    const cosigner = {
      epochStatus: () => ({ members: named('alpha', 'beta'), begunMs: NOON, ...epoch }) as never,
      askOthers: async () => [
        { name: 'beta', answer: encodeMessage({ entries }), problem: undefined },
        { name: 'gamma', answer: undefined, problem: 'UNANSWERED' },
      ],
    };
    const told = await askForHeight({ chain: 'one', height: '12' }, { name: 'alpha', directory }, cosigner);
    return storyOf(12n, told).verdicts.find((each) => each.includes('gamma')) ?? '';
  };
  const later = [entry(60, signed())];
  expect(await ofGamma(later)).toBe('');
  // A refresh since gamma left has begun this epoch too.
  for (const undated of [[], [entry(-60, signed())], [entry(60, refused())]])
    expect(await ofGamma(undated)).toContain(
      'only if the height is from before it left (2026-01-01T12:00:00.000Z or earlier)',
    );
  expect(await ofGamma(later, { begunMs: 0 })).toContain('only if the height is from before it left. ');
  for (const epoch of [{ members: named('gamma') }, { members: [] }, { change: { parties: named('gamma') } }])
    expect(await ofGamma(later, epoch)).toBe('gamma told nothing: UNANSWERED');
});

it('knows a refusal by the mark from its code, and not from its words', () => {
  const told = (more: object) => storyOf(12n, [by('alpha', entry(0, { ...refused(), ...more }))]).verdicts.join();
  expect(told({ reason: 'other words' })).toContain('chains.md#a-chain-begins-again');
  expect(told({ code: 'HELD' })).not.toContain('chains.md#a-chain-begins-again');
});

it('knows that refusal by its words in a history of release 0.3.0, which has no codes', () => {
  const told = (reason: string) =>
    storyOf(12n, [by('alpha', entry(0, { ...refused(), reason, code: undefined }))]).verdicts.join();
  expect(told('height-regression: last signed height 900')).toContain('chains.md#a-chain-begins-again');
  expect(told('2 cosigners have signed other data at or above 12/0/prevote, or have a floor there')).toContain(
    'chains.md#a-chain-begins-again',
  );
  expect(told('the chain is paused')).not.toContain('chains.md#a-chain-begins-again');
});
