/**
 * One entry of `chains[].nodes`. With `address`, this cosigner dials the node. With `listen` and
 * `tls`, the node dials this cosigner over gRPC. File paths are relative to the home.
 */

import { resolve } from 'node:path';
import { type HostPort, messageOf, parseHostPort } from '@quorumsign/base';
import { parseFingerprint, parseSubjectAltName } from '@quorumsign/net/pki';
import { type NodeServerTls, parseNodeAddress } from '@quorumsign/privval';
import { z } from 'zod';
import { dialProblem } from './addresses.js';

const TLS_MODES = ['none', 'one-way', 'mutual'] as const;
export type TlsMode = (typeof TLS_MODES)[number];

/**
 * The TLS settings for nodes that dial. Has the shape of `NodeServerTls`, with the paths as they
 * are in the file.
 */
export type NodeTlsConfig =
  | { readonly mode: 'none' }
  | { readonly mode: 'one-way'; readonly certificate: string; readonly key: string }
  | {
      readonly mode: 'mutual';
      readonly certificate: string;
      readonly key: string;
      readonly clientCa: string;
      readonly allowed:
        | { readonly subjectAltNames: readonly string[]; readonly fingerprints: readonly string[] }
        | undefined;
    };

export type NodeConfig =
  | { readonly kind: 'dial'; readonly address: string; readonly relay?: string }
  | { readonly kind: 'listen'; readonly listen: string; readonly tls: NodeTlsConfig };

const ALLOWED_MAX = 256;
const PATH_CHARACTERS_MAX = 4096;

