/**
 * Finds the chain of a certificate among the other given files. This is for `certs show`, which has
 * no list of trusted authorities.
 */

import type { X509Certificate } from 'node:crypto';
import { isIssuedBy, isSelfSigned } from '@quorumsign/net/pki';

export interface ShownChain {
  /** File and place of each certificate, from this one to the last one found. */
  readonly path: readonly string[];
  /** Whether the chain ends in a self-signed authority. */
  readonly complete: boolean;
  /** The name of the issuer that is not among the files; undefined if the chain is complete. */
  readonly missing: string | undefined;
}

interface Placed {
  readonly file: string;
  readonly place: number;
  readonly certificate: X509Certificate;
}

/** A real chain has only a few certificates. A longer one would be a circle. */
const STEPS_MAX = 8;

export function chainOf(certificate: X509Certificate, all: readonly Placed[]): ShownChain {
  const labels: string[] = [];
  let current: X509Certificate | undefined = certificate;
  let last = certificate;
  for (let step = 0; current !== undefined && step < STEPS_MAX; step++) {
    last = current;
    labels.push(labelOf(last, all));
    if (isSelfSigned(last)) return { path: labels, complete: true, missing: undefined };
    const child = last;
    current = all.find((each) => each.certificate.ca && isIssuedBy(child, each.certificate))?.certificate;
  }
  return { path: labels, complete: false, missing: last.issuer.replaceAll('\n', ', ') };
}

function labelOf(certificate: X509Certificate, all: readonly Placed[]): string {
  const found = all.find((each) => each.certificate.raw.equals(certificate.raw));
  if (found === undefined) return certificate.subject.replaceAll('\n', ', ');
  const several = all.filter(({ file }) => file === found.file).length > 1;
  return several ? `${found.file}#${found.place}` : found.file;
}
