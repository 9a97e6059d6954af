/**
 * The rules of the handshake, without its I/O: which hello is acceptable, which protocol version
 * both ends use, and what the connection's id is. TLS has already proved who the peer is. The hello
 * can only confirm that name, never change it.
 */

import { createHash } from 'node:crypto';
import type { Goodbye, Hello } from './packet.js';

/**
 * The newest protocol version that this build speaks. It is raised when the meaning of a packet
 * changes.
 */
export const PROTOCOL_VERSION = 3;
/** The oldest protocol version that this build still speaks, so that cosigners can be upgraded one at a time. */
export const PROTOCOL_VERSION_MIN = 3;

/** Bytes in a boot id, in the random part of a hello, and in a connection id. */
export const ID_BYTES = 16;

export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

/** What this end says about itself in every hello. */
export interface LocalIdentity {
  readonly cluster: string;
  readonly name: string;
  /** 16 bytes, lower-case hex. */
  readonly bootId: string;
  readonly versions: VersionRange;
}

/** A hello that was accepted. */
export interface AgreedHello {
  readonly bootId: string;
  readonly protocolVersion: number;
  readonly random: Uint8Array;
  readonly claim?: Uint8Array | undefined;
}

export function makeHello(local: LocalIdentity, random: Uint8Array, claim?: Uint8Array): Hello {
  return {
    versionMin: local.versions.min,
    versionMax: local.versions.max,
    cluster: local.cluster,
    name: local.name,
    bootId: Buffer.from(local.bootId, 'hex'),
    random,
    claim,
  };
}

/**
 * Checks the peer's hello.
 *
 * @param peer - the name in the peer's certificate
 * @returns what both ends agree on, or the goodbye to send, with a message for the operators of
 *   both ends
 */
export function checkHello(local: LocalIdentity, peer: string, hello: Hello): AgreedHello | Goodbye {
  const protocolVersion = Math.min(local.versions.max, hello.versionMax);
  if (hello.versionMin > hello.versionMax || protocolVersion < Math.max(local.versions.min, hello.versionMin)) {
    const [ours, theirs] = [rangeText(local.versions), rangeText({ min: hello.versionMin, max: hello.versionMax })];
    const newer = hello.versionMax > local.versions.max ? peer : local.name;
    const step =
      hello.versionMax < PROTOCOL_VERSION_MIN
        ? 'install 0.4.0 on every cosigner first, or stop all and upgrade them together'
        : 'upgrade the older of the two';
    const message = `no common protocol version: ${local.name} speaks ${ours}, ${peer} speaks ${theirs}; ${step}: ${newer} runs a newer release`;
    return { reason: 'version', message };
  }
  if (hello.cluster !== local.cluster) {
    return refuse(`${peer} says that it is of cluster "${hello.cluster.slice(0, 128)}", not of "${local.cluster}"`);
  }
  if (hello.name !== peer) {
    return refuse(`expected the name "${peer}" of the certificate, found "${hello.name.slice(0, 128)}" in the hello`);
  }
  if (hello.bootId.length !== ID_BYTES || hello.random.length !== ID_BYTES) {
    return refuse(
      `expected ${ID_BYTES} bytes of boot id and random, found ${hello.bootId.length} and ${hello.random.length}`,
    );
  }
  return {
    bootId: Buffer.from(hello.bootId).toString('hex'),
    protocolVersion,
    random: Uint8Array.from(hello.random),
    claim: hello.claim && Uint8Array.from(hello.claim),
  };
}

/** One end of a connection, as input for the connection id. */
export interface ConnectionEnd {
  readonly name: string;
  readonly random: Uint8Array;
}

/**
 * The connection's id: the first 16 bytes of SHA-256 over both randoms and both names, those of the
 * dialling end first. Both ends know who dialled, so both get the same id. Both add new random
 * bytes, so the id is always new, whatever the other end does.
 */
export function connectionIdOf(dialler: ConnectionEnd, listener: ConnectionEnd): string {
  const hash = createHash('sha256').update('quorumsign peer connection 1\0');
  hash.update(dialler.random).update(listener.random);
  // Each name has its length in front. Otherwise two different pairs of names could give the same
  // bytes.
  for (const name of [dialler.name, listener.name].map((each) => Buffer.from(each))) {
    hash.update(Buffer.of(name.length >> 8, name.length & 0xff)).update(name);
  }
  return hash.digest().subarray(0, ID_BYTES).toString('hex');
}

function refuse(message: string): Goodbye {
  return { reason: 'protocol', message };
}

function rangeText({ min, max }: VersionRange): string {
  return min === max ? `version ${min}` : `versions ${min} to ${max}`;
}
