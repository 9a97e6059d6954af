/**
 * A store's identity, and records that are texts. The tests of stores write these and read them
 * back.
 */

import type { LogRecord } from '../../src/store/durable-log.js';

export const IDENTITY = { cluster: 'cluster', cosigner: 'alpha' };
export const STORE_ID = Uint8Array.from({ length: 16 }, (_, at) => at + 1);

/** @param bytes - the minimum length; the record is filled with dots, which `texts` removes */
export function record(text: string, bytes = 0): LogRecord {
  return { type: 5, payload: Uint8Array.from(Buffer.from(text.padEnd(bytes, '.'))) };
}

export function texts(records: readonly LogRecord[]): string[] {
  return records.map(({ payload }) => Buffer.from(payload).toString().replace(/\.+$/, ''));
}
