/** The commands that know `chains[].rpc`, with real cosigners and their real threads. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { loadConfig, parseConfig } from '@quorumsign/home';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { MockChain, MockEndpoint } from '../../../test/support/mock-rpc.mjs';
import { freePort } from './ports.js';
import { PATIENCE, RunningCluster } from './running-cluster.js';

let cluster: RunningCluster;
let mock: MockEndpoint;
let flags: string[];
let secretUrl: string;
let downUrl: string;

beforeAll(async () => {
  const chain = new MockChain({ chainId: 'main-1' });
  chain.addPast(3, 600_000, 'outside');
  mock = await new MockEndpoint(chain).listen();
  secretUrl = `${mock.url.replace('//', '//me@')}/SECRET?key=SECRET`;
  downUrl = `http://127.0.0.1:${await freePort()}`;
  cluster = await RunningCluster.empty(false);
  flags = ['cluster', 'create', '--chain-id', 'main-1', '--threshold', '2'];
  for (const name of ['alpha', 'beta'])
    flags.push(
      '--cosigner',
      `${name}=127.0.0.1:${await freePort()}`,
      '--http',
      `${name}=127.0.0.1:${await freePort()}`,
    );
  flags.push('--rpc', secretUrl, '--rpc', downUrl, '--rpc', downUrl, '--plaintext-shares');
  await cluster.must('alpha', ...flags, '--out', join(cluster.folder, 'c'));
});
afterAll(async () => {
  await cluster.end();
  await mock.close();
});

it('cluster create --rpc writes the setting into the homes and the values, and refuses a wrong URL', async () => {
  expect((await loadConfig(cluster.home('beta'))).chains[0]?.rpc).toEqual([{ url: secretUrl }, { url: downUrl }]);
  const helm = await cluster.command('alpha', ...flags, '--helm', join(cluster.folder, 'helm'));
  expect(helm).toMatchObject({ code: 2, err: expect.stringContaining('would go into values.yaml') });
  await expect(readFile(join(cluster.folder, 'helm', 'values.yaml'))).rejects.toThrow('ENOENT');
  const plain = flags.map((each) => (each === secretUrl ? mock.url : each));
  await cluster.must('alpha', ...plain, '--helm', join(cluster.folder, 'helm'));
  const values = parse(await readFile(join(cluster.folder, 'helm', 'values.yaml'), 'utf8'));
  expect(values.config.chains[0].rpc).toEqual([mock.url, downUrl]);
  const wrong = await cluster.command('alpha', ...flags, '--rpc', 'ws://127.0.0.1/SECRET');
  expect(wrong.err).toContain('--rpc number 4: the URL must begin with http://');
  expect(helm.err + helm.out + wrong.err).not.toContain('SECRET');
});

it('doctor asks each endpoint', async () => {
  const { out } = await cluster.command('alpha', 'doctor', '-o', 'json');
  expect(JSON.parse(out).findings.slice(-2)).toEqual([
    { grade: 'fine', what: mock.url, text: 'RPC endpoint of main-1, at height 3' },
    { grade: 'slow', code: 'rpc-answers', what: downUrl, text: expect.stringContaining('ECONNREFUSED') },
  ]);
  expect(out).not.toContain('SECRET');
});

it('config check and config reload read the files; no log line and no change file has a secret', async () => {
  const passwords: string[] = [];
  mock.faults.respond = ({ headers }) => void passwords.push(atob(headers.authorization?.slice(6) ?? ''));
  await cluster.start(['alpha', 'beta']);
  const entry = `{ url: "${secretUrl}", passwordFile: password }`;
  await cluster.configure('alpha', (text) => text.replace(`"${secretUrl}"`, entry));
  for (const command of ['check', 'reload']) {
    const { code, out, err } = await cluster.command('alpha', 'config', command);
    expect([code === 0, out + err]).toEqual([false, expect.stringContaining(join(cluster.home('alpha'), 'password'))]);
  }
  for (const password of ['SECRET-1', 'SECRET-2']) {
    await writeFile(join(cluster.home('alpha'), 'password'), password, { mode: 0o600 });
    expect(await cluster.must('alpha', 'config', 'reload')).toBe(
      `RPC endpoints of main-1 changed: ${mock.url}, ${downUrl}\n`,
    );
    await vi.waitFor(() => expect(passwords).toContain(`me:${password}`), PATIENCE);
  }
  await cluster.logs('alpha', `"endpoint":"${downUrl}"`);
  const file = join(cluster.folder, 'change.json');
  await cluster.propose('members', 'change', '--add', `gamma=127.0.0.1:${await freePort()}`, '--out', file);
  const change = await readFile(file, 'utf8');
  expect(parseConfig(JSON.parse(change).configuration, file).chains[0]?.rpc).toEqual([{ url: downUrl }]);
  expect(change + cluster.log('alpha') + cluster.log('beta')).not.toContain('SECRET');
});
