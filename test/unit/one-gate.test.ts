/** Nothing but the gate releases a chain or sets a floor. Each way to do either has a closed list of files. */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const packages = fileURLToPath(new URL('../../packages', import.meta.url));
const SOURCES = ['core', 'home', 'daemon', 'cli'].flatMap((name) =>
  readdirSync(join(packages, name, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !/(^|\/)(gen\/|index\.ts$)/.test(file))
    .map((file) => ({ name: basename(file, '.ts'), text: readFileSync(join(packages, name, 'src', file), 'utf8') })),
);
const having = (pattern: RegExp) => SOURCES.flatMap(({ name, text }) => (pattern.test(text) ? name : [])).sort();

it.each([
  ['a grant is declared and made', /kind: 'granted'|as Grant\b|\.\.\.(verdict|grant), floor/, ['claims', 'gate']],
  // The other two read an older release's record, and copy what the closings agree on.
  ['a hold is ended', /(?<!kind: 'resume'[^}]*)\bhold: undefined/, ['carried-records', 'gate', 'old-records']],
  ['a running cosigner sets a floor', /signer\.(raise|lower)\(|\[correctionRecord\(/, ['record-keeper']],
  ['a mark moves', /marks\.(move|lower)\(/, ['floor', 'share-release', 'signer']],
  // A proven signature, or the mark of a member, is no claim.
  ['a mark rises without a grant', /keeper\.signed(Elsewhere)?\(/, ['components', 'core', 'following', 'readings']],
  [
    'a mark is written',
    /\bmarkRecord\b/,
    ['batches', 'current-core', 'first-records', 'pause', 'records', 'recovered-records', 'reset'],
  ],
  ['a store begins with marks of its caller', /(?<!function )\b(new|recovered)StoreRecords\((?!\[\])/, []],
  [
    'a record is written',
    /\bstoredRecords?\(/,
    [
      'chain-record',
      'current-core',
      'first-records',
      'loads',
      'pause',
      'record-keeper',
      'records',
      'recovered-records',
      'reset',
    ],
  ],
])('%s only in these files', (_what, pattern, files) => {
  expect(having(pattern)).toEqual(files);
});

it('every source of claims asks the gate', () => {
  const sources = ['commands', 'first-records', 'following', 'loads', 'new-key-claim', 'recovered-marks', 'reset'];
  expect(having(/\baskGate\(/)).toEqual(expect.arrayContaining(sources));
});
