import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FORMATS } from '@quorumsign/base';
import { doPart } from '@quorumsign/daemon/apply';
import { expect, it } from 'vitest';
import { testContext } from '../context.js';

it('a record of edits of a newer release is called that, is kept, and holds up no report', async () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'quorumsign-edits-'));
  const ask = (request) => doPart(testContext(undefined), home.path, JSON.stringify({ run: 'run', ...request }));
  const [file, text] = [join(home.path, 'edits.json'), JSON.stringify({ version: FORMATS.edits.version + 1 })];
  writeFileSync(file, text);
  await ask({ do: 'lock' });
  expect(await ask({ do: 'report' })).toMatchObject({ revisions: [] });
  const revision = { number: 1, at: new Date().toISOString(), by: 'alice', left: [], set: [] };
  await expect(ask({ do: 'revision', revision })).rejects.toThrow(/NEWER_RELEASE.*record of edits/);
  expect(readFileSync(file, 'utf8')).toBe(text);
});
