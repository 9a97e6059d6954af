/** Code for an older release names it, so that it can go when that release is no longer supported (CONTRIBUTING.md). */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const packages = fileURLToPath(new URL('../../packages', import.meta.url));
const COMMENT = /\/\*\*[\s\S]*?\*\/|(?:\/\/ .*\s+)+/g;
const OLDER = /\b((old|older|earlier|previous|last) (release|version)s?|first release(?! with)|a release that)\b/i;
const NAMED = /\b(\d+\.\d+\.\d+|3d3ecd5|23270f7)\b/;

/** These comments mean any release, or one of another program. */
const GENERAL = [
  'a release that never gets ready',
  'crypto/x509, where older releases',
  'no body gets a key that an older release refuses',
  'pods that run an older version',
];

it('a comment about an older release names its version', () => {
  const unnamed = readdirSync(packages)
    .flatMap((name) =>
      readdirSync(join(packages, name, 'src'), { recursive: true, encoding: 'utf8' }).map((file) =>
        join(name, 'src', file),
      ),
    )
    .filter((file) => file.endsWith('.ts') && !file.includes('/gen/'))
    .flatMap((file) =>
      (readFileSync(join(packages, file), 'utf8').match(COMMENT) ?? [])
        .map((comment) => comment.replace(/\s*\n\s*(\* |\/\/ )?/g, ' '))
        .filter((text) => OLDER.test(text) && !NAMED.test(text) && !GENERAL.some((each) => text.includes(each)))
        .map((text) => `${file}: ${text}`),
    );
  expect(unnamed).toEqual([]);
});
