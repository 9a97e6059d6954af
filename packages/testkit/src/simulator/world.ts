/**
 * One schedule: a cluster of real cosigner cores with nodes, run by a plan. The checkers look at
 * everything that happens.
 *
 * It is single-threaded, and has no clock or random numbers of its own. So the same plan gives the
 * same steps. If the plan uses the store's own format, the store's promises are awaited between the
 * events. Virtual time stands still meanwhile.
 */

import { createHash, createPublicKey, type KeyObject, verify } from 'node:crypto';
import {
  beginBudget,
  type CoreChain,
  type CoreRecord,
  DEFAULT_LIMITS,
  epochRecord,
  FIRST_EPOCH,
  heightBudgetRecord,
  newcomerRecords,
  newStoreRecords,
  type RaftFactory,
} from '@quorumsign/core';
import { type Frost, loadFrost, type SigningShare } from '@quorumsign/frost';
import { isNextKeyId } from '@quorumsign/sign-state';
import { createRaft, type TraceEvent } from 'raft-ts';
import { brokenRaft } from './broken-raft.js';
import { runCareless } from './careless/careless.js';
import { Chain } from './chain.js';
import { createCheckers } from './checkers/index.js';
import { CosignerProcess } from './cosigner-process.js';
import { DEFAULT_TIMERS } from './create-core.js';
import { runDisasters } from './disasters/disasters.js';
import type { Disk } from './disk.js';
import { Endpoints } from './endpoints.js';
import { cosignersOf, firstShareSet } from './epochs.js';
import { EventQueue } from './event-queue.js';
import { fastFrost, verifyFast } from './fast-frost.js';
import { strike } from './faults.js';
import { Home } from './home.js';
import { Liar } from './liar.js';
import { Machine, WALL_MS } from './machine.js';
import { Network } from './network.js';
import { keyIdOf, nextKeyIds } from './next-keys.js';
import { SimulatedNode } from './node.js';
import { Operators } from './operators.js';
import type { Plan } from './plan.js';
import { Prober } from './prober.js';
import { Random } from './random.js';
import { RecordDisk } from './record-disk.js';
import { Replacements } from './replacements.js';
import { RESET_CHAIN, Resets, withoutResetChain } from './resets.js';
import { ShareLog } from './share-log.js';
import { Sickness } from './sick/sickness.js';
import { StoreDisk } from './store-disk.js';
import { watchedFrost } from './watched-frost.js';
import { type Checker, type Report, Violation, type Watch, type WorldEvent } from './world-events.js';

const EVENTS_MAX = 2_000_000;

let curve: Frost | undefined;

/** Runs a plan to its end, or to the first violation. */
export async function runPlan(plan: Plan, watch: Watch = () => {}): Promise<Report> {
  if (plan.careless !== undefined) return runCareless(plan, plan.careless, watch);
  if (plan.disasters !== undefined) return runDisasters(plan, watch);
  if (plan.curve === 'fast') return new World(plan, fastFrost(), watch).run();
  curve ??= await loadFrost();
  return new World(plan, curve, watch).run();
}

