/** What `config check` says of a client certificate for Redis. `test/redis` uses one. */

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNodeAuthority, issueNodeCertificate } from '@quorumsign/net/pki';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { run } from '../src/program.js';
import { testContext } from './context.js';

const TLS = 'url: "rediss://127.0.0.1:1"';
const pair = (certificate: string, key: string) => `${TLS}, certificateFile: ${certificate}, keyFile: ${key}`;

let directory: string;
let home: string;
let config: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-redis-settings-'));
  home = join(directory, 'cluster', 'alpha');
  const context = testContext(directory);
  const members = ['alpha', 'beta', 'gamma'].flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);
  const flags = ['--chain-id', 'one', '--threshold', '2', '--plaintext-shares', '--out', join(directory, 'cluster')];
  expect(await run(['cluster', 'create', ...flags, ...members], context)).toBe(0);
  config = await readFile(join(home, 'quorumsign.yaml'), 'utf8');
  const now = context.now();
  const authority = await createNodeAuthority({ now });
  for (const [name, days] of Object.entries({ good: 90, short: 5 })) {
    const made = await issueNodeCertificate({ authority, role: 'node', subjectAltNames: ['DNS:alpha'], now, days });
    await writeFile(join(home, `${name}.pem`), made.certificatePem, { mode: 0o600 });
    await writeFile(join(home, `${name}.key`), made.keyPem, { mode: 0o600 });
  }
});
afterAll(() => rm(directory, { recursive: true }));

async function said(redis: string, ...command: string[]): Promise<{ code: number; text: string }> {
  await writeFile(join(home, 'quorumsign.yaml'), config.replace('redis: null', `redis: { ${redis} }`));
  const context = testContext(directory);
  const code = await run([...command, '--home', home], context);
  return { code, text: context.out + context.err };
}

it('a good pair gets no finding', async () => {
  const { code, text } = await said(pair('good.pem', 'good.key'), 'config', 'check');
  expect(code).toBe(0);
  expect(text).not.toContain('Redis');
});

it.each([
  [pair('good.pem', 'short.key'), 'short.key: it is not the key of good.pem'],
  [pair('good.key', 'good.key'), 'good.key: it does not hold a certificate'],
  [pair('good.pem', 'good.pem'), 'good.pem: it does not hold a private key'],
  [pair('good.pem', 'gone.key'), 'put the key of the client certificate for Redis there'],
  [pair('short.pem', 'short.key'), 'the client certificate for Redis, short.pem, ends in'],
  ['url: "redis://127.0.0.1:1", caFile: good.pem', 'caFile has no effect'],
])('%s is a warning: %s', async (redis, words) => {
  expect(await said(redis, 'config', 'check')).toEqual({ code: 0, text: expect.stringContaining(words) });
});

it.each([
  [`${TLS}, certificateFile: good.pem`, 'needs its keyFile'],
  [`${TLS}, keyFile: good.key`, 'needs its certificateFile'],
  [pair('good.pem', 'good.key').replace('rediss:', 'redis:'), 'needs a URL that begins with rediss://'],
  [pair('good.pem', 'good.key').replace('rediss://', ''), 'expected redis://HOST:PORT'],
])('%s is refused: %s', async (redis, words) => {
  const { code, text } = await said(redis, 'config', 'check');
  expect(code).not.toBe(0);
  expect(text).toContain(words);
});