/** @returns undefined for an address that can be dialled, otherwise the problem */
export function nodeAddressProblem(text: string): string | undefined {
  if (/^grpc:\/\//i.test(text))
    return 'over gRPC the node dials, and this cosigner listens: give listen: "grpc://HOST:PORT"';
  try {
    const address = parseNodeAddress(text);
    return address.kind === 'unix' ? undefined : dialProblem(address.host, "the node's");
  } catch (error) {
    return messageOf(error);
  }
}

/** @returns undefined for `grpc://HOST:PORT`, otherwise what was expected */
function grpcListenProblem(text: string): string | undefined {
  return parseGrpcListen(text) === undefined
    ? `expected grpc://HOST:PORT, a port from 1 to 65535, found ${JSON.stringify(text)}`
    : undefined;
}

/** @returns undefined if the text is not `grpc://HOST:PORT` with a port of at least 1 */
export function parseGrpcListen(text: string): HostPort | undefined {
  const parsed = parseHostPort(text.slice('grpc://'.length));
  return text.startsWith('grpc://') && 'host' in parsed && parsed.port >= 1 ? parsed : undefined;
}

const addressText = text(nodeAddressProblem);
const listenText = text(grpcListenProblem);
/** By this, `cluster apply` knows the entry that it has made for a relay. And the cosigner knows what it dials. */
const relayName = z.string().regex(/^[\w.-]{1,63}$/, "expected the relay's name in cluster.yaml");
const path = z.string().min(1, 'expected a path').max(PATH_CHARACTERS_MAX);
const names = z.array(text(subjectAltNameProblem)).max(ALLOWED_MAX).default([]);
const fingerprints = z.array(text(fingerprintProblem)).max(ALLOWED_MAX).default([]);

const tls = z
  .strictObject({
    mode: z.enum(TLS_MODES, `expected one of ${TLS_MODES.join(', ')}`).describe('Only mutual checks who asks'),
    certificate: path.optional().describe('What the nodes see, in PEM, with its intermediates'),
    key: path.optional().describe('Its key, with mode 600 and no passphrase'),
    clientCa: path.optional().describe('The root CAs of the nodes'),
    allowed: z
      .strictObject({ subjectAltNames: names, fingerprints })
      .optional()
      .describe('Serves only nodes with one of these subjectAltNames or SHA-256 fingerprints'),
  })
  .transform((found, context): NodeTlsConfig => {
    const { mode, certificate, key, clientCa, allowed } = found;
    const fail = (message: string): never => {
      context.addIssue({ code: 'custom', message });
      return z.NEVER;
    };
    const given = Object.keys(found).filter((name) => name !== 'mode');
    const superfluous = given.filter((name) => !KEYS[mode].includes(name));
    if (superfluous.length > 0) return fail(`mode ${mode}: remove ${words(superfluous)}, which this mode does not use`);
    if (mode === 'none') return { mode };
    if (certificate === undefined || key === undefined) return fail(missing(mode, given));
    if (mode === 'one-way') return { mode, certificate, key };
    if (clientCa === undefined) return fail(missing(mode, given));
    if (allowed !== undefined && allowed.subjectAltNames.length + allowed.fingerprints.length === 0)
      return fail(
        'allowed: the list is empty; add a name or fingerprint, or leave it out to admit every node of clientCa',
      );
    return { mode, certificate, key, clientCa, allowed };
  });

const KEYS: Readonly<Record<TlsMode, readonly string[]>> = {
  none: [],
  'one-way': ['certificate', 'key'],
  mutual: ['certificate', 'key', 'clientCa', 'allowed'],
};

export const nodeEntry = z
  .strictObject({
    address: addressText.optional().describe('A node that the cosigners dial: tcp://, unix:// or noise://'),
    listen: listenText.optional().describe('Where a node dials the cosigners: grpc://HOST:PORT'),
    tls: tls.optional(),
    relay: relayName.optional().describe('The name of the relay at this address'),
  })
  .transform(({ address, listen, tls, relay }, context): NodeConfig => {
    const fail = (message: string): never => {
      context.addIssue({ code: 'custom', message });
      return z.NEVER;
    };
    if (address !== undefined && listen !== undefined)
      return fail('give address (this cosigner dials) or listen (the node dials), not both');
    if (address !== undefined)
      return tls === undefined
        ? { kind: 'dial', address, ...(relay && { relay }) }
        : fail('tls works only with listen, not with address');
    if (listen === undefined) return fail('a node needs address (this cosigner dials) or listen (the node dials)');
    if (tls === undefined) return fail('listen needs tls: { mode: none | one-way | mutual, … }');
    return { kind: 'listen', listen, tls };
  });

/** The name of a node in messages: the address that is dialled, by this cosigner or by the node. */
export function nodeLabel(node: NodeConfig): string {
  return node.kind === 'dial' ? node.address : node.listen;
}

function text(problemOf: (value: string) => string | undefined) {
  return z.string().superRefine((value, context) => {
    const message = problemOf(value);
    if (message !== undefined) context.addIssue({ code: 'custom', message });
  });
}

function subjectAltNameProblem(value: string): string | undefined {
  try {
    parseSubjectAltName(value);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

function fingerprintProblem(value: string): string | undefined {
  return parseFingerprint(value) === undefined
    ? 'expected the SHA-256 fingerprint of a certificate, 64 hexadecimal digits as certs show prints it'
    : undefined;
}

function missing(mode: TlsMode, given: readonly string[]): string {
  const needed = KEYS[mode].filter((name) => name !== 'allowed');
  return `mode ${mode} needs ${words(needed)}, but has ${words(given)}`;
}

function words(names: readonly string[]): string {
  return names.length === 0 ? 'nothing else' : names.join(', ');
}

/** How a node and this cosigner connect: one of them dials the other. */
export type NodeEndpoint =
  | {
      readonly kind: 'dial' /** In a form that `parseNodeAddress` accepts. */;
      readonly address: string;
      readonly isRelay?: true;
    }
  | {
      readonly kind: 'listen';
      /** `grpc://host:port` */
      readonly listen: string;
      /** Paths are absolute. */
      readonly tls: NodeServerTls;
    };

/**
 * Turns a node entry of quorumsign.yaml into the form that the cosigner uses. Paths relative to the
 * home become absolute.
 */
export function nodeEndpoint(home: string, node: NodeConfig): NodeEndpoint {
  if (node.kind === 'dial') return { kind: 'dial', address: node.address, ...(node.relay && { isRelay: true }) };
  const { listen, tls } = node;
  if (tls.mode === 'none') return { kind: 'listen', listen, tls };
  const certificateFile = resolve(home, tls.certificate);
  const keyFile = resolve(home, tls.key);
  if (tls.mode === 'one-way') return { kind: 'listen', listen, tls: { mode: tls.mode, certificateFile, keyFile } };
  const files = { mode: tls.mode, certificateFile, keyFile, clientCaFile: resolve(home, tls.clientCa) };
  return { kind: 'listen', listen, tls: tls.allowed === undefined ? files : { ...files, allowed: tls.allowed } };
}
