/** The transport's options, checked in one place. */

import { parseHostPort } from '@quorumsign/base';
import { PeerError } from './errors.js';
import { ID_BYTES, PROTOCOL_VERSION, PROTOCOL_VERSION_MIN, type VersionRange } from './hello.js';
import { SILENCE_MS_DEFAULT } from './liveness.js';
import type { PeerTlsIdentity } from './tls-settings.js';
import type { PeerAddress } from './transport.js';

/** Most cosigners that one cosigner knows, itself included. */
export const MEMBERS_MAX = 64;
/** The highest `silenceMs`. */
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
   * Default {@link PROTOCOL_VERSION_MIN} to {@link PROTOCOL_VERSION}. Use a narrower range to delay
   * an upgrade.
   */
  readonly versions?: VersionRange;
}

export interface GrpcTransportOptions extends MemberOptions {
  /** `host:port` to listen on. Port 0 means any free port. */
  readonly listen: string;
  readonly tls: PeerTlsIdentity;
  /**
   * If no byte arrives from a peer for this long, the peer counts as hung. Default 1500, from 100
   * to 60000. If the value is below the longest pause of a healthy process (a slow disk, a paused
   * virtual machine), connections are lost again and again. If it is too high, a hung leader is
   * noticed late.
   */
  readonly silenceMs?: number;
}

/** @throws PeerError `OPTIONS` */
export function checkMemberOptions(options: MemberOptions): void {
  const { name, bootId, peers, versions } = options;
  checkPeers(name, peers);
  expect(
    new RegExp(`^[0-9a-f]{${2 * ID_BYTES}}$`).test(bootId),
    'bootId',
    `${ID_BYTES} bytes in lower-case hex`,
    bootId,
  );
  const { min, max } = versions ?? { min: PROTOCOL_VERSION_MIN, max: PROTOCOL_VERSION };
  expect(
    Number.isInteger(min) && Number.isInteger(max) && 1 <= min && min <= max,
    'versions',
    '1 ≤ min ≤ max',
    `${min}, ${max}`,
  );
}

/**
 * Checks the list of the other cosigners.
 *
 * @param own - this cosigner's name
 * @throws PeerError `OPTIONS`
 */
export function checkPeers(own: string, peers: readonly PeerAddress[]): void {
  const names = peers.map(({ name }) => name);
  expect(peers.length < MEMBERS_MAX, 'peers', `at most ${MEMBERS_MAX - 1}`, peers.length);
  expect(new Set(names).size === names.length, 'peers', 'every name once', names.join(', '));
  expect(!names.includes(own), 'peers', `only cosigners other than ${own}`, names.join(', '));
  for (const { name, address } of peers) checkAddress(`address of ${name}`, address, 1);
}

/** @throws PeerError `OPTIONS` */
export function checkGrpcOptions(options: GrpcTransportOptions): void {
  checkMemberOptions(options);
  checkAddress('listen', options.listen, 0);
  const silenceMs = options.silenceMs ?? SILENCE_MS_DEFAULT;
  expect(silenceMs >= 100 && silenceMs <= SILENCE_MS_MAX, 'silenceMs', `100 to ${SILENCE_MS_MAX}`, silenceMs);
}

function checkAddress(what: string, address: string, portMin: number): void {
  const parsed = parseHostPort(address, 'any');
  const valid = 'host' in parsed && parsed.host !== '' && parsed.port >= portMin;
  expect(valid, what, 'HOST:PORT', `"${address}"`);
}

function expect(condition: boolean, what: string, expected: string, found: string | number): void {
  if (!condition) throw new PeerError({ code: 'OPTIONS', what, expected, found: String(found) });
}
