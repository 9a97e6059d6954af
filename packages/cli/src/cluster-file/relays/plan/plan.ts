/**
 * Puts the relays' steps between those of the cosigners. As there, only the first step rests on what was
 * observed, and the later ones are a forecast.
 *
 * A relay listens before running cosigners dial it, and admits a new home before that starts. It drops a
 * leaver after the change of epoch. Its upgrade comes last, when the cosigners can connect again at once.
 */

import type { RelayConfig } from '@quorumsign/relay/config';
import { releaseOf, type Wanted } from '../../file/schema.js';
import { plan } from '../../plan/plan.js';
import { isSame } from '../../plan/settings.js';
import type { Plan, PlanOptions, Seen, Step } from '../../plan/types.js';
import type { WrittenRelay } from '../schema.js';
import { changeText, configNow, needsRestart } from './config.js';
import { withDefaults } from './defaults.js';
import { FUTURE_ID, portsOf } from './entry.js';
import { pinOf, relayOf } from './nodes.js';
import { fileProblems, machineProblems, memberProblems, nodesOf } from './problems.js';
import type { SeenRelay, Situation } from './types.js';

export function planWithRelays(given: Situation<WrittenRelay>, options: PlanOptions): Plan {
  const situation = withDefaults(given);
  const { observed, relays } = situation;
  const problems = relays.seen.map((relay) => [...machineProblems(situation, relay)]);
  const fit = relays.seen.filter((_relay, at) => problems[at]?.length === 0);
  const wanted: Wanted = {
    ...situation.wanted,
    relayIds: new Map([
      ...pinsForNewHomes(situation),
      ...fit.map(({ entry, id = FUTURE_ID }) => [entry.name, id] as const),
    ]),
  };
  const base = plan(wanted, observed, options);
  const away = [...base.away, ...relays.failed.flatMap(({ isAway, ...rest }) => (isAway ? rest : []))];
  const refusals = [
    ...new Set([...base.refusals, ...fileProblems(situation), ...memberProblems(situation, fit, base.steps)]),
  ];
  if (refusals.length > 0) return { steps: [], refusals, away, later: [], notes: [], lastApply: base.lastApply };
  const later = [
    ...base.later,
    ...relays.failed.flatMap(({ name, reason, isAway }) => (isAway ? [] : `${name}: ${reason}`)),
    ...problems.flat(),
    ...fit.flatMap((relay) => forHelm(observed.seen, relay)),
  ];
  let steps = base.steps.map((step) => withPinText(wanted, observed.seen, step));
  for (const relay of fit) steps = withStepsOf(situation, relay, { steps, later });
  const notes = [
    ...base.notes,
    ...fit.flatMap((relay) => [...nextSteps(given, relay)]),
    ...notesOf(situation, options),
  ];
  return { ...base, steps, away, later, notes };
}

/** While a relay's machine is away, a new home gets the pin that t others have. It then alerts until it is admitted. */
function* pinsForNewHomes({ wanted, observed: { seen }, relays }: Situation): Generator<readonly [string, string]> {
  for (const { name, chains } of wanted.relays ?? []) {
    const held = seen.map((machine) => nodesOf(machine).filter((node) => relayOf(wanted, node) === name));
    const id = pinOf(held.flat()[0] ?? {})?.id;
    const expected = chains.map(({ address }) => `tcp://${id}@${address}`).sort();
    const pins = held.filter((nodes) => nodes.length > 0).map((nodes) => nodes.map(({ address }) => address).sort());
    const isAgreed = pins.length >= wanted.threshold && pins.every((each) => isSame(each, expected));
    if (id && isAgreed && relays.failed.some((each) => each.name === name)) yield [name, id];
  }
}

function withStepsOf(situation: Situation, relay: SeenRelay, others: Pick<Plan, 'steps' | 'later'>): Step[] {
  const { wanted, observed } = situation;
  const { name } = relay.entry;
  const release = releaseOf(wanted, relay.entry);
  const names = wanted.cosigners.map((each) => each.name);
  const steps: Step[] = [];
  if (release !== undefined && !(relay.probe.has.release && relay.id))
    steps.push({ kind: 'relay-install', name, text: `install ${release.name} for the relay` });
  let written = relay.config;
  let isUp = relay.id !== undefined && !relay.isStale && relay.ports.length > 0;
  let { running, hasOtherFile } = relay;
  const reach = (config: RelayConfig): void => {
    if (config.cosigners.length < config.threshold) return;
    const change = changeText(written, config);
    const isUnread = change === '' && steps.length === 0 && portsOf(config).some((port) => !relay.ports.includes(port));
    if (!isUp || isUnread || (written !== undefined && needsRestart(written, config))) {
      const text = `${change}\n${relay.ports.length > 0 ? 'restart' : 'start'} the relay`.trim();
      steps.push({ kind: 'relay-start', name, text, config });
      running = release?.name ?? running;
    } else if (change !== '' || hasOtherFile)
      steps.push({ kind: 'relay-settings', name, text: change || 'restore its relay.yaml', config });
    [written, isUp, hasOtherFile] = [config, true, false];
  };
  let config = configNow(situation, relay);
  reach(config);
  for (const step of others.steps) {
    steps.push(step);
    const made = homesMadeBy(step, observed.seen);
    const kept = config.cosigners.filter((each) => !made.includes(each.name));
    config = { ...config, cosigners: [...kept, ...made.map((each) => ({ name: each, id: FUTURE_ID }))] };
    reach(config);
  }
  if (others.steps.some(({ kind }) => kind === 'approve') && others.steps.some(({ kind }) => kind === 'wait')) {
    const cosigners = config.cosigners.filter((each) => names.includes(each.name));
    reach({ ...config, cosigners, threshold: wanted.threshold });
  }
  if (written !== undefined && release !== undefined && running !== release.name)
    steps.push({
      kind: 'relay-start',
      name,
      text: `restart the relay with release ${release.version}`,
      config: written,
    });
  const missing = names.filter((each) => !written?.cosigners.some((cosigner) => cosigner.name === each));
  if (missing.length > 0)
    others.later.push(`${name} does not admit ${missing.join(', ')} yet. One run has to reach it and their homes`);
  return steps;
}

