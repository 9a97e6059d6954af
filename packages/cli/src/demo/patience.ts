/**
 * Waits on a machine that may be busy, as long as something moves. A fixed time would show how fast
 * the machine is, not whether anything is wrong.
 */

import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { Problem } from '@quorumsign/base';

/**
 * Longest time without any change. A starting cosigner writes a log line sooner than that, even on
 * a machine with ten times too much work.
 */
const QUIET_MS_MAX = 120_000;
/** Longest time in total, even if something moves. */
const TOTAL_MS_MAX = 900_000;
const TELL_AFTER_MS = 1500;
const TELL_EVERY_MS = 10_000;
/**
 * If programs wait for a processor for at least this percentage of the time, the machine is busy.
 */
const BUSY_PERCENT = 50;

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

export interface Patience {
  /** Describes the wait: "gamma to be ready". */
  what(): string;
  /** Returns a value that changes whenever something has moved. */
  progress(): unknown;
  /** Called with a message when the wait takes more than a second or two. */
  tell?(text: string): void;
  readonly pauseMs?: number;
  readonly quietMsMax?: number;
}

/** Resolves when `holds()` returns true. @throws Problem `WAIT_FAILED` */
export async function patiently(
  holds: () => unknown,
  { what, progress, tell = () => {}, pauseMs = 50, quietMsMax = QUIET_MS_MAX }: Patience,
): Promise<void> {
  const startMs = performance.now();
  let movedMs = startMs;
  let toldMs = startMs + TELL_AFTER_MS - TELL_EVERY_MS;
  let last = progress();
  while (!(await holds())) {
    const nowMs = performance.now();
    const now = progress();
    if (now !== last) movedMs = nowMs;
    last = now;
    const waited = `${Math.round((nowMs - startMs) / 1000)} s`;
    if (nowMs - movedMs > quietMsMax)
      throw new Problem(
        'WAIT_FAILED',
        `waited ${waited} for ${what()}, and nothing moved in the last ${Math.round(quietMsMax / 1000)} s`,
      );
    if (nowMs - startMs > TOTAL_MS_MAX) throw new Problem('WAIT_FAILED', `waited ${waited} for ${what()}`);
    if (nowMs - toldMs > TELL_EVERY_MS) {
      tell(`waiting for ${what()}, for ${waited} now${isBusy() ? '; this machine is busy' : ''}`);
      toldMs = nowMs;
    }
    await sleep(pauseMs);
  }
}

/**
 * Whether programs have waited for a processor for at least half of the last ten seconds. On
 * systems other than Linux: whether more programs want a processor than there are processors.
 */
export function isBusy(): boolean {
  try {
    return Number(/^some avg10=([\d.]+)/.exec(readFileSync('/proc/pressure/cpu', 'utf8'))?.[1]) >= BUSY_PERCENT;
  } catch {
    return (loadavg()[0] ?? 0) > availableParallelism(); // no such file
  }
}
