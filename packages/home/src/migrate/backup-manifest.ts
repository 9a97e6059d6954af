/** Version 1 of `backup.json`, which releases up to 0.4.0 write. It is converted at each reading. */

import { z } from 'zod';

export const FIRST_MANIFEST_VERSION = 1;

/** The encoded standings. Version 1 may lack the field, and then knows no hold and no reset. */
export function chainsIn(manifest: unknown): unknown {
  return z.object({ chains: z.unknown().default([]) }).safeParse(manifest).data?.chains;
}
