import { readdirSync, readFileSync } from 'node:fs';
import { checkVersion, FORMATS, versionKey, versionLine } from '@quorumsign/base';
import { PROTOCOL_VERSION } from '@quorumsign/net/peer';
import { describe, expect, it } from 'vitest';
import { VERSION } from '../../packages/cli/src/version.js';
import { FORMAT_ROWS, FORMATS_PAGE } from '../support/formats-page.js';

describe('docs/interfaces.md#formats', () => {
  it('lists every format with the version that this release writes, and no other', () => {
    const listed = Object.fromEntries([...FORMAT_ROWS].map(([title, { version }]) => [title, version]));
    const known = Object.fromEntries(Object.values(FORMATS).map(({ title, version }) => [title, version]));
    expect(listed).toEqual({ ...known, 'peer protocol': PROTOCOL_VERSION });
  });

  it('has a column for each release, and this one last', () => {
    const releases = /RELEASES = \[(.*)\]/.exec(
      readFileSync(new URL('../support/releases.mjs', import.meta.url), 'utf8'),
    );
    const names = releases?.[1]?.replaceAll("'", '').split(', ') ?? [];
    // Until the version is raised, release 0.4.0 and this tree share a column.
    const earlier = VERSION === '0.4.0' ? names.slice(0, -1) : names;
    expect(FORMATS_PAGE).toContain(`| ${[...earlier, VERSION].join(' | ')} |\n`);
    expect(names).not.toEqual([]);
  });
});

it('every format has a test with data of a newer release', () => {
  const folder = new URL('../../packages/cli/test/formats/', import.meta.url);
  const files = readdirSync(folder).map((file) => new URL(file, folder));
  const tests = [...files, new URL('../../packages/daemon/test/cosigner/formats.test.ts', import.meta.url)]
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
  const isTested = (format: string) =>
    tests.includes(`format: '${format}'`) || tests.includes(`FORMATS.${format}.version + 1`);
  expect(Object.keys(FORMATS).filter((format) => !isTested(format))).toEqual([]);
});

describe('a version', () => {
  it.each([[undefined], [null], [0], [1], [-2], [1.5], ['2'], [Number.NaN], [1e300]])(
    'of %j is left to the checks of the reader',
    (version) => expect(checkVersion('share', version, 'a file')).toBeUndefined(),
  );

  it('is found only in its place', () => {
    expect([{ version: 2 }, { inner: { version: 2 } }, [2], null, 2].map(versionKey)).toEqual([2, ...Array(4)]);
    expect(['# version: 2\nkey', 'key\n# version: 2\n'].map(versionLine)).toEqual([2, undefined]);
  });
});