class World {
  readonly #plan: Plan;
  readonly #frost: Frost;
  readonly #watch: Watch;
  readonly #random: Random;
  readonly #queue = new EventQueue();
  readonly #network: Network;
  readonly #chain: Chain;
  readonly #machines: Machine[];
  readonly #nodes: SimulatedNode[];
  readonly #chains: readonly {
    readonly chainId: string;
    readonly group: CoreChain['group'];
    readonly shares: SigningShare[];
  }[];
  readonly #liars: ReadonlyMap<string, Liar>;
  readonly #checkers: readonly Checker[];
  readonly #shareLog: ShareLog;
  readonly #prober: Prober;
  readonly #replacements: Replacements;
  readonly #resets: Resets | undefined;
  readonly #endpoints: Endpoints | undefined;
  readonly #sickness: Sickness | undefined;
  readonly #verify: (key: Uint8Array, message: Uint8Array, signature: Uint8Array) => boolean;
  readonly #counts = { signed: 0, denied: 0, shares: 0 };
  #violation: Report['violation'];
  #boots = 0;

  constructor(plan: Plan, frost: Frost, watch: Watch) {
    this.#plan = plan;
    this.#frost = frost;
    this.#chain = new Chain(plan);
    this.#watch = watch;
    this.#verify = plan.curve === 'fast' ? verifyFast : nativeVerifier();
    this.#random = new Random(plan.seed).fork('world');
    this.#network = new Network(this.#queue, this.#random.fork('network'), plan.network);
    const dealer = this.#random.fork('dealer');
    const random = (length: number) => dealer.bytes(length);
    const identifiers = plan.members.map((_, at) => at + 1);
    this.#chains = [...plan.chains, ...(plan.reset === undefined ? [] : [RESET_CHAIN]), ...nextKeyIds(plan)].map(
      (chainId) => {
        const secret = frost.randomSecret(random);
        return { chainId, ...frost.deal({ secret, threshold: plan.threshold, identifiers, epoch: 1, random }) };
      },
    );
    this.#shareLog = new ShareLog(this.#tell);
    this.#checkers = createCheckers(plan, (chainId, message, signature) => {
      const key = this.#keyNamed(keyIdOf(plan, message) ?? chainId);
      return key !== undefined && this.#verify(key, message, signature);
    });
    this.#liars = new Map(
      plan.liars.map(({ name, lies }) => [
        name,
        new Liar(lies, plan.chains, this.#random.fork(`liar ${name}`), (...closing) => this.#attest(name, ...closing)),
      ]),
    );
    const cosigners = cosignersOf(plan);
    this.#machines = cosigners.map((name, at) => this.#newMachine(name, at));
    const process = (name: string) => this.#machine(name).process;
    const wallMs = () => WALL_MS + this.#queue.nowMs + this.#chain.leaptMs(this.#queue.nowMs);
    const surroundings = { queue: this.#queue, tell: this.#tell, members: cosigners, process, wallMs };
    this.#nodes = plan.nodes.map(
      (each) =>
        new SimulatedNode(each, {
          ...surroundings,
          random: this.#random.fork(each.name),
          height: () => this.#height(),
        }),
    );
    const handOver = () => this.#strike({ atMs: this.#queue.nowMs, kind: 'transfer' });
    const replacements: Replacements = new Replacements({
      queue: this.#queue,
      random: this.#random.fork('replacements'),
      operators: () => operators,
      machine: (name) => this.#machine(name),
    });
    this.#replacements = replacements;
    const operators = new Operators(plan, firstShareSet(plan, 0, FIRST_EPOCH, this.#chains), {
      ...surroundings,
      random: this.#random.fork('operators'),
      shareSet: (name, epoch) => this.#machine(name).home.shareSetOf(epoch),
      isLost: (name) => replacements.isLost(name),
    });
    this.#prober = new Prober(plan, {
      ...surroundings,
      operators,
      replacements,
      height: () => this.#height(),
      handOver,
    });
    const ofResets = { ...surroundings, machine: (name: string) => this.#machine(name) };
    this.#resets = plan.reset && new Resets(plan, plan.reset, { ...ofResets, random: this.#random.fork('resets') });
    const ofEndpoints = {
      ...surroundings,
      frost,
      keys: this.#chains.filter(({ chainId }) => !isNextKeyId(chainId)),
      height: () => this.#height(),
    };
    this.#endpoints =
      plan.sight && new Endpoints(plan, plan.sight, { ...ofEndpoints, random: this.#random.fork('endpoints') });
    const ofSickness = { ...ofResets, network: this.#network, height: () => this.#height() };
    this.#sickness =
      plan.sickness && new Sickness(plan, plan.sickness, { ...ofSickness, random: this.#random.fork('sickness') });
    for (const machine of this.#machines) machine.start();
    for (const fault of plan.faults) this.#queue.at(fault.atMs, () => this.#strike(fault));
    this.#queue.at(plan.durationMs, () => this.#heal());
  }

  async run(): Promise<Report> {
    let events = 0;
    while (
      this.#violation === undefined &&
      !(this.#prober.isDone && (this.#resets?.finish() ?? true)) &&
      events < EVENTS_MAX
    ) {
      const next = this.#queue.next(Number.POSITIVE_INFINITY);
      if (next === undefined) break;
      events++;
      next();
      if (this.#plan.disk === 'store') await promisesSettled();
    }
    this.#check((checker, nowMs) => checker.finish?.(nowMs));
    const tally = this.#checkers.find((checker) => checker.tally)?.tally;
    return {
      violation: this.#violation,
      events,
      simulatedMs: this.#queue.nowMs,
      ...this.#counts,
      ...(tally && { tally }),
    };
  }

  readonly #tell = (event: WorldEvent): void => {
    this.#watch(event, this.#queue.nowMs);
    if (event.kind === 'answered' && event.outcome.kind === 'signed') this.#counts.signed++;
    if (event.kind === 'answered' && event.outcome.kind === 'denied') this.#counts.denied++;
    if (event.kind === 'share-left') this.#counts.shares++;
    this.#resets?.observe(event);
    this.#endpoints?.observe(event);
    const probed = this.#resets === undefined ? event : withoutResetChain(event);
    if (probed !== undefined) this.#prober.observe(probed);
    this.#check((checker, nowMs) => checker.observe(event, nowMs));
  };

  /** Runs all checkers, until the first violation. */
  #check(look: (checker: Checker, nowMs: number) => void): void {
    if (this.#violation !== undefined) return;
    try {
      for (const checker of this.#checkers) look(checker, this.#queue.nowMs);
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      this.#violation = { rule: error.rule, text: error.message, atMs: this.#queue.nowMs };
    }
  }

  /** Attests a closing of a liar, if the identifier is its own. */
  #attest(name: string, member: number, change: Uint8Array, content: Uint8Array): Uint8Array | undefined {
    const [old] = this.#machine(name)
      .home.load()
      .sort((a, b) => a.epoch.number - b.epoch.number);
    const share = old?.chains[0]?.share;
    if (share?.identifier !== member) return undefined;
    return this.#frost.attest(share, createHash('sha256').update(change).update(content).digest());
  }

  #keyNamed(keyId: string | undefined): Uint8Array | undefined {
    return this.#chains.find(({ chainId }) => chainId === keyId)?.group.groupKey;
  }

  #machine(name: string): Machine {
    const found = this.#machines.find((each) => each.name === name);
    if (found === undefined) throw new Error(`no cosigner ${name}`);
    return found;
  }

  #strike(fault: Plan['faults'][number]): void {
    this.#tell({ kind: 'fault', text: describe(fault) });
    strike(fault, {
      queue: this.#queue,
      network: this.#network,
      machines: this.#machines,
      machine: (name) => this.#machine(name),
    });
  }

  #heal(): void {
    this.#sickness?.heal();
    for (const node of this.#nodes) node.stop();
    for (const machine of this.#machines) {
      machine.heal();
      const liar = this.#liars.get(machine.name);
      if (liar === undefined) continue;
      liar.isLying = false;
      // An operator has replaced its program. Otherwise a peer could still count it to an old
      // epoch, because of a frame that it repeated.
      if (machine.process !== undefined) this.#network.reset(machine.process);
    }
    this.#network.heal();
    const probe = (): void => {
      this.#tell({ kind: 'healed' });
      this.#prober.begin();
    };
    if (this.#endpoints === undefined) probe();
    else this.#endpoints.finish(probe);
  }

  /** The chains' height now, as the other validators see it. */
  #height(): bigint {
    return this.#chain.height(this.#queue.nowMs);
  }

  #newDisk(name: string): Disk {
    const random = this.#random.fork(`disk ${name}`);
    return this.#plan.disk === 'store'
      ? new StoreDisk(name, this.#queue, random, this.#tell)
      : new RecordDisk(name, this.#queue, random, this.#tell);
  }

  /**
   * The first records of a cosigner that has been running before. It knows the height of its
   * chains.
   */
  #running(): CoreRecord[] {
    const heights = this.#plan.chains.map((chainId) => heightBudgetRecord(chainId, beginBudget(0n, WALL_MS)));
    return [epochRecord(FIRST_EPOCH), ...heights];
  }

  /** Makes the machine of a member of the first epoch, or of a cosigner that is in no epoch yet. */
  #newMachine(name: string, at: number): Machine {
    const { members, clockRates } = this.#plan;
    const disk = this.#newDisk(name);
    const isMember = members.includes(name);
    if (!isMember) disk.begin(newcomerRecords());
    else disk.begin(this.#plan.isFirstStart ? newStoreRecords([]) : this.#running());
    const chance = this.#random.fork(`machine ${name}`);
    const home = new Home(isMember ? [firstShareSet(this.#plan, at, FIRST_EPOCH, this.#chains)] : []);
    return new Machine(name, { disk, home }, clockRates[at] ?? 1, {
      queue: this.#queue,
      network: this.#network,
      newProcess: (machine, on, ended) => this.#newProcess(machine, on, ended),
      newDisk: (each) => this.#newDisk(each),
      lost: (each) => this.#replacements.heard(each),
      between: (low, high) => chance.between(low, high),
    });
  }

  #newProcess(
    machine: Machine,
    { disk, home }: { readonly disk: Disk; readonly home: Home },
    ended: (process: CosignerProcess, silently: boolean) => void,
  ): CosignerProcess {
    const { name, clockRate } = machine;
    const key = `${name}#${++this.#boots}`;
    const random = this.#random.fork(`process ${key}`);
    const liar = this.#liars.get(name);
    const shares = this.#shareLog.of(name);
    return new CosignerProcess(
      {
        key,
        name,
        home,
        policies: new Map(this.#chains.map(({ chainId }) => [chainId, { limits: DEFAULT_LIMITS, rawBytes: {} }])),
        frost: watchedFrost(this.#frost, shares),
        verify: this.#verify,
        keyFor: (message) => this.#keyNamed(keyIdOf(this.#plan, message)),
        createRaft: this.#raftFactory(random),
        clockRate,
        ...(this.#sickness && { timers: DEFAULT_TIMERS }),
        wallMs: () => this.#queue.nowMs * clockRate + machine.wallOffsetMs + this.#chain.leaptMs(this.#queue.nowMs),
        outgoing: (peer, frame) => {
          shares.sent(peer, frame);
          return liar === undefined ? [this.#sickness?.outgoing(name, frame) ?? frame] : liar.outgoing(frame);
        },
      },
      {
        queue: this.#queue,
        network: this.#network,
        disk: (disk === machine.disk ? (this.#resets ?? this.#sickness)?.diskOf(name, disk) : undefined) ?? disk,
        random,
        tell: this.#tell,
        ended,
        disconnectNodes: () => this.#sickness?.node.disconnectedBy(name),
      },
    );
  }

  #raftFactory(random: Random): RaftFactory {
    if (this.#plan.raft === 'broken') return brokenRaft(random.fork('broken raft'));
    if (!this.#plan.isTraced) return createRaft;
    const trace = (event: TraceEvent) => this.#tell({ kind: 'raft', trace: event });
    return (options, restored) => createRaft({ ...options, trace }, restored);
  }
}

function describe({ atMs: _, ...fault }: Plan['faults'][number]): string {
  return Object.entries(fault)
    .map(([key, value]) => (key === 'kind' ? value : `${key} ${typeof value === 'number' ? Math.round(value) : value}`))
    .join(', ');
}

/** Resolves when all pending promises have run. */
function promisesSettled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** node:crypto's Ed25519, independent of the arithmetic under test. */
function nativeVerifier() {
  const keys = new Map<string, KeyObject>();
  return (groupKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean => {
    const hex = Buffer.from(groupKey).toString('hex');
    let key = keys.get(hex);
    if (key === undefined) {
      const der = Buffer.concat([Buffer.from('302a300506032b6570032100', 'hex'), groupKey]);
      key = createPublicKey({ key: der, format: 'der', type: 'spki' });
      keys.set(hex, key);
    }
    return verify(null, message, key, signature);
  };
}
