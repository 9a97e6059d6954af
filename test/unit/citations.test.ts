import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));
const MADE = new Set(['node_modules', 'dist', '.git', '.turbo']);

function filesIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (MADE.has(entry.name)) return [];
    return entry.isDirectory() ? filesIn(path) : [path];
  });
}

const files = filesIn('');
const texts = files
  .filter((file) => /\.(md|ts|mjs|proto|yaml|service|txt)$/.test(file) && !file.includes('/gen/'))
  .map((file) => [file, readFileSync(join(root, file), 'utf8')] as const);

function missing(pattern: RegExp, isThere: (file: string, found: string) => boolean): string[] {
  return texts.flatMap(([file, text]) =>
    [...text.matchAll(pattern)].flatMap(([, found = '']) => (isThere(file, found) ? [] : [`${file}: ${found}`])),
  );
}

/** The names that GitHub gives to the headings of a page, and the anchors that the page sets itself. */
function anchorsOf(page: string): string[] {
  const found = readFileSync(join(root, page), 'utf8').matchAll(/^#+ (.+)$|<a id="([^"]+)">/gm);
  return [...found].map(
    ([, heading = '', id]) =>
      id ??
      heading
        .toLowerCase()
        .replace(/[^\w -]/g, '')
        .replaceAll(' ', '-'),
  );
}

it('every page is in the index', () => {
  const links = readFileSync(join(root, 'docs/README.md'), 'utf8').matchAll(/\]\(([^)#]+)\)/g);
  const listed = [...links].map(([, link = '']) => join('docs', link));
  const pages = files.filter((file) => /^docs\/.*\.md$/.test(file));
  expect(pages.filter((page) => !listed.includes(page))).toEqual(['docs/README.md']);
  expect(listed.filter((file) => !files.includes(file))).toEqual([]);
});

describe('in documents and comments', () => {
  it('every file that is named is there', () => {
    // Files of CometBFT, and files on the reader's machine.
    const foreign = ['env.sh'];
    const isThere = (_: string, found: string) =>
      foreign.includes(found) || files.some((file) => file === found || file.endsWith(`/${found}`));
    expect(missing(/`([\w./-]+\.(?:ts|mjs|md|tla|proto|sh))`/g, isThere)).toEqual([]);
  });

  it('every link leads to a file', () => {
    const isThere = (file: string, found: string) =>
      !file.endsWith('.md') || /^[a-z]+:/.test(found) || existsSync(join(root, dirname(file), found));
    expect(missing(/\]\(([^)#\s]+)(?:#[^)]*)?\)/g, isThere)).toEqual([]);
  });

  it('every link to a part of a page leads to a heading or an anchor', () => {
    const isThere = (file: string, found: string) => {
      if (!file.endsWith('.md')) return true;
      const [page, anchor = ''] = found.split('#');
      return anchorsOf(page ? join(dirname(file), page) : file).includes(anchor);
    };
    expect(missing(/\]\(((?:[\w./-]+\.md)?#[^)]+)\)/g, isThere)).toEqual([]);
  });

  it('every page that a message, an alert or a comment names is there, with its anchor', () => {
    const isThere = (file: string, found: string) => {
      const [page = '', anchor] = found.split('#');
      if (file === 'test/unit/advice.test.ts') return true;
      return files.includes(page) && (anchor === undefined || anchorsOf(page).includes(anchor));
    };
    expect(missing(/(?<![\w/])(docs\/[\w/-]+\.md(?:#[\w-]+)?)/g, isThere)).toEqual([]);
  });

  it('every heading that is cited is there', () => {
    const headings = readFileSync(join(root, 'packages/core/src/signing/README.md'), 'utf8');
    expect(missing(/signing\/README\.md`?, '([^']+)'/g, (_, found) => headings.includes(`## ${found}\n`))).toEqual([]);
  });
});

it('no script takes the path out of a URL, because that breaks in a folder with a space', () => {
  const scripts = texts.filter(
    ([file, text]) => /\.(ts|mjs)$/.test(file) && /import\.meta\.url\)\.pathname/.test(text),
  );
  expect(scripts.map(([file]) => file)).toEqual([]);
});
