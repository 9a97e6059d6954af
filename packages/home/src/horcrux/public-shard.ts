/**
 * The public part of one shard of a Horcrux key, as a file. It has no secret. The holder of the
 * share proves that it has it, and that everything else in the file is its own word.
 */

import { assertKnownVersion, FORMATS, versionKey } from '@quorumsign/base';
import type { ForeignShares, Frost, SigningShare } from '@quorumsign/frost';
import { base64, base64Bytes, fields, jsonIn, parseJson, renderJson, shortText, wholeNumber } from '../files/json.js';
import { CHECK_THE_PATH, readSavedFile } from '../files/private-file.js';
import { malformed, mismatch } from '../files/problems.js';
import { type FileForm, formOf, wrongForm } from '../other-signers/file-forms.js';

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
  return renderJson({ ...numbers, ...bytes });
}

/** Reads such a file, and checks its proof. @throws Problem `key` */
export async function readPublicShard(file: string, frost: Pick<Frost, 'verifyAttestation'>): Promise<PublicShard> {
  const content = await readSavedFile(file, false, CHECK_THE_PATH);
  const found = formOf(content);
  // A newer file may have other fields, and then has no form that is known here.
  if (found === undefined || found === 'publicShard')
    assertKnownVersion('publicShard', versionKey(jsonIn(String(content))), file);
  if (found !== 'publicShard') {
    if (found !== undefined)
      throw wrongForm(file, { expected: 'publicShard', found, remedy: REMEDIES[found] ?? MAKE_IT });
    throw malformed(file, `this is not the public part of a Horcrux shard, or it is cut short; ${MAKE_IT}`);
  }
  const { version: _, proof, ...shard } = parseJson(file, content, schema);
  if (frost.verifyAttestation(shard.point, statementOf(shard), proof)) return shard;
  throw mismatch(file, `this file was changed or damaged; copy it again, or ${MAKE_IT}`);
}

/** Begins with a text, so it is never one of the digests that cosigners attest. */
function statementOf({ chainId, identifier, threshold, cosigners, groupKey, point }: PublicShard): Uint8Array {
  const parts = [LABEL, chainId, identifier, threshold, cosigners, base64(groupKey), base64(point)];
  return new TextEncoder().encode(JSON.stringify(parts));
}
