/**
 * The quorumsign.yaml of one new home. It is complete: it contains every default, with a short
 * comment on each.
 */

import { DEFAULT_LIMITS } from '@quorumsign/core';
import type { NodeConfig } from '../config/node-entry.js';
import type { ClusterPlan, PlannedCosigner } from './cluster-plan.js';

/** JSON strings are valid YAML strings. */
function text(value: string): string {
  return JSON.stringify(value);
}

/** @param more - the plans of further chains */
export function renderConfig(plan: ClusterPlan, own: PlannedCosigner, more: readonly ClusterPlan[] = []): string {
  const cosigners = plan.cosigners
    .map(({ name, id, address }) => `  - { name: ${text(name)}, id: ${id}, address: ${text(address)} }\n`)
    .join('');
  const further = more.map((each) => {
    const nodes = each.cosigners.find(({ name }) => name === own.name)?.nodes ?? [];
    return `  - chainId: ${text(each.chainId)}\n${renderChain(each, nodes)}`;
  });
  return `# Configuration of cosigner ${own.name}. Unknown keys are errors; durations carry units (ms, s, m, h).
# After a change: quorumsign config check, then config reload for chains, nodes, limits and certificates; for anything else restart
# this cosigner alone, and the others one by one.

cluster: ${text(plan.cluster)}   # in every certificate and handshake
cosigner: ${text(own.name)}   # which of the list below this is
threshold: ${plan.threshold}   # of the first epoch, as the list below; for others see quorumsign members show

# The same on every cosigner. The id is the one of the share.
cosigners:
${cosigners}
peer: { listen: ${text(own.peerListen)} }   # where the other cosigners reach this one

chains:
  - chainId: ${text(plan.chainId)}
${plan.noKey ? '    key: generate   # all cosigners make the key together: quorumsign keys generate\n' : ''}    # address: a node that this cosigner dials, its priv_validator_laddr. listen: where a node dials this cosigner (grpc://).
${renderChain(plan, own.nodes)}    # heightJump: heights that a node may ask for ahead of where the chain can be by now, so that a bad node cannot use them up.
    limits: { heightJump: ${DEFAULT_LIMITS.heightJump}, roundMax: ${DEFAULT_LIMITS.roundMax} }
    extensions: when-wanted   # or never, on a chain without vote extensions: saves a signature a height
${further.join('')}
keys: { backup: [] }   # age1…: public keys whose offline private keys open backups (docs/operation/backing-up.md)

raft: { heartbeat: 100ms, election: 300ms }   # longer where the cosigners are far apart: election at least 10 round trips
signing: { deadline: 2500ms }   # after this no answer is given and the node turns to another cosigner

http: { listen: ${text(own.httpListen)} }   # /healthz /readyz /metrics /status, and the page at /
audit: { megabytes: 256, redis: null }   # the history of what was asked and signed: quorumsign explain HEIGHT
log: { level: info, format: json }
`;
}

function renderChain(plan: ClusterPlan, entries: readonly NodeConfig[]): string {
  const nodes = entries.map((node) => `      - ${renderNode(node)}\n`).join('');
  const rpc = plan.rpc?.length
    ? `    rpc: [${plan.rpc.map(text).join(', ')}]   # shows missed blocks and a second signer; no endpoint is trusted\n`
    : '';
  const standBy = plan.standBy ? '    standBy: true   # a new store signs nothing until quorumsign resume\n' : '';
  return `    nodes:${nodes === '' ? ' []' : `\n${nodes.trimEnd()}`}\n${rpc}${standBy}`;
}

function renderNode(node: NodeConfig): string {
  if (node.kind === 'dial') return `{ address: ${text(node.address)} }`;
  const { mode, ...files } = node.tls;
  const rest = Object.entries(files).flatMap(([key, value]) =>
    typeof value === 'string' ? [`, ${key}: ${value}`] : [],
  );
  return `{ listen: ${text(node.listen)}, tls: { mode: ${mode}${rest.join('')} } }`;
}
