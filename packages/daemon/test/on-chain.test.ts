/** What a chain watch shows explains a silence, and never hides one. */

import { describe, expect, it } from 'vitest';
import { judged } from '../../../test/support/judged-status.mjs';
import { leftBehindProblem } from '../../core/src/signing/readings/left-behind.js';
import { createMetrics } from '../src/status/metrics.js';
import { RPC, STANDBY, watching } from './watched-chain.js';
import { CHAIN, NAMES, NODES, SECONDS_MAX, voting, WatchedCluster } from './watched-cluster.js';

describe('a silence', () => {
  it.each([
    {
      letters: 's'.repeat(40),
      state: 'live',
      words: /its nodes ask for no votes, although the chain is at height 141/,
    },
    { letters: 'o'.repeat(40), state: 'live', words: /is not in the active set.*whether it is jailed/ },
    { letters: 's'.repeat(11), state: 'stale', words: /no RPC endpoint has a block above height 112/ },
    { letters: 's', state: 'stale', words: /it may be stuck/ },
    { letters: 'o', state: 'failing', words: /it may be stuck/ },
  ] as const)('is explained by an endpoint, and never hidden: %#', async ({ letters, state, words }) => {
    const cluster = new WatchedCluster();
    await cluster.pass(12, () => cluster.vote());
    const { watch, chain } = watching(letters);
    watch.showEndpoint(CHAIN, { name: RPC, state });
    const { onChain } = chain();
    if (onChain !== undefined) cluster.onChain.set('beta', onChain);
    await cluster.pass(36);
    for (const name of NAMES) {
      const [{ cause, next, ...finding }] = judged(cluster.status(name), {
        others: await cluster.others(name),
      }).findings;
      expect(finding).toMatchObject({ code: 'no-votes', reason: 'not-asked', hiddenBy: undefined });
      expect(`${cause} ${next}`).toMatch(words);
    }
  });

  it('pages when the endpoints have every vote refused as left behind, however well their blocks look', async () => {
    const cluster = await voting();
    const { onChain } = watching('s'.repeat(900)).chain();
    for (const name of NAMES) cluster.onChain.set(name, onChain);
    await cluster.pass(SECONDS_MAX, () => {
      const { code, text } = leftBehindProblem({ chainId: CHAIN, height: ++cluster.height });
      cluster.refuse(cluster.height, NODES[0], { code, reason: text });
    });
    for (const name of NAMES) {
      const status = judged(cluster.status(name), { others: await cluster.others(name) });
      const detail = expect.stringContaining('the endpoints are wrong: correct rpc');
      expect(status.findings[0]).toMatchObject({ code: 'no-votes', severity: 'critical', detail, hiddenBy: undefined });
      // These two are the condition of the alert NoVotes.
      const metrics = await createMetrics({ processMetrics: false }).render(status);
      expect(metrics).toMatch(/^quorumsign_silence\{.*cause="refused"\} 1$/m);
      expect(metrics).not.toContain('quorumsign_hidden{code="no-votes"');
    }
  });

  function votedFor() {
    const { watch, chain } = watching('sssmm');
    watch.showEndpoint(CHAIN, { name: RPC, state: 'live' });
    return chain().onChain ?? expect.fail('no view');
  }

  it('is not raised by a standby, nor by its refusals after the resume', async () => {
    const cluster = new WatchedCluster();
    for (const name of NAMES) cluster.onChain.set(name, votedFor());
    for (const name of NAMES) cluster.chainRecords.set(name, STANDBY);
    await cluster.pass(60, () => cluster.refuse(++cluster.height));
    cluster.chainRecords.clear();
    await cluster.pass(6);
    expect([...cluster.alarms]).toEqual([]);
    await cluster.pass(36, () => cluster.refuse(++cluster.height));
    expect([...cluster.alarms]).toEqual(['refused']);
  });

  it('after a resume outside the active set nothing says paused', async () => {
    const cluster = new WatchedCluster();
    await cluster.pass(12, () => cluster.vote());
    for (const name of NAMES) cluster.chainRecords.set(name, { cause: 'operator', text: 'paused' });
    await cluster.pass(36, () => cluster.refuse(++cluster.height));
    const said = () => JSON.stringify(NAMES.map((name) => judged(cluster.status(name)).findings));
    expect(said()).toMatch(/PAUSED.*was refused/);
    cluster.chainRecords.clear();
    expect(said()).not.toMatch(/paused|(?<!requests-)refused/i);
    await cluster.pass(6);
    expect(said()).not.toMatch(/paused|(?<!requests-)refused/i);
    expect(cluster.causes()).toEqual(NAMES.map(() => 'not-asked'));
  });

  it('is not hidden by a standby while nobody is seen to vote, as with emptied stores', async () => {
    const cluster = new WatchedCluster();
    for (const name of NAMES) cluster.chainRecords.set(name, STANDBY);
    await cluster.pass(36, () => cluster.refuse(++cluster.height));
    expect([...cluster.alarms]).toEqual(['refused']);
  });

  it('is not hidden by another cosigner that claims a standby', async () => {
    const cluster = new WatchedCluster();
    cluster.chainRecords.set('beta', STANDBY);
    cluster.onChain.set('beta', votedFor());
    await cluster.pass(36, () => cluster.refuse(++cluster.height));
    expect(cluster.causes()).toEqual(['refused', undefined, 'refused']);
  });
});
