/**
 * The public part of one shard of a Horcrux key, as a file. It has no secret. The holder of the
 * share proves that it has it, and that everything else in the file is its own word.
 */

import { assertKnownVersion, FORMATS } from '@quorumsign/base';
import type { ForeignShares, Frost, SigningShare } from '@quorumsign/frost';
import { base64Bytes } from './base64.js';
import { KeystoreError } from './errors.js';
import { type FileForm, formOf, versionOf, wrongForm } from './foreign-files.js';
import { fields, parseJson, shortText, wholeNumber } from './json.js';
import { CHECK_THE_PATH, readSavedFile } from './private-file.js';

const VERSION = FORMATS.publicShard.version;
const LABEL = 'quorumsign public shard 1';
const MAKE_IT = 'make it with quorumsign keys import --from horcrux … --public --out FILE';

const schema = fields({
  version: wholeNumber(VERSION, VERSION),
  chainId: shortText(1, 50),
  identifier: wholeNumber(1, 255),
  threshold: wholeNumber(1, 255),
  cosigners: wholeNumber(1, 255),
  groupKey: base64Bytes(32),
  point: base64Bytes(32),
  proof: base64Bytes(64),
});

const REMEDIES: Partial<Record<FileForm, string>> = {
  horcruxShard: `it is SECRET and belongs on no other machine; ${MAKE_IT}`,
};

export interface PublicShard {
  readonly chainId: string;
  readonly identifier: number;
  readonly threshold: number;
  /** How many cosigners there are. */
  readonly cosigners: number;
  /** The validator's public key, 32 bytes. */
  readonly groupKey: Uint8Array;
  /** The point of the share, 32 bytes. */
  readonly point: Uint8Array;
}

/** @returns the content of the file */
export function renderPublicShard(
  about: Omit<PublicShard, 'identifier' | 'point'>,
  share: SigningShare,
  frost: Pick<Frost, 'attest'> & Pick<ForeignShares, 'pointOf'>,
): string {
  const shard = { ...about, identifier: share.identifier, point: frost.pointOf(share) };
  const proof = frost.attest(share, statementOf(shard));
  const { chainId, identifier, threshold, cosigners, groupKey, point } = shard;
  const numbers = { version: VERSION, chainId, identifier, threshold, cosigners };
  const bytes = { groupKey: base64(groupKey), point: base64(point), proof: base64(proof) };
  return `${JSON.stringify({ ...numbers, ...bytes }, undefined, 2)}\n`;
}

/** Reads such a file, and checks its proof. @throws KeystoreError */
export async function readPublicShard(file: string, frost: Pick<Frost, 'verifyAttestation'>): Promise<PublicShard> {
  const content = await readSavedFile(file, false, CHECK_THE_PATH);
  const found = formOf(content);
  // A newer file may have other fields, and then has no form that is known here.
  if (found === undefined || found === 'publicShard') assertKnownVersion('publicShard', versionOf(content), file);
  if (found !== 'publicShard') {
    if (found !== undefined)
      throw wrongForm(file, { expected: 'publicShard', found, remedy: REMEDIES[found] ?? MAKE_IT });
    const problem = `this is not the public part of a Horcrux shard, or it is cut short; ${MAKE_IT}`;
    throw new KeystoreError({ code: 'KEY_FILE_MALFORMED', file, problem });
  }
  const { version: _, proof, ...shard } = parseJson(file, content, schema);
  if (frost.verifyAttestation(shard.point, statementOf(shard), proof)) return shard;
  const problem = `this file was changed or damaged; copy it again, or ${MAKE_IT}`;
  throw new KeystoreError({ code: 'KEY_FILE_MISMATCH', file, problem });
}

/** Begins with a text, so it is never one of the digests that cosigners attest. */
function statementOf({ chainId, identifier, threshold, cosigners, groupKey, point }: PublicShard): Uint8Array {
  const parts = [LABEL, chainId, identifier, threshold, cosigners, base64(groupKey), base64(point)];
  return new TextEncoder().encode(JSON.stringify(parts));
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
