/** The signatures that pass from one epoch to the next. */

import { equalBytes } from '@quorumsign/sign-state';
import type { Result } from '../../gen/cosigner/cosigner.js';
import { bytesKey } from '../../signing/bytes.js';

/**
 * Most closings have the same ones, and all votes wait while the next epoch parses them. None is
 * verified yet, so only an exact copy is left out.
 */
export function distinctResults(results: readonly Result[]): Result[] {
  const bySignature = new Map<string, Result>();
  return results.filter((result) => {
    const key = bytesKey(result.signature);
    const before = bySignature.get(key);
    bySignature.set(key, result);
    return before === undefined || !isSame(before, result);
  });
}

function isSame(a: Result, b: Result): boolean {
  return (
    a.life === b.life &&
    equalBytes(a.signBytes, b.signBytes) &&
    equalBytes(a.extensionHash, b.extensionHash) &&
    equalBytes(a.extensionSignature, b.extensionSignature)
  );
}
