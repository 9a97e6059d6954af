/** Several pieces of work on files: some at once, or one after the other. */

/** Few enough that the store's own sync does not wait long behind them. */
const AT_ONCE = 8;

/**
 * For the files of many chains. Each step of a file waits for a turn of the event loop, which a
 * cosigner that signs spends on votes. So some files go together.
 *
 * The results are in order. After a failure nothing more is begun, and nothing still runs when it throws.
 */
export async function mapSeveral<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += AT_ONCE) {
    for (const settled of await Promise.allSettled(items.slice(at, at + AT_ONCE).map(work))) {
      if (settled.status === 'rejected') throw settled.reason;
      results.push(settled.value);
    }
  }
  return results;
}

/** @returns a function that begins each work when the one before it has ended, also by a failure */
export function oneAtATime(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const next = last.then(work);
    last = next.catch(() => undefined);
    return next;
  };
}
