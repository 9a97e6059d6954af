/**
 * One machine with its quorumsign.yaml. It gives the core its configuration in the order of
 * `daemon/src/cosigner/served-chains.ts`, at a start and at a reload.
 */

import {
  type ChainPolicy,
  type CoreRecord,
  DEFAULT_LIMITS,
  type EpochedCore,
  type EpochedStatus,
  type KeyShareSet,
} from '@quorumsign/core';
import { floorMark } from '@quorumsign/sign-state';
import { createRaft } from 'raft-ts';
import { CosignerProcess } from '../cosigner-process.js';
import { Site } from '../disasters/site.js';
import { verifyFast } from '../fast-frost.js';
import { Home } from '../home.js';
import type { Network } from '../network.js';
import { RecordDisk } from '../record-disk.js';
import { ShareLog } from '../share-log.js';
import { watchedFrost } from '../watched-frost.js';
import type { Judge } from './judge.js';
import type { Ledger } from './ledger.js';
import { Rpc } from './rpc.js';
import { CHAIN, IDLE_CHAIN, type Stage } from './stage.js';

const TIMERS = { tickMs: 50, heartbeatMs: 200, electionMs: 500 };

/** The chain's entry. Floor 0 says that the key has never signed. */
export interface Entry {
  readonly standBy?: boolean;
  readonly floor?: bigint;
}

export interface HostSurroundings {
  readonly stage: Stage;
  readonly judge: Judge;
  readonly ledger: Ledger;
  readonly network: Network;
}

export class Host {
  readonly name: string;
  readonly skewMs: number;
  site: Site;
  rpc: Rpc;
  /** Undefined: the file does not list the chain. */
  entry: Entry | undefined;
  readonly #world: HostSurroundings;
  #boots = 0;

  constructor(name: string, skewMs: number, world: HostSurroundings) {
    this.name = name;
    this.skewMs = skewMs;
    this.#world = world;
    this.site = new Site(name, name, new Home([]), undefined);
    this.rpc = new Rpc(this, world);
  }

  get wallMs(): number {
    return Math.floor(this.#world.stage.wallMs + this.skewMs);
  }

  /** Undefined while the process is down or stopped. */
  get status(): EpochedStatus | undefined {
    return this.site.process?.epochs;
  }

  get chain(): EpochedStatus['chains'][number] | undefined {
    return this.status?.chains.find(({ chainId }) => chainId === CHAIN);
  }

  get shareSet(): KeyShareSet | undefined {
    const epoch = this.status?.epoch ?? this.site.store?.epoch;
    return epoch && this.site.home.shareSetOf(epoch);
  }

  /** A new machine takes its place. It has no store yet. */
  renew(shareSets: readonly KeyShareSet[]): void {
    this.stop();
    this.site = new Site(this.name, this.name, new Home(shareSets), undefined);
  }

  newStore(records: readonly CoreRecord[]): void {
    const { stage } = this.#world;
    this.site.disk = new RecordDisk(this.name, stage.queue, stage.fork(), stage.tell);
    this.site.disk.renew(records, 'replaced');
  }

  input(act: (core: EpochedCore) => unknown): void {
    this.site.process?.operate(
      (core) => void act(core),
      () => {},
    );
  }

  stop(): void {
    this.site.process?.kill('killed', 0);
  }

  restart(): void {
    this.stop();
    this.start();
  }

  start(): void {
    const { stage, ledger, network } = this.#world;
    const { name, home, disk, process } = this.site;
    if (disk === undefined || process?.isUp) return;
    const shares = new ShareLog(stage.tell).of(name);
    const policies = new Map([[IDLE_CHAIN, policyOf({ floor: 0n })]]);
    if (this.entry !== undefined) policies.set(CHAIN, policyOf(this.entry));
    this.rpc = new Rpc(this, this.#world);
    this.#world.judge.refutations.forget(name);
    this.site.process = new CosignerProcess(
      {
        key: `${name}#${++this.#boots}`,
        name,
        home,
        policies,
        frost: watchedFrost(stage.frost, shares),
        verify: verifyFast,
        createRaft,
        clockRate: 1,
        timers: TIMERS,
        wallMs: () => this.wallMs,
        outgoing: (peer, frame) => {
          shares.sent(peer, frame);
          return [frame];
        },
        load: (core) => {
          core.setListed([...policies.keys()]);
          if (this.entry !== undefined && !this.#set(core, this.entry)) core.removeChain(CHAIN);
          if (ledger.next !== undefined) core.setSwitch(CHAIN, ledger.next.fromHeight);
          this.rpc.show(core);
        },
      },
      {
        queue: stage.queue,
        network,
        disk,
        random: stage.fork(),
        tell: stage.tell,
        lookBack: (height) => this.rpc.lookBack.want(height),
        ended: (ended, silently) => network.remove(ended, silently),
      },
    );
  }

  /** Writes the file, and reloads the cosigner if it runs. */
  configure(entry: Entry | undefined): void {
    if ((entry === undefined) !== (this.entry === undefined)) this.#world.judge.refutations.forget(this.name);
    this.entry = entry;
    this.#world.stage.say(`${this.name} has ${entry ? `the entry {${Object.entries(entry).join(' ')}}` : 'no entry'}`);
    this.input((core) => {
      if (entry === undefined) core.removeChain(CHAIN);
      else this.#set(core, entry);
      core.setListed(entry === undefined ? [IDLE_CHAIN] : [IDLE_CHAIN, CHAIN]);
      this.rpc.show(core);
    });
  }

  #set(core: EpochedCore, entry: Entry): boolean {
    const floor = entry.floor ? floorMark(entry.floor, CHAIN, this.wallMs) : undefined;
    const problem = core.setChain({ chainId: CHAIN, ...policyOf(entry) }, floor);
    if (problem !== undefined) this.#world.stage.count('refusal', 'entry', problem);
    else if (floor !== undefined) this.#world.judge.refutations.floor(floor.height);
    return problem === undefined;
  }
}

function policyOf({ standBy, floor }: Entry): ChainPolicy {
  return { limits: DEFAULT_LIMITS, rawBytes: {}, standBy, neverSigned: floor === 0n };
}
