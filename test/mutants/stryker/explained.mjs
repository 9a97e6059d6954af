// The mutants that no test finds, by file, each as its original text and the replacement. A mutant
// belongs here only if it changes no behaviour that matters. Any other one needs a test.

const because = (reason, ...mutants) => ({ reason, mutants });

const FILLED = ['[]', '["Stryker was here"]'];
const strings = (count) =>
  because(
    'A string in a list of objects does not compile. It has none of their fields, so it counts for nothing.',
    ...Array(count).fill(FILLED),
  );
const BY_OPERATOR = because('The gate only asks whether a claim is from a file.', ["'operator'", '""']);

export const EXPLAINED = {
  'packages/core/src/signing/holds/gate.ts': [
    strings(2),
    because('No height is greater than undefined.', ['farAbove !== undefined', 'true']),
  ],
  'packages/core/src/signing/holds/entries.ts': [
    because('It is only compared with other values, and then replaced.', ["'unknown'", '""']),
  ],
  'packages/core/src/signing/holds/agreement.ts': [
    because('The order is not 0 there.', ['order > 0', 'order >= 0']),
    because(
      'A sort puts undefined last.',
      ['marks.filter((mark) => mark !== undefined)', 'marks'],
      ['mark !== undefined', 'true'],
    ),
  ],
  'packages/core/src/signing/holds/first-records.ts': [strings(1), BY_OPERATOR],
  'packages/core/src/signing/holds/quiet-blocks.ts': [
    strings(4),
    because('Either of two equal heights is the highest.', ['height > max', 'height >= max']),
  ],
  'packages/core/src/signing/signer/share-release.ts': [
    because('Only a bug in the parser throws another error, and no share leaves either way.', [
      '!(error instanceof SignStateError)',
      'false',
    ]),
  ],
  'packages/home/src/backup/record.ts': [because('`isInDirectory` asks the same.', ['file !== null', 'true'])],
  'packages/daemon/src/backup/backup-watch.ts': [
    because('It only matters whether the value changes.', ['rotation !== undefined', 'rotation === undefined']),
  ],
  'packages/core/src/recovery/attendance.ts': [because('No cosigner has this name.', FILLED, FILLED)],
  'packages/core/src/recovery/plan-recovery.ts': [
    strings(1),
    because('No chain has this id.', FILLED),
    because('A home that has a share of a chain is a witness of it.', FILLED, FILLED),
    because('There is at least one home.', ["''", '"Stryker was here!"'], ['homes[0]?.cluster', 'homes[0].cluster']),
    because(
      'The planner has asked for each missing height before.',
      ['height === undefined || drafted === undefined', 'false'],
      ['height === undefined || drafted === undefined', 'height === undefined && drafted === undefined'],
      ['height === undefined', 'false'],
      ['drafted === undefined', 'false'],
      ['throw new Error(`impossible: \u0024{chain.chainId} has no height`);', ';'],
    ),
    because('Every machine puts the same text into the hash.', ["''", '"Stryker was here!"'], ["'pooled'", '""']),
    because('The chains come from the same homes in the same order on every machine.', [
      'chains.map(({ chainId, height }) => `\u0024{chainId}=\u0024{height}`).sort()',
      'chains.map(({ chainId, height }) => `\u0024{chainId}=\u0024{height}`)',
    ]),
    because('Either of the two homes gives the same name.', ['at + 1', 'at - 1']),
  ],
  'packages/core/src/recovery/recovered-chains.ts': [strings(1), BY_OPERATOR],
  'packages/core/src/recovery/recovered-holds.ts': [
    strings(2),
    because('Without it there is no message of this chain either.', ['provenVote === undefined', 'false']),
    because('`NO_RECORD` has the same values.', ['{ provenVote: undefined, isEveryKey: false }', '{}']),
  ],
  'packages/core/src/recovery/recovered-resets.ts': [
    strings(1),
    because('`othersOf` leaves the current reset number out.', ['of < resetNumber', 'of <= resetNumber']),
  ],
  'packages/core/src/recovery/recovered-marks.ts': [
    strings(2),
    because('No chain has this id.', FILLED),
    because(
      'A verified vote has its bytes and its signature.',
      ['signBytes && signature', 'true'],
      ['signBytes && signature', 'signBytes || signature'],
      FILLED,
    ),
  ],
  'packages/core/src/recovery/reset.ts': [
    strings(2),
    BY_OPERATOR,
    because(
      'Nothing is at stake if the reset number stays.',
      ['resetNumber > from', 'resetNumber >= from'],
      ['claim.resetNumber > from', 'claim.resetNumber >= from'],
    ),
    because(
      '`othersOf` leaves the current reset number out.',
      ['of < resetNumber', 'of <= resetNumber'],
      ['resetNumber > from', 'resetNumber >= from'],
    ),
    because('The gate is shown a vote only if the store knows a height.', ['dropped?.height', 'dropped.height']),
    because(
      'Only a bug in the decoder throws another error.',
      ["isProblem(error, 'peer-input')", 'true'],
      [
        "{ if (isProblem(error, 'peer-input')) return undefined; // Only a liar's closing cannot be read. throw error; }",
        '{}',
      ],
    ),
  ],
  'packages/core/src/recovery/reset-record.ts': [
    because('`hasClaim` changes only who claims the chain, and that is not read.', ['false', 'true']),
  ],
};
