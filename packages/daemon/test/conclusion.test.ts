/** `explain` gives the chain's verdict, and says whose fault a miss was. */

import type { Clock } from '@quorumsign/base';
import type { HistoryEntry } from '@quorumsign/home/history';
import { encodeVoteSignBytes } from '@quorumsign/sign-state';
import { ManualChainWatch } from '@quorumsign/testkit/manual-watch';
import { describe, expect, it } from 'vitest';
import { askForBlock, type BlockReport, readBlock } from '../src/explain/block-question.js';
import { explanationOf } from '../src/explain/explanation.js';
import { BlockTally, haltOf } from '../src/health/block-tally.js';
import type { HeightReport } from '../src/history/questions.js';
import { answerOther } from '../src/peer-questions/others.js';
import { sampleStatus } from './status/sample-status.js';

const NOON = '2026-01-01T12:00:00.000Z';
const OURS = Buffer.alloc(64, 1).toString('base64');

function asked(kind: string, { ms = 6, round = 0, isNil = false, step = 'precommit' } = {}): HistoryEntry {
  const blockId = isNil
    ? undefined
    : { hash: new Uint8Array(32).fill(1), partSetTotal: 1, partSetHash: new Uint8Array(32) };
  const vote = {
    type: 'precommit',
    height: 12n,
    round,
    blockId,
    timestamp: { seconds: 1n, nanos: 0 },
    chainId: 'one',
  } as const;
  const bytes = Buffer.from(encodeVoteSignBytes(vote)).toString('base64');
  const request = { chain: 'one', height: '12', round, step, node: 'tcp://one:1', ms, bytes };
  // The fields of all kinds together.
  return { n: 1, at: NOON, after: '', kind, ...request, signature: OURS, reason: 'the reason' } as HistoryEntry;
}

function concludeHeight(height: bigint, told: HeightReport[], block: BlockReport) {
  const { onChain } = explanationOf({ chain: 'one', height: `${height}` }, { told, block }, new Date(NOON)).facts;
  return { fault: onChain?.fault, text: onChain?.text };
}

const missed = { inclusion: 'missed', round: 0 } as const;
const signed = { inclusion: 'signed', round: 0 } as const;
const decidedAt = (time) => ({ ...missed, lastPrecommitAt: `2026-01-01T${time}.000Z` });
const slowProposal = [asked('signed', { step: 'proposal', ms: 20_000 }), asked('signed')];

