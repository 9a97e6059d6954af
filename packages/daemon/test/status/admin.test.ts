import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { createServer, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { adminRequest, type RunningServer } from '@quorumsign/net/http';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { unreachable } from '../../../net/src/http/admin-client.js';
import { createAdminServer } from '../../src/admin/admin-server.js';
import { adminRoutes } from '../../src/admin/routes.js';
import { sampleStatus } from './sample-status.js';

let directory: string;
let socketPath: string;
let running: RunningServer | undefined;
let asked: (string | undefined)[];
let jumps: bigint[];
let broken: boolean;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'qs-admin-'));
  socketPath = join(directory, 'admin.sock');
  asked = [];
  jumps = [];
  broken = false;
});

afterEach(async () => {
  await running?.stop();
  running = undefined;
  await rm(directory, { recursive: true });
});

async function serve(): Promise<void> {
  const transferLeadership = (to?: string): string | undefined => {
    asked.push(to);
    return to === 'nobody' ? 'nobody is no cosigner of this cluster' : undefined;
  };
  const reload = async (): Promise<string[]> => {
    if (broken) throw new Error('CONFIG: quorumsign.yaml:3:1: missing');
    return ['chain two added'];
  };
  const allowJump = async (chainId: string, height: bigint): Promise<void> => {
    if (chainId !== 'one') throw new Error(`expected one, found ${chainId}`);
    jumps.push(height);
  };
  const cosigner = { transferLeadership, allowJump };
  const routes = adminRoutes({ home: directory, cosigner, reloader: { reload }, shares: {} });
  running = await createAdminServer({ socketPath, status: sampleStatus, routes });
}

