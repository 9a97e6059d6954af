/** The errors about one file, and those that a caller may pass over. No text may repeat the content of a key file. */

import { isMissing, isProblem, Problem } from '@quorumsign/base';

/** For a file that holds no key. */
export function badFile(place: string, text: string, cause?: unknown): Problem {
  return new Problem('FILE', text, { place, cause });
}

/** For a key file that does not have its form. */
export function malformed(place: string, text: string, cause?: unknown): Problem {
  return new Problem('KEY_FILE_MALFORMED', text, { place, cause });
}

/** For a key file that contradicts itself, another file, or the configuration. */
export function mismatch(place: string, text: string, cause?: unknown): Problem {
  return new Problem('KEY_FILE_MISMATCH', text, { place, cause });
}

/** For a `catch` where a key file that is missing, damaged or locked counts as none. */
export function noKeyFile(error: unknown): undefined {
  if (isProblem(error, 'key')) return undefined;
  throw error;
}

/** For `catch`: a file or folder that does not exist is no error. */
export function orMissing(error: unknown): undefined {
  if (isMissing(error)) return undefined;
  throw error;
}