it.each<[BlockReport, HistoryEntry[], string | null, string]>([
  [{ ...signed, signature: OURS }, [asked('signed')], null, 'in the commit, signed by this cluster in 6 ms'],
  [{ inclusion: 'nil' }, [asked('signed', { isNil: true })], 'node', 'in the commit, for nil, signed by this cluster'],
  [{ ...signed, heldBack: true }, [], 'other-signer', 'in the commit, signed by another signer'],
  [signed, [asked('refused')], 'other-signer', 'in the commit, signed by another signer'],
  [signed, [], null, 'no history has that signature'],
  [signed, [asked('signed', { isNil: true })], null, 'no history has that signature'],
  [{ ...signed, signature: 'other' }, [asked('signed')], null, 'no history has that signature'],
  [{ ...signed, signature: 'other' }, [asked('signed')], null, 'may have DOUBLE SIGNED'],
  [missed, [asked('signed')], 'node', 'signed in 6 ms, but not in the commit. Cause: the node or its network'],
  [missed, [asked('signed', { isNil: true })], 'node', 'signed for nil in 6 ms, but not in the commit'],
  [{ ...missed, round: 1 }, [asked('signed')], 'node', 'is of round 0, and the block was decided in round 1'],
  [{ ...missed, lastPrecommitAt: '2026-01-01T11:59:57.000Z' }, [asked('signed')], 'node', 'asked 3.0 s after the last'],
  [
    missed,
    [asked('given-up', { ms: 2500 }), asked('signed')],
    'cluster',
    'in 2.5 s, but not in the commit: the reason. Cause: the cluster was too slow',
  ],
  [missed, [asked('refused')], 'cluster', 'the precommit was refused by the cluster: the reason'],
  [missed, [asked('given-up', { step: 'prevote' })], 'cluster', 'the prevote was not signed in time: the reason'],
  [missed, [asked('signed', { step: 'prevote', ms: 4000 })], 'cluster', 'the cluster took 4.0 s for the prevote'],
  [decidedAt('11:59:50'), slowProposal, 'cluster', 'the cluster took 20.0 s for the proposal'],
  [decidedAt('11:59:30'), slowProposal, 'node', 'the node was behind'],
  [decidedAt('12:00:10'), slowProposal, 'node', 'the node or its network lost the vote'],
  [decidedAt('12:00:02'), slowProposal.slice(0, 1), 'cluster', 'the cluster took 20.0 s'],
  [{ ...missed, round: 3 }, slowProposal, 'node', 'decided in round 3'],
  [
    decidedAt('11:59:59'),
    [asked('given-up', { step: 'prevote', ms: 2500 }), asked('signed')],
    'cluster',
    'the prevote was not signed in time',
  ],
  [
    decidedAt('11:59:50'),
    [
      { ...asked('abandoned', { step: 'prevote' }), at: '2026-01-01T11:59:40.000Z' },
      asked('signed', { step: 'prevote' }),
      asked('signed'),
    ],
    'node',
    'the node was behind',
  ],
  [missed, [asked('abandoned')], 'node', 'when the node left, after 6 ms'],
  [missed, [asked('signed', { step: 'prevote' })], 'node', 'no node asked for the precommit'],
  [missed, [], null, 'not in the commit: no node asked'],
  [missed, [], null, 'may still have stood by'],
  [{ ...missed, heldBack: true }, [], null, 'stands by or is paused'],
  [{ ...missed, nodesLost: true }, [], null, 'no node is connected now'],
  [{ inclusion: 'outside' }, [asked('signed')], null, 'may have had another key'],
  [signed, [asked('signed'), { ...asked('signed'), at: '2026-01-01T12:00:09.000Z' }], null, 'by this cluster in 6 ms'],
  [{ inclusion: 'outside' }, [], null, 'not in the active set'],
  [
    { inclusion: null, problem: 'it is pruned' },
    [asked('signed')],
    null,
    'no RPC endpoint gave the commit: it is pruned',
  ],
])('the conclusion %#', (block, entries, fault, words) => {
  expect(concludeHeight(12n, [{ cosigner: 'alpha', entries }], block)).toEqual({
    fault,
    text: expect.stringContaining(words),
  });
});

