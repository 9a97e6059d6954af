/**
 * What strangers can do to a cosigner's port: open more connections than it accepts, and cause
 * refusals without end.
 */

import { once } from 'node:events';
import { connect as connectTcp } from 'node:net';
import { connect, createSecureContext } from 'node:tls';
import { expect, it, type TestContext } from 'vitest';
import { GrpcLab } from './grpc-lab.js';

const STRANGERS = 300;

/** Each test has a lab of its own, so that one can wait for a time limit while another works. */
function labOf({ onTestFinished }: TestContext): GrpcLab {
  const lab = new GrpcLab();
  onTestFinished(() => lab.stop());
  return lab;
}

const portOf = (address: string) => ({ host: '127.0.0.1', port: Number(address.split(':')[1]) });

it(`${STRANGERS} silent connections neither keep a cosigner out nor end the connection of one`, async (test) => {
  const lab = labOf(test);
  const gamma = await lab.start('gamma');
  const beta = await lab.start('beta');
  await gamma.events.until('connected', 'beta');
  for (let left = STRANGERS; left > 0; left--) {
    const socket = connectTcp(portOf(gamma.address)).on('error', () => {}); // The server closes it when a later one needs the place.
    test.onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
  }
  await lab.start('alpha');
  await gamma.events.until('connected', 'alpha');
  expect([...gamma.events.events, ...beta.events.events].filter(({ kind }) => kind === 'disconnected')).toEqual([]);
});

it.concurrent(`${STRANGERS} strangers without a certificate leave one line in the log`, async (test) => {
  const lab = labOf(test);
  const { address, log } = await lab.start('gamma');
  const options = { secureContext: createSecureContext(), rejectUnauthorized: false, ALPNProtocols: ['h2'] };
  for (let left = STRANGERS; left > 0; left--) {
    const socket = connect({ ...portOf(address), ...options }).setNoDelay();
    socket.on('error', () => {}).resume(); // Discards the refusal.
    await new Promise((resolve) => socket.once('close', resolve));
  }
  expect(log.filter(({ message }) => message === 'TLS handshake refused')).toHaveLength(1);
});

it.concurrent('a connection that never begins its TLS handshake is closed', { timeout: 60_000 }, async (test) => {
  const lab = labOf(test);
  const { address, logged } = await lab.start('gamma');
  const socket = connectTcp(portOf(address)).on('error', () => {}); // A reset is an end too.
  test.onTestFinished(() => void socket.destroy());
  await new Promise((resolve) => socket.resume().once('close', resolve));
  expect(await logged('TLS handshake refused')).toContain('timeout');
});
