/**
 * Recognizes a file by its content when another file was expected.
 *
 * Operators who migrate have the files of several programs. A list of missing fields would tempt
 * them to edit a file until it is accepted. So the error says what the file is. It repeats nothing
 * of the content, which may be a key.
 */

import type { Problem } from '@quorumsign/base';
import { z } from 'zod';
import { jsonIn } from '../files/json.js';
import { malformed } from '../files/problems.js';

/** The forms that a file can have, as error messages name them. */
const NAMES = {
  key: "a validator's key (priv_validator_key.json)",
  state: "a validator's state (priv_validator_state.json)",
  generatedKey: "a validator's new key (cometbft gen-validator)",
  oldKey: "a validator's key and state in one file (priv_validator.json of Tendermint 0.27 and older)",
  tmkmsKey: 'a key of tmkms (softsign, base64)',
  tmkmsState: 'the state of tmkms',
  horcruxShard: 'one shard of a Horcrux key',
  horcruxState: 'the state of Horcrux',
  horcruxPeerKey:
    'a key by which Horcrux cosigners talk to each other (ecies_keys.json or rsa_keys.json), which signs no blocks',
  horcrux2Key: 'a key file of Horcrux 2',
  publicShard: 'the public part of a Horcrux shard (keys import --public)',
  nodeKey: 'the key by which nodes know each other (node_key.json), which signs no blocks',
} as const;

export type FileForm = keyof typeof NAMES;

/** The first match counts, because later forms have only some of the fields of earlier ones. */
const FIELDS: readonly (readonly [FileForm, readonly string[]])[] = [
  ['horcruxShard', ['privateShard']],
  ['horcruxPeerKey', ['eciesKey']],
  ['horcruxPeerKey', ['rsaKey']],
  ['horcrux2Key', ['secret_share']],
  ['publicShard', ['identifier', 'point', 'proof']],
  ['generatedKey', ['Key', 'LastSignState']],
  ['oldKey', ['priv_key', 'last_height']],
  ['horcruxState', ['height', 'nonce_public']],
  ['tmkmsState', ['height', 'block_id']],
  ['state', ['height', 'round', 'step']],
  ['key', ['address', 'priv_key']],
  ['key', ['pub_key', 'priv_key']],
  ['nodeKey', ['priv_key']],
];

const TMKMS_KEY_BYTES = [32, 64, 96];
const anyFields = z.record(z.string(), z.unknown());

/** @returns undefined if the file has none of these forms */
export function formOf(content: Buffer): FileForm | undefined {
  const text = content.toString('latin1').trim();
  if (isTmkmsKey(text)) return 'tmkmsKey';
  const value = anyFields.safeParse(jsonIn(text)).data;
  if (value === undefined) return undefined;
  return FIELDS.find(([, names]) => names.every((name) => Object.hasOwn(value, name)))?.[0];
}

/** The error for a valid file of another form than expected. */
export function wrongForm(
  file: string,
  { expected, found, remedy }: { readonly expected: FileForm; readonly found: FileForm; readonly remedy: string },
): Problem {
  return malformed(file, `this is not ${NAMES[expected]}, but ${NAMES[found]}; ${remedy}`);
}

/**
 * A key of tmkms (softsign). By its length it is a seed (32 bytes), an expanded key (64), or a key
 * that was exported from a YubiHSM (96).
 *
 * @returns undefined if it is none
 */
export function tmkmsKeyIn(text: string): Buffer | undefined {
  const bytes = Buffer.from(text, 'base64');
  if (TMKMS_KEY_BYTES.includes(bytes.length) && bytes.toString('base64') === text) return bytes;
  bytes.fill(0);
  return undefined;
}

function isTmkmsKey(text: string): boolean {
  const key = tmkmsKeyIn(text);
  key?.fill(0);
  return key !== undefined;
}

/** The fields of the state begin with this in the old file. */
const OLD_STATE = 'last_';

/**
 * Files that have the key and the state of a validator in one: what `cometbft gen-validator`
 * prints, and `priv_validator.json` of Tendermint 0.27 and older (`privval/file_deprecated.go`,
 * `OldFilePV`).
 *
 * Takes such a file apart, into what `priv_validator_key.json` and `priv_validator_state.json` have
 * today.
 *
 * @param value - the content, of the form that `formOf` has found
 * @returns `state` is undefined for other forms
 */
export function takeApart(form: FileForm | undefined, value: unknown): { key: unknown; state: unknown } {
  if (form !== 'generatedKey' && form !== 'oldKey') return { key: value, state: undefined };
  const fields = anyFields.parse(value);
  if (form === 'generatedKey') return { key: fields.Key, state: fields.LastSignState };
  const { last_height: height, last_round: round, last_step: step } = fields;
  const ofKey = Object.entries(fields).filter(([name]) => !name.startsWith(OLD_STATE));
  // Those releases signed bytes of another form. Without them, the whole height counts as signed.
  return { key: Object.fromEntries(ofKey), state: { height, round, step } };
}
