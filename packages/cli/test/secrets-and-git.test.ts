/** What `git add .` would take from the directories that `certs` and `backup restore` write into. */

import { execFileSync } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { makeLab } from './backup-lab.js';
import { createCertsLab } from './certs-lab.js';

const { folder, at, certs, home } = await createCertsLab();
afterAll(() => rm(folder, { recursive: true }));

function takenByGit(directory: string): string[] {
  execFileSync('git', ['init', '--quiet'], { cwd: directory, stdio: 'ignore' });
  const args = ['ls-files', '--others', '--exclude-per-directory=.gitignore'];
  return execFileSync('git', args, { cwd: directory, encoding: 'utf8' }).split('\n').slice(0, -1);
}

it('Git takes nothing from a directory that certs has made', async () => {
  const alpha = await home('cluster');
  const renew = ['renew', '--ca', join(alpha, '..', 'ca'), '--certificate', join(alpha, 'tls', 'cert.pem')];
  expect(await certs([...renew, '--out', at('renewed')])).toMatchObject({ code: 0 });
  for (const name of ['ca', 'pki', 'renewed']) expect(takenByGit(at(name)), name).toEqual([]);
});

it("in the operator's directory, certs hides only the keys, and keeps the lines that are there", async () => {
  await mkdir(at('own'));
  await writeFile(at('own', '.gitignore'), '*.log');
  for (const name of ['notes.md', 'run.log']) await writeFile(at('own', name), 'mine');
  expect(await certs(['node-ca', '--out', at('own')])).toMatchObject({ code: 0 });
  const issue = ['issue', '--for', 'node', '--ca', at('own'), '--san', 'a', '--out', at('own')];
  expect(await certs(issue)).toMatchObject({ code: 0 });
  expect(takenByGit(at('own'))).toEqual(['.gitignore', 'ca.pem', 'node.pem', 'notes.md']);
});

it('certs writes no key where it cannot tell Git to leave it out', async () => {
  await mkdir(at('blocked', '.gitignore'), { recursive: true });
  const { code, err } = await certs(['node-ca', '--out', at('blocked')]);
  expect([code, err]).toEqual([2, expect.stringContaining('/ca-key.pem*')]);
  await expect(readFile(at('blocked', 'ca-key.pem'))).rejects.toThrow('ENOENT');
});

it('Git takes nothing of a restored home', async () => {
  const lab = await makeLab();
  await lab.setUp('alpha');
  const file = await lab.backUp();
  await mkdir(lab.cluster.home('own'));
  await writeFile(join(lab.cluster.home('own'), 'notes.md'), 'mine');
  for (const name of ['new', 'own']) await lab.cluster.must(name, 'backup', 'restore', file, ...lab.key);
  expect(takenByGit(lab.cluster.home('new'))).toEqual([]);
  expect(takenByGit(lab.cluster.home('own'))).toEqual(['.gitignore', 'audit/acts/000000000001.jsonl', 'notes.md']);
});
