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

const DIGITS = '0123456789abcdef';

export function bytesToHex(bytes: Uint8Array): string {
  let hex = '';
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0;
    hex += `${DIGITS.charAt(byte >> 4)}${DIGITS.charAt(byte & 15)}`;
  }
  return hex;
}

export function hexToBytes(hex: string): Uint8Array {
  const bytes = new Uint8Array(hex.length >> 1);
  for (let at = 0; at < bytes.length; at++) bytes[at] = Number.parseInt(hex.slice(2 * at, 2 * at + 2), 16);
  return bytes;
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
