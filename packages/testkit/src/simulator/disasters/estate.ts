/**
 * All machines that a cluster ever had, with their processes and nodes. Those that the operator
 * cannot reach have a network of their own. There nobody fences them, and a node asks them for other
 * blocks.
 */

import { createHash } from 'node:crypto';
import {
  beginBudget,
  type CoreRecord,
  DEFAULT_LIMITS,
  epochRecord,
  FIRST_EPOCH,
  heightBudgetRecord,
  type KnownEpoch,
  type RecoveryDeps,
} from '@quorumsign/core';
import { createRaft } from 'raft-ts';
import { CosignerProcess } from '../cosigner-process.js';
import { firstShareSet } from '../epochs.js';
import { EventQueue } from '../event-queue.js';
import { fastFrost, verifyFast } from '../fast-frost.js';
import { Home } from '../home.js';
import { WALL_MS } from '../machine.js';
import { Network } from '../network.js';
import { SimulatedNode } from '../node.js';
import type { NodePlan, Plan } from '../plan.js';
import { Random } from '../random.js';
import { RecordDisk } from '../record-disk.js';
import { ShareLog } from '../share-log.js';
import { withTime } from '../votes.js';
import { watchedFrost } from '../watched-frost.js';
import type { Tell, WorldEvent } from '../world-events.js';
import { type Place, Site } from './site.js';

/** What the operators do, step by step. It yields the time that they wait, ms. */
export type Script<T = void> = Generator<number, T, void>;

type Side = Exclude<Place, 'destroyed'>;

export class Estate {
  readonly plan: Plan;
  readonly queue = new EventQueue();
  readonly random: Random;
  readonly tell: Tell;
  readonly sites: Site[] = [];
  /** Every epoch that a change or a recovery was to begin, by name. */
  readonly epochs = new Map<string, KnownEpoch>();
  readonly keys = new Map<string, Uint8Array>();
  readonly networks: Readonly<Record<Side, Network>>;
  readonly deps: RecoveryDeps;
  readonly #frost = fastFrost();
  /** Makes the name of each new stream of random numbers another one. */
  #made = 0;
  #halted: { readonly sinceMs: number } | undefined;
  #stoodMs = 0;

