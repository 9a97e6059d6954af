/** The options that both transports have, and the check of the list of peers. */

import { Problem, parseHostPort } from '@quorumsign/base';
import type { VersionRange } from './hello.js';
import type { PeerAddress } from './transport.js';

/** Most cosigners that one cosigner knows, itself included. */
export const MEMBERS_MAX = 64;
/** The highest `silenceMs` that makes sense. */
export const SILENCE_MS_MAX = 60_000;

/**
 * A cosigner's place in its cluster. The real transport and the in-memory implementation both use
 * these options.
 */
export interface MemberOptions {
  readonly cluster: string;
  /** This cosigner's name. */
  readonly name: string;
  /** 16 bytes, lower-case hex, chosen at random when the process starts. */
  readonly bootId: string;
  /** All other cosigners, in any order. `PeerTransport.setPeers` changes them later. */
  readonly peers: readonly PeerAddress[];
  /**
   * Default {@link PROTOCOL_VERSION_MIN} to {@link PROTOCOL_VERSION}. Tests play other releases with it.
   */
  readonly versions?: VersionRange;
  /**
   * If no byte arrives from a peer for this long, the peer counts as hung. Default 1500.
   * If the value is below the longest pause of a healthy process (a slow disk, a paused
   * virtual machine), connections are lost again and again. If it is too high, a hung peer is
   * noticed late.
   */
  readonly silenceMs?: number;
}

/**
 * Checks the list of the other cosigners.
 *
 * @param own - this cosigner's name
 * @throws Problem `OPTIONS`
 */
export function checkPeers(own: string, peers: readonly PeerAddress[]): void {
  const names = peers.map(({ name }) => name);
  expect(peers.length < MEMBERS_MAX, 'peers', `at most ${MEMBERS_MAX - 1}`, peers.length);
  expect(new Set(names).size === names.length, 'peers', 'every name once', names.join(', '));
  expect(!names.includes(own), 'peers', `only cosigners other than ${own}`, names.join(', '));
  for (const { name, address } of peers) checkAddress(`address of ${name}`, address, 1);
}

/** @throws Problem `OPTIONS` */
export function checkAddress(what: string, address: string, portMin: number): void {
  const parsed = parseHostPort(address, 'any');
  const valid = 'host' in parsed && parsed.host !== '' && parsed.port >= portMin;
  expect(valid, what, 'HOST:PORT', `"${address}"`);
}

function expect(condition: boolean, what: string, expected: string, found: string | number): void {
  if (!condition) throw new Problem('OPTIONS', `${what}: expected ${expected}, found ${found}`);
}
