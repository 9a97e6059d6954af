/** Peers that die, hang, or connect twice. They are separate processes and get real signals. */

import { afterEach, describe, expect, it, vi } from 'vitest';
import { GrpcLab } from './grpc-lab.js';
import { type RawPeer, startRawPeer } from './raw-process.js';

const lab = new GrpcLab();
const children: RawPeer[] = [];
afterEach(async () => {
  await Promise.all(children.splice(0).map((child) => child.end()));
  await lab.stop();
});

function start(...args: Parameters<typeof startRawPeer>): RawPeer {
  const child = startRawPeer(...args);
  children.push(child);
  return child;
}

const portOf = (address: string): number => Number(address.split(':').at(-1));

/** A process that listens as beta, and alpha connected to it. */
async function dialledChild(silenceMs = 1500) {
  const child = start('listen', 'beta', 0);
  lab.setAddress('beta', `127.0.0.1:${(await child.printed('listening')).split(' ')[1]}`);
  const alpha = await lab.start('alpha', { silenceMs });
  await alpha.events.until('connected', 'beta');
  return { child, node: alpha, peer: 'beta' };
}

/** A process that dials as alpha, and beta connected to it. */
async function diallingChild(silenceMs = 1500) {
  const beta = await lab.start('beta', { silenceMs });
  const child = start('dial', 'alpha', portOf(beta.address));
  await beta.events.until('connected', 'alpha');
  return { child, node: beta, peer: 'alpha' };
}

describe.each([
  ['the dialling end', dialledChild],
  ['the listening end', diallingChild],
] as const)('a peer process, seen from %s', (_, connect) => {
  it('is known by its own boot id, even if it uses another library', async () => {
    const { child, node, peer } = await connect();
    expect((await node.events.until('connected', peer)).connection.bootId).toBe(child.bootId);
    expect(node.transport.status().find((status) => status.name === peer)?.connected).toBe(true);
  });

  it('is noticed by its socket when it is killed, not by its silence', async () => {
    const { child, node, peer } = await connect();
    child.signal('SIGKILL');
    const { reason } = await node.events.until('disconnected', peer);
    expect(reason).toMatch(/^(reset|closed)/);
  });

  // The first answer meets the reset. The second one follows before the event loop polls. On a
  // bare TLS socket it would never complete, and HTTP/2 would not read again.
  it.each([
    ['', 0],
    [', and is busy before each answer', 40],
  ])('is noticed by its socket when it is killed while this process answers it%s', async (_busy, busyMs) => {
    const { child, node, peer } = await connect();
    const send = (): boolean => node.transport.send(peer, Buffer.from('answer'));
    const beBusy = () => {
      const untilMs = performance.now() + busyMs;
      while (performance.now() < untilMs);
    };
    vi.spyOn(node.events, 'frame').mockImplementation(() => {
      beBusy();
      child.killAtOnce();
      send();
      beBusy();
      queueMicrotask(send);
    });
    // The looks that the first writes of the connection began are over.
    await new Promise((resolve) => setTimeout(resolve, 3 * busyMs));
    await child.speakWithoutReading(send);
    const { reason } = await node.events.until('disconnected', peer);
    expect(reason).toMatch(/^(reset|closed)/);
  });

  it('is noticed after silenceMs when it hangs with its socket open', async () => {
    const { child, node, peer } = await connect(400);
    child.signal('SIGSTOP');
    const { reason } = await node.events.until('disconnected', peer);
    expect(Number(/^silent: nothing heard for (\d+) ms$/.exec(reason)?.[1])).toBeGreaterThanOrEqual(400);
  });
});

describe('a hung process and the next one with its name', () => {
  it('is replaced by the next one after the probe, before its silence is noticed', async () => {
    const { child, node } = await diallingChild(60_000);
    child.signal('SIGSTOP');
    const second = start('dial', 'alpha', portOf(node.address), 2);
    const { reason } = await node.events.until('disconnected', 'alpha');
    expect(reason).toBe('replaced: silent for 250 ms while another process of this name connected');
    expect((await node.events.until('connected', 'alpha', 1)).connection.bootId).toBe(second.bootId);
  });

  it('is not replaced while it answers', async () => {
    const { node } = await diallingChild();
    start('dial', 'alpha', portOf(node.address), 2);
    expect(await node.logged('duplicate')).toContain('another process with this name is connected and answers');
    expect(node.events.events.map((event) => event.kind)).toEqual(['connected']);
  });
});
