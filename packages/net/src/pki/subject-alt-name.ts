/**
 * Subject alternative names (RFC 5280, section 4.2.1.6): the names that Go, OpenSSL and this signer
 * check.
 *
 * Three kinds identify a node or a signer: DNS, IP and URI. Each name has only one spelling here
 * (DNS in lower case, IP addresses canonical). So names can be compared as text. Names of other
 * kinds are shown, but otherwise ignored.
 */

import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { badArgument } from './problems.js';

export interface SubjectAltName {
  readonly kind: 'DNS' | 'IP' | 'URI';
  readonly value: string;
}

/** The most names on one certificate. More are a mistake: ours have only a few. */
export const SUBJECT_ALT_NAMES_MAX = 64;
const DNS_CHARACTERS_MAX = 253;
const URI_CHARACTERS_MAX = 512;
const LABEL = /^[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?$/;

/**
 * Parses a name that an operator wrote: `DNS:sentry-0`, `IP:10.0.1.9`, `URI:…`, or a bare host name
 * or address. A DNS name may begin with `*.`.
 *
 * @throws Problem `ARGUMENT`
 */
export function parseSubjectAltName(text: string): SubjectAltName {
  const match = /^(DNS|IP|URI):(.*)$/i.exec(text);
  const kind = match?.[1]?.toUpperCase();
  const value = match?.[2] ?? text;
  const name = kind === undefined ? (ipName(value) ?? dnsName(value)) : nameOf(kind, value);
  if (name !== undefined) return name;
  const expected = 'DNS:host.example, IP:10.0.1.9, URI:scheme://… or a bare host name or address';
  throw badArgument('subject alternative name', expected, JSON.stringify(text));
}

/** The inverse of {@link parseSubjectAltName}. Always includes the kind. */
export function formatSubjectAltName({ kind, value }: SubjectAltName): string {
  return `${kind}:${value}`;
}

/**
 * The names of these three kinds on a certificate, in their only spelling. Leaves out names that do
 * not parse.
 */
export function readSubjectAltNames(certificate: X509Certificate): SubjectAltName[] {
  return listSubjectAltNames(certificate).flatMap(
    ({ kind, value }) => nameOf(kind === 'IP Address' ? 'IP' : kind, value) ?? [],
  );
}

/** All names on a certificate, of any kind, as lines for people to read. */
export function showSubjectAltNames(certificate: X509Certificate): string[] {
  return listSubjectAltNames(certificate).map(({ kind, value }) => {
    const shown = kind === 'IP Address' ? (ipName(value)?.value ?? value) : value;
    return `${kind === 'IP Address' ? 'IP' : kind}:${shown}`;
  });
}

/** The common name of the subject. Modern verifiers ignore it. */
export function commonNameOf(certificate: X509Certificate): string | undefined {
  const line = (certificate.subject ?? '').split('\n').find((each) => each.startsWith('CN='));
  return line?.slice(3);
}

/**
 * Returns an IPv6 address in its shortest form, without brackets; undefined if the text is no IP
 * address.
 */
export function canonicalIp(text: string): string | undefined {
  const family = isIP(text);
  if (family === 4) return text;
  // A zone (fe80::1%eth0) has a meaning only on one machine, so no certificate has one.
  if (family !== 6 || text.includes('%')) return undefined;
  return new URL(`http://[${text}]`).hostname.slice(1, -1);
}

/**
 * Node writes `KIND:value, KIND:"value"`. A value with a comma, a quote or non-ASCII bytes is a
 * JSON string, with its commas escaped.
 */
function listSubjectAltNames(certificate: X509Certificate): { kind: string; value: string }[] {
  const text = certificate.subjectAltName ?? '';
  if (text === '') return [];
  return text.split(', ').map((each) => {
    const colon = each.indexOf(':');
    const value = each.slice(colon + 1);
    return { kind: each.slice(0, colon), value: value.startsWith('"') ? unquote(value) : value };
  });
}

function unquote(text: string): string {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'string' ? value : text;
  } catch {
    return text; // Shown as it is. It is not a valid name, so it matches nothing.
  }
}

function nameOf(kind: string, value: string): SubjectAltName | undefined {
  if (kind === 'DNS') return dnsName(value);
  if (kind === 'IP') return ipName(value);
  return kind === 'URI' ? uriName(value) : undefined;
}

function dnsName(text: string): SubjectAltName | undefined {
  const value = text.toLowerCase();
  const labels = (value.startsWith('*.') ? value.slice(2) : value).split('.');
  const valid = value.length <= DNS_CHARACTERS_MAX && labels.every((label) => LABEL.test(label)) && isIP(value) === 0;
  return valid ? { kind: 'DNS', value } : undefined;
}

function ipName(text: string): SubjectAltName | undefined {
  const value = canonicalIp(text);
  return value === undefined ? undefined : { kind: 'IP', value };
}

function uriName(value: string): SubjectAltName | undefined {
  const valid =
    value.length <= URI_CHARACTERS_MAX && /^[a-z][a-z0-9+.-]*:[\x21-\x7e]+$/i.test(value) && URL.canParse(value);
  return valid ? { kind: 'URI', value } : undefined;
}
