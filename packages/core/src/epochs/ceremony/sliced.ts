/**
 * Curve work for all keys of a change. With hundreds of keys it takes seconds, on the thread that
 * signs. So it is done for one key at a time, and votes and heartbeats come in between.
 */

/** Yields between two keys. */
export type Slices<T> = Generator<void, T, void>;

/** The work for the first key is done in the first slice, and the result comes with the last. */
export function* forEachKey<K, T>(keys: readonly K[], work: (key: K) => T): Slices<T[]> {
  const results: T[] = [];
  for (const key of keys) {
    if (results.length > 0) yield;
    results.push(work(key));
  }
  return results;
}
