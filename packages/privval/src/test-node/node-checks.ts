/**
 * Checks a signer's reply like a node. A node verifies the signatures, and panics if there is one
 * extension signature too many or too few.
 */

import { verify } from 'node:crypto';
import { Problem } from '@quorumsign/base';
import { extensionSignBytes, type SignedReply, type TestVote } from './node-messages.js';
import { publicKey } from './signer-link.js';

/** `celestia`: Celestia's fork of 0.38. */
export type TestNodeFamily = '0.34' | '0.38' | '1.0' | '2.0' | 'celestia';

/**
 * Whether the family is 1.0 or its successor 2.0. In these the public key has another form, there
 * is SignBytes, and a request can say to skip extensions.
 */
export function isFamilyOf1(family: TestNodeFamily): boolean {
  return family === '1.0' || family === '2.0';
}

/** @throws Problem `SIGNATURE_INVALID` */
export function assertVerifies(key: Uint8Array, signBytes: Uint8Array, signature: Uint8Array): void {
  if (!verify(null, signBytes, publicKey('Ed25519', key), signature)) {
    throw new Problem('SIGNATURE_INVALID', 'the signature does not verify over what the node would check');
  }
}

/**
 * Checks the extension signatures of a vote, if the node's family knows extensions. 2.0 wants two.
 * The second signature is over the unchanged bytes of the second extension.
 *
 * @throws Problem `NODE_PANIC`, `SIGNATURE_INVALID`
 */
export function assertExtensions(
  vote: TestVote,
  reply: SignedReply,
  node: { family: TestNodeFamily; extensionsEnabled: boolean; chainId: string; key: Uint8Array },
): void {
  const { family, extensionsEnabled, chainId, key } = node;
  if (family === '0.34') return;
  const wanted = [{ signature: reply.extensionSignature, signBytes: extensionSignBytes(vote, chainId) }];
  if (family === '2.0') {
    wanted.push({
      signature: reply.secondExtensionSignature,
      signBytes: Buffer.from(vote.secondExtension ?? new Uint8Array(0)),
    });
  }
  const extensible = vote.type === 'precommit' && vote.blockId !== undefined;
  for (const { signature, signBytes } of wanted) {
    const present = signature.length > 0;
    if (present && !extensible) throw new Problem('NODE_PANIC', 'an extension signature that is not expected');
    if (!extensionsEnabled) continue;
    if (extensible && !present) throw new Problem('NODE_PANIC', 'no extension signature');
    if (present) assertVerifies(key, signBytes, signature);
  }
}
