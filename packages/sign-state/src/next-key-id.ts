/**
 * The id under which a chain's next consensus key is kept, beside the key that it replaces.
 * Refreshes, changes of the members, backups and key generation take it for one more chain. It has
 * no mark, and nothing is signed under it. The configuration refuses a chain id of this form.
 */

const NEXT = '@next-key';

/** The longest id of a key is this much longer than the longest chain id. */
export const NEXT_KEY_ID_EXTRA_BYTES: number = NEXT.length;

export function nextKeyId(chainId: string): string {
  return `${chainId}${NEXT}`;
}

export function isNextKeyId(keyId: string): boolean {
  return keyId.endsWith(NEXT);
}

/** The chain that a key signs for. */
export function chainOfKeyId(keyId: string): string {
  return isNextKeyId(keyId) ? keyId.slice(0, -NEXT.length) : keyId;
}
