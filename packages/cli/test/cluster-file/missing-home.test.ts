import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { perform } from '../../src/channel/perform.js';
import { Session } from '../../src/cluster-file/apply/session.js';
import { entryOf, WANTED } from './planned.js';

it('a run takes the lease of each home that is left, and makes no lost one', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorumsign-missing-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'alpha'));
  writeFileSync(join(folder, 'alpha', 'quorumsign.yaml'), 'cosigner: alpha');
  const cosigners = ['alpha', 'gamma'].map((name) => ({ ...entryOf(name), home: join(folder, name) }));
  const there = { now: () => new Date(), environment: {}, randomBytes };
  const connect = ({ name, home }) => ({
    name,
    open: async () => ({ call: (request) => perform(request, () => {}, home, there) }),
  });
  const session = new Session({ connect, randomBytes }, { ...WANTED, cosigners }, undefined);
  await session.look();
  expect(session.observed).toMatchObject({ away: [], unreadable: [] });
  await session.lock();
  expect([readdirSync(folder), readdirSync(join(folder, 'alpha', 'apply.lock'))]).toEqual([['alpha'], [session.run]]);
});
