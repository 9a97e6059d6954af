/** What releases up to 0.4.0 have stored in another way, or left out. It is converted at each reading. */

import { z } from 'zod';

/** Version 1 of `backup.json`, which releases up to 0.4.0 write. */
export const FIRST_MANIFEST_VERSION = 1;

/** The encoded records. Version 1 may lack the field, and then knows no hold and no reset. */
export function chainsIn(manifest: unknown): unknown {
  return z.object({ chains: z.unknown().default([]) }).safeParse(manifest).data?.chains;
}

const BELOW_MARK = /^height-regression|have a floor there$/;

/** Release 0.3.0 and older wrote no code beside the reason of a refusal. A history is never rewritten. */
export function refusalCode({
  code,
  reason,
}: {
  readonly code?: string | undefined;
  readonly reason: string;
}): string | undefined {
  return code ?? (BELOW_MARK.test(reason) ? 'MARK' : undefined);
}

/**
 * Settings without effect, which stored files still have. They are accepted with any value.
 *
 * Homes of release 3d3ecd5 have it in `limits`.
 */
export const RETIRED_LIMITS: { readonly heightsPerSecond: z.ZodOptional<z.ZodUnknown> } = {
  heightsPerSecond: z.unknown().optional(),
};

export function isRetiredSetting(key: string): boolean {
  return Object.hasOwn(RETIRED_LIMITS, key);
}

/**
 * Release 0.2.0 leaves no record of a finished rotation among the shares. So every key that the cosigners
 * made together, which its transcript shows, may have had a predecessor.
 */
export function mayBeRotatedUnrecorded({ transcript }: { readonly transcript: Uint8Array | undefined }): boolean {
  return transcript !== undefined;
}
