/** From the end of a request at one of two cosigners to the findings, the status and the metrics of both. */

import { type ChainJson, createMetrics, statusSchema, viewCluster } from '@quorumsign/daemon/status';
import { encodeProposalSignBytes, encodeVoteSignBytes } from '@quorumsign/sign-state';
import { ManualChainWatch } from '@quorumsign/testkit/manual-watch';
import { describe, expect, it, vi } from 'vitest';
import { clusterText } from '../../packages/cli/src/commands/status-text.js';
import { RequestWatch } from '../../packages/daemon/src/health/request-watch.js';
import { createObserver } from '../../packages/daemon/src/history/observer.js';
import { renderStatusPage } from '../../packages/daemon/src/status/status-page.js';
import { PLAIN, RPC, STANDBY, statusOf, watching } from '../../packages/daemon/test/watched-chain.js';
import { judged } from '../support/judged-status.mjs';

const WEEK_MS = 7 * 86_400_000;
const chainId = 'one';
const ANY = { chainId, node: 'sentry', latencyMs: 1, reason: 'the reason', signature: [], publicKey: [] };
const RAW = { ...ANY, step: 'celestia', rawKind: 'celestia' };

function request(step: string, height: number, { round = 0, block = 0xab } = {}) {
  const blockId = { hash: Buffer.alloc(32, block), partSetTotal: 1, partSetHash: Buffer.alloc(32) };
  const at = { chainId, height: BigInt(height), round, blockId, timestamp: { seconds: 1n, nanos: 0 } };
  const signBytes =
    step === 'proposal' ? encodeProposalSignBytes({ ...at, polRound: -1 }) : encodeVoteSignBytes({ ...at, type: step });
  return { ...ANY, step, signBytes };
}

function setUp(hasRpc = false) {
  let nowMs = 0;
  const chain = new ManualChainWatch({});
  if (hasRpc) chain.showEndpoint(chainId, { name: RPC, state: 'live' });
  const members = ['alpha', 'beta'].map((name) => {
    const watch = new RequestWatch([{ chainId }], { nowMs: () => nowMs });
    const deaf = { add() {}, asked() {}, signed() {}, failed() {} };
    return { name, watch, ...createObserver(createMetrics({ processMetrics: false }), deaf, deaf, deaf, watch) };
  });
  /** @returns the status of each cosigner, after a question and its answer */
  const later = async (ms: number, more: Partial<ChainJson> = {}) => {
    nowMs += ms;
    const own = ({ name, watch }) => {
      const shown = { ...(hasRpc ? watching('s').chain() : PLAIN), ...more };
      return statusOf(name, { ...shown, ...watch.report(shown, hasRpc) });
    };
    const othersOf = (member) =>
      members
        .filter((each) => each !== member)
        .map((each) => ({ name: each.name, status: statusSchema.parse(own(each)) }));
    for (const each of [...members, ...members]) await each.watch.look(othersOf(each), chain);
    return members.map((each) => judged(own(each), { others: othersOf(each) }));
  };
  const findings = async (ms = 0, more = {}) => {
    const [first, second] = await later(ms, more);
    expect(first.findings).toEqual(second.findings);
    return first.findings;
  };
  const commit = (height: number, block?: number) => {
    chain.showBlock(chainId, BigInt(height), 'signed');
    for (const { watch } of members) watch.precommit(request('precommit', height, { block }));
  };
  return { alpha: members[0], beta: members[1], chain, later, findings, commit };
}

