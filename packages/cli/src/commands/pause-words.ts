/** Where another signer has to begin after a pause. */

import { handOverStates } from '@quorumsign/home';
import { formatHrs, type MarkRecord } from '@quorumsign/sign-state';

export function handOverLines(mark: MarkRecord | undefined): string[] {
  return mark === undefined
    ? [
        'The cluster has signed nothing, so another signer keeps its own state.',
        'A node that has started without its key file has emptied that state: put your copy back.',
      ]
    : [
        `The cluster has signed nothing above ${formatHrs(mark)}.`,
        'Before another signer starts, give it this state, unless its own is higher:',
        ...stateLines(mark),
      ];
}

export function stateLines(mark: MarkRecord): string[] {
  const { cometbft, tmkms } = handOverStates(mark);
  return [`  priv_validator_state.json  ${cometbft}`, `  tmkms                      ${tmkms}`];
}