describe('admin socket', () => {
  it('may be opened by its owner only', async () => {
    await serve();
    expect((await stat(socketPath)).mode & 0o777).toBe(0o600);
  });

  it.each([-1, 0, 1_700_000_000_000])('tells a command that it was given at %d ms', async (givenMs) => {
    const routes = { '/resume': async (_body, _gone, at) => ({ at }) };
    running = await createAdminServer({ socketPath, status: sampleStatus, routes });
    const answer = await adminRequest(socketPath, { method: 'POST', path: '/resume', body: {}, givenMs });
    expect(answer.body).toEqual({ at: givenMs });
  });

  it('reloads, and says what changed', async () => {
    await serve();
    const answer = await adminRequest(socketPath, { method: 'POST', path: '/config/reload', body: {} });
    expect(answer).toEqual({ status: 200, body: { changes: ['chain two added'] } });
  });

  it('refuses a reload and reports the problem', async () => {
    broken = true;
    await serve();
    const answer = await adminRequest(socketPath, { method: 'POST', path: '/config/reload', body: {} });
    expect(answer).toEqual({ status: 409, body: { error: 'CONFIG: quorumsign.yaml:3:1: missing' } });
  });

  it('answers with the status', async () => {
    await serve();
    const answer = await adminRequest(socketPath, { method: 'GET', path: '/status' });
    expect(answer).toMatchObject({ status: 200, body: { cosigner: 'alpha', leader: 'alpha' } });
  });

  it.each([
    { name: 'to anyone, without a body', body: undefined, status: 200, to: [undefined] },
    { name: 'to anyone', body: {}, status: 200, to: [undefined] },
    { name: 'to one by name', body: { to: 'beta' }, status: 200, to: ['beta'] },
    { name: 'refused with a reason', body: { to: 'nobody' }, status: 409, to: ['nobody'] },
    { name: 'a name that is no text', body: { to: 1 }, status: 400, to: [] },
    { name: 'an unknown key', body: { too: 'beta' }, status: 400, to: [] },
    { name: 'no object', body: ['beta'], status: 400, to: [] },
    { name: 'a body too long', body: { to: 'x'.repeat(1_100_000) }, status: 400, to: [] },
  ])('answers a leadership transfer: $name', async ({ body, status, to }) => {
    await serve();
    const request = { method: 'POST', path: '/leader/transfer', ...(body === undefined ? {} : { body }) } as const;
    expect((await adminRequest(socketPath, request)).status).toBe(status);
    expect(asked).toEqual(to);
  });

  it.each([
    { name: 'to a height', body: { chainId: 'one', height: '5000' }, status: 200, to: [5000n] },
    { name: 'of a chain that is not there', body: { chainId: 'two', height: '5000' }, status: 409, to: [] },
    { name: 'to a height that is a number', body: { chainId: 'one', height: 5000 }, status: 400, to: [] },
    { name: 'to no height', body: { chainId: 'one', height: '-1' }, status: 400, to: [] },
  ])('answers allow-jump: $name', async ({ body, status, to }) => {
    await serve();
    const answer = await adminRequest(socketPath, { method: 'POST', path: '/state/allow-jump', body });
    expect(answer.status).toBe(status);
    expect(jumps).toEqual(to);
  });

  it('answers 404 to any other request', async () => {
    await serve();
    expect((await adminRequest(socketPath, { method: 'POST', path: '/status' })).status).toBe(404);
  });

  it('removes its socket when it stops', async () => {
    await serve();
    await running?.stop();
    await expect(stat(socketPath)).rejects.toMatchObject({ code: 'ENOENT' });
  });

  it('ADMIN_UNREACHABLE: there is no file, or the file is not a socket', async () => {
    const expected = { code: 'ADMIN_UNREACHABLE', message: expect.stringContaining(socketPath) };
    await expect(adminRequest(socketPath, { method: 'GET', path: '/status' })).rejects.toMatchObject(expected);
    await writeFile(socketPath, '');
    await expect(adminRequest(socketPath, { method: 'GET', path: '/status' })).rejects.toMatchObject(expected);
  });

  it('ADMIN_UNREACHABLE: without permission, advises to use another user, not to start the cosigner', () => {
    const denied = unreachable(socketPath, Object.assign(new Error(), { code: 'EACCES' }));
    expect(denied.message).toMatch(/run this command as the user that the cosigner runs as$/);
    expect(unreachable(socketPath, Object.assign(new Error(), { code: 'ENOENT' })).message).toMatch(
      /start it and wait/,
    );
  });

  it.each([
    { name: 'ADMIN_SILENT: closes without an answer', reply: undefined, code: 'ADMIN_SILENT' },
    { name: 'ADMIN_SILENT: breaks off', reply: 'HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n{', code: 'ADMIN_SILENT' },
    { name: 'ADMIN_ANSWER: no JSON', reply: 'HTTP/1.1 200 OK\r\ncontent-length: 1\r\n\r\n{', code: 'ADMIN_ANSWER' },
  ])('$name', async ({ reply, code }) => {
    const server = createServer((socket) => {
      socket.on('error', () => socket.destroy());
      socket.once('data', () => socket.end(reply ?? ''));
    });
    await new Promise<void>((resolve) => server.listen(socketPath, resolve));
    try {
      const request = { method: 'GET', path: '/status', timeoutMs: 1000 } as const;
      await expect(adminRequest(socketPath, request)).rejects.toMatchObject({ code });
    } finally {
      await new Promise((resolve) => server.close(resolve));
    }
  });

  it('a hung cosigner gets no command that it could carry out on waking', async () => {
    const queued: Buffer[] = [];
    const hung = createServer((socket) => socket.on('data', (bytes) => queued.push(bytes)));
    await new Promise<void>((resolve) => hung.listen(socketPath, resolve));
    const request = { method: 'POST', path: '/pause', body: { chainId: 'one' }, timeoutMs: 50 } as const;
    await expect(adminRequest(socketPath, request)).rejects.toThrow(
      /ADMIN_SILENT: .*silence for 50 ms, so the command was not sent/,
    );
    await new Promise((resolve) => hung.close(resolve));
    expect(String(Buffer.concat(queued))).not.toContain('POST');
  });

  it('a command that may take ten minutes waits 30 s for a sign of life', async () => {
    await serve();
    const limits = vi.spyOn(Socket.prototype, 'setTimeout');
    await adminRequest(socketPath, { method: 'POST', path: '/config/reload', body: {}, timeoutMs: 600_000 });
    const long = limits.mock.calls.flatMap(([ms]) => (ms >= 30_000 ? ms : []));
    limits.mockRestore();
    expect([...new Set(long)]).toEqual([30_000, 600_000]);
  });

  it('LISTEN_FAILED: a socket that exists', async () => {
    const options = {
      status: sampleStatus,
    };
    const expected = { code: 'LISTEN_FAILED' };
    await serve();
    await expect(createAdminServer({ ...options, socketPath })).rejects.toMatchObject(expected);
  });
});
