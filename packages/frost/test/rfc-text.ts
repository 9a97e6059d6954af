/** Reads the vector of FROST(Ed25519, SHA-512) from the text of RFC 9591, Appendix E.1. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasCollection, readPublished } from '../../../test/support/vectors.js';
import { frostVectors, type Signing } from './vectors.js';

const ADVICE = 'See "Test vectors" in CONTRIBUTING.md.';

/** The collection has the same vector. @throws if the directory has neither */
export function readRfcVector(directory: string): Signing {
  const path = join(directory, 'rfc9591.txt');
  if (existsSync(path)) return parseRfcVector(readFileSync(path, 'utf8'));
  if (!hasCollection(directory)) throw new Error(`There is no ${path}. ${ADVICE}`);
  return readPublished<{ rfc: Signing }>(directory, { file: frostVectors.file, groups: { rfc: 'rfc9591' } }).rfc;
}

/** @throws if a value is missing */
export function parseRfcVector(text: string): Signing {
  // The table of contents has these headings too, but indented.
  const [appendix = ''] = /^E\.1\. .*?^E\.2\. /ms.exec(text) ?? [];
  // A long value goes on in lines that have nothing but its digits.
  const entries = appendix.replace(/\s*\n *([0-9a-f]+) *$/gm, '$1').matchAll(/^ *(\w.*): *([0-9a-f,]+) *$/gm);
  const values = new Map([...entries].map(([, name, digits]) => [name, digits]));
  const value = (name: string): string => {
    const found = values.get(name);
    if (found === undefined) throw new Error(`rfc9591.txt has no "${name}" in Appendix E.1. ${ADVICE}`);
    return found;
  };
  const threshold = Number(value('MIN_PARTICIPANTS'));
  const signers = value('participant_list').split(',').map(Number);
  return {
    source: 'RFC 9591, Appendix E.1',
    config: { MIN_PARTICIPANTS: threshold },
    participant_list: signers,
    group_secret_key: value('group_secret_key'),
    group_public_key: value('group_public_key'),
    message: value('message'),
    share_polynomial_coefficients: upTo(threshold - 1).map((at) => value(`share_polynomial_coefficients[${at}]`)),
    participant_shares: byId(upTo(Number(value('MAX_PARTICIPANTS'))), (id) => value(`P${id} participant_share`)),
    round_one: byId(signers, (id) => ({
      hiding_nonce_randomness: value(`P${id} hiding_nonce_randomness`),
      binding_nonce_randomness: value(`P${id} binding_nonce_randomness`),
      hiding_nonce_commitment: value(`P${id} hiding_nonce_commitment`),
      binding_nonce_commitment: value(`P${id} binding_nonce_commitment`),
    })),
    round_two: byId(signers, (id) => ({ sig_share: value(`P${id} sig_share`) })),
    sig: value('sig'),
  };
}

function upTo(last: number): number[] {
  return Array.from({ length: last }, (_, at) => at + 1);
}

function byId<T>(identifiers: readonly number[], read: (identifier: number) => T): Record<string, T> {
  return Object.fromEntries(identifiers.map((identifier) => [identifier, read(identifier)]));
}
