import type { CosignerStatus } from '../../src/cosigner/cosigner-status.js';
import { ownChain, ownStatus } from '../../src/status/own-status.js';
import type { StatusJson } from '../../src/status/status-schema.js';

/** The validator of packages/home/test/data/own-keys.json. */
export const PUBLIC_KEY = Buffer.from('b224fa95155f703a6f6ac8b0f94e20c434c69a05509370ba47da5e2c10b51d3d', 'hex');

export const OWN_CHAIN = {
  chainId: 'my-chain-1',
  publicKey: PUBLIC_KEY,
  mark: { height: 9_223_372_036_854_775_807n, round: 0, step: 'precommit' },
  nonces: 64,
  nodes: [
    { address: 'tcp://127.0.0.1:26659', connected: true },
    {
      address: 'tcp://127.0.0.1:26660',
      connected: false,
      standby: false,
      failures: { refused: 3, closed: 1 },
      lastFailure: { cause: 'refused', error: 'CONNECT_FAILED: <nothing> accepts', ageMs: 750.4 },
    },
  ],
};

type Own = Omit<CosignerStatus, 'chains'>;

/** @param changes - of what the cosigner itself knows, and of the other fields of a status */
export function sampleStatus(changes: Partial<Own & Omit<StatusJson, keyof Own>> = {}): StatusJson {
  const { joining = false, closed = false, cosigner = 'alpha', version = '1.2.3', ...fields } = changes;
  const peers = changes.peers ?? [
    { name: 'beta', connected: true, rttMs: 0.6123 },
    { name: 'gamma', connected: false, rttMs: undefined, lastError: 'connection refused' },
  ];
  const own = {
    ...{ ready: true, role: 'leader', leader: 'alpha', term: 7n, threshold: 2, safetyMargin: 0, epoch: 1 },
    ...{ ...changes, joining, closed, peers: peers.map((peer) => ({ fenced: false, ...peer })) },
  };
  return {
    chains: [ownChain(OWN_CHAIN)],
    warnings: [{ kind: 'disk', text: 'the disk is nearly full' }],
    recent: {
      signatures: [
        { at: '2026-01-01T12:00:00.000Z', chainId: 'my-chain-1', height: '7', round: 0, step: 'prevote', ms: 4 },
      ],
      leaders: [{ at: '2026-01-01T11:00:00.000Z', leader: 'alpha' }],
    },
    ...fields,
    ...ownStatus({ cluster: 'my-validator', cosigner, version }, own),
  };
}
