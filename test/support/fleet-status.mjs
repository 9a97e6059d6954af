// The status of a cosigner with many chains, made up, on a good day or a bad one.

const NAMES = ['alpha', 'beta', 'gamma'];

/**
 * On a bad day `chain-5` misses blocks, and the chains from `chain-8` on have lost their nodes.
 *
 * @returns {import('@quorumsign/daemon/status').StatusJson}
 */
export function fleetStatus(count, { isBadDay = false, cosigner = 'alpha' } = {}) {
  const chains = Array.from({ length: count }, (_, at) => chainOf(at, isBadDay));
  return {
    ...{ cluster: 'fleet', cosigner, version: '1.2.3', ready: true, unready: null, leader: 'alpha', term: 1 },
    ...{ role: cosigner === 'alpha' ? 'leader' : 'follower', threshold: 2, safetyMargin: 0, epoch: 1 },
    peers: NAMES.filter((name) => name !== cosigner).map((name) => ({
      name,
      connected: true,
      rttMs: 1,
      fenced: false,
    })),
    chains,
    warnings: chains.flatMap(({ chainId, silence }) =>
      silence === undefined
        ? []
        : { kind: 'nonces', text: `no nonces are prepared for ${chainId}, so votes take longer` },
    ),
    recent: { signatures: [], leaders: [] },
  };
}

function chainOf(at, isBadDay) {
  const [chainId, address, height] = [`chain-${at}`, `tcp://node-${at}.example:26659`, 20_000_000 + 1234 * at];
  const [isLost, missed] = [isBadDay && at >= 8, isBadDay && at === 5 ? 4 : 0];
  const lastFailure = { cause: 'refused', error: `CONNECT_FAILED: nothing accepts at ${address}`, ageMs: 1000 * at };
  const text = `No new signature for ${20 + at} s. No cosigner is connected with ${address}`;
  return {
    chainId,
    publicKey: Buffer.alloc(32, at).toString('base64'),
    address: Buffer.alloc(20, at).toString('hex').toUpperCase(),
    height: String(height),
    round: 0,
    step: 'precommit',
    nonces: 8,
    nodes: [{ address, connected: !isLost, standby: false, lastFailure: isLost ? lastFailure : undefined }],
    silence: isLost ? { chainId, cause: 'no-node', sinceMs: 0, text } : undefined,
    onChain: {
      active: true,
      height: String(height - 1),
      blocks: 'm'.repeat(missed).padStart(100, 's'),
      missedInARow: missed,
      counts: { signed: 100, nil: 0, missed, outside: 0 },
      endpoints: [{ name: `rpc-${at}.example`, state: 'live', height: String(height - 1) }],
    },
  };
}
