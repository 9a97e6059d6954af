/**
 * The metrics that are read from the status at each scrape. What is not known has no series.
 *
 * Every cosigner with `rpc` reports the same blocks, so a query takes the highest value of a validator, and
 * never the sum.
 */

import { Counter, Gauge, type Registry } from '@prometheus-io/client';
import { INCLUSIONS } from './on-chain.js';
import { type ChainJson, SILENCE_CAUSES, type StatusJson } from './status-schema.js';

const ROLES = ['follower', 'pre-candidate', 'candidate', 'leader'];
const PAUSE_CAUSES = ['second-signer', 'standby', 'operator', 'recovery', 'wrong-key'];
const VALIDATOR_STATES = ['active', 'jailed', 'tombstoned', 'inactive', 'unregistered', 'unknown'];

type Gauges = ReturnType<typeof declareGauges>;
/** The address tells two clusters on one chain apart, whatever their jobs are called. */
type Labels = Readonly<Record<'chain' | 'validator', string>>;

/** @returns a function that gives them the values of a status */
export function createGauges(registry: Registry): (status: StatusJson) => void {
  const gauges = declareGauges(registry);
  return (status) => {
    for (const each of Object.values(gauges)) each.reset();
    setCosigner(gauges, status);
    setFindings(gauges, status);
    for (const chain of status.chains) {
      setMarkAndNodes(gauges, chain);
      if (chain.address === null) continue;
      const labels = { chain: chain.chainId, validator: chain.address };
      setVotes(gauges, labels, chain);
      setBlocks(gauges, labels, chain);
      setValidator(gauges, labels, chain);
    }
  };
}