describe('explain does not guess', () => {
  const explain = (block: BlockReport, entries: HistoryEntry[], more = {}) =>
    explanationOf(
      { chain: 'one', height: '12' },
      { block, told: [{ cosigner: 'alpha', entries, ...more }] },
      new Date(NOON),
    );

  it('explain names dead disks, and not another signer', () => {
    const late = { ...asked('refused'), reason: 'another signer may have signed this' };
    for (const step of ['prevote', 'precommit']) {
      const waits = ['the disk of beta hangs', 'no leader'].map((reason) => ({
        ...asked('given-up', { step }),
        reason,
      }));
      expect(explain(missed, [...waits, late]).facts.onChain?.text).toContain(
        `not in the commit: the ${step} was not signed in time: the disk of beta hangs; no leader. Cause: too few`,
      );
    }
    expect(explain(signed, [{ n: 1, at: NOON, after: '', kind: 'gap', events: 2 }, late]).facts.onChain).toMatchObject({
      fault: null,
      text: expect.stringContaining('the disk of alpha'),
    });
    expect(explain(signed, [asked('signed', { step: 'prevote' }), late]).facts.onChain?.fault).toBeNull();
  });

  it('judges a height by the key of that time', () => {
    const verdict = (signatures: string[]) =>
      explain({ inclusion: 'outside', signatures }, [asked('signed')]).facts.onChain;
    expect(verdict(['other', OURS])).toMatchObject({
      inclusion: 'signed',
      text: expect.stringContaining('by this cluster'),
    });
    expect(verdict(['other'])).toMatchObject({ inclusion: 'missed' });
  });

  it('blames no node when the history is younger than the block, or is missing', () => {
    const { text } = explain(decidedAt('11:00:00'), [], { since: NOON });
    expect(text).toContain(`not known. The history of alpha begins at ${NOON}`);
    expect(text).not.toMatch(/no node asked|node was down|its own log/);
    expect(explain(decidedAt('13:00:00'), [], { since: NOON }).text).toContain('no node asked');
    expect(explain(missed, [asked('signed', { step: 'prevote' })], { problem: 'cut' }).facts.onChain?.fault).toBeNull();
  });

  it.each([[[]], [[asked('signed')]]])('blames no node at a halt height', (entries) => {
    const { text } = explain({ inclusion: null, problem: 'none', haltedAt: '11', upgrade: 'v2' }, entries);
    expect(text.split('\n')[1]).toContain('stay at height 11. The chain stops there for the upgrade "v2"');
    expect(text).not.toMatch(/look at the node|its own log/i);
  });

  it('blames no node for a block that many missed, but still names a refusal', () => {
    const faultOf = (kind: string) => explain({ ...missed, withOthers: true }, [asked(kind)]).facts.onChain?.fault;
    expect([faultOf('signed'), faultOf('refused')]).toEqual([null, 'cluster']);
  });
});

it('a chain counts as halted only if no endpoint advances, or has been further', () => {
  const still = { state: 'stale', isStill: true, height: 9n };
  const beside = (other) => haltOf({ endpoints: [still, other], isNeeded: false });
  expect(beside(still)).toEqual({ height: '9', needsUs: false });
  for (const other of [
    { state: 'live', height: 8n },
    { state: 'stale', height: 5n },
    { state: 'failing', height: 12n },
  ])
    expect(beside(other)).toBeUndefined();
});

it('a node that asks late is not blamed if the cluster was down', () => {
  const start: HistoryEntry = {
    n: 1,
    at: '2026-01-01T11:59:55.000Z',
    after: '',
    kind: 'process',
    what: 'started',
    text: '',
  };
  const faultWith = (starts: number, lastPrecommitAt: string) => {
    const reports = ['alpha', 'beta', 'gamma'].map((cosigner, at) => ({
      cosigner,
      entries: at < starts ? [start] : [asked('signed')],
    }));
    return concludeHeight(12n, reports, { ...missed, lastPrecommitAt }).fault;
  };
  expect(faultWith(2, '2026-01-01T11:59:30.000Z')).toBe('cluster');
  expect(faultWith(1, '2026-01-01T11:59:30.000Z')).toBe('node');
  expect(faultWith(2, '2026-01-01T11:59:57.000Z')).toBe('node');
});

it('no second signer is named while a cosigner that may have signed does not answer', () => {
  const reports = [
    { cosigner: 'alpha', entries: [asked('refused')] },
    { cosigner: 'beta', entries: [], problem: 'away' },
  ];
  expect(concludeHeight(12n, reports, signed).fault).toBeNull();
});

