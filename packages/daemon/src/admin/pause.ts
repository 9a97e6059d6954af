/** `POST /pause`: holds a chain in the whole cluster, so that another signer can take it over. */

import { encodeMarkRecord } from '@quorumsign/sign-state';
import { z } from 'zod';
import { carryOut, type OrderDeps } from './carry-out.js';

const bodySchema = z.strictObject({ chainId: z.string() });

/** `mark`: the record of the highest one. `missing`: members that have not stored the pause. */
export const pausedSchema = z.object({ mark: z.base64().nullable(), missing: z.array(z.string()) });

/** @throws Error with the reason */
export async function pause(body: unknown, deps: OrderDeps): Promise<z.output<typeof pausedSchema>> {
  const { mark, missing } = await carryOut({ kind: 'pause', ...bodySchema.parse(body) }, deps);
  return { mark: mark ? Buffer.from(encodeMarkRecord(mark)).toString('base64') : null, missing: [...missing] };
}
