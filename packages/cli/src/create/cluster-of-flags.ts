/**
 * Turns the flags of `cluster create` into a cluster.yaml in memory. Its schema and the rules of
 * quorumsign.yaml check it, and the planner of `cluster apply` makes each cosigner's settings of it.
 * This file checks only what those cannot know: the form of a flag, and what a directory or a shared
 * machine allows.
 */

import { usageError } from '@quorumsign/base';
import { DEFAULT_LIMITS } from '@quorumsign/core';
import {
  checkConfig,
  configSchema,
  hostPort,
  isSameSocket,
  NODE_TLS_FILES,
  type NodeTlsSources,
  parseGrpcListen,
  type Settings,
  typedNameProblem,
} from '@quorumsign/home';
import { formatListenAddress, type ListenAddress, parseListenAddress } from '@quorumsign/net/http';
import { isLoopback } from '@quorumsign/privval';
import { type ClusterFile, type CosignerEntry, clusterSchema } from '../cluster-file/file/schema.js';
import { firstSettings } from '../cluster-file/plan/settings.js';
import { wholeNumber } from '../commands/flag-values.js';
import { type CreateFlags, type ListedChain, parseHttp, splitTarget } from './create-options.js';

/** Names of the other files and folders in the output. No home may have one of them. */
const RESERVED_NAMES = ['ca', 'readme.txt', 'values'];
const HTTP_DEFAULT = '127.0.0.1:7080';
const PORT_MAX = 65_535;

/** These defaults are written out, so that an operator sees what can be set. Those of a chain stand at the first one. */
const SHOWN = {
  raft: { heartbeat: '100ms', election: '300ms' },
  signing: { deadline: '2500ms' },
  audit: { megabytes: 256, redis: null },
  log: { level: 'info', format: 'json' },
} as const;
const SHOWN_OF_CHAIN = {
  limits: { heightJump: DEFAULT_LIMITS.heightJump, roundMax: DEFAULT_LIMITS.roundMax },
  extensions: 'when-wanted',
} as const;

type Member = Pick<CosignerEntry, 'name' | 'address'>;
type NodeEntry = NonNullable<Settings['chains'][number]['nodes']>[number];

/**
 * @param blame - names the chain that is refused
 * @throws Problem `USAGE`
 */
export function clusterOfFlags(
  flags: CreateFlags,
  chains: readonly ListedChain[],
  blame: (chainId: string) => void,
): ClusterFile {
  const cluster = flags.cluster ?? need(flags.chainId, '--chain-id ID');
  const mistyped = typedNameProblem(flags.cluster ?? '');
  if (mistyped !== undefined) throw usageError(`--cluster: ${mistyped}`);
  const members = parseCosigners(flags.cosigner);
  const threshold = wholeNumber('--threshold', need(flags.threshold, '--threshold T'));
  const file: ClusterFile = {
    cluster,
    threshold,
    cosigners: members.map((member) => ({
      ...member,
      local: true,
      home: member.name,
      settings: { http: { listen: httpListenOf(flags, members, member) } },
      chains: Object.fromEntries(
        chains.map((each) => [each.chainId, { nodes: nodesOf(flags, each, members, member) }]),
      ),
    })),
    chains: chains.map(({ chainId }, at) => ({
      chainId,
      ...(flags.noKey && { key: 'generate' }),
      ...(at === 0 && SHOWN_OF_CHAIN),
    })),
    settings: SHOWN,
  };
  const refuseFirst = (problems: readonly { path: readonly PropertyKey[]; message: string }[] = []): void => {
    // The name of a cluster and the keys of a cosigner's `chains` repeat the mistake of a chain id.
    const first = problems.find(({ path }) => path[0] === 'chains') ?? problems[0];
    if (first === undefined) return;
    const { path, message } = first;
    const chain = path.includes('chains') ? path[path.indexOf('chains') + 1] : undefined;
    if (chain !== undefined) blame(chains[typeof chain === 'number' ? chain : -1]?.chainId ?? String(chain));
    throw usageError(`${flagAt(path, members)}: ${message}`);
  };
  refuseFirst(clusterSchema.safeParse(file).error?.issues);
  const ids = chains.map(({ chainId }) => chainId);
  const homes = file.cosigners.map((entry) => firstSettings(file, entry, ids));
  refuseClashes(homes);
  for (const { data, error } of homes.map((settings) => configSchema.safeParse(settings)))
    refuseFirst(data ? checkConfig(data) : error.issues);
  return file;
}

/** @throws Problem `USAGE` */
export function need(value: string | undefined, flag: string): string {
  if (value === undefined || value === '') throw usageError(`${flag} is missing; see quorumsign cluster create --help`);
  return value;
}

/** The flag that has given the value at this path of cluster.yaml or quorumsign.yaml. */
function flagAt(path: readonly PropertyKey[], members: readonly Member[]): string {
  if (path.includes('nodes')) return path.includes('listen') ? '--listen' : '--node';
  if (path.includes('chains')) return '--chain-id';
  if (path[0] !== 'cosigners') return `--${String(path[0])}`;
  return `--cosigner ${members[Number(path[1])]?.name ?? 'NAME=HOST:PORT'}`;
}

function parseCosigners(flags: readonly string[]): Member[] {
  const seen = new Set<string>();
  return flags.map((text) => {
    const [, name, address] = /^([^=]+)=(.*)$/.exec(text) ?? [];
    if (name === undefined || address === undefined || !hostPort.safeParse(address).success)
      throw usageError(`--cosigner: expected NAME=HOST:PORT, found ${JSON.stringify(text)}`);
    // Names become folders, and some file systems ignore case.
    const folder = name.toLowerCase();
    if (RESERVED_NAMES.includes(folder)) throw usageError(`--cosigner: the name ${name} is reserved`);
    if (seen.has(folder)) throw usageError(`--cosigner: the name ${folder} is given twice`);
    seen.add(folder);
    return { name, address };
  });
}

