/** `keys.passphraseCommand`, with real processes as the clients of a secret store. */

import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { describe, expect, it, vi } from 'vitest';
import { type Lab, makeLab } from './backup-lab.js';
import { PATIENCE } from './running-cluster.js';

const SECRET = 'correct horse battery';
const shell = (script: string) => ['/bin/sh', '-c', script];
/** Its child holds the pipe, and says when it is there. */
const HANGS = shell('/bin/sleep 600 & echo $! > child.tmp; /bin/mv child.tmp child; wait');

async function labWith(command: unknown): Promise<Lab> {
  const lab = await makeLab(true);
  await setCommand(lab, command);
  return lab;
}

function setCommand({ cluster }: Lab, command: unknown): Promise<void> {
  const entry = `, passphraseCommand: ${JSON.stringify(command)} }`;
  return cluster.configure('alpha', (text) =>
    text.replace(/^(keys: \{ backup: \[.*?\]).*/m, (_all, start) => start + entry),
  );
}

/** A process that nobody has reaped yet counts as ended. */
async function untilEnded(pid: number): Promise<void> {
  await vi.waitFor(async () => {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
    if (!/\) Z /.test(stat)) expect(() => process.kill(pid, 0)).toThrow();
  }, PATIENCE);
}

describe('a start', () => {
  it('ends with 1 if another try may work, otherwise with 2, and never shows the secret', async () => {
    const lab = await makeLab(true);
    const cases: [unknown, number, string][] = [
      [shell(`echo ${SECRET}; echo ${SECRET} >&2; exit 2`), 1, '(/bin/sh) ended with exit code 2'],
      [shell('kill -9 $$'), 1, 'was ended by SIGKILL'],
      [shell('echo'), 1, 'printed nothing'],
      [['/bin/echo', `${SECRET} staple`], 2, 'KEY_FILE_LOCKED'],
      [['/bin/echo', `${SECRET}\nmore`], 2, 'several lines'],
      [shell(`while echo ${SECRET}; do :; done`), 2, 'more than 4096 bytes'],
      [shell("printf '\\377\\376'"), 2, 'not text'],
      [[lab.path('nothing'), SECRET], 2, 'cannot be started: no such file'],
      [[lab.path('pass')], 2, 'cannot be started: no permission'],
      [[lab.path('pass', 'below')], 2, 'cannot be started'],
      [['vault', 'kv'], 2, 'absolute path'],
      ['/usr/bin/vault kv', 2, 'as an entry of a list'],
      [[], 2, 'as an entry of a list'],
    ];
    for (const [command, expected, message] of cases) {
      await setCommand(lab, command);
      const { code, out, err } = await lab.cluster.command('alpha', 'start');
      expect(err).toContain(message);
      expect(code, err).toBe(expected);
      expect(out + err).not.toContain(SECRET);
    }
  });

  it('ends the command and its children at a stop', async () => {
    const { cluster, path } = await labWith(HANGS);
    cluster.launch('alpha', []);
    const pid = await vi.waitFor(async () => Number(await readFile(path('c', 'alpha', 'child'), 'utf8')), PATIENCE);
    const ended = cluster.ended('alpha');
    await cluster.stopOne('alpha');
    expect(await ended).toBe(0);
    await untilEnded(pid);
  });
});

it('the other commands use it, unless they are given a file', async () => {
  const lab = await labWith(['/bin/echo', SECRET]);
  const { cluster } = lab;
  expect(await cluster.must('alpha', 'backup', 'verify', await lab.backUp())).toContain('The backup is good');
  const given = await cluster.command('alpha', 'keys', 'show', '--home-key', ...lab.pass);
  expect(given).toMatchObject({ code: 0, err: expect.stringContaining('keys.passphraseCommand is not run') });
});

it('a home gets no new passphrase that its next start would not find', async () => {
  const lab = await labWith(['/bin/echo', SECRET]);
  const { cluster, path } = lab;
  await writeFile(path('new'), 'another secret\n');
  const rotate = ['keys', 'rotate-passphrase', ...lab.pass, '--new-passphrase-file', path('new')];
  // Whoever has no working copy of the old one must not be told to overwrite it in the secret store.
  const stale = ['keys', 'rotate-passphrase', '--passphrase-file', path('new'), '--new-passphrase-file', path('new')];
  expect((await cluster.command('alpha', ...stale)).err).toContain('KEY_FILE_LOCKED');
  const early = await cluster.command('alpha', ...rotate);
  expect(early).toMatchObject({ code: 1, err: expect.stringContaining('does not print the new passphrase') });
  const homeKey = await cluster.must('alpha', 'keys', 'show', '--home-key');
  await setCommand(lab, ['/bin/echo', 'another secret']);
  await cluster.must('alpha', ...rotate);
  expect(await cluster.must('alpha', 'keys', 'show', '--home-key')).toBe(homeKey);
});

it('a backup never runs its command, and never restores it', async () => {
  const lab = await makeLab(true);
  const { cluster, path, pass } = lab;
  await setCommand(lab, shell(`: > ${path('ran')}`));
  const file = await lab.backUp(...pass);
  expect((await cluster.command('restored', 'backup', 'restore', file)).err).toContain('needs its passphrase');
  expect(await cluster.must('restored', 'backup', 'restore', file, ...pass)).toContain(
    '!! keys.passphraseCommand was left out',
  );
  expect(await readFile(path('c', 'restored', 'quorumsign.yaml'), 'utf8')).not.toContain('passphraseCommand');
  expect(existsSync(path('ran'))).toBe(false);
});
