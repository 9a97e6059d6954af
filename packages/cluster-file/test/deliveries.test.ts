import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addressOf } from '@quorumsign/keystore';
import { expect, it, onTestFinished, vi } from 'vitest';
import { testContext } from '../../cli/test/context.js';
import { deliver } from '../src/apply/deliveries.js';

it('no member gets a share while one would drop the seed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorumsign-deliveries-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { d, x } = generateKeyPairSync('ed25519').privateKey.export({ format: 'jwk' });
  const keyFile = join(folder, 'key');
  writeFileSync(keyFile, Buffer.from(d, 'base64url').toString('base64'), { mode: 0o600 });
  const host = vi.fn();
  const seen = (name) => ({ hasChannel: name === 'alpha' });
  const session = { context: testContext(folder), wanted: { threshold: 2 }, observed: { seen: [] }, seen, host };
  const epoch = { number: 1, members: ['alpha', 'beta'].map((name, at) => ({ name, identifier: at + 1 })) };
  const keys = [{ keyId: 'main-1', keyFile, address: addressOf(Buffer.from(x, 'base64url')) }];
  await expect(deliver(session, { epoch, keys })).rejects.toThrow('beta has release 0.3.0');
  expect(host).not.toHaveBeenCalled();
});
