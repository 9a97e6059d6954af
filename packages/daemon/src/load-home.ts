/**
 * Turns a home into the configuration of a cosigner. Every file is read and checked against the
 * others before anything is opened. So a wrong copy is reported at the start, and not at the first
 * signature.
 */

import { type Config, type ConfiguredHome, checkCertificates, membersOf, nodeEndpoint } from '@quorumsign/home';
import type { TlsIdentity } from '@quorumsign/net/pki';
import { floorMark } from '@quorumsign/sign-state';
import type { CosignerConfig } from './cosigner/config.js';

interface LoadHomeOptions extends ConfiguredHome {
  readonly now: Date;
}

/** Without the shares (`load-shares.ts`). @throws Problem `certificate`, `key`, `FILE` */
export async function loadHome({
  home,
  config,
  now,
}: LoadHomeOptions): Promise<{ cosigner: CosignerConfig; tls: TlsIdentity }> {
  const { tls, nodeIdentitySeed } = await checkCertificates({ home, config, now });
  const cosigner: CosignerConfig = {
    cluster: config.cluster,
    cosigner: config.cosigner,
    members: membersOf(config),
    addresses: new Map(Object.entries(config.peers)),
    peerListen: config.peer.listen,
    chains: config.chains.map((chain) => chainConfig(home, chain, now)),
    refreshMs: config.keys.refresh,
    heartbeatMs: config.raft.heartbeat,
    electionMs: config.raft.election,
    deadlineMs: config.signing.deadline,
    tls: { caPem: tls.caPem, certificatePem: tls.certificatePem, keyPem: tls.keyPem },
    nodeIdentitySeed,
  };
  return { cosigner, tls };
}

function chainConfig(home: string, chain: Config['chains'][number], now: Date): CosignerConfig['chains'][number] {
  const { chainId, limits, extensions: signExtensions, rawBytes } = chain;
  const nodes = chain.nodes.map((node) => nodeEndpoint(home, node));
  const floor = chain.floor ? floorMark(chain.floor, chainId, now.getTime()) : undefined;
  const { heightJump, roundMax } = limits;
  const generatesKey = chain.key === 'generate';
  const neverSigned = chain.floor === 0n;
  return {
    chainId,
    limits: { heightJump, roundMax },
    signExtensions,
    rawBytes,
    priority: chain.priority,
    floor,
    neverSigned,
    standBy: chain.standBy,
    nodes,
    generatesKey,
    generatesNextKey: chain.nextKey === 'generate',
  };
}
