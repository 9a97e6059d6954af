/** The epoch whose key shares a cosigner signs with. */

export interface Epoch {
  readonly number: number;
  /** 16 hexadecimal digits; empty: the first. */
  readonly name: string;
}

/** The first epoch, which `cluster create` makes. */
export const FIRST_EPOCH: Epoch = { number: 1, name: '' };
/** For a cosigner that is in no epoch yet. */
export const NO_EPOCH: Epoch = { number: 0, name: '' };

/**
 * The epoch that `recover` makes out of another one. It has the same shares and members.
 * Only new stores are of it, so nothing that is left of an old epoch counts in it.
 *
 * @param terms - what the operators must have typed on all machines alike
 */
export function recoveredEpoch(from: Epoch, terms: string, sha256: (bytes: Uint8Array) => Uint8Array): Epoch {
  const text = `quorumsign recovered epoch\n${from.number}\n${from.name}\n${terms}`;
  return { number: from.number + 1, name: sha256(new TextEncoder().encode(text)).toHex().slice(0, 16) };
}

export function isSameEpoch(a: Epoch, b: Epoch): boolean {
  return a.number === b.number && a.name === b.name;
}
