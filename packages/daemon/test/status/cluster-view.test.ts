import { describe, expect, it } from 'vitest';
import { type Answered, viewCluster } from '../../src/status/cluster-view.js';
import type { StatusJson } from '../../src/status/status-schema.js';
import { sampleStatus } from './sample-status.js';

const NODE = 'tcp://node:26659';

/** What a cosigner says if it is connected with all others. */
function told(cosigner: string, { height = 7n, serves = false, more = {} as Partial<StatusJson> } = {}) {
  const [chain] = sampleStatus().chains;
  if (chain === undefined) throw new Error('no chain');
  const nodes = [{ address: NODE, connected: serves, standby: !serves }];
  const peers = ['alpha', 'beta', 'gamma']
    .filter((name) => name !== cosigner)
    .map((name) => ({ name, connected: true, rttMs: 1 }));
  const chains = [{ ...chain, height: String(height), nodes }];
  return sampleStatus({ cosigner, role: 'follower', peers, chains, warnings: [], findings: [], ...more });
}

const answer = (status: ReturnType<typeof told>): Answered => ({ name: status.cosigner, status });

describe('the view of the cluster', () => {
  it('has the highest height that any cosigner has signed, and who serves the node', () => {
    const view = viewCluster(told('alpha', { height: 9n }), [
      answer(told('beta', { height: 10n, serves: true })),
      answer(told('gamma', { height: 8n })),
    ]);
    expect(view.headline).toMatchObject({ isFine: true, words: 'signs, with 3 of 3 cosigners' });
    expect(view.chains[0]?.signed?.height).toBe('10');
    expect(view.chains[0]?.nodes).toEqual([
      { name: NODE, isFine: true, words: 'served by beta (standby: alpha, gamma)' },
    ]);
  });

  it.each([
    ['prevote', 'precommit', 'precommit'],
    ['prevote', 'proposal', 'prevote'],
    ['no such step', 'proposal', 'proposal'],
  ])('of a %s and a %s in one round, has the %s', (own, other, highest) => {
    const at = (name: string, step: string) => ({ ...told(name), chains: [{ ...told(name).chains[0], step }] });
    const view = viewCluster(at('alpha', own), [answer(at('beta', other))]);
    expect(view.chains[0]?.signed?.step).toBe(highest);
  });

  it('names the version of a cosigner that runs another one', () => {
    const view = viewCluster(told('alpha'), [
      answer(told('beta', { more: { version: '9.9.9' } })),
      answer(told('gamma')),
    ]);
    expect(view.cosigners.map(({ words }) => /version.*/.exec(words)?.[0])).toEqual([
      undefined,
      'version 9.9.9',
      undefined,
    ]);
  });

  it('warns when no further cosigner may be lost', () => {
    const peers = [
      { name: 'beta', connected: true, rttMs: 1 },
      { name: 'gamma', connected: false, rttMs: undefined, lastError: 'refused' },
    ];
    const view = viewCluster(told('alpha', { serves: true, more: { peers } }), [
      answer(told('beta')),
      { name: 'gamma' },
    ]);
    expect(view.headline.words).toBe('signs, with 2 of 3 cosigners. If one more is lost, it stops');
    expect(view.cosigners.at(-1)).toEqual({
      name: 'gamma',
      isFine: false,
      words: 'AWAY: refused. See whether it runs, and its log',
    });
  });

  it('does not say that the cluster signs if the status has no findings', () => {
    const { headline } = viewCluster(told('alpha', { more: { findings: undefined } }), [answer(told('beta'))]);
    expect(headline).toMatchObject({ isFine: false, words: expect.stringContaining('a release before 0.4.0') });
  });

  it('says how the key of a chain is made that has none', () => {
    const withKey = told('alpha', { serves: true });
    const keyless = withKey.chains.map((chain) => ({ ...chain, chainId: 'new-1', address: null, publicKey: null }));
    const view = viewCluster({ ...withKey, chains: keyless }, []);
    expect(view.chains[0]?.keyWords).toBe('no key yet: quorumsign keys generate --chain-id new-1');
  });

  it('takes a connected cosigner that does not answer for present', () => {
    const view = viewCluster(told('alpha', { serves: true }), [
      { name: 'beta', problem: 'no such question' },
      answer(told('gamma')),
    ]);
    expect(view.headline.isFine).toBe(true);
    expect(view.cosigners[1]?.words).toBe('connected, but does not say how it is');
  });

  it('shows the last failure only of a node that nobody serves', () => {
    const failed = (serves: boolean) => {
      const lastFailure = { cause: 'closed', error: 'the node ended the connection', ageMs: 30_000 };
      const status = told('alpha', { serves });
      const chains = status.chains.map((chain) => ({
        ...chain,
        nodes: chain.nodes.map((node) => ({ ...node, lastFailure })),
      }));
      return viewCluster({ ...status, chains }, []);
    };
    expect(failed(true).chains[0]?.nodes[0]?.words).toBe('served by alpha');
    expect(failed(false).chains[0]?.nodes[0]?.words).toBe(
      'NOT SERVED (standby: alpha); 30 s ago: the node ended the connection',
    );
  });

  it('leaves an address without a node alone if nodes dial another one', () => {
    const listening = (connected: boolean, address: string) => {
      const [chain] = sampleStatus().chains;
      return chain === undefined ? [] : [{ ...chain, nodes: [{ address, connected }] }];
    };
    const view = viewCluster(told('alpha', { more: { chains: listening(true, 'grpc://a:1') } }), [
      answer(told('beta', { more: { chains: listening(false, 'grpc://b:1') } })),
    ]);
    expect(view.chains[0]?.nodes.map(({ isFine }) => isFine)).toEqual([true, true]);
  });
});

it('names the ready cosigners that have no entry for a chain', () => {
  const lacking = (name, ready) => answer({ ...told(name), ready, chains: [] });
  const entry = (others) => viewCluster(told('alpha'), others).chains[0].badEntry;
  expect(entry([lacking('beta', true), lacking('gamma', false)]).words).toMatch(/^NOT SERVED on beta: no entry/);
  expect(entry([answer(told('beta')), { name: 'gamma' }])).toBeUndefined();
});

it('a chain that one cosigner lacks is in the rows of every cosigner', () => {
  const [alpha, beta] = ['alpha', 'beta'].map((name) => told(name, { serves: true }));
  const more = { ...beta, chains: [...beta.chains, { ...beta.chains[0], chainId: 'more-1' }] };
  for (const { chains } of [viewCluster(alpha, [answer(more)]), viewCluster(more, [answer(alpha)])]) {
    expect(chains.at(-1)).toMatchObject({ chainId: 'more-1', badEntry: { isFine: false } });
  }
});
