/** Problems that several parts of this package find. Each ends one connection. */

import { Problem } from '@quorumsign/base';

export function connectionClosed(how: string, options?: ErrorOptions): Problem {
  return new Problem('CONNECTION_CLOSED', `the node's end of the connection closed (${how})`, options);
}

export function malformedHandshake(expected: string, options?: ErrorOptions): Problem {
  return new Problem('HANDSHAKE_MALFORMED', `expected ${expected}`, options);
}

export function forgedFrame(options?: ErrorOptions): Problem {
  return new Problem('FRAME_TAG_INVALID', 'a sealed frame does not authenticate', options);
}

export function tooLarge(foundBytes: number, limitBytes: number): Problem {
  return new Problem('MESSAGE_TOO_LARGE', `the request has ${foundBytes} bytes, and the limit is ${limitBytes}`);
}

export function malformedMessage(offset: number, problem: string, options?: ErrorOptions): Problem {
  return new Problem('MESSAGE_MALFORMED', `not a privval message: ${problem} at byte ${offset}`, options);
}

/** A bug of this signer. */
export function brokenContract(how: string, options?: ErrorOptions): Problem {
  return new Problem('BACKEND_OUTCOME_INVALID', `the signing backend broke its contract: ${how}`, options);
}
