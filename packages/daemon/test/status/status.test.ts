import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { renderStatus, validatorAddress } from '../../src/status/status.js';
import { renderStatusPage, SCRIPT_HASH } from '../../src/status/status-page.js';
import { PUBLIC_KEY, sampleStatus } from './sample-status.js';

describe('status', () => {
  it('has exactly the names that scripts rely on', () => {
    expect(renderStatus(sampleStatus())).toEqual({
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
          watched: false,
          silence: null,
        },
      ],
      warnings: [{ kind: 'disk', text: 'the disk is nearly full' }],
      recent: sampleStatus().recent,
    });
  });

  it('shows no leader and no mark as null', () => {
    const chains = sampleStatus().chains.map((chain) => ({ ...chain, mark: undefined }));
    const json = renderStatus(sampleStatus({ leader: undefined, chains }));
    expect(json.leader).toBeNull();
    expect(json.chains[0]).toMatchObject({ height: null, round: null, step: null });
  });

  it("gives the validator's address as 40 upper-case hex digits", () => {
    expect(validatorAddress(PUBLIC_KEY)).toBe('1DB2216C2FE45F96F46866DDD48E28DC79988F55');
  });
});

describe('the page', () => {
  it('shows what each cosigner says, and who is away', () => {
    const { peers, ...beta } = renderStatus(sampleStatus({ cosigner: 'beta', role: 'follower', peers: [] }));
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