function homesMadeBy(step: Step, seen: readonly Seen[]): string[] {
  const empty = seen.flatMap(({ name, hasStore }) => (hasStore ? [] : name));
  if (step.kind === 'deal') return step.homes === undefined ? [] : empty;
  return step.kind === 'admit' || step.kind === 'accept' ? empty.filter((name) => name === step.name) : [];
}

/** The holder of a pinned identity may ask for votes. So the operator approves more than `change nodes`. */
function withPinText(wanted: Wanted, seen: readonly Seen[], step: Step): Step {
  if (step.kind !== 'settings') return step;
  const pinsOf = (machine: Pick<Seen, 'settings'> = {}): Map<string, string> =>
    new Map(
      nodesOf(machine).flatMap((node) => {
        const [name, pin] = [relayOf(wanted, node), pinOf(node)];
        return name && pin ? [[name, pin.id] as const] : [];
      }),
    );
  const [before, after] = [pinsOf(seen.find(({ name }) => name === step.name)), pinsOf(step)];
  const lines = [...new Set([...before.keys(), ...after.keys()])].sort().flatMap((name) => {
    const [old, next] = [before.get(name), after.get(name)];
    if (old === undefined) return `pin the relay ${name}`;
    if (next === undefined) return `STOP SERVING the relay ${name}`;
    return old === next ? [] : `pin a NEW IDENTITY of the relay ${name}, in place of ${old}`;
  });
  return { ...step, text: [step.text, ...lines].join('\n') };
}

function forHelm(seen: readonly Seen[], { entry, id = 'ID' }: SeenRelay): string[] {
  const pods = seen.filter((each) => each.entry.kubectl !== undefined);
  return entry.chains.flatMap(({ chainId, address }) => {
    const pinned = `tcp://${id}@${address}`;
    if (pods.every((pod) => nodesOf(pod, chainId).some((node) => node.address === pinned))) return [];
    return `Add the address ${pinned} to the nodes of ${chainId} in Helm's values, and run helm upgrade`;
  });
}

/** What is left to the operator. The cosigners' links show what is done already. */
function* nextSteps({ wanted, observed }: Situation<WrittenRelay>, { entry, config }: SeenRelay): Generator<string> {
  const { name, chains } = entry;
  const running = observed.seen.flatMap(({ status }) => status ?? []);
  const links = running.flatMap((status) => status.chains).flatMap(({ nodes = [] }) => nodes);
  const says = (address: string, isMeant: (note: string) => boolean): boolean =>
    (running.length === 0 && config !== undefined) ||
    links.some((link) => pinOf(link)?.address === address && isMeant(link.relay ?? 'away'));
  const closed = chains.flatMap(({ address }) => (says(address, (note) => note !== 'away') ? [] : address));
  if (closed.length > 0) yield `The cosigners dial the relay ${name} at ${closed.join(', ')}. Open each port to them`;
  for (const { chainId, address, node } of chains) {
    const isKept = config?.chains.some((each) => each.chainId === chainId && each.node === node);
    if (!isKept || !says(address, (note) => note === 'asked' || note === 'spare'))
      yield `The node of ${chainId} on ${name} uses the relay once it is started with this in config.toml: priv_validator_laddr = "${node}"`;
  }
  const others = wanted.chains.flatMap(({ chainId }) =>
    chains.some((each) => each.chainId === chainId) ? [] : chainId,
  );
  if (config === undefined && others.length > 0 && wanted.relays?.some((each) => each.name === name && !each.chains))
    yield `The relay ${name} leaves out ${others.join(', ')}, for which the file names other nodes. To change that, list its chains`;
}

function* notesOf({ wanted, relays }: Situation, { only = [] }: PlanOptions): Generator<string> {
  for (const { name } of wanted.relays ?? [])
    if (only.length > 0 && !only.includes(name))
      yield `The relay ${name} is left as it is. A new home serves it only after a run that reaches both`;
  for (const { name } of relays.failed)
    yield `The relay ${name} admits no new home until a run reaches it. If it knows too few members, its node gets NO VOTES`;
  for (const name of wanted.remove?.relays ?? [])
    yield `The machine of ${name} is not changed. If it needs no relay, run systemctl disable --now quorumsign-relay there`;
}
