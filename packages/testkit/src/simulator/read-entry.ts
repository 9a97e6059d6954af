import { EntryData } from '@quorumsign/core';

/** The content of a log entry; undefined if it cannot be read, because a liar wrote it. */
export function readEntry(data: Uint8Array): EntryData['kind'] {
  try {
    return EntryData.decode(data).kind;
  } catch {
    return undefined;
  }
}
