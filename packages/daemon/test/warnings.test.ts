import { describe, expect, it } from 'vitest';
import { createJudge, judged } from '../../../test/support/judged-status.mjs';
import { ThreadLoad } from '../src/health/thread-load.js';
import type { Other } from '../src/peer-questions/others.js';
import type { StatusJson } from '../src/status/status-schema.js';
import { PLAIN, statusOf } from './watched-chain.js';

const MINUTE_MS = 60_000;
const other = (name: string, clockMs: number | undefined): Other => ({ name, clockMs });
const texts = (warnings: readonly { readonly text: string }[]) => warnings.map(({ text }) => text).join('\n');
const warned = (changes: Partial<StatusJson>, more: Parameters<typeof judged>[1] = {}) =>
  judged({ ...statusOf('alpha', PLAIN), ...changes }, more).warnings;
const clockWarnings = (others: Other[]) => warned({}, { others });

describe('a warning', () => {
  it('comes before the signing thread is full, but not for its start or a short burst', () => {
    const load = new ThreadLoad();
    const after = (active, idle) => texts(warned({ busy: load.at({ active: active * 1000, idle: idle * 1000 }) }));
    expect([after(90, 0), after(100, 0), after(100, 50)]).toEqual(['', '', '']);
    expect(after(148, 62)).toContain('alpha is 80 % busy');
    expect(after(150, 120)).toBe('');
  });

  it('names a priority that only some cosigners have', () => {
    const beside = (priority) => {
      const beta = statusOf('beta', PLAIN);
      const status = judged({ ...beta, chains: beta.chains.map((chain) => ({ ...chain, priority })) });
      const peers = [{ name: 'beta', connected: true, rttMs: 1 }];
      const { findings } = judged({ ...statusOf('alpha', PLAIN), peers }, { others: [{ name: 'beta', status }] });
      return findings.find(({ code }) => code === 'priority')?.cause ?? '';
    };
    expect(beside('high')).toContain('is high on beta, normal on alpha');
    expect(beside('normal')).toBe('');
  });

  it('names the clocks that differ, and in which direction', () => {
    expect(clockWarnings([other('beta', 2000), other('gamma', undefined)])).toEqual([]);
    expect(texts(clockWarnings([other('beta', 61_000), other('gamma', -9000)]))).toMatch(
      /61 s behind the clock of beta, and 9 s ahead of the clock of gamma/,
    );
  });

  it('names a peer that came back on an older disk, with the command that replaces it', () => {
    const peers = [{ name: 'beta', connected: true, rttMs: 1, fenced: true }];
    expect(texts(warned({ peers }))).toContain('quorumsign members change --renew beta');
  });

  it.each([
    ['pace', /^hub-4: .*twice as fast.*state allow-jump hub-4 .*Nodes: a at 900, b at 500$/],
    ['ceiling', /^hub-4: .*cannot have reached.*state allow-jump hub-4 /],
    ['nodes', /^hub-4: most nodes are below.*height 900.*fix the nodes that lag/],
  ] as const)('names the chain, the nodes and the remedy of a height alarm: %s', (sign, text) => {
    const nodes = new Map([
      ['b', 500n],
      ['a', 900n],
    ]);
    const chains = ['hub-4', 'fine'].map((chainId) => ({ ...PLAIN, chainId }));
    const inside = { chains: [{ chainId: 'hub-4', heightAlarm: { sign, height: 900n, nodes } }] };
    expect(warned({ chains }, { inside })).toMatchObject([{ kind: 'height', text: expect.stringMatching(text) }]);
  });

  const chain = (nodes: readonly { readonly address: string; readonly connected: boolean }[], nonces = 9) => ({
    ...PLAIN,
    chainId: 'chain-1',
    height: '500',
    nonces,
    nodes,
  });

  describe('names a node that asks for nothing while others vote', () => {
    const progress = { quietMs: 0, signed: { ageMs: 0, node: 'tcp://well' }, gapMs: null, unsigned: null };
    const at = (node: object, more = {}) => ({
      ...statusOf('alpha', PLAIN),
      chains: [
        {
          ...chain([{ address: 'tcp://stuck', connected: false, standby: true, askedAgeMs: null, ...node }]),
          progress,
          ...more,
        },
      ],
    });
    const SERVED = { connected: true, standby: false };
    /** The node is served at the start and at the end, and away in between. */
    const saidAfter = (minutes: number, own: StatusJson, beta = at({})) => {
      const judge = createJudge();
      const others = (status: StatusJson) => [
        { name: 'beta', status },
        { name: 'gamma', status: at({}) },
      ];
      judge(own, { others: others(beta) });
      judge(at({}), { others: others(at({})), nowMs: 1 });
      return texts(judge(own, { others: others(beta), nowMs: minutes * MINUTE_MS }).warnings);
    };

    it('also if it has never asked, reconnects, or is served elsewhere', () => {
      expect(saidAfter(6, at(SERVED))).toBe(
        'tcp://stuck has asked for nothing for 6 min, and chain-1 is at 500. Look at its log',
      );
      expect(saidAfter(6, at({}), at(SERVED))).toContain('tcp://stuck');
    });

    it('and goes on naming it between two connections', () => {
      const judge = createJudge();
      for (const nowMs of [0, 6 * MINUTE_MS]) judge(at(SERVED), { nowMs });
      expect([6.5, 8].map((minutes) => judge(at({}), { nowMs: minutes * MINUTE_MS }).warnings.length)).toEqual([1, 0]);
    });

    it('but none whose last request only a restarted cosigner had seen', () => {
      const judge = createJudge();
      for (const [minutes, askedAgeMs] of [
        [0, 0],
        [20, 0],
        [21, null],
      ])
        expect(judge(at({ ...SERVED, askedAgeMs }), { nowMs: minutes * MINUTE_MS }).warnings).toEqual([]);
    });

    it('but none that is new, has asked another cosigner, dials by itself, or whose chain stands', () => {
      expect(saidAfter(4, at(SERVED))).toBe('');
      expect(saidAfter(6, at(SERVED), at({ askedAgeMs: MINUTE_MS }))).toBe('');
      expect(saidAfter(6, at({ ...SERVED, standby: undefined }))).toBe('');
      const standing = { progress: { ...progress, signed: null } };
      const judge = createJudge();
      for (const nowMs of [0, 6 * MINUTE_MS]) expect(judge(at(SERVED, standing), { nowMs }).warnings).toEqual([]);
    });
  });

  it('says that no nonces are prepared only while there is a leader', () => {
    expect(warned({ chains: [chain([], 0)], ready: false })).toEqual([]);
    expect(texts(warned({ chains: [chain([], 0)], ready: true }))).toContain('chain-1');
  });
});