/** Cosigners on the same host cannot use the same port, so each takes the next one. */
function httpListenOf(flags: CreateFlags, members: readonly Member[], own: Member): string {
  const names = members.map(({ name }) => name);
  const given = flags.http.map((text) => parseHttp(text, names));
  const named = given.find(({ name }) => name === own.name);
  if (named !== undefined) return named.address;
  const { host, port } = parseListenAddress(given.find(({ name }) => name === undefined)?.address ?? HTTP_DEFAULT);
  const neighbours = members.filter(({ address }) => hostOf(address) === hostOf(own.address));
  const next = port + neighbours.indexOf(own);
  if (next <= PORT_MAX) return formatListenAddress({ host, port: next });
  throw usageError(
    `--http: the ports from ${port} on are not enough for ${neighbours.length} cosigners on one host; give a lower one, or one for each: --http NAME=HOST:PORT`,
  );
}

function nodesOf(flags: CreateFlags, chain: ListedChain, members: readonly Member[], own: Member): NodeEntry[] {
  const names = members.map(({ name }) => name);
  // A node may be given for all cosigners and also for one.
  const valuesOf = (texts: readonly string[], flag: string): string[] => {
    const targets = texts.map((text) => splitTarget(text, names, flag));
    return [...new Set(targets.flatMap(({ name = own.name, value }) => (name === own.name ? value : [])))];
  };
  return [
    ...valuesOf(chain.node, '--node').map((address) => ({ address })),
    ...valuesOf(flags.listen, '--listen').map((listen) => ({ listen, tls: tlsAt(listen, nodeTlsOf(flags)) })),
  ];
}

function tlsAt(listen: string, sources: NodeTlsSources | undefined): NodeEntry['tls'] {
  const { certificate, key } = NODE_TLS_FILES;
  if (sources?.mode === 'mutual') return { mode: 'mutual', ...NODE_TLS_FILES };
  if (sources?.mode === 'one-way') return { mode: 'one-way', certificate, key };
  const address = parseGrpcListen(listen);
  // The schema refuses what is no address.
  if (address === undefined || isLoopback(address.host)) return { mode: 'none' };
  throw usageError(
    `--listen ${listen} needs --tls one-way or --tls mutual, with --tls-certificate and --tls-key; in plain text any client that reaches the port gets signatures, so only a loopback address may do without`,
  );
}

/** @returns undefined if no node dials, or if nodes dial in plain text. @throws Problem `USAGE` */
export function nodeTlsOf(flags: CreateFlags): NodeTlsSources | undefined {
  const { tls: mode, tlsCertificate: certificate, tlsKey: key, tlsClientCa: clientCa } = flags;
  if (mode === undefined) {
    if ((certificate ?? key ?? clientCa) === undefined) return undefined;
    throw usageError('--tls-… needs --tls one-way or --tls mutual');
  }
  if (mode !== 'one-way' && mode !== 'mutual')
    throw usageError(`--tls: expected one-way or mutual, found ${JSON.stringify(mode)}`);
  if (flags.listen.length === 0) throw usageError('--tls needs --listen grpc://HOST:PORT; it is for nodes that dial');
  if (certificate === undefined || key === undefined)
    throw usageError(
      `--tls ${mode} needs --tls-certificate FILE and --tls-key FILE; make them with quorumsign certs issue --for signer`,
    );
  if (mode === 'one-way') {
    if (clientCa === undefined) return { mode, certificate, key };
    throw usageError('--tls one-way takes no --tls-client-ca; only --tls mutual asks nodes for a certificate');
  }
  if (clientCa === undefined) throw usageError('--tls mutual needs --tls-client-ca FILE, the CA of the nodes');
  return { mode, certificate, key, clientCa };
}

/**
 * Refuses two servers on one machine with the same port. Otherwise this would be noticed only when
 * the second server starts, perhaps in the night of a failover.
 */
function refuseClashes(homes: readonly Settings[]): void {
  const bound: { name: string; machine: string; socket: ListenAddress; what: string }[] = [];
  for (const [at, { cosigner: name, cosigners, peer, http, chains }] of homes.entries()) {
    const machine = hostOf(cosigners[at]?.address ?? '');
    const listens = chains
      .flatMap(({ nodes = [] }) => nodes)
      .flatMap(({ listen = '' }) => parseGrpcListen(listen) ?? []);
    const servers = [
      { what: 'peers', socket: parseListenAddress(peer.listen) },
      { what: 'status page', socket: parseListenAddress(http?.listen ?? HTTP_DEFAULT) },
      ...listens.map((socket) => ({ what: 'nodes', socket })),
    ];
    for (const { what, socket } of servers) {
      for (const other of bound.filter((each) => each.machine === machine && isSameSocket(each.socket, socket))) {
        const isNode = what === 'nodes' || other.what === 'nodes';
        // Behind a NAT, two cosigners may have the same host but be two machines. Then their status
        // pages may use the same port.
        if (!isNode && other.name !== name) continue;
        const [flag, form] = isNode ? ['--listen', 'grpc://HOST:PORT'] : ['--http', 'HOST:PORT'];
        throw usageError(
          `${flag}: ${name}'s ${what} cannot have port ${socket.port}, which is taken by ${other.name}'s ${other.what} on the same machine; give each cosigner its own: ${flag} ${name}=${form}`,
        );
      }
      bound.push({ name, machine, socket, what });
    }
  }
}

function hostOf(address: string): string {
  return parseListenAddress(address).host;
}
