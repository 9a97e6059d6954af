import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NEED_A_RESTART } from '@quorumsign/daemon/apply';
import { afterAll, describe, expect, it } from 'vitest';
import { FIXED_SETTINGS } from '../../../daemon/src/cosigner/reload.js';
import { FIXED } from '../../../daemon/src/reload/reloader.js';
import { loadFile } from '../../src/cluster-file/file/load.js';
import { commandLine, connect } from '../../src/cluster-file/machines/machine.js';
import { SCRIPTS } from '../../src/cluster-file/machines/scripts.js';
import { doctorText } from '../../src/commands/with-file/doctor-text.js';
import { run } from '../../src/program.js';
import { testContext } from '../context.js';
import { KEY } from '../validator-key.js';

const folder = mkdtempSync(join(tmpdir(), 'quorumsign-file-'));
const entry = { name: 'alpha', address: '' };
const here = connect({ ...entry, local: true }, {});
afterAll(() => rmSync(folder, { recursive: true }));

async function command(...args: string[]): Promise<string> {
  const context = testContext(folder);
  return `${await run(args, context)} ${context.out}${context.err.replace(/^Here, each .*\n/, '')}`;
}

describe('a machine', () => {
  it('names and paths stay text', async () => {
    const texts = ["a'b", '"', '$(echo no)', '`echo no`', '; echo no', '\\', "\\'", '*', '~', '', 'a\nb', '$HOME'];
    const line = commandLine({ ...entry, ssh: 'alpha' }, {}, ['printf', '%s|', ...texts]).at(-1) ?? '';
    expect((await here.run(['sh', '-c', line], { timeoutMs: 60_000 })).stdout).toBe(`${texts.join('|')}|`);
  });

  it.each([
    [['yes'], 60_000, 'its answer is longer'],
    [['sleep', '60'], 10, 'no answer within'],
    [[join(folder, 'missing')], 60_000, 'cannot be run'],
  ])('that runs %j counts as away', async (argv, timeoutMs, reason) => {
    expect(await here.run(argv, { timeoutMs })).toEqual({
      code: 255,
      stdout: '',
      stderr: expect.stringContaining(reason),
    });
  });

  it.each([
    ['1', false],
    ['99999999999', true],
    ['', true],
  ])('whose turn ends at %j restarts its cosigner: %s', async (end, restarts) => {
    const script = `systemctl() { echo "$@"; }\n${SCRIPTS.activate}`;
    const { code, stdout } = await here.run(['sh', '-ec', script, 'activate', 'restart', '', end], {
      timeoutMs: 60_000,
    });
    expect([code === 0, stdout.includes('restart')]).toEqual([restarts, restarts]);
  });

  it.each([
    ['a df without -m', 'df() { [ "$1" != -m ] && printf "Avail\\n 321\\n"; }', { megabytes: 321 }],
    ['a df that fails', 'df() { return 1; }', { megabytes: null }],
    [
      'no libatomic',
      'uname() { [ -z "$LD_PRELOAD" ] || echo no >&2; echo x86_64; }',
      { lacks: expect.arrayContaining(['libatomic']) },
    ],
  ])('with %s says so', async (_what, stand, fitness) => {
    const script = `id() { echo 0; }\nrunuser() { return 1; }\nsystemctl() { :; }\n${stand}\n${SCRIPTS.probe}`;
    const { stdout } = await here.run(['sh', '-ec', script, 'probe', 'release', 'fitness'], { timeoutMs: 60_000 });
    expect(JSON.parse(stdout).fitness).toMatchObject(fitness);
  });

  it('is restarted for each setting that a reload refuses', () => {
    const fixed = [...FIXED_SETTINGS.map(([name]) => name.split('.')[0]), ...FIXED];
    expect(['cluster', 'cosigner', ...NEED_A_RESTART]).toEqual(fixed);
  });
});

describe('the file', () => {
  const file = join(folder, 'cluster.yaml');

  it('is written with comments and a schema, and never over another', async () => {
    expect(await command('cluster', 'init', '-f', file)).toMatch(/^0 /);
    expect(readFileSync(file, 'utf8')).toContain('# Anyone who can log in to that many machines has the key.');
    expect(JSON.parse(readFileSync(join(folder, 'cluster.schema.json'), 'utf8')).required).toContain('cosigners');
    expect(await command('cluster', 'init', '-f', file)).toMatch(/^2 .*WOULD_OVERWRITE/);
  });

  it.each([
    ['threshold: 2', 'threshold: 1', /:\d+:\d+: threshold: 3 cosigners need/],
    ['backups: ', 'backupz: ', /did you mean "backups"/],
    ['root@alpha.example', '-v', /cosigners.0.ssh/],
    [', ssh: root@beta.example', '', /give one of ssh, kubectl and local/],
    ['name: beta', 'name: alpha', /the same name/],
    ['http://node', 'http://me:hunter2@node', /holds no secrets/],
    ['http://node', 'ftp://node', /must begin with http/],
  ])('is refused with %j as %j', async (from, to, message) => {
    const changed = join(folder, 'changed.yaml');
    writeFileSync(changed, readFileSync(file, 'utf8').replace(from, to));
    await expect(loadFile(changed)).rejects.toThrow(message);
  });
});

it('no command with --file sends a key to a cosigner', async () => {
  const [key, file] = [join(folder, 'key.json'), `--file=${join(folder, 'none.yaml')}`];
  for (const content of [KEY, { ...KEY, last_height: '5' }]) {
    writeFileSync(key, JSON.stringify(content));
    expect(await command('resume', 'main-1', '--state', key, file)).toMatch(/^2 .*Nothing was sent/);
  }
  expect(await command('keys', 'generate', '--chain-id', 'main-1', '--out', key, file)).toMatch(
    /^2 .*--out does not go/,
  );
  expect(await command('keys', 'next', '--chain-id', 'main-1', '--key', key, file)).toMatch(/^2 .*add --never-signed/);
  expect(await command('keys', 'export', '--to=tmkms', '--out=x', file)).toMatch(/^2 .*Name the chain/);
});

it('doctor names each fault once, with its machines', () => {
  const answer = (name: string, text: string) => {
    const findings = [
      { grade: 'bad', what: 'cluster', text: 'no votes' },
      { grade: 'bad', what: 'main-1', code: 'no-node', text },
      { grade: 'fine', what: 'disk', text: 'fast' },
    ];
    return { name, code: 1, result: { findings } };
  };
  const away = { name: 'delta', code: 255, refusal: { message: 'no route' } };
  const { text, errors } = doctorText([
    answer('alpha', 'refused'),
    answer('beta', 'refused'),
    answer('gamma', 'timed\nout'),
    away,
  ]);
  expect(text.split('\n')).toEqual([
    'ok       disk',
    '           seen by alpha, beta, gamma: fast',
    'ERROR    cluster',
    '           seen by alpha, beta, gamma: no votes',
    'ERROR    main-1 [no-node]',
    '           seen by alpha, beta: refused',
    '           seen by gamma: timed out',
    'ERROR    delta [check-failed]',
    '           seen by delta: not checked. no route',
  ]);
  expect(errors).toBe(2);
});
