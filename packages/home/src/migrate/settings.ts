/** Settings without effect, which stored files still have. They are accepted with any value. */

import { z } from 'zod';

/** Homes of release 3d3ecd5 have it in `limits`. */
export const RETIRED_LIMITS: { readonly heightsPerSecond: z.ZodOptional<z.ZodUnknown> } = {
  heightsPerSecond: z.unknown().optional(),
};

export function isRetiredSetting(key: string): boolean {
  return Object.hasOwn(RETIRED_LIMITS, key);
}
