/** What the answer of a command says of a validator that its chain does not ask for votes. */

import type { ConsoleChain } from '../status/status.js';
import { timeInWords } from '../status/time-words.js';

/** @returns a sentence; undefined if votes are due, or if that is not known */
export function whyNoVotesAreDue(validator: ConsoleChain['validator']): string | undefined {
  switch (validator?.state) {
    case 'tombstoned':
      return 'The validator is tombstoned for a double signature, and can never vote again';
    case 'jailed':
      return `The validator is jailed${validator.jailedUntil === null ? '' : `, and can be unjailed from ${timeInWords(validator.jailedUntil)}`}`;
    case 'inactive':
      return 'The validator has too little stake for the active set';
    case 'unregistered':
      return 'No validator of the chain has this key';
    default:
      return undefined;
  }
}
