import { silentLogger, systemClock } from '@quorumsign/base';
import { type HistoryEvent, HistoryWriter } from '@quorumsign/home/history';

/** Each event comes with its time in milliseconds. */
export async function writeHistory(
  directory: string,
  events: readonly (readonly [number, HistoryEvent])[],
): Promise<void> {
  let date = new Date();
  const writer = new HistoryWriter(
    { directory, bytesMax: 1e9 },
    { clock: systemClock, date: () => date, logger: silentLogger },
  );
  for (const [atMs, event] of events) {
    date = new Date(atMs);
    writer.add(event);
  }
  await writer.close();
}