function declareGauges(registry: Registry) {
  const gauge = (name: string, help: string, ...labelNames: string[]): Gauge<string> =>
    new Gauge({ name, help, labelNames, registers: [registry] });
  const counter = (name: string, help: string, ...labelNames: string[]): Counter<string> =>
    new Counter({ name, help, labelNames, registers: [registry] });
  const ofValidator = (name: string, help: string, ...more: string[]): Gauge<string> =>
    gauge(name, help, 'chain', 'validator', ...more);
  return {
    ready: gauge('quorumsign_ready', '1 while requests can be signed'),
    role: gauge('quorumsign_role', '1 for the role that this cosigner has', 'role'),
    term: gauge('quorumsign_term', 'Raft term'),
    margin: gauge('quorumsign_safety_margin', 'Cosigners that may be Byzantine or cloned without harm: 2t - n - 1'),
    busy: gauge('quorumsign_busy_ratio', 'Share of the last minute in which the signing thread had work'),
    connected: gauge('quorumsign_peer_connected', '1 while the peer is connected', 'peer'),
    fenced: gauge('quorumsign_peer_fenced', '1 while the peer is refused: it came back on an older disk', 'peer'),
    rtt: gauge('quorumsign_peer_rtt_seconds', 'Round trip to the peer', 'peer'),
    sick: gauge('quorumsign_sick', '1 while a cosigner is too slow for the chains', 'member', 'cause'),
    backup: gauge('quorumsign_backup_missing', '1 while the current epoch has no backup', 'required'),
    badChain: gauge(
      'quorumsign_bad_chain',
      "1 while the chain's entry cannot be used: see quorumsign status",
      'chain',
      'served',
    ),

    checked: gauge('quorumsign_checked', '1 if this cosigner reports findings'),
    finding: gauge(
      'quorumsign_finding',
      'Findings that no other finding causes: see quorumsign status',
      'code',
      'chain',
      'validator',
      'cause',
      'kind',
    ),
    hidden: gauge('quorumsign_hidden', '1 while a cause hides the findings with this code', 'code', 'chain'),
    warnings: gauge('quorumsign_warnings', 'Problems that an operator must fix: see quorumsign status', 'kind'),

    height: gauge('quorumsign_mark_height', 'Highest height for which a share may have left', 'chain'),
    round: gauge('quorumsign_mark_round', 'Round of the mark', 'chain'),
    nonces: gauge('quorumsign_nonces', 'Nonce pairs in the pool', 'chain'),
    node: gauge('quorumsign_node_connected', '1 while the node is connected', 'chain', 'node'),
    failures: counter(
      'quorumsign_node_failures_total',
      'Connections with the node that failed or were lost, by cause',
      'chain',
      'node',
      'cause',
    ),

    silence: ofValidator(
      'quorumsign_silence',
      '1 while the validator gets no signatures for this cause: see quorumsign status',
      'cause',
    ),
    paused: ofValidator('quorumsign_paused', '1 while the chain waits for quorumsign resume', 'cause'),
    priority: ofValidator('quorumsign_chain_priority', 'Priority of the chain: -1 low, 0 normal, 1 high'),
    proposals: counter(
      'quorumsign_proposals_total',
      'Proposals of the cluster since the start, by how far they got: asked, signed or committed',
      'chain',
      'validator',
      'stage',
    ),

    blocks: counter(
      'quorumsign_blocks_total',
      'Blocks since the start, by what their commit says of the validator: signed, nil, missed or outside',
      'chain',
      'validator',
      'verdict',
    ),
    inARow: ofValidator('quorumsign_blocks_missed_in_a_row', 'Newest blocks that all lack the vote'),
    withOthers: ofValidator(
      'quorumsign_blocks_missed_with_others',
      'Misses in the last 100 blocks that many other validators share',
    ),
    active: ofValidator('quorumsign_in_active_set', '1 while the validator is in the active set'),
    halted: ofValidator('quorumsign_chain_halted', '1 while endpoints answer, and none has new blocks'),
    rpcLive: ofValidator('quorumsign_rpc_live', '1 while the RPC endpoint shows new blocks', 'endpoint'),
    rpcHeight: ofValidator('quorumsign_rpc_height', 'Newest block of the RPC endpoint', 'endpoint'),

    info: ofValidator('quorumsign_validator_info', 'Always 1, with the names of the validator', 'valcons', 'moniker'),
    state: ofValidator('quorumsign_validator_state', '1 for the state that the chain gives the validator', 'state'),
    window: ofValidator('quorumsign_slashing_window_blocks', 'Length of the slashing window'),
    missed: ofValidator('quorumsign_slashing_missed_blocks', 'Missed blocks in the slashing window'),
    left: ofValidator(
      'quorumsign_slashing_blocks_left',
      'Blocks that the validator can still miss without being jailed',
    ),
    untilJail: ofValidator('quorumsign_seconds_until_jail', 'Time until jail at the recent rate of misses'),
    jailedUntil: ofValidator('quorumsign_jailed_until_timestamp_seconds', 'From when unjailing works'),
    upgrade: ofValidator('quorumsign_upgrade_height', 'Height of the planned upgrade', 'name'),
  };
}

function setCosigner(gauges: Gauges, status: StatusJson): void {
  const { role, backup, badChains = [], sick = [] } = status;
  gauges.ready.set(Number(status.ready));
  for (const each of new Set([...ROLES, role])) gauges.role.set({ role: each }, Number(each === role));
  gauges.term.set(status.term);
  gauges.margin.set(status.safetyMargin);
  gauges.busy.set(status.busy ?? 0);
  for (const { name: peer, connected, fenced, rttMs } of status.peers) {
    gauges.connected.set({ peer }, Number(connected));
    gauges.fenced.set({ peer }, fenced ? 1 : 0);
    if (rttMs !== null) gauges.rtt.set({ peer }, rttMs / 1000);
  }
  for (const { name, cause, lasting } of sick) if (lasting) gauges.sick.set({ member: name, cause }, 1);
  if (backup !== undefined) gauges.backup.set({ required: String(backup.required) }, Number(!backup.current));
  for (const { chainId, served } of badChains) gauges.badChain.set({ chain: chainId, served: String(served) }, 1);
}

