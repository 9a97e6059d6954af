// Bugs that only a careless operator meets.

import { bug } from './bug.mjs';

const HOLDS = 'packages/core/src/signing/holds';

const patch = (name, from, to) => ({ file: `${HOLDS}/${name}.ts`, from, to });
const careless = (text, ...patches) => bug(`careless: ${text}`, patches, { careless: 1 });

export const CARELESS_BUGS = [
  careless(
    'old blocks count as quiet',
    patch('quiet-blocks', 'nowMs - tip.timeMs <= freshMs', 'true'),
    patch('quiet-blocks', ' && timeMs > after.timeMs', ''),
  ),
  careless(
    "a state's signature is not checked",
    patch('gate', 'proof.signature) === false', 'proof.signature) === null'),
  ),
  careless('a floor below a known signature is taken', patch('gate', 'tooLow(claim, evidence) ??', '')),
  careless(
    'a second resume is ignored',
    patch('gate', 'claim.replaces === undefined ? claim.floor :', 'claim.replaces === undefined ? undefined :'),
  ),
  careless(
    'a mistyped floor stays for good',
    patch('record-keeper', 'floor !== undefined && correctedFloors.includes(height)', 'false'),
  ),
  careless(
    'a mark voids standBy',
    patch('entries', 'if (entry.standBy && ', 'if (entry.standBy && !facts.hasSigned && '),
  ),
  careless(
    'standBy ends with its line',
    patch(
      'entries',
      '    ...before,\n',
      "    ...before,\n    hold: before.hold === 'standby' && !entry.standBy ? undefined : before.hold,\n",
    ),
  ),
  careless(
    'a file releases a chain after a recovery',
    patch('entries', 'facts.wasRecovered && !entry.isGenerated', 'false'),
  ),
  careless('an old floor counts after a reset', patch('gate', 'isOldFile || isOldState', 'isOldState')),
  careless(
    'a used reset number forgets again',
    patch('../../recovery/reset', '{ chainId, resetNumber, configuredFloor', '{ chainId, configuredFloor'),
    patch(
      '../../recovery/reset',
      'const from = before.resetNumber;',
      'const from = before.resetNumber;\n  const resetNumber = from + 1;',
    ),
  ),
  careless('a chain that goes on is reset', patch('../../recovery/reset', 'signed: vote,', 'signed: undefined,')),
  careless('the key is not recorded', patch('entries', 'keys = keysAfter(before, entry, facts)', 'keys = entry.keys')),
  careless(
    'a command succeeds without a quorum',
    patch('commands', '.length + 1 < options.threshold) return false;', '.length < 0) return false;'),
    patch('commands', 'agreed.length + 1 >= options.threshold', 'true'),
  ),
  careless(
    'any resume ends any hold',
    patch('following', 'note.number < own.number', '(note.number < own.number && pause === undefined)'),
    patch('resuming', 'released(record, grant, number)', 'released(record, grant, Math.max(number, record.number))'),
  ),
  careless(
    'a waiting resume ends a later pause',
    patch('commands', 'claim, hold = ', 'claim, unnamed: hold = '),
    patch('orders', "readonly kind: 'resume';", "readonly kind: 'resume';\n  readonly unnamed?: number;"),
  ),
  careless('a hold outlives the stolen key', patch('record-keeper', '!record.isEveryKey && (', 'false && (')),
  careless(
    'votes from before a start only raise the mark',
    patch(
      'record-keeper',
      'this.#raise(proven, unsharedAbove ?? (isAbove(proven, mark) ? { mark } : undefined));',
      'this.signed(proven);',
    ),
  ),
  careless(
    'a floor settles the votes that follow the command',
    patch('../readings/second-signer', 'isUnexplained || this.isAfterClaim(message)', 'isUnexplained'),
  ),
  careless(
    'only the newest commits count',
    patch('../requests/requests', 'if (this.#isLeftBehind(request)) return;', ''),
  ),
];