describe('the block of a height', () => {
  const question = { chain: 'my-chain-1', height: '12' };
  const timers: (() => void)[] = [];
  const clock: Clock = {
    nowMs: () => 0,
    setTimer: (_ms, act) => {
      timers.push(act);
      return () => {};
    },
  };
  const deps = (result: unknown) => {
    const watch = new ManualChainWatch();
    watch.showBlock(question.chain, 12n, 'signed');
    watch.onRequest = () => ({ result, endpoint: 'rpc' });
    const onChain = new BlockTally(watch).onChain(question.chain);
    return { watch, clock, status: () => ({ chains: sampleStatus().chains.map((each) => ({ ...each, onChain })) }) };
  };
  const commit = (signature: string, timestamp: string) => {
    const signatures = [
      { validator_address: '', timestamp: '0001-01-01T00:00:00Z', signature: null },
      { validator_address: sampleStatus().chains[0]?.address, timestamp, signature },
    ];
    return { signed_header: { commit: { height: '12', round: 2, signatures } } };
  };

  it('comes from a cosigner with rpc, if this one has none', async () => {
    const beta = deps(commit(OURS, '2026-01-01T12:00:00.000123456Z'));
    const own = { ...beta, history: '', now: () => new Date(), block: () => readBlock(question, beta) };
    const cosigner = {
      askOthers: async (bytes: Uint8Array) => [
        { name: 'beta', answer: await answerOther(bytes, own), problem: undefined },
      ],
    };
    const ask = (status = sampleStatus()) =>
      askForBlock(question, {
        ...beta,
        watch: new ManualChainWatch(),
        cosigner,
        others: async () => [{ name: 'beta', status: status }],
      });
    expect(await ask(beta.status())).toMatchObject({
      inclusion: 'signed',
      round: 2,
      signature: OURS,
      lastPrecommitAt: NOON,
      readBy: 'beta',
    });
    expect(await ask()).toBeUndefined();
  });

  it.each([null, '<html>', commit('x'.repeat(9999), NOON), commit(OURS, '+275760-09-13T00:00:00Z')])(
    'keeps its verdict if the details are nonsense: %#',
    async (result) => {
      expect(await readBlock(question, deps(result))).toEqual({ inclusion: 'signed', heldBack: false });
    },
  );

  it('names a lost node only for the blocks since the last signature', async () => {
    const nodesLost = async (afterMs: number, cause: string) => {
      const silence = { chainId: question.chain, cause, sinceMs: Date.parse(NOON) + afterMs, text: '' };
      const status = () => ({ chains: sampleStatus().chains.map((each) => ({ ...each, silence })) });
      return (await readBlock(question, { ...deps(commit(OURS, NOON)), status })).nodesLost;
    };
    expect(await nodesLost(-1, 'no-node')).toBe(true);
    expect(await nodesLost(1, 'no-node')).toBeUndefined();
    expect(await nodesLost(-1, 'refused')).toBeUndefined();
  });

  it('is not waited for without end', async () => {
    const slow = deps(null);
    slow.watch.blockAt = () => new Promise(() => {});
    const report = readBlock(question, slow);
    for (const fire of timers.slice(-2)) fire();
    expect(await report).toEqual({ inclusion: null, problem: 'the RPC endpoints did not answer in time' });
  });
});

it('an outage says when a cosigner was stopped, if that was the last thing before its start', () => {
  const event = (time, what) => ({
    n: 1,
    at: `2026-01-01T${time}Z`,
    after: '',
    kind: 'process',
    what,
    text: 'SIGTERM',
  });
  const [stop, start] = [event('11:59:00', 'stopped'), event('11:59:55', 'started')];
  const reports = [
    { cosigner: 'alpha', entries: [stop, start] },
    { cosigner: 'beta', entries: [stop, event('11:59:10', 'started'), start] },
  ];
  expect(concludeHeight(12n, reports, decidedAt('11:59:30')).text).toContain(
    'alpha (stopped at 2026-01-01T11:59:00Z: SIGTERM), beta started only after',
  );
});

it.each([
  [310, '11:59:59', 'cluster', 'waited 620 ms for its votes at gamma'],
  [310, '11:59:54', 'node', 'the node or its network'],
  [40, '11:59:59', 'node', 'the node or its network'],
])('votes of %d ms are judged by the block time: the height before at %s', (ms, time, fault, text) => {
  const prevote = asked('signed', { step: 'prevote', ms });
  const entries = [{ ...prevote, height: '11', at: `2026-01-01T${time}.000Z` }, prevote, asked('signed', { ms })];
  const conclusion = concludeHeight(12n, [{ cosigner: 'gamma', entries }], missed);
  expect(conclusion).toEqual({ fault, text: expect.stringContaining(text) });
});
