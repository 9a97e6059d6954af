/** Makes machines sick, and keeps them so until the schedule heals. */

import { Frame } from '@quorumsign/core';
import type { ProcessSurroundings } from '../cosigner-process.js';
import type { Struck } from '../faults.js';
import type { NodeSurroundings } from '../node.js';
import type { Illness, Plan, SicknessPlan } from '../plan.js';
import { SteadyNode } from './steady-node.js';

/** That a lossy link has to send a frame again. TCP doubles its pause each time. */
const LOSS = 0.3;
const RESENDS_MAX = 3;

type Surroundings = Pick<Struck, 'network' | 'machine'> & NodeSurroundings;

export class Sickness {
  readonly node: SteadyNode;
  readonly #world: Surroundings;
  readonly #sick = new Map<string, Illness>();
  /** By machine whose disk hangs: the writes that have not reached the medium. */
  readonly #hung = new Map<string, (() => void)[]>();

  constructor(plan: Plan, { atMs, illnesses }: SicknessPlan, world: Surroundings) {
    this.#world = world;
    this.node = new SteadyNode(plan, world, (name) => this.#toNodeMs(name));
    world.network.extraMs = (from, to) => this.#travelMs(from) + this.#travelMs(to);
    for (const illness of illnesses) world.queue.at(atMs, () => this.#strike(this.#victim(illness), illness));
  }

  heal(): void {
    this.node.stop();
    this.#sick.clear();
    for (const name of [...this.#hung.keys()]) this.#hang(name, false);
  }

  /** The same disk, but it can hang. */
  diskOf(name: string, disk: ProcessSurroundings['disk']): ProcessSurroundings['disk'] {
    const pass = (write: () => void): void => void (this.#hung.get(name)?.push(write) ?? write());
    return {
      kill: () => disk.kill(),
      losePower: () => disk.losePower(),
      open: (opened) =>
        disk.open((open) => {
          if (open instanceof Error) return opened(open);
          opened({
            ...open,
            append: (records, done) => pass(() => open.append(records, done)),
            snapshot: (records, done) => pass(() => open.snapshot(records, done)),
          });
        }),
    };
  }

  /** A mute leader sends heartbeats and entries, but has nothing signed and answers nothing. */
  outgoing(name: string, frame: Uint8Array): Uint8Array {
    if (this.#sick.get(name)?.kind !== 'mute-leader') return frame;
    return Frame.encode({ ...Frame.decode(frame), shareRequests: [], forwardReplies: [] }).finish();
  }

  #victim({ at }: Illness): string {
    const { members, process, random } = this.#world;
    const healthy = members.filter((name) => !this.#sick.has(name));
    const fitting = healthy.filter((name) => (at === 'node' ? name === this.node.home : process(name)?.role === at));
    return random.pick(fitting.length > 0 ? fitting : healthy);
  }

  #strike(name: string, illness: Illness): void {
    const { machine, network, members, tell } = this.#world;
    const { kind, ms } = illness;
    this.#sick.set(name, illness);
    tell({ kind: 'fault', text: `${name} falls sick: ${kind}, ${Math.round(ms)} ms` });
    if (kind === 'slow-disk') machine(name).disk.health.slowMs = ms;
    if (kind === 'hung-disk') this.#hang(name, true);
    if (kind === 'stuttering-disk') this.#stutter(name, { stoppedMs: ms, runsMs: 700 }, (is) => this.#hang(name, is));
    if (kind === 'starved-cpu')
      this.#stutter(name, { stoppedMs: ms, runsMs: 2 }, (is) => machine(name).process?.pause(is));
    if (kind === 'hiccups')
      this.#stutter(name, { stoppedMs: ms, runsMs: ms }, (is) => machine(name).process?.pause(is));
    if (kind === 'one-bad-link')
      network.cut(name, [this.node.home, ...members].find((other) => other !== name) ?? name);
    if (kind === 'sends-nothing') for (const other of members) network.cut(name, other);
    if (kind === 'hears-nothing') for (const other of members) network.cut(other, name);
  }

  #stutter(name: string, times: { stoppedMs: number; runsMs: number }, stop: (isStopped: boolean) => void): void {
    if (!this.#sick.has(name)) return;
    const { queue, random } = this.#world;
    stop(true);
    queue.after(times.stoppedMs, () => {
      stop(false);
      queue.after(times.runsMs * random.between(0.5, 1.5), () => this.#stutter(name, times, stop));
    });
  }

  #hang(name: string, isHung: boolean): void {
    const waiting = this.#hung.get(name) ?? [];
    if (isHung) this.#hung.set(name, waiting);
    else if (this.#hung.delete(name)) for (const write of waiting) write();
  }

  #toNodeMs(name: string): number {
    const illness = this.#sick.get(name);
    return illness?.kind === 'far-from-node' ? illness.ms / 2 : this.#travelMs(name);
  }

  /** What a machine's own link adds to one message. */
  #travelMs(name: string): number {
    const illness = this.#sick.get(name);
    if (illness?.kind === 'far') return illness.ms / 2;
    if (illness?.kind !== 'lossy') return 0;
    let resends = 0;
    while (resends < RESENDS_MAX && this.#world.random.chance(LOSS)) resends++;
    return illness.ms * (2 ** resends - 1);
  }
}
