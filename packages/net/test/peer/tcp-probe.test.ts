import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { systemClock as clock } from '@quorumsign/base';
import { expect, it } from 'vitest';
import { createAddressBook } from '../../src/dial/address-book.js';
import { type ProbeResult, tcpProbe } from '../../src/peer/tcp-probe.js';

const addressBook = createAddressBook({ clock, lookup: async () => ['127.0.0.2', '127.0.0.1'] });
const probe = (address: string) =>
  new Promise<ProbeResult>((resolve) =>
    tcpProbe(3000, { clock, addressBook })({ address, failedAt: undefined }, resolve),
  );

it.each(['127.0.0.1', 'beta.test'])('a probe of %s gives the address where something listens', async (host) => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo; // A TCP server has no other kind of address.
  expect(await probe(`${host}:${port}`)).toEqual({ accepts: `127.0.0.1:${port}` });
  await new Promise((resolve) => server.close(resolve));
});

it.each(['127.0.0.1:1', 'beta.test:1'])(
  '%s, where nothing listens, is refused with a reason that says so',
  async (at) => {
    expect(await probe(at)).toEqual({ refused: true, reason: expect.stringMatching(/ECONNREFUSED.*:1$/) });
  },
);
