/**
 * Time is a parameter. Code asks this interface for the time, never the process.
 *
 * {@link systemClock} is the only implementation that asks the process. Tests have a clock that
 * they move by hand.
 */

export interface Clock {
  /** Milliseconds that only go forward. The zero point has no meaning. */
  nowMs(): number;
  /** Calls back once after `delayMs`. The returned function cancels it. */
  setTimer(delayMs: number, callback: () => void): () => void;
}

/** The process's monotonic clock and timers. */
export const systemClock: Clock = {
  nowMs: () => performance.now(),
  setTimer: (delayMs, callback) => {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
};
