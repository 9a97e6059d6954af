/**
 * `chains[].rawBytes`: which bytes without height, round and step a chain may sign, by their
 * prefixes. The default is none. The file `raw-bytes.ts` in sign-state explains each limit.
 */

import { PREFIX_PATTERN, type RawBytesPolicy } from '@quorumsign/sign-state';
import { z } from 'zod';

const PREFIXES_MAX = 16;
const CELESTIA_PREFIX_CHARACTERS_MAX = 256;

const list = (prefix: z.ZodString) =>
  z.array(prefix).min(1, 'expected at least one prefix').max(PREFIXES_MAX).optional();
const domain = z
  .string()
  .regex(
    PREFIX_PATTERN,
    'expected a prefix of 8 to 64 letters, digits and : . _ / - that begins with a letter or digit, so that no vote begins with it',
  );
const uniqueId = z
  .string()
  .min(1, 'an empty prefix would admit every message; give the beginning of the unique ids')
  .max(CELESTIA_PREFIX_CHARACTERS_MAX);

export const rawBytesEntry = z
  .strictObject({
    celestia: list(uniqueId).describe("Prefixes of the unique ids that Celestia's SignRawBytes may have"),
    signBytes: list(domain).describe(
      'Prefixes for SignBytes of CometBFT 1.0, of 8 to 64 characters; not beside celestia',
    ),
    secondExtension: list(domain).describe(
      'Prefixes for the second extension of CometBFT 2.0, which panics without one if its chain has extensions',
    ),
  })
  .superRefine(({ celestia, signBytes }, context) => {
    if (celestia === undefined || signBytes === undefined) return;
    const message =
      'give celestia or signBytes, not both: they have the same message numbers, so a node cannot tell which was meant';
    context.addIssue({ code: 'custom', message });
  })
  .transform(
    ({ celestia, signBytes, secondExtension }): RawBytesPolicy => ({
      ...(celestia === undefined ? {} : { celestia }),
      ...(signBytes === undefined ? {} : { 'sign-bytes': signBytes }),
      ...(secondExtension === undefined ? {} : { 'second-extension': secondExtension }),
    }),
  )
  .prefault({});
