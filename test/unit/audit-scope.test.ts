import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
// @ts-expect-error: plain JavaScript
import { rowsOf, TIERS } from '../suites/audit-tiers.mjs';

const packages = fileURLToPath(new URL('../../packages', import.meta.url));

const sources = readdirSync(packages)
  .filter((name) => name !== 'testkit')
  .flatMap((name) =>
    readdirSync(join(packages, name, 'src'), { recursive: true, encoding: 'utf8' }).map(
      (file) => `${name}/src/${file}`,
    ),
  )
  .filter((file) => file.endsWith('.ts') && !file.includes('/gen/') && !file.endsWith('/index.ts'));

const textOf = (file: string) => readFileSync(join(packages, file), 'utf8');
const isIn = (paths: string[]) => (file: string) => paths.some((path) => file === path || file.startsWith(`${path}/`));

describe('the tiers', () => {
  const [first, second] = TIERS;

  it.each([...first, ...second])('give the size of $paths.0 and its row', ({ paths, lines }) => {
    const counted = sources.filter(isIn(paths)).map(textOf).join('').split('\n').length;
    expect(Math.abs(counted - lines), `${counted} lines`).toBeLessThanOrEqual(lines / 10);
  });

  it.each([
    ['makes a share', /\.signShare\(/, first],
    ['moves a mark', /\bmarks\.(move|lower)\(|\.writeMark\(|\bnew Marks\(/, first],
    ['calls a mark stored', /\b(marks|batches)\.persisted\(|\.markPersisted\(/, first],
    ['stores or voids a mark', /\b(markRecord|resetsRecords?|correctionRecord|signer\.lower)\(/, [...first, ...second]],
    ['replaces a store', /\breplace(Home)?Store\(/, second],
  ])('name every file that %s', (_title, decides, rows) => {
    const deciding = sources.filter((file) => decides.test(textOf(file)));
    expect(deciding).not.toEqual([]);
    expect(deciding.filter(isIn(rows.flatMap(({ paths }) => paths)))).toEqual(deciding);
  });
});

describe.each([
  ['Never two signatures', /\b(MarkRecord|floorMark|markRecord|DurableLog|CoreRecord|\w+HomeStore)\b/],
  ['The key never leaks', /\b(SigningShare|KeyShareSet|NoncePair|HomeKey|importValidatorKey|findPassphrase)\b/],
])('%s', (title, handles) => {
  const listed = rowsOf(title).flatMap(({ paths }) => paths);

  it('lists only what exists', () => {
    expect(listed.length).toBeGreaterThan(5);
    expect(listed.filter((path) => !existsSync(join(packages, path)))).toEqual([]);
  });

  it('lists every file that handles it', () => {
    const handling = sources.filter((file) => handles.test(textOf(file)));
    expect(handling.length).toBeGreaterThan(20);
    expect(handling.filter((file) => !isIn(listed)(file))).toEqual([]);
  });
});
