/** Creates the core of a cosigner on a simulated machine, with that machine's clock and disk. */

import { hash } from 'node:crypto';
import {
  type ChainPolicy,
  type Effect,
  EpochedCore,
  foldRecords,
  type RaftFactory,
  type TickerDeps,
} from '@quorumsign/core';
import type { Frost } from '@quorumsign/frost';
import type { OpenDisk } from './disk.js';
import { CLUSTER } from './epochs.js';
import type { EventQueue } from './event-queue.js';
import { encode, hash as fastHash } from './fast-field.js';
import type { Home } from './home.js';
import type { Random } from './random.js';

export const TICK_MS = 20;
const HEARTBEAT_MS = 60;
const ELECTION_MS = 200;
export const DEADLINE_MS = 2500;

/** Those of a cosigner whose configuration names none. */
export const DEFAULT_TIMERS: NonNullable<MachineOptions['timers']> = {
  tickMs: 10,
  heartbeatMs: 100,
  electionMs: 300,
  leadsMsMin: 10_000,
};

export type MachineClock = TickerDeps['clock'];

/** A clock that runs fast or slow. Its timers are a little late, as real ones are. */
export function machineClock(queue: EventQueue, random: Random, clockRate: number): MachineClock {
  return {
    nowMs: () => queue.nowMs * clockRate,
    setTimer: (delayMs, callback) => {
      let isCancelled = false;
      queue.after(delayMs / clockRate + random.between(0, 1), () => {
        if (!isCancelled) callback();
      });
      return () => {
        isCancelled = true;
      };
    },
  };
}

export interface MachineOptions {
  readonly name: string;
  readonly home: Home;
  readonly policies: ReadonlyMap<string, ChainPolicy>;
  readonly frost: Frost;
  readonly verify: (groupKey: Uint8Array, message: Uint8Array, signature: Uint8Array) => boolean;
  readonly createRaft: RaftFactory;
  /** The wall time by this machine's clock, ms since 1970. It may jump. */
  readonly wallMs: () => number;
  /** Slower timers make a long schedule cheap. */
  readonly timers?: {
    readonly tickMs: number;
    readonly heartbeatMs: number;
    readonly electionMs: number;
    readonly leadsMsMin?: number;
  };
}

export interface CoreSurroundings {
  readonly clock: MachineClock;
  readonly random: Random;
  readonly disk: Pick<OpenDisk, 'position' | 'records'>;
  emit(effect: Effect): void;
}

/** No simulated liar attacks the hash, and the real one takes a twentieth of a schedule. */
export function hmacSha256(key: Uint8Array, bytes: Uint8Array): Uint8Array {
  return encode(fastHash('hmac', key, bytes));
}

export function createCore(
  { name, home, policies, frost, verify, createRaft, wallMs, timers }: MachineOptions,
  { clock, random, disk, emit }: CoreSurroundings,
): EpochedCore {
  return new EpochedCore(
    {
      cluster: CLUSTER,
      name,
      shareSets: home.load(),
      policies,
      deadlineMs: DEADLINE_MS,
      tickMs: TICK_MS,
      heartbeatMs: HEARTBEAT_MS,
      electionMs: ELECTION_MS,
      leadsMsMin: 300,
      ...timers,
      compactAfterEntries: 40,
      noncesReady: 4,
      // So that a few nodes are enough for a queue.
      startsPerTurn: 1,
      // So a schedule has upgrades and rollbacks, and clusters of both releases.
      // Only the bit of `pause` stays, because this core follows a hold whatever it announces.
    },
    {
      frost,
      verify,
      createRaft,
      sha256: (bytes) => hash('sha256', bytes, 'buffer'),
      hmacSha256,
      store: disk.position,
      bootId: random.bytes(16),
      randomBytes: (length) => random.bytes(length),
      randomInteger: (bound) => random.below(bound),
      monotonicMs: () => clock.nowMs(),
      wallMs,
      emit,
    },
    foldRecords(disk.records),
  );
}
