// Bugs in the change from one epoch to the next.

import { bug, EPOCHS, FRAMES, SIGNER } from './bug.mjs';

const CHANGES = { changes: 1 };
/** Nodes that ask for different blocks, so that marks differ. */
const CONTRARY = { ...CHANGES, contrary: 0.5 };
/** A leader that knows the signature of an HRS refuses other bytes there, and would hide a bug. */
const NO_RESULTS = {
  file: `${EPOCHS}/proofs/closings.ts`,
  from: 'results: last',
  to: 'results: []',
};

export const EPOCHS_BUGS = [
  bug(
    'shares leave a closed epoch',
    [{ file: SIGNER, from: 'if (this.closing.isClosed) return', to: 'if (false) return' }],
    CHANGES,
  ),
  bug(
    'a member tells the others of its closing before that is on disk',
    [
      {
        file: `${EPOCHS}/ceremony/closer.ts`,
        from: 'if (isBegun() || this.#isClosing) return;',
        to: 'if (isBegun()) return;',
      },
    ],
    CHANGES,
  ),
  bug(
    'the next epoch begins with one closing less than t',
    [
      {
        file: `${EPOCHS}/ceremony/beginning.ts`,
        from: 'closings.size < named.change.fromThreshold) return;',
        to: 'closings.size < named.change.fromThreshold - 1) return;',
      },
      {
        file: `${EPOCHS}/ceremony/beginning.ts`,
        from: 'threshold: fromThreshold,',
        to: 'threshold: fromThreshold - 1,',
      },
    ],
    CHANGES,
  ),
  bug(
    'the marks of the closings are not carried over',
    [
      {
        file: `${EPOCHS}/proofs/carried-marks.ts`,
        from: '[...chosen.map(({ marks }) => marks.get(chainId)), ',
        to: '[',
      },
      NO_RESULTS,
    ],
    CONTRARY,
  ),
  bug(
    'the lowest mark of the closings is carried over',
    [
      {
        file: `${EPOCHS}/proofs/carried-marks.ts`,
        from: 'highestOf(marks);',
        to: 'highestOf(marks.filter((each) => each && marks.every((other) => !other || compareHrs(each, other) <= 0)));',
      },
    ],
    CONTRARY,
  ),
  bug(
    'a member begins without its own marks',
    [{ file: `${EPOCHS}/proofs/carried-marks.ts`, from: ', own], wallMs', to: '], wallMs' }],
    CONTRARY,
  ),
  bug(
    'an epoch begins without its marks on disk',
    [{ file: `${EPOCHS}/current-core.ts`, from: '...marks.map(markRecord),', to: '' }],
    CONTRARY,
  ),
  bug(
    'an epoch ends before enough new members hold their shares',
    [
      {
        file: `${EPOCHS}/ceremony/ceremony-rules.ts`,
        from: 'return Math.min(members.length, threshold + Math.max(1, safetyMargin(threshold, members.length)));',
        to: 'return threshold - 1;',
      },
    ],
    CHANGES,
  ),
  bug(
    'an authorisation is forgotten over a restart',
    [
      {
        file: `${EPOCHS}/ceremony/ceremony.ts`,
        from: 'this.#underWay = this.#takeCurrent();\n  }\n\n  /** The current change. */',
        to: '}\n\n  /** The current change. */',
      },
    ],
    CHANGES,
  ),
  bug(
    'an epoch does not keep the proof of how it began',
    [
      {
        file: `${EPOCHS}/ceremony/ceremony.ts`,
        from: 'new StartProof(deps, () => this.#durable)',
        to: 'new StartProof(deps, () => ({ ...this.#durable, start: undefined, past: [] }))',
      },
    ],
    CHANGES,
  ),
  bug(
    'closings are not passed on',
    [
      {
        file: `${EPOCHS}/ceremony/reporter.ts`,
        from: '{ end, agreements: agreements.all, closings: news }',
        to: '{ end, agreements: agreements.all, closings: [] }',
      },
    ],
    CHANGES,
  ),
  bug(
    'frames of another epoch are taken',
    [{ file: FRAMES, from: 'if (!equalBytes(frame.epoch, this.#epoch)) {', to: 'if (frame.epoch.length > 8) {' }],
    CHANGES,
  ),
];
