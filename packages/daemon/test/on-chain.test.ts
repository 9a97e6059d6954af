/** What a chain watch shows explains a silence, and never hides one. */

import { describe, expect, it } from 'vitest';
import { judged } from '../../../test/support/judged-status.mjs';
import { RPC, STANDBY, watching } from './watched-chain.js';
import { CHAIN, NAMES, WatchedCluster } from './watched-cluster.js';

describe('a silence', () => {
  it.each([
    { letters: 's'.repeat(40), state: 'live', words: /The chain is at height 141, .* its nodes ask for no votes/ },
    { letters: 'o'.repeat(40), state: 'live', words: /is not in the active set at height 140/ },
    { letters: 's'.repeat(11), state: 'stale', words: /No RPC endpoint has a block above height 112/ },
    { letters: 's', state: 'stale', words: /See whether it is stuck/ },
    { letters: 'o', state: 'failing', words: /See whether it is stuck/ },
  ] as const)('is explained by an endpoint, and never hidden: %#', async ({ letters, state, words }) => {
    const cluster = new WatchedCluster();
    await cluster.pass(12, () => cluster.vote());
    const { watch, chain } = watching(letters);
    watch.showEndpoint(CHAIN, { name: RPC, state });
    const { onChain } = chain();
    if (onChain !== undefined) cluster.onChain.set('beta', onChain);
    await cluster.pass(36);
    for (const name of NAMES)
      expect(cluster.status(name).chains[0]?.silence).toMatchObject({
        cause: 'not-asked',
        text: expect.stringMatching(words),
      });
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
