// What Stryker mutates, and the tests that must notice it. The fastest tests of a target come first.

import { fileURLToPath } from 'node:url';

const sources = (folder, names) => names.map((name) => `packages/${folder}/${name}.ts`);
const tests = (folder, names) => names.map((name) => `packages/${folder}/${name}.test.ts`);

export const TARGETS = {
  gate: {
    mutate: sources('core/src/signing/holds', [
      'gate',
      'floors',
      'entries',
      'agreement',
      'first-records',
      'quiet-blocks',
    ]),
    tests: tests('core/test/holds', ['gate', 'floors', 'entries', 'first-records', 'quiet-blocks', 'agreement']),
  },
  'share-release': {
    mutate: sources('core/src/signing/signer', ['share-release']),
    tests: tests('core/test', ['share-release']),
  },
  backup: {
    mutate: [
      ...sources('home/src/backup', ['record']),
      ...sources('daemon/src/backup', ['refresh-waits', 'backup-watch']),
    ],
    // These make backups or tell of them, and do not decide whether one counts.
    exceptMethods: ['start', 'stop', 'configure', 'warnings', 'write', 'readKnownRecords', 'setProblem'],
    tests: tests('daemon/test', ['refresh-waits', 'backup-counting']),
  },
  recovery: {
    mutate: sources('core/src/recovery', [
      'attendance',
      'outside',
      'plan-recovery',
      'recovered-chains',
      'recovered-holds',
      'recovered-resets',
      'recovered-marks',
      'recovered-records',
    ]),
    tests: tests('core/test/recovery', ['rules', 'answers', 'outside', 'next-key', 'marks', 'pooled', 'known-records']),
  },
  reset: {
    mutate: sources('core/src/recovery', ['reset', 'reset-evidence', 'reset-record']),
    tests: tests('core/test', ['recovery/reset-rules', 'plan-reset']),
  },
};

export function optionsOf({ mutate, tests, exceptMethods = [] }) {
  return {
    mutate,
    plugins: [fileURLToPath(new URL('plugins.mjs', import.meta.url))],
    testRunner: 'warm',
    warm: { tests, exceptMethods },
    ignorers: ['unwanted'],
    coverageAnalysis: 'perTest',
    concurrency: 1,
    // A timeout counts as found, so a busy machine must not cause one.
    timeoutMS: 60_000,
    // The tree is a copy. For a sandbox, Stryker needs an API that TypeScript 7 does not have.
    inPlace: true,
    disableTypeChecks: false,
    reporters: ['progress-append-only'],
    logLevel: 'warn',
    warnings: { slow: false },
  };
}
