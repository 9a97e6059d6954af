import { createHash } from 'node:crypto';
import { silentLogger } from '@quorumsign/base';
import { ManualChainWatch } from '@quorumsign/testkit/manual-watch';
import { describe, expect, it } from 'vitest';
import { BlockTally } from '../../src/health/block-tally.js';
import { RequestWatch } from '../../src/health/request-watch.js';
import { SilenceWatch } from '../../src/health/silence-watch.js';
import { ownChain } from '../../src/status/own-status.js';
import { createReports } from '../../src/status/reports.js';
import { renderStatusPage, SCRIPT_HASH } from '../../src/status/status-page.js';
import { OWN_CHAIN, PUBLIC_KEY, sampleStatus } from './sample-status.js';

describe('status', () => {
  it('has exactly the names that scripts rely on', () => {
    expect(sampleStatus()).toEqual({
      cluster: 'my-validator',
      cosigner: 'alpha',
      epoch: 1,
      version: '1.2.3',
      ready: true,
      unready: null,
      role: 'leader',
      leader: 'alpha',
      term: 7,
      threshold: 2,
      safetyMargin: 0,
      peers: [
        { name: 'beta', connected: true, rttMs: 0.61, fenced: false },
        { name: 'gamma', connected: false, rttMs: null, fenced: false, lastError: 'connection refused' },
      ],
      chains: [
        {
          chainId: 'my-chain-1',
          publicKey: PUBLIC_KEY.toString('base64'),
          address: createHash('sha256').update(PUBLIC_KEY).digest().subarray(0, 20).toString('hex').toUpperCase(),
          height: '9223372036854775807',
          round: 0,
          step: 'precommit',
          nodes: [
            { address: 'tcp://127.0.0.1:26659', connected: true },
            {
              address: 'tcp://127.0.0.1:26660',
              connected: false,
              standby: false,
              failures: { refused: 3, closed: 1 },
              lastFailure: { cause: 'refused', error: 'CONNECT_FAILED: <nothing> accepts', ageMs: 750 },
            },
          ],
          nonces: 64,
        },
      ],
      warnings: [{ kind: 'disk', text: 'the disk is nearly full' }],
      recent: sampleStatus().recent,
    });
  });

  it('says of each chain whether it is watched, and has null for no silence', () => {
    const [clock, now] = [{ nowMs: () => 0 }, () => new Date(0)];
    const watch = new ManualChainWatch();
    watch.showBlock('seen', 7n, 'signed');
    const chains = ['blind', 'seen'].map((chainId) => ({ ...OWN_CHAIN, chainId }));
    const { status } = createReports(sampleStatus(), {
      cosigner: { status: () => ({ ...sampleStatus(), peers: [], chains }), oldShares: () => ({}) },
      silence: new SilenceWatch([], { logger: silentLogger, clock, now }),
      requests: new RequestWatch([], clock),
      tally: new BlockTally(watch),
      validators: { report: () => undefined },
      health: { recall: (status) => status, judge: (unjudged) => unjudged },
      problems: { all: [] },
      history: { recent: () => ({}), redisProblem: () => undefined },
      backups: { status: () => undefined, warnings: () => [] },
      notify: { problems: () => [], toldOutages: () => [] },
      rotation: { heights: { warnings: [] } },
      now,
    });
    expect(status().chains).toMatchObject([
      { watched: false, silence: null, onChain: undefined },
      { watched: true, silence: null, onChain: { height: '7' } },
    ]);
  });

  it('shows no leader and no mark as null', () => {
    expect(sampleStatus({ leader: undefined }).leader).toBeNull();
    expect(ownChain({ ...OWN_CHAIN, mark: undefined })).toMatchObject({ height: null, round: null, step: null });
  });

  it("gives the validator's address as 40 upper-case hex digits", () => {
    expect(ownChain(OWN_CHAIN).address).toBe('1DB2216C2FE45F96F46866DDD48E28DC79988F55');
  });
});

describe('the page', () => {
  it('shows what each cosigner says, and who is away', () => {
    const { peers, ...beta } = sampleStatus({ cosigner: 'beta', role: 'follower', peers: [] });
    const page = renderStatusPage(sampleStatus(), [
      { name: 'beta', status: beta },
      { name: 'gamma', problem: 'not connected' },
    ]);
    expect(peers).toEqual([]);
    expect(page).toContain('<li><b>beta</b><span class="ok">ready, 0.61 ms away</span></li>');
    expect(page).toContain(
      '<li><b>gamma</b><span class="bad">AWAY: connection refused. See whether it runs, and its log</span></li>',
    );
    expect(page).toContain(
      'tcp://127.0.0.1:26660</b><span class="bad">NOT SERVED; 0 s ago: CONNECT_FAILED: &#60;nothing&#62;',
    );
    expect(page).toContain('the disk is nearly full');
  });

  it('escapes text from other sources', () => {
    const peers = [{ name: 'beta', connected: false, rttMs: undefined, lastError: '<script>alert("x")</script>' }];
    const page = renderStatusPage(sampleStatus({ peers }), [{ name: 'beta' }]);
    expect(page).not.toContain('<script>alert');
    expect(page).toContain('&#60;script&#62;');
  });

  it('has the script that the policy of the server allows', () => {
    const [, script = ''] = /<script>(.*)<\/script>/s.exec(renderStatusPage(sampleStatus(), [])) ?? [];
    expect(SCRIPT_HASH).toBe(`'sha256-${createHash('sha256').update(script).digest('base64')}'`);
  });
});
