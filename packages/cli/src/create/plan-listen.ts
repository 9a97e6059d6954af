/**
 * Nodes that dial: `--listen` with its TLS flags. Without `--tls`, only a loopback address is
 * allowed, in plain text. At any other address, anybody who reaches the port would get signatures.
 */

import { usageError } from '@quorumsign/base';
import {
  grpcListenProblem,
  isSameSocket,
  NODE_TLS_FILES,
  type NodeConfig,
  type NodeTlsConfig,
  type NodeTlsSources,
  type PlannedCosigner,
  parseGrpcListen,
  TLS_MODES,
} from '@quorumsign/home';
import { type ListenAddress, parseListenAddress } from '@quorumsign/net/http';
import { isLoopback } from '@quorumsign/privval';
import type { CreateFlags } from './create-options.js';
import { splitTarget } from './split-target.js';

type TlsFlags = Pick<CreateFlags, 'tls' | 'tlsCertificate' | 'tlsKey' | 'tlsClientCa'>;

/** One `--listen` flag, for all cosigners or for the named one. */
export interface PlannedListen {
  readonly name: string | undefined;
  readonly node: NodeConfig;
}

/** @throws Problem `USAGE` */
export function planListen(
  flags: TlsFlags & Pick<CreateFlags, 'listen'>,
  names: readonly string[],
): { listens: PlannedListen[]; sources: NodeTlsSources | undefined } {
  const sources = planTls(flags);
  if (sources !== undefined && flags.listen.length === 0)
    throw usageError('--tls needs --listen grpc://HOST:PORT; it is for nodes that dial');
  const tls = tlsConfig(sources);
  const listens = flags.listen.map((text) => {
    const { name, value } = splitTarget(text, names, '--listen');
    const problem = grpcListenProblem(value);
    if (problem !== undefined) throw usageError(`--listen: ${problem}`);
    if (tls.mode === 'none' && !isLoopback(parseGrpcListen(value)?.host ?? '')) {
      throw usageError(
        `--listen ${value} needs --tls one-way or --tls mutual, with --tls-certificate and --tls-key; in plain text any client that reaches the port gets signatures, so only a loopback address may do without`,
      );
    }
    return { name, node: { kind: 'listen' as const, listen: value, tls } };
  });
  return { listens, sources };
}

/**
 * Refuses two servers on one machine with the same port. Otherwise this would be noticed only when
 * the second server starts, perhaps in the night of a failover.
 *
 * @throws Problem `USAGE`
 */
export function refuseClashes(cosigners: readonly PlannedCosigner[]): void {
  const bound: { machine: string; socket: ListenAddress; what: string; isNode: boolean }[] = [];
  for (const { name, address, peerListen, httpListen, nodes } of cosigners) {
    const machine = parseListenAddress(address).host;
    const own = bound.length;
    const listens = nodes.flatMap((node) => (node.kind === 'listen' ? [node.listen] : []));
    for (const [what, text, isNode] of [
      [`${name}'s peers`, peerListen, false] as const,
      [`${name}'s status page`, httpListen, false] as const,
      ...listens.map((listen) => [`${name}'s nodes`, listen.slice('grpc://'.length), true] as const),
    ]) {
      const socket = parseListenAddress(text);
      // Behind a NAT, two cosigners may have the same host but be two machines. Then their status
      // pages may use the same port.
      const clash = bound.find(
        (other, at) =>
          other.machine === machine && (other.isNode || isNode || at >= own) && isSameSocket(other.socket, socket),
      );
      if (clash !== undefined) {
        const flag = clash.isNode || isNode ? `--listen ${name}=grpc://HOST:PORT` : `--http ${name}=HOST:PORT`;
        throw usageError(
          `${flag.split(' ')[0]}: ${what} cannot have port ${socket.port}, which is taken by ${clash.what} on the same machine; give each cosigner its own: ${flag}`,
        );
      }
      bound.push({ machine, socket, what, isNode });
    }
  }
}

function planTls(flags: TlsFlags): NodeTlsSources | undefined {
  const { tls: mode, tlsCertificate, tlsKey, tlsClientCa } = flags;
  if (mode === undefined) {
    const given = [tlsCertificate, tlsKey, tlsClientCa].some((each) => each !== undefined);
    if (given) throw usageError('--tls-… needs --tls one-way or --tls mutual');
    return undefined;
  }
  if (mode !== 'one-way' && mode !== 'mutual')
    throw usageError(`--tls: expected ${TLS_MODES.slice(1).join(' or ')}, found ${JSON.stringify(mode)}`);
  if (tlsCertificate === undefined || tlsKey === undefined)
    throw usageError(
      `--tls ${mode} needs --tls-certificate FILE and --tls-key FILE; make them with quorumsign certs issue --for signer`,
    );
  if (mode === 'one-way') {
    if (tlsClientCa === undefined) return { mode, certificate: tlsCertificate, key: tlsKey };
    throw usageError('--tls one-way takes no --tls-client-ca; only --tls mutual asks nodes for a certificate');
  }
  if (tlsClientCa === undefined) throw usageError('--tls mutual needs --tls-client-ca FILE, the CA of the nodes');
  return { mode, certificate: tlsCertificate, key: tlsKey, clientCa: tlsClientCa };
}

/**
 * The TLS settings in quorumsign.yaml. The files always get these names, whatever they were called
 * before.
 */
function tlsConfig(sources: NodeTlsSources | undefined): NodeTlsConfig {
  if (sources === undefined) return { mode: 'none' };
  const certificate = `tls/${NODE_TLS_FILES.certificate}`;
  const key = `tls/${NODE_TLS_FILES.key}`;
  if (sources.mode === 'one-way') return { mode: 'one-way', certificate, key };
  return { mode: 'mutual', certificate, key, clientCa: `tls/${NODE_TLS_FILES.clientCa}`, allowed: undefined };
}