describe('refusals', () => {
  it('refused raw bytes are a finding while votes are signed', async () => {
    const { alpha, beta, findings } = setUp();
    alpha.denied(RAW);
    alpha.denied(RAW);
    expect(await findings(WEEK_MS)).toEqual([]);
    beta.denied(RAW);
    for (const step of ['proposal', 'prevote', 'precommit']) beta.signed(request(step, 5));
    expect(await findings(WEEK_MS)).toMatchObject([
      {
        code: 'requests-refused',
        reason: 'raw-bytes',
        detail: expect.stringContaining('sentry: the reason'),
        next: expect.stringContaining('rawBytes: { celestia:'),
      },
    ]);
  });

  it.each([
    ({ alpha }) => alpha.signed(RAW),
    ({ beta }) => beta.signed(RAW),
    ({ alpha }) => alpha.watch.configure([{ chainId, rawBytes: { celestia: ['compactBlock'] } }]),
  ])('it ends when that kind is signed again or the setting is mended: %#', async (mend) => {
    const { alpha, beta, findings } = setUp();
    beta.signed(RAW);
    for (const end of [alpha.denied, alpha.failed]) {
      await findings(20_000);
      alpha.signed(request('prevote', 5));
      end(RAW);
    }
    alpha.watch.configure([{ chainId, priority: 'low' }]);
    expect(await findings(1000)).toHaveLength(1);
    mend({ alpha, beta });
    expect(await findings()).toEqual([]);
  });

  it.each(['proposal', 'prevote', 'precommit', 'extension', 'second-extension', 'public-key', 'unknown'])(
    'any kind is a finding: %s',
    async (kind) => {
      const { alpha, findings } = setUp();
      alpha.unanswerable({ ...ANY, kind });
      await findings(20_000);
      if (kind === 'proposal') alpha.denied({ ...request(kind, 5), code: 'ROUND_TOO_HIGH' });
      else alpha.unanswerable({ ...ANY, kind });
      expect(await findings()).toMatchObject([{ reason: kind }]);
      expect(await findings(WEEK_MS)).toHaveLength(kind === 'proposal' ? 1 : 0);
    },
  );

  it.each([
    ['a lagging or second sentry', undefined],
    ['the floor of a resume', 'HELD'],
  ])('%s raises nothing', async (_name, code) => {
    const { beta, findings, commit } = setUp(true);
    for (const height of [1, 2, 3]) {
      for (const step of ['proposal', 'prevote', 'precommit']) beta.denied({ ...request(step, height), code });
      commit(height, 2);
      expect(await findings(20_000)).toEqual([]);
    }
  });

  it('a standby leaves no refusals behind', async () => {
    const { alpha, findings } = setUp();
    alpha.failed(RAW);
    await findings(20_000, { pause: STANDBY });
    alpha.failed(RAW);
    expect(await findings()).toEqual([]);
  });
});

describe('proposals', () => {
  it.each([
    [true, 1, '1 committed'],
    [false, null, 'committed not known'],
  ])('proposals are counted as asked, signed and committed, once each (rpc: %s)', async (hasRpc, committed, words) => {
    const { alpha, beta, later, commit } = setUp(hasRpc);
    alpha.denied({ ...request('proposal', 4), code: 'HELD' });
    alpha.failed(request('proposal', 5));
    for (const each of [alpha, beta, beta]) each.signed(request('proposal', 5));
    beta.denied(request('proposal', 5, { block: 2 }));
    beta.signed(request('proposal', 5, { round: 1 }));
    alpha.abandoned(request('proposal', 6));
    if (hasRpc) commit(5);
    await later(3000);
    for (const status of await later(WEEK_MS)) {
      expect(status.chains[0].proposals).toEqual({ asked: 3, signed: 2, committed });
      for (const text of [clusterText(viewCluster(status, []), false), renderStatusPage(status, [])])
        expect(text).toContain(`3 asked, 2 signed, ${words}`);
      const series = (await createMetrics({ processMetrics: false }).render(status)).match(/stage=.*/g);
      expect(series).toEqual(['stage="asked"} 3', 'stage="signed"} 2', ...(hasRpc ? ['stage="committed"} 1'] : [])]);
    }
  });

  it('signed proposals that keep not becoming the block are seen', async () => {
    const { alpha, findings, commit } = setUp(true);
    for (const height of [1, 2, 3, 4]) {
      alpha.signed(request('proposal', height));
      commit(height, height < 4 ? 2 : undefined);
      await findings();
      expect(await findings(WEEK_MS)).toMatchObject(
        height === 3 ? [{ code: 'proposals-lost', detail: expect.stringContaining('1, 2, 3') }] : [],
      );
    }
  });

  it('commits that must be fetched do not hold up the count of later ones, and are no losses in a row', async () => {
    const { alpha, chain, later, commit } = setUp(true);
    chain.onRequest = (_chain, _method, { height }) => ({
      endpoint: RPC,
      result: { signed_header: { commit: { height, block_id: { hash: '02'.repeat(32) } } } },
    });
    for (let height = 1; height <= 10; height++) alpha.signed(request('proposal', height));
    commit(10);
    for (let look = 0; look < 6; look++)
      expect((await later(WEEK_MS))[0].chains[0].proposals).toEqual({ asked: 10, signed: 10, committed: 1 });
  });

  it('a commit without our precommit is fetched, and one that cannot be read is no loss', async () => {
    const { alpha, chain, later } = setUp(true);
    const commit = { height: '2', block_id: { hash: 'AB'.repeat(32) } };
    chain.onRequest = vi.fn(() => ({ endpoint: RPC, result: { signed_header: { commit } } }));
    for (const height of [2, 3]) alpha.signed(request('proposal', height));
    chain.showBlock(chainId, 3n, 'missed');
    await later(0);
    await later(0);
    expect((await later(WEEK_MS))[1].chains[0].proposals).toEqual({ asked: 2, signed: 2, committed: 1 });
    expect(chain.onRequest).toHaveBeenCalledTimes(2 * (1 + 3));
  });
});
