/**
 * Reads where a key's former signer stopped: the state file of CometBFT (`privval/file.go`,
 * `FilePVLastSignState`), of tmkms or of Horcrux 3.
 *
 * Only sign bytes prove which message was the last one. Programs count steps differently: a
 * precommit is step 3 in CometBFT and step 2 in tmkms. So a step without sign bytes is not trusted,
 * and the whole height counts as signed.
 *
 * tmkms and Horcrux do not sync their files. A crash of the machine may have undone the last write.
 * So their height is raised by one.
 *
 * Heights are strings. Files of v0.33 and older write the round as a string too.
 */

import { messageOf, type Problem } from '@quorumsign/base';
import { compareHrs, type Hrs, type ParsedSignBytes, parseSignBytes } from '@quorumsign/sign-state';
import { z } from 'zod';
import { HEIGHT_MAX } from '../config/ranges.js';
import { base64Bytes, checkFields, fields, parseJson, readJson, wholeNumber } from '../files/json.js';
import { CHECK_THE_PATH, readSavedFile } from '../files/private-file.js';
import { malformed, mismatch } from '../files/problems.js';
import { formOf, takeApart, wrongForm } from './file-forms.js';

const INT32_MAX = 2 ** 31 - 1;
const STEPS = [undefined, 'proposal', 'prevote', 'precommit'] as const;

/** Every command that takes a state file also accepts a height. */
const GIVE_A_HEIGHT = 'give a height above the latest height of every node instead (--floor)';

const DECIMAL = 'expected a decimal string';
const decimal = z.string(DECIMAL).regex(/^(0|[1-9][0-9]{0,18})$/, DECIMAL);
const round = z.union([wholeNumber(0), decimal], 'expected a whole number from 0, or a decimal string');
const HEXADECIMAL = 'expected hexadecimal digits';

const cometbftSchema = fields({
  height: decimal,
  round,
  step: wholeNumber(0, 3),
  signature: base64Bytes(64).optional(),
  signbytes: z
    .string(HEXADECIMAL)
    .regex(/^([0-9A-Fa-f]{2})+$/, HEXADECIMAL)
    .optional(),
});

/**
 * `block_id` is null for a nil vote. Its content is not needed, because the whole height counts as
 * signed.
 */
const tmkmsSchema = fields({ height: decimal, round, step: wholeNumber(0, 2), block_id: z.unknown() });

/** Horcrux counts steps as CometBFT does. It writes an empty text or null for what it lacks. */
const horcruxSchema = z.looseObject({});

export interface ValidatorState {
  readonly writtenBy: 'CometBFT' | 'tmkms' | 'Horcrux';
  /** The height in the file; 0 if nothing was signed. */
  readonly height: bigint;
  /** Nothing at or below this height may be signed, except messages above `last`. 0: no floor. */
  readonly floor: bigint;
  /**
   * The last message that was signed. Undefined if it is not known; then all of `floor` counts as
   * signed.
   */
  readonly last: ParsedSignBytes | undefined;
  /** The file's message and its signature of 64 bytes. The caller verifies it. */
  readonly proof?: { readonly message: ParsedSignBytes; readonly signature: Uint8Array } | undefined;
  /**
   * Without `last`: where the file says that the signer stopped. It is true only after a clean stop.
   * Undefined if the file names no signed step.
   */
  readonly exact?: Hrs | undefined;
}

/** Reads `priv_validator_state.json`, or the state file of tmkms or Horcrux. @throws Problem `key` */
export async function importValidatorState(file: string): Promise<ValidatorState> {
  const content = await readSavedFile(file, false, `${CHECK_THE_PATH}, or ${GIVE_A_HEIGHT}`);
  const found = formOf(content);
  if (found === 'tmkmsState') return fromTmkms(file, content);
  const value = readJson(file, content);
  if (found === 'horcruxState') return fromHorcrux(file, value);
  if (found === 'oldKey') return checkState(file, takeApart(found, value).state);
  if (found !== undefined && found !== 'state')
    throw wrongForm(file, { expected: 'state', found, remedy: GIVE_A_HEIGHT });
  return checkState(file, value);
}

/** Checks a state of CometBFT. @throws Problem `KEY_FILE_MALFORMED`, `KEY_FILE_MISMATCH` */
function checkState(file: string, value: unknown): ValidatorState {
  const read = checkFields(file, value, cometbftSchema);
  const height = checkedHeight(file, read);
  if ((read.signature === undefined) !== (read.signbytes === undefined))
    throw malformed(file, 'this file has only one of signature and signbytes, which are always written together');
  const last = read.signbytes === undefined ? undefined : parseLast(file, read.signbytes);
  const step = STEPS[read.step];
  if (
    last !== undefined &&
    (step === undefined || compareHrs(last, { height, round: Number(read.round), step }) !== 0)
  ) {
    throw mismatch(file, 'its sign bytes are of another height, round or step than the file says');
  }
  const proof = last && read.signature && { message: last, signature: read.signature };
  const exact = last === undefined ? exactAt(height, read.round, step) : undefined;
  return { writtenBy: 'CometBFT', height, floor: height, last, proof, exact };
}

function fromTmkms(file: string, content: Uint8Array): ValidatorState {
  const read = parseJson(file, content, tmkmsSchema);
  const height = checkedHeight(file, read);
  const exact = exactAt(height, read.round, STEPS[read.step + 1]);
  return { writtenBy: 'tmkms', height, floor: unsyncedFloor(file, height), last: undefined, exact };
}

function fromHorcrux(file: string, value: unknown): ValidatorState {
  // Only the name tells the two files apart. This one lacks what other shards signed without it.
  if (file.endsWith('share_sign_state.json')) {
    const problem = `this is the state of one Horcrux shard; give CHAIN_priv_validator_state.json, or ${GIVE_A_HEIGHT}`;
    throw malformed(file, problem);
  }
  const read = checkFields(file, value, horcruxSchema);
  const signed = read.signature && read.signbytes ? { signature: read.signature, signbytes: read.signbytes } : {};
  const state = checkState(file, { height: read.height, round: read.round, step: read.step, ...signed });
  const { height, last, proof } = state;
  const exact = last === undefined ? state.exact : exactAt(height, last.round, last.step);
  return { writtenBy: 'Horcrux', height, floor: unsyncedFloor(file, height), last: undefined, proof, exact };
}

function exactAt(height: bigint, round: string | number, step: Hrs['step'] | undefined): Hrs | undefined {
  return height === 0n || step === undefined ? undefined : { height, round: Number(round), step };
}

function unsyncedFloor(file: string, height: bigint): bigint {
  if (height === HEIGHT_MAX) throw outOfRange(file);
  return height === 0n ? 0n : height + 1n;
}

function checkedHeight(file: string, read: { readonly height: string; readonly round: string | number }): bigint {
  const height = BigInt(read.height);
  if (height > HEIGHT_MAX || Number(read.round) > INT32_MAX) throw outOfRange(file);
  return height;
}

function outOfRange(file: string): Problem {
  return malformed(file, 'expected an int64 height and an int32 round');
}

function parseLast(file: string, signbytes: string): ParsedSignBytes {
  try {
    return parseSignBytes(Uint8Array.from(Buffer.from(signbytes, 'hex')));
  } catch (cause) {
    throw malformed(file, `sign bytes: ${messageOf(cause)}`, cause);
  }
}