/** The alerts take from here what hides what, so they have no list of their own. */
function setFindings(gauges: Gauges, { findings, warnings, chains }: StatusJson): void {
  gauges.checked.set(Number(findings !== undefined));
  for (const { kind } of warnings) gauges.warnings.inc({ kind });
  const addresses = new Map(chains.map(({ chainId, address }) => [chainId, address]));
  for (const { code, chainId, reason: cause = '', kind = '', hides, hiddenBy } of findings ?? []) {
    // Another cosigner may name any chain, and labels must not come from the network.
    const own = chainId !== undefined && addresses.has(chainId) ? chainId : '';
    const validator = addresses.get(own) ?? '';
    if (hiddenBy === undefined) gauges.finding.inc({ code, chain: own, validator, cause, kind });
    for (const chain of chainId === undefined ? ['', ...addresses.keys()] : [chainId])
      for (const each of hides) gauges.hidden.set({ code: each, chain }, 1);
  }
}

function setMarkAndNodes(gauges: Gauges, { chainId: chain, height, round, nonces, nodes }: ChainJson): void {
  if (height !== null) gauges.height.set({ chain }, Number(height));
  if (round !== null) gauges.round.set({ chain }, round);
  gauges.nonces.set({ chain }, nonces);
  for (const { address: node, connected, failures = {} } of nodes) {
    gauges.node.set({ chain, node }, Number(connected));
    for (const [cause, count] of Object.entries(failures)) gauges.failures.inc({ chain, node, cause }, count);
  }
}

function setVotes(gauges: Gauges, labels: Labels, { silence, pause, priority, proposals }: ChainJson): void {
  for (const cause of SILENCE_CAUSES) gauges.silence.set({ ...labels, cause }, Number(cause === silence?.cause));
  for (const cause of PAUSE_CAUSES) gauges.paused.set({ ...labels, cause }, Number(cause === pause?.cause));
  gauges.priority.set(labels, Number(priority === 'high') - Number(priority === 'low'));
  for (const stage of ['asked', 'signed', 'committed'] as const) {
    const count = proposals?.[stage];
    if (typeof count === 'number') gauges.proposals.inc({ ...labels, stage }, count);
  }
}

function setBlocks(gauges: Gauges, labels: Labels, { onChain }: ChainJson): void {
  if (onChain === undefined) return;
  for (const verdict of INCLUSIONS) gauges.blocks.inc({ ...labels, verdict }, onChain.counts[verdict]);
  gauges.inARow.set(labels, onChain.missedInARow);
  if (onChain.missedWithOthers !== undefined) gauges.withOthers.set(labels, onChain.missedWithOthers);
  if (onChain.active !== null) gauges.active.set(labels, Number(onChain.active));
  gauges.halted.set(labels, Number(onChain.halt !== undefined));
  for (const { name: endpoint, state, height } of onChain.endpoints) {
    gauges.rpcLive.set({ ...labels, endpoint }, Number(state === 'live'));
    if (height !== null) gauges.rpcHeight.set({ ...labels, endpoint }, Number(height));
  }
}

function setValidator(gauges: Gauges, labels: Labels, { validator }: ChainJson): void {
  if (validator === undefined) return;
  const { valcons, moniker, jailedUntil, slashing, upgrade } = validator;
  gauges.info.set({ ...labels, valcons: valcons ?? '', moniker: moniker ?? '' }, 1);
  for (const state of VALIDATOR_STATES) gauges.state.set({ ...labels, state }, Number(state === validator.state));
  if (jailedUntil !== null) gauges.jailedUntil.set(labels, Date.parse(jailedUntil) / 1000);
  if (upgrade !== null) gauges.upgrade.set({ ...labels, name: upgrade.name }, Number(upgrade.height));
  if (slashing === null) return;
  gauges.window.set(labels, slashing.window);
  gauges.missed.set(labels, slashing.missed);
  gauges.left.set(labels, slashing.left);
  if (slashing.untilJailMs !== null) gauges.untilJail.set(labels, slashing.untilJailMs / 1000);
}
