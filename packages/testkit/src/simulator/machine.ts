/**
 * One machine with a disk, a clock and a cosigner process. A supervisor starts the process again
 * whenever it ends.
 */

import { newcomerRecords, newStoreRecords } from '@quorumsign/core';
import type { CosignerProcess } from './cosigner-process.js';
import type { Disk } from './disk.js';
import type { EventQueue } from './event-queue.js';
import type { Home } from './home.js';
import type { Network } from './network.js';

/** Time on the machines' clocks when a schedule begins, ms since 1970. */
export const WALL_MS = 1_700_000_000_000;
/** Time until a process that ended by itself is started again, ms. */
const SUPERVISED_MS = 300;
/**
 * Time until an operator hears that a cosigner must be replaced, ms. Meanwhile the supervisor
 * starts it again and again, as Kubernetes does.
 */
const HEARD_MS = [400, 2000] as const;

export interface MachineSurroundings {
  readonly queue: EventQueue;
  readonly network: Network;
  /** Starts a new process of this machine's cosigner on the given disk. */
  newProcess(
    machine: Machine,
    on: { readonly disk: Disk; readonly home: Home },
    ended: (process: CosignerProcess, silently: boolean) => void,
  ): CosignerProcess;
  newDisk(name: string): Disk;
  /** An operator hears that this cosigner has no store any more that it may sign with. */
  lost(name: string): void;
  /** Uniform random number, from `low` to `high`. */
  between(low: number, high: number): number;
}

export class Machine {
  readonly name: string;
  readonly disk: Disk;
  readonly home: Home;
  readonly clockRate: number;
  wallOffsetMs = WALL_MS;
  process: CosignerProcess | undefined;
  readonly #world: MachineSurroundings;
  #clone: CosignerProcess | undefined;
  #image: unknown;
  #downMs = SUPERVISED_MS;
  #isOperatorCalled = false;

  constructor(name: string, { disk, home }: { disk: Disk; home: Home }, clockRate: number, world: MachineSurroundings) {
    this.name = name;
    this.disk = disk;
    this.home = home;
    this.clockRate = clockRate;
    this.#world = world;
  }

  start(): void {
    if (this.process?.isUp) return;
    this.process = this.#world.newProcess(this, this, (process, silently) => {
      this.#world.network.remove(process, silently);
      const downMs = this.#downMs;
      this.#downMs = SUPERVISED_MS;
      this.#world.queue.after(downMs, () => this.start());
      if (process.isFenced) this.#callOperator();
    });
  }

  #callOperator(): void {
    if (this.#isOperatorCalled) return;
    this.#isOperatorCalled = true;
    this.#world.queue.after(this.#world.between(...HEARD_MS), () => this.#world.lost(this.name));
  }

  /**
   * The volume is emptied. The supervisor then makes a first store there, as the first container of
   * a pod does.
   */
  loseDisk(): void {
    this.kill('killed', { afterEffects: 0, forMs: SUPERVISED_MS });
    this.disk.renew(newStoreRecords([]), 'emptied');
    this.#callOperator();
  }

  kill(cause: 'killed' | 'without power', { afterEffects, forMs }: { afterEffects: number; forMs: number }): void {
    if (!this.process?.isUp) return;
    this.#downMs = forMs;
    this.process.kill(cause, afterEffects);
  }

  pauseFor(forMs: number): void {
    const { process } = this;
    process?.pause(true);
    this.#world.queue.after(forMs, () => process?.pause(false));
  }

  keepImage(): void {
    this.#image = this.disk.image();
  }

  /** An operator puts an old disk in. */
  restoreImage(forMs: number): void {
    if (this.#image === undefined) return;
    this.kill('killed', { afterEffects: 0, forMs });
    this.disk.restore(this.#image);
  }

  /** Runs a clone for a while: a second process with this identity, on a copy of the disk. */
  cloneFor(forMs: number): void {
    const image = this.disk.image();
    if (image === undefined || this.#clone !== undefined) return;
    const disk = this.#world.newDisk(`${this.name} (clone)`);
    disk.restore(image);
    this.#clone = this.#world.newProcess(this, { disk, home: this.home.copy() }, (process, silently) =>
      this.#world.network.remove(process, silently),
    );
    this.#world.queue.after(forMs, () => this.endClone());
  }

  endClone(): void {
    this.#clone?.kill('killed', 0);
    this.#clone = undefined;
  }

  /**
   * An operator gives the cosigner a new disk and a new home. A change of epoch takes it in again.
   */
  replace(): void {
    this.#isOperatorCalled = false;
    this.kill('killed', { afterEffects: 0, forMs: SUPERVISED_MS });
    this.home.clear();
    this.disk.renew(newcomerRecords(), 'replaced');
    this.start();
  }

  /** All faults of this machine end. */
  heal(): void {
    Object.assign(this.disk.health, { slowMs: 0, failsNext: false, full: false, lies: false });
    this.endClone();
    this.process?.spare();
    this.process?.pause(false);
    this.start();
  }
}