  constructor(plan: Plan, tell: Tell) {
    this.plan = plan;
    this.tell = tell;
    this.random = new Random(plan.seed).fork('disasters');
    const network = (side: Side) => new Network(this.queue, this.random.fork(side), plan.network);
    this.networks = { here: network('here'), away: network('away') };
    const sha256 = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest();
    this.deps = { sha256, verify: verifyFast, wallMs: () => WALL_MS + this.queue.nowMs };
    this.#deal();
    for (const node of plan.nodes) this.#addNode(node, 'here');
    for (const chainId of plan.chains)
      this.#addNode(
        { name: `far-${chainId}`, chainId, home: 'c1', contrary: 1, extensions: false, patienceMs: 300, fickle: 0.5 },
        'away',
      );
  }

  /** The height that the other validators vote at. They have committed the one before. */
  get height(): bigint {
    return 1n + BigInt(Math.floor(((this.#halted?.sinceMs ?? this.queue.nowMs) - this.#stoodMs) / this.plan.blockMs));
  }

  get isHalted(): boolean {
    return this.#halted !== undefined;
  }

  halt(isHalted: boolean): void {
    if (isHalted === this.isHalted) return;
    this.#stoodMs += this.queue.nowMs - (this.#halted?.sinceMs ?? this.queue.nowMs);
    this.#halted = isHalted ? { sinceMs: this.queue.nowMs } : undefined;
    this.say(isHalted ? `the chain stands still at ${this.height}` : 'the chain goes on');
  }

  say(text: string): void {
    this.tell({ kind: 'fault', text });
  }

  at(place: Place): Site[] {
    return this.sites.filter((site) => site.place === place);
  }

  /** The machine that the operator has for a cosigner. */
  here(name: string): Site | undefined {
    return this.at('here').find((site) => site.name === name);
  }

  /** @param records - of its store; undefined: it has none */
  addSite(name: string, home: Home, records?: readonly CoreRecord[]): Site {
    const label = `${name}${"'".repeat(this.sites.filter((site) => site.name === name).length)}`;
    const site = new Site(name, label, home, records && this.newDisk(label, records));
    this.sites.push(site);
    return site;
  }

  newDisk(label: string, records: readonly CoreRecord[]): RecordDisk {
    const disk = new RecordDisk(label, this.queue, this.#fork(), this.tell);
    disk.begin(records);
    return disk;
  }

  /** Stops its cosigner, and leaves it stopped. */
  stop(site: Site, cause: 'killed' | 'without power' = 'killed'): void {
    site.process?.kill(cause, 0);
  }

  move(site: Site, place: Place): void {
    this.stop(site, 'without power');
    site.place = place;
    if (place === 'destroyed') site.disk = undefined;
    this.say(`${site.label} is ${place}`);
  }

  start(site: Site): void {
    const { name, label, home, disk, place } = site;
    if (disk === undefined || place === 'destroyed' || site.process?.isUp) return;
    const network = this.networks[place];
    const tell: Tell = (event) => {
      if (event.kind === 'share-made')
        this.tell({ ...event, cosigner: label, threshold: site.process?.epochs?.threshold });
      else this.tell('cosigner' in event ? { ...event, cosigner: label } : event);
    };
    const shares = new ShareLog(tell).of(name);
    site.process = new CosignerProcess(
      {
        key: `${label}#${this.#made}`,
        name,
        home,
        policies: new Map(this.plan.chains.map((chainId) => [chainId, { limits: DEFAULT_LIMITS, rawBytes: {} }])),
        frost: watchedFrost(this.#frost, shares),
        verify: verifyFast,
        createRaft,
        clockRate: 1,
        wallMs: this.deps.wallMs,
        outgoing: (peer, frame) => {
          shares.sent(peer, frame);
          return [frame];
        },
      },
      {
        queue: this.queue,
        network,
        disk,
        random: this.#fork(),
        tell,
        ended: (process) => network.remove(process, false),
      },
    );
  }

  #fork(): Random {
    return this.random.fork(`part ${this.#made++}`);
  }

  #deal(): void {
    const { members, threshold, chains: chainIds } = this.plan;
    const dealer = this.#fork();
    const random = (length: number) => dealer.bytes(length);
    const identifiers = members.map((_, at) => at + 1);
    const chains = chainIds.map((chainId) => {
      const secret = this.#frost.randomSecret(random);
      return { chainId, ...this.#frost.deal({ secret, threshold, identifiers, epoch: 1, random }) };
    });
    for (const { chainId, group } of chains) this.keys.set(chainId, group.groupKey);
    const heights = chainIds.map((chainId) => heightBudgetRecord(chainId, beginBudget(0n, WALL_MS)));
    for (const [at, name] of members.entries()) {
      const shareSet = firstShareSet(this.plan, at, FIRST_EPOCH, chains);
      this.epochs.set(FIRST_EPOCH.name, shareSet);
      this.start(this.addSite(name, new Home([shareSet]), [epochRecord(FIRST_EPOCH), ...heights]));
    }
  }

  #addNode(plan: NodePlan, side: Side): void {
    const running = () => this.at(side).filter(({ process }) => process?.isUp);
    const tell = (event: WorldEvent) => {
      if (event.kind === 'answered' && event.outcome.kind === 'signed') {
        const { signature, timestamp } = event.outcome;
        const site = running().find(({ name }) => name === event.cosigner);
        site?.history.push({ signBytes: withTime(event.message, timestamp), signature });
      }
      this.tell(event);
    };
    new SimulatedNode(plan, {
      queue: this.queue,
      random: this.#fork(),
      tell,
      height: () => this.height,
      wallMs: this.deps.wallMs,
      get members() {
        return [...new Set(running().map(({ name }) => name))];
      },
      process: (name) => running().findLast((site) => site.name === name)?.process,
    });
  }
}
