import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseConfig } from '../src/config/parse-config.js';
import type { ChangeFile } from '../src/members/change-file.js';
import { renderNewcomerConfig } from '../src/members/newcomer-config.js';
import { makeCluster } from './homes.js';

it('a newcomer takes no endpoint with a file, and no receiver, from the proposer', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorumsign-newcomer-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await makeCluster(join(folder, 'cluster'));
  const own = await readFile(join(folder, 'cluster', 'beta', 'quorumsign.yaml'), 'utf8');
  const plainUrl = 'http://127.0.0.1:26657';
  const rpc = `rpc: [{ url: "http://127.0.0.1:26658", headersFile: tls/key.pem }, "${plainUrl}"]`;
  const configuration = `${own}notify: { webhook: tls/key.pem }\n`.replace('extensions:', `${rpc}\n    extensions:`);
  const members = ['alpha', 'beta'].map((name, at) => ({ name, identifier: at + 1, address: `127.0.0.1:${at + 1}` }));
  const change = { change: { threshold: 2, members }, configuration } as unknown as ChangeFile;
  const text = renderNewcomerConfig(change, members[0] as Parameters<typeof renderNewcomerConfig>[1], undefined);
  expect(parseConfig(text, 'new').chains[0]?.rpc).toEqual([{ url: plainUrl }]);
  expect(text).not.toContain('notify');
});
