/** Gives the cosigner an operator's order about a chain, and turns a refusal into the admin socket's error. */

import type { Order, OrderDone } from '@quorumsign/core';
import type { Cosigner } from '../cosigner/cosigner-interface.js';

export interface OrderDeps {
  readonly cosigner: Pick<Cosigner, 'status' | 'order'>;
}

/** @throws Error with the refusal's `code` */
export async function carryOut(order: Order, { cosigner }: OrderDeps): Promise<OrderDone> {
  const known = cosigner.status().chains.map(({ chainId }) => chainId);
  if (!known.includes(order.chainId) || cosigner.order === undefined)
    throw new Error(`${order.chainId} is no chain of quorumsign.yaml (${known.join(', ')}), or has no key share here`);
  const outcome = await cosigner.order(order);
  if (outcome.kind === 'done') return outcome;
  const { code, text } = outcome;
  throw Object.assign(new Error(`${code}: ${text}${code === 'UNCONFIRMED' ? '' : '. Nothing was changed'}`), { code });
}
