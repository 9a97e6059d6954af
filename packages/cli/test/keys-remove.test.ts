/** What `keys remove` keeps, and what becomes of old files after it. */

import { once } from 'node:events';
import { cp, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { FIRST_EPOCH } from '@quorumsign/core';
import { copyAddedShares, loadConfig, sharesOnlyMounted } from '@quorumsign/home';
import { expect, it, onTestFinished } from 'vitest';
import { makeLab } from './backup-lab.js';
import { KEY } from './validator-key.js';

/** alpha has a next key, and `old` is a copy of its home. */
async function twoKeys(prepare = async (_cluster) => {}) {
  const lab = await makeLab();
  const { cluster, path } = lab;
  await prepare(cluster);
  await writeFile(path('key.json'), JSON.stringify(KEY), { mode: 0o600 });
  const main = ['--chain-id', 'main-1'];
  await cluster.must(
    'alpha',
    'keys',
    'next',
    ...main,
    '--key',
    path('key.json'),
    '--never-signed',
    ...cluster.lock,
    '--out',
    path('next'),
  );
  await cluster.copyShares(path('next'), ['alpha']);
  await cp(cluster.home('alpha'), path('old'), { recursive: true });
  const [{ address: old }] = JSON.parse(await cluster.must('alpha', 'keys', 'show', '-o', 'json'));
  return {
    ...lab,
    old,
    remove: (address: string, ...flags: string[]) =>
      cluster.command('alpha', 'keys', 'remove', ...main, '--address', address, '--yes', ...flags),
    copyIn: () =>
      cp(path('old', 'shares'), cluster.shares('alpha'), {
        recursive: true,
        filter: (file) => !file.includes('next-key'),
      }),
    start: async () => {
      cluster.launch('alpha');
      await cluster.logs('alpha', '"msg":"started"');
    },
  };
}

it('calls no key destroyed that another chain keeps', async () => {
  const { old, remove } = await twoKeys(async (cluster) => {
    await cluster.listSide(['alpha'], 'keyOf: main-1, floor: "0",');
    cluster.launch('alpha');
    await cluster.logs('alpha', '"msg":"started"');
    await cluster.stop();
    await cluster.configure('alpha', (text) => text.replace('keyOf: main-1,', ''));
  });
  const { out } = await remove(old, '--stopped', '--even-if-active', old);
  expect(out).toContain(`${old} still exists: this home keeps a share of it for side-1`);
  expect(out).not.toContain('destroyed');
});

it('a backup made then has the new key', async () => {
  const { cluster, old, remove, copyIn, backUp, pass } = await twoKeys();
  await remove(old, '--stopped', '--even-if-active', old);
  await copyIn();
  const verified = await cluster.must('alpha', 'backup', 'verify', await backUp(...pass), ...pass, '-o', 'json');
  expect(JSON.parse(verified).shares).toMatchObject([{ chainId: 'main-1', address: KEY.address, verdict: 'good' }]);
});

it('a start, a reload and the checks warn of stale files, and go on with the new key', async () => {
  const { cluster, old, remove, copyIn, start } = await twoKeys();
  await remove(old, '--stopped', '--even-if-active', old);
  await copyIn();
  await start();
  const warning = `${old}, which keys remove has removed. The cosigner goes on with ${KEY.address}`;
  expect(cluster.log('alpha')).toContain(warning);
  expect(Buffer.from(cluster.cosigner('alpha')?.status().chains[0]?.publicKey ?? []).toString('base64')).toBe(
    KEY.pub_key.value,
  );
  await copyIn();
  expect(await cluster.must('alpha', 'keys', 'show')).not.toContain(old);
  for (const command of ['doctor', 'config check', 'config reload']) {
    const { out, err } = await cluster.command('alpha', ...command.split(' '));
    expect(out + err, command).toContain(warning);
  }
  expect(await cluster.onDisk('alpha')).toEqual(['1 main-1']);
});

it('a removed key that is still mounted does not come back', async () => {
  const { cluster, path, remove, start } = await twoKeys();
  await start();
  await remove(KEY.address, '--even-if-active', KEY.address);
  const [from, home] = [path('old'), cluster.home('alpha')];
  await copyAddedShares({ from, home, config: await loadConfig(home) }, FIRST_EPOCH);
  expect([await cluster.onDisk('alpha'), await sharesOnlyMounted(from, home)]).toEqual([['1 main-1'], []]);
});

it('the only key in the validator set stays, stopped or running, until a flag names it', async () => {
  const { cluster, old, remove, start } = await twoKeys();
  const server = createServer(async (request, response) => {
    const { method } = (await json(request)) as { method: string };
    const result =
      method === 'validators'
        ? { block_height: '9', total: '1', validators: [{ address: old }] }
        : { signed_header: { header: { chain_id: 'main-1', time: new Date() } } };
    response.end(JSON.stringify({ jsonrpc: '2.0', id: 1, result }));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const rpc = `    rpc: ["http://127.0.0.1:${(server.address() as AddressInfo).port}"]\n`;
  await cluster.configure('alpha', (text) => text.replace(/^ {4}extensions:/m, `${rpc}$&`));
  const refusal = 'has this key in the validator set of height 9';
  expect((await remove(old, '--stopped')).err).toContain(refusal);
  await start();
  await cluster.must('alpha', 'keys', 'switch', '--chain-id', 'main-1', '--height', 'now');
  expect((await remove(old, '--without-votes')).err).toContain(refusal);
  expect((await remove(old, '--without-votes', '--even-if-active', old.toLowerCase())).code).toBe(0);
});
