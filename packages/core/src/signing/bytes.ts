/** Small helpers for bytes. They work on every platform, and use no platform's own types. */

import { equalBytes } from '@quorumsign/sign-state';

export const NOTHING: Uint8Array<ArrayBuffer> = new Uint8Array();

export function concat(...parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/**
 * Makes a string key. Different bytes give different keys. Use it for some hundred bytes at most.
 */
export function bytesKey(bytes: Uint8Array): string {
  // Spreading a `Uint8Array` is six times slower, because it uses the iterator.
  return Reflect.apply(String.fromCharCode, undefined, bytes);
}

export function isAmong(bytes: Uint8Array, list: readonly Uint8Array[]): boolean {
  return list.some((each) => equalBytes(each, bytes));
}
