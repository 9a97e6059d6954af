/**
 * Files that have the key and the state of a validator in one: what `cometbft gen-validator`
 * prints, and `priv_validator.json` of Tendermint 0.27 and older (`privval/file_deprecated.go`,
 * `OldFilePV`).
 */

import { z } from 'zod';
import type { FileForm } from './foreign-files.js';

/** The fields of the state begin with this in the old file. */
const OLD_STATE = 'last_';

const anyFields = z.record(z.string(), z.unknown());

/**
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
