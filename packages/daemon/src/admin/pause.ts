/** `POST /pause`: holds a chain in the whole cluster, so that another signer can take it over. */

import { Problem, refused } from '@quorumsign/base';
import type { Order, OrderDone } from '@quorumsign/core';
import { encodeMarkRecord } from '@quorumsign/sign-state';
import { z } from 'zod';
import type { Cosigner } from '../cosigner/cosigner-interface.js';

const bodySchema = z.strictObject({ chainId: z.string() });

/** `mark`: the record of the highest one. `missing`: members that have not stored the pause. */
export const pausedSchema = z.object({ mark: z.base64().nullable(), missing: z.array(z.string()) });

/** @throws Problem `REFUSED` */
export async function pause(body: unknown, deps: OrderDeps): Promise<z.output<typeof pausedSchema>> {
  const { mark, missing } = await carryOut({ kind: 'pause', ...bodySchema.parse(body) }, deps);
  return { mark: mark ? Buffer.from(encodeMarkRecord(mark)).toString('base64') : null, missing: [...missing] };
}

export interface OrderDeps {
  readonly cosigner: Pick<Cosigner, 'status' | 'order'>;
}

/** Gives the cosigner an order about the hold of a chain. @throws Problem `REFUSED`, with the refusal's code as its reason */
export async function carryOut(order: Order, { cosigner }: OrderDeps): Promise<OrderDone> {
  const known = cosigner.status().chains.map(({ chainId }) => chainId);
  if (!known.includes(order.chainId))
    throw refused(`${order.chainId} is no chain of quorumsign.yaml (${known.join(', ')}), or has no key share here`);
  const outcome = await cosigner.order(order);
  if (outcome.kind === 'done') return outcome;
  const { code, text } = outcome;
  throw new Problem('REFUSED', `${code}: ${text}${code === 'UNCONFIRMED' ? '' : '. Nothing was changed'}`, {
    reason: code,
  });
}
