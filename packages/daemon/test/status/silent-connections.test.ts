/**
 * Strangers open more connections than the servers hold at once. They never finish a request, or
 * never leave.
 */

import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, type NetConnectOpts } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { adminRequest } from '@quorumsign/net/http';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createAdminServer } from '../../src/admin/admin-server.js';
import { createHttpServer } from '../../src/status/http-server.js';
import { createMetrics } from '../../src/status/metrics.js';
import { sampleStatus } from './sample-status.js';

const STRANGERS = 300;

const BEHAVIOURS = [
  ['say nothing', ''],
  ['stop in the middle of a request', 'GET /healthz HTTP/1.1\r\nHost: a'],
  ['stay after a whole one', 'GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n'],
  ['ask for much and read nothing', 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(100)],
] as const;

async function crowd(where: NetConnectOpts, bytes: string): Promise<void> {
  for (let left = STRANGERS; left > 0; left--) {
    const socket = connect(where).on('error', () => {}); // The server closes it to make room.
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
    if (bytes !== '') socket.write(bytes);
  }
}

describe(`${STRANGERS} strangers that`, () => {
  it.each(BEHAVIOURS)('%s do not block a health probe', async (_what, bytes) => {
    const metrics = createMetrics({ processMetrics: false });
    const server = await createHttpServer({
      listen: '127.0.0.1:0',
      status: sampleStatus,
      others: async () => [],
      metrics,
    });
    onTestFinished(() => server.stop());
    const [host = '', port] = server.address.split(':');
    await crowd({ host, port: Number(port) }, bytes);
    const answer = await fetch(`http://${server.address}/healthz`);
    expect([answer.status, await answer.text()]).toEqual([200, 'ok\n']);
  });

  it.each(BEHAVIOURS)('%s do not block a command on the admin socket', async (_what, bytes) => {
    const directory = await mkdtemp(join(tmpdir(), 'qs-silent-'));
    const socketPath = join(directory, 'admin.sock');
    const server = await createAdminServer({
      socketPath,
      status: sampleStatus,
    });
    onTestFinished(async () => {
      await server.stop();
      await rm(directory, { recursive: true });
    });
    await crowd({ path: socketPath }, bytes);
    expect((await adminRequest(socketPath, { method: 'GET', path: '/status' })).status).toBe(200);
  });
});
