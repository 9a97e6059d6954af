/** Turns the flags of `cluster create` into a plan, or refuses them with the reason. */

import { usageError } from '@quorumsign/base';
import {
  type ClusterPlan,
  chainIdText,
  cosignerName,
  hostPort,
  NODES_MAX,
  type NodeConfig,
  nodeAddressProblem,
  nodeLabel,
  type PlannedCosigner,
  peerAddress,
  peerListenOf,
  thresholdProblem,
  typedNameProblem,
} from '@quorumsign/home';
import { formatListenAddress, parseListenAddress } from '@quorumsign/net/http';
import { MEMBERS_MAX } from 'raft-ts';
import type { CreateFlags } from './create-options.js';
import { planListen, refuseClashes } from './plan-listen.js';
import { planRpc } from './plan-rpc.js';
import { splitTarget } from './split-target.js';

/** Names of the other files and folders in the output. No home may have one of them. */
const RESERVED_NAMES = ['ca', 'readme.txt', 'values'];
const HTTP_DEFAULT = '127.0.0.1:7080';
const PORT_MAX = 65_535;

interface NamedAddress {
  readonly name: string;
  readonly address: string;
}

/** @throws Problem `USAGE` */
export function planCluster(flags: CreateFlags): ClusterPlan {
  const chainId = need(flags.chainId, '--chain-id ID');
  const badChainId = chainIdText.safeParse(chainId).error?.issues[0]?.message ?? typedNameProblem(chainId);
  if (badChainId !== undefined) throw usageError(`--chain-id: ${badChainId}`);
  const badCluster = typedNameProblem(flags.cluster ?? '');
  if (badCluster !== undefined) throw usageError(`--cluster: ${badCluster}`);
  const named = parseCosigners(flags.cosigner);
  const threshold = parseThreshold(need(flags.threshold, '--threshold T'), named.length);
  const names = named.map(({ name }) => name);
  const { listens, sources: nodeTls } = planListen(flags, names);
  const nodes = [...flags.node.map((text) => parseNode(text, names)), ...listens];
  const http = flags.http.map((text) => parseHttp(text, names));
  const cosigners = named.map(
    ({ name, address }, index): PlannedCosigner => ({
      name,
      id: index + 1,
      address,
      peerListen: peerListenOf(address),
      httpListen: httpListenOf(named, index, http),
      nodes: once(nodes.filter((each) => each.name === undefined || each.name === name).map(({ node }) => node)),
    }),
  );
  const crowded = cosigners.find((each) => each.nodes.length > NODES_MAX);
  if (crowded !== undefined)
    throw usageError(
      `${crowded.name} would have ${crowded.nodes.length} nodes of one chain, and can have ${NODES_MAX}`,
    );
  refuseClashes(cosigners);
  const { noKey } = flags;
  if (noKey && flags.helm !== undefined)
    throw usageError(
      '--no-key does not work with --helm; a chain with "key: generate" can be added when the cosigners run',
    );
  if (noKey && (flags.floor !== undefined || flags.state !== undefined))
    throw usageError('--no-key takes no --floor and no --state; a key that is not made yet has signed nothing');
  return {
    cluster: flags.cluster ?? chainId,
    chainId,
    noKey,
    threshold,
    cosigners,
    nodeTls,
    rpc: planRpc(flags.rpc ?? []),
  };
}

function need(value: string | undefined, flag: string): string {
  if (value === undefined || value === '') throw usageError(`${flag} is missing; see quorumsign cluster create --help`);
  return value;
}

function parseCosigners(flags: readonly string[]): NamedAddress[] {
  if (flags.length < 2 || flags.length > MEMBERS_MAX) {
    throw usageError(
      `a cluster has 2 to ${MEMBERS_MAX} cosigners, not ${flags.length}; give --cosigner NAME=HOST:PORT once for each`,
    );
  }
  const cosigners = flags.map((text) => {
    const at = text.indexOf('=');
    const name = text.slice(0, Math.max(at, 0));
    const address = text.slice(at + 1);
    const valid = at > 0 && cosignerName.safeParse(name).success && hostPort.safeParse(address).success;
    if (!valid) throw usageError(`--cosigner: expected NAME=HOST:PORT, found ${JSON.stringify(text)}`);
    const problem = peerAddress.safeParse(address).error?.issues[0]?.message;
    if (problem !== undefined) throw usageError(`--cosigner ${name}: ${problem}`);
    if (RESERVED_NAMES.includes(name.toLowerCase())) throw usageError(`--cosigner: the name ${name} is reserved`);
    return { name, address };
  });
  // Names become folders, and some file systems ignore case.
  refuseTwice(
    'name',
    cosigners.map(({ name }) => name.toLowerCase()),
  );
  refuseTwice(
    'address',
    cosigners.map(({ address }) => address),
  );
  return cosigners;
}

function refuseTwice(what: string, values: readonly string[]): void {
  const twice = values.find((value, at) => values.indexOf(value) !== at);
  if (twice !== undefined) throw usageError(`--cosigner: the ${what} ${twice} is given twice`);
}

function parseThreshold(text: string, cosigners: number): number {
  const threshold = /^[0-9]{1,3}$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isNaN(threshold)) throw usageError(`--threshold: expected a whole number, found ${JSON.stringify(text)}`);
  const problem = thresholdProblem(threshold, cosigners);
  if (problem !== undefined) throw usageError(`--threshold: ${problem}`);
  return threshold;
}

function parseNode(text: string, names: readonly string[]): { name: string | undefined; node: NodeConfig } {
  const { name, value } = splitTarget(text, names, '--node');
  const problem = nodeAddressProblem(value);
  if (problem !== undefined) throw usageError(`--node: ${problem}`);
  return { name, node: { kind: 'dial', address: value } };
}

/** Removes duplicates: a node may be given for all cosigners and also for one. */
function once(nodes: readonly NodeConfig[]): NodeConfig[] {
  return [...new Map(nodes.map((node) => [nodeLabel(node), node])).values()];
}

export function parseHttp(text: string, names: readonly string[]): { name: string | undefined; address: string } {
  const { name, value } = splitTarget(text, names, '--http');
  if (!hostPort.safeParse(value).success)
    throw usageError(`--http: expected HOST:PORT, found ${JSON.stringify(value)}`);
  return { name, address: value };
}

/**
 * Cosigners on the same host cannot use the same port, so each takes the next one.
 *
 * @throws Problem `USAGE` if there is no next port
 */
function httpListenOf(
  cosigners: readonly NamedAddress[],
  index: number,
  http: readonly { readonly name: string | undefined; readonly address: string }[],
): string {
  const own = cosigners[index];
  const named = http.find(({ name }) => name !== undefined && name === own?.name);
  if (named !== undefined) return named.address;
  const { host, port } = parseListenAddress(http.find(({ name }) => name === undefined)?.address ?? HTTP_DEFAULT);
  const hostOf = (cosigner: NamedAddress | undefined) => parseListenAddress(cosigner?.address ?? '').host;
  const onHost = (some: readonly NamedAddress[]) => some.filter((each) => hostOf(each) === hostOf(own)).length;
  const before = onHost(cosigners.slice(0, index));
  if (port + before > PORT_MAX) {
    throw usageError(
      `--http: the ports from ${port} on are not enough for ${onHost(cosigners)} cosigners on one host; give a lower one, or one for each: --http NAME=HOST:PORT`,
    );
  }
  return formatListenAddress({ host, port: port + before });
}
