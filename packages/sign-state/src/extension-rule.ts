/** The rule for vote extensions, which have no step and no mark of their own. */

import { SignStateError } from './errors.js';
import { type ParsedSignBytes, parseExtensionSignBytes } from './sign-bytes.js';

/**
 * An extension is signed only together with its own non-nil precommit. Both must have the same
 * chain, height and round.
 *
 * @throws SignStateError; `EXTENSION_FOREIGN` for an extension of another vote
 */
export function assertExtensionOf(message: ParsedSignBytes, extensionSignBytes: Uint8Array): void {
  if (message.step !== 'precommit' || message.blockId === undefined)
    throw foreign('an extension of no non-nil precommit: it is signed only beside the one it belongs to');
  const { height, round, chainId } = parseExtensionSignBytes(extensionSignBytes);
  if (height !== message.height || round !== message.round || chainId !== message.chainId)
    throw foreign('an extension of another vote: it is signed only beside the precommit it belongs to');
}

function foreign(problem: string): SignStateError {
  return new SignStateError('EXTENSION_FOREIGN', problem);
}
