import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));
const { blocksOf }: { blocksOf(page: string): { language: string; text: string }[] } = await import(
  join(root, 'test/support/pages.mjs')
);

it('the examples in the READMEs of privval, dial and keystore compile', () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-examples-'));
  try {
    symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
    for (const folder of ['privval', 'net/src/dial', 'home/src/keystore']) {
      const name = basename(folder);
      const examples = blocksOf(`packages/${folder}/README.md`).filter(({ language }) => language === 'ts');
      expect(examples.length).toBeGreaterThan(0);
      for (const [at, { text: code }] of examples.entries()) writeFileSync(join(directory, `${name}-${at}.mts`), code);
    }
    const config = { extends: join(root, 'tsconfig.tests.json'), include: ['*.mts'] };
    writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify(config));
    const { status, stdout } = spawnSync(join(root, 'node_modules/.bin/tsc'), ['-p', directory], { encoding: 'utf8' });
    expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
  } finally {
    rmSync(directory, { recursive: true });
  }
});
