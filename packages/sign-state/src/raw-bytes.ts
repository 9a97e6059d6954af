/**
 * The rule for bytes without height, round and step. Such bytes have no mark, so this rule takes
 * its place.
 *
 * A signer gets three kinds of them: Celestia's SignRawBytes, CometBFT 1.0's SignBytes, and the
 * second ("non-replay-protected") vote extension of 2.0. Nothing orders them. So nothing can be
 * signed "twice", and two of them are no offence. They can do harm in only one way: as the sign
 * bytes of a vote, a proposal or an extension, which would then be signed without the mark. So:
 *
 * 1. Each kind is off by default. The chain's own policy on each cosigner must switch it on, with
 *    the prefixes that it allows.
 * 2. The bytes must begin with a text that no sign bytes begin with. Sign bytes begin with a length
 *    below 2^21 as a varint. Then comes a field key, which is one of 08, 0a, 11, 19, 22. An allowed
 *    prefix is at least eight characters of {@link PREFIX_PATTERN}. Its first byte is a whole
 *    varint, and its second byte is none of these keys.
 * 3. Bytes that parse as sign bytes are refused in any case, whatever prefixes a policy has.
 *
 * An empty second extension is signed if its kind is on, because sign bytes are never empty. Each
 * cosigner checks the bytes itself.
 */

import { SignStateError } from './errors.js';
import { ProtoReader, ProtoWriter } from './proto.js';
import { CHAIN_ID_BYTES_MAX, equalBytes, parseExtensionSignBytes, parseSignBytes } from './sign-bytes.js';
import { encodeUtf8 } from './utf8.js';

export const RAW_BYTES_KINDS = ['celestia', 'sign-bytes', 'second-extension'] as const;
export type RawBytesKind = (typeof RAW_BYTES_KINDS)[number];

/**
 * The kinds that a chain signs, each with its prefixes. The bytes must begin with one of them; for
 * Celestia, the unique id must.
 */
export type RawBytesPolicy = Readonly<Partial<Record<RawBytesKind, readonly string[]>>>;

/** Largest raw bytes: a 1 MiB message and its frame. */
export const RAW_BYTES_MAX = 1024 * 1024 + 1024;
/**
 * The form of a prefix in {@link RawBytesPolicy}. The code that reads a policy checks it.
 * Celestia's unique ids may have any form, because Celestia's own prefix already keeps them apart
 * from sign bytes.
 */
export const PREFIX_PATTERN = /^[A-Za-z0-9][A-Za-z0-9:._/-]{7,63}$/;
/**
 * Everything that Celestia signs outside consensus begins with this text (celestia-core,
 * `RawBytesMessageSignBytes`).
 */
const CELESTIA_PREFIX = encodeUtf8('COMET::RAW_BYTES::SIGN');

export interface CelestiaRawBytes {
  readonly chainId: string;
  readonly rawBytes: Uint8Array;
  readonly uniqueId: string;
}

/** The bytes to sign for Celestia's SignRawBytesRequest: the prefix, then the delimited request. */
export function encodeCelestiaRawBytes({ chainId, rawBytes, uniqueId }: CelestiaRawBytes): Uint8Array {
  const writer = new ProtoWriter();
  writer.string(1, chainId);
  writer.bytes(2, rawBytes);
  writer.string(3, uniqueId);
  const request = writer.delimited();
  const bytes = new Uint8Array(CELESTIA_PREFIX.length + request.length);
  bytes.set(CELESTIA_PREFIX);
  bytes.set(request, CELESTIA_PREFIX.length);
  return bytes;
}

/** @returns undefined if the bytes may be signed; otherwise why not, and what to do */
export function checkRawBytes(
  kind: RawBytesKind,
  bytes: Uint8Array,
  chain: { readonly chainId: string; readonly policy: RawBytesPolicy },
): string | undefined {
  const prefixes = chain.policy[kind];
  if (prefixes === undefined)
    return `raw bytes (${kind}) are not signed for this chain. ${advice(kind, bytes, chain.chainId)}`;
  if (bytes.length > RAW_BYTES_MAX) return `expected at most ${RAW_BYTES_MAX} raw bytes, found ${bytes.length}`;
  const reason = kind === 'celestia' ? celestiaProblem(bytes, chain.chainId, prefixes) : prefixProblem(bytes, prefixes);
  if (reason !== undefined && !(kind === 'second-extension' && bytes.length === 0)) return reason;
  return isSignBytes(bytes)
    ? 'raw bytes that are those of a vote, a proposal or an extension are never signed'
    : undefined;
}

function advice(kind: RawBytesKind, bytes: Uint8Array, chainId: string): string {
  // Celestia's request has the same number as SignBytes, and the chain id where that has the bytes.
  const isCelestia = kind === 'celestia' || (kind === 'sign-bytes' && equalBytes(bytes, encodeUtf8(chainId)));
  const entry = isCelestia
    ? 'celestia: [compactBlock, "fibre/pp:v0", celestia-fibre-tls-v1]'
    : `${kind === 'sign-bytes' ? 'signBytes' : 'secondExtension'}: ["PREFIX"]`;
  return `If its nodes need them, add to the chain in every quorumsign.yaml: rawBytes: { ${entry} }`;
}

function prefixProblem(bytes: Uint8Array, prefixes: readonly string[]): string | undefined {
  const allowed = prefixes.some((prefix) => startsWith(bytes, prefix));
  return allowed ? undefined : `expected raw bytes that begin with one of: ${prefixes.join(', ')} (chains[].rawBytes)`;
}

function celestiaProblem(bytes: Uint8Array, chainId: string, prefixes: readonly string[]): string | undefined {
  const found = parseCelestia(bytes);
  if (found === undefined) return 'expected the sign bytes of a SignRawBytesRequest';
  if (found.chainId !== chainId) return `expected raw bytes for chain ${chainId}, found another chain id`;
  if (found.rawBytes.length === 0 || found.uniqueId === '') return 'expected raw bytes and a unique id, found none';
  if (prefixes.some((prefix) => prefix !== '' && found.uniqueId.startsWith(prefix))) return undefined;
  return `expected a unique id that begins with one of: ${prefixes.join(', ')} (chains[].rawBytes)`;
}

/** Strict: accepts only what {@link encodeCelestiaRawBytes} writes. */
function parseCelestia(bytes: Uint8Array): CelestiaRawBytes | undefined {
  if (!equalBytes(bytes.subarray(0, CELESTIA_PREFIX.length), CELESTIA_PREFIX)) return undefined;
  try {
    const fields = ProtoReader.delimited(bytes.subarray(CELESTIA_PREFIX.length)).fields();
    const found = { chainId: fields.string(1), rawBytes: fields.bytes(2), uniqueId: fields.string(3) };
    const { length } = encodeUtf8(found.chainId);
    return length <= CHAIN_ID_BYTES_MAX && equalBytes(encodeCelestiaRawBytes(found), bytes) ? found : undefined;
  } catch (error) {
    if (error instanceof SignStateError) return undefined;
    throw error;
  }
}

function startsWith(bytes: Uint8Array, text: string): boolean {
  const prefix = encodeUtf8(text);
  return equalBytes(bytes.subarray(0, prefix.length), prefix);
}

function isSignBytes(bytes: Uint8Array): boolean {
  return [parseSignBytes, parseExtensionSignBytes].some((parse) => {
    try {
      parse(bytes);
      return true;
    } catch (error) {
      // Any other error does not prove that the bytes are harmless. So they are not signed.
      if (error instanceof SignStateError) return false;
      throw error;
    }
  });
}
