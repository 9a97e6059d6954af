/**
 * Two transports answer each other through a proxy. The proxy holds one direction back, delivers
 * all of it at once, and closes. That is what a cosigner finds after a stall: a backlog from a peer
 * that has given up, and a socket on which every answer fails.
 *
 * It is a process of its own, because the fault that it looks for aborts Node.
 * Reads {stalled, rounds, alpha, beta} from standard input, with the options of both transports.
 * Prints why each round's connection has ended.
 */

import { randomBytes } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { connect, createServer } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '@quorumsign/base';
import { createGrpcTransport } from '@quorumsign/net/peer';

const { stalled, rounds, ...options } = await json(process.stdin);
const FILL = 'each frame repeats these words. ';
const other = { alpha: 'beta', beta: 'alpha' };
const logger = { debug() {}, info() {}, warn() {}, error() {} };

async function start(name, address, answerBytes) {
  const transport = createGrpcTransport(
    { ...options[name], listen: '127.0.0.1:0', peers: [{ name: other[name], address }] },
    { clock: systemClock, random: randomBytes, logger, date: () => new Date() },
  );
  const events = new EventEmitter();
  const [connected, lost] = [once(events, 'connected'), once(events, 'lost')];
  const send = (bytes) => transport.send(other[name], Buffer.alloc(bytes, FILL));
  await transport.start({
    connected: () => events.emit('connected'),
    disconnected: (_, reason) => events.emit('lost', reason),
    frame: (_, frame) => {
      if (!Buffer.alloc(frame.length, FILL).equals(frame)) events.emit('lost', 'a frame is damaged');
      if (name === stalled) send(answerBytes);
    },
  });
  return { transport, connected, lost, send };
}

async function stall({ frames, frameBytes, answerBytes, close, saysGoodbye }) {
  const sockets = {};
  const proxy = createServer({ noDelay: true }, (socket) => {
    sockets.alpha = socket;
    sockets.beta = connect({ host: '127.0.0.1', port: Number(beta.transport.address().split(':')[1]), noDelay: true });
    for (const name of ['alpha', 'beta']) sockets[name].on('error', () => {}).pipe(sockets[other[name]]);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const beta = await start('beta', '127.0.0.1:9', answerBytes);
  const alpha = await start('alpha', `127.0.0.1:${proxy.address().port}`, answerBytes);
  await Promise.all([alpha.connected, beta.connected]);
  proxy.close();
  const [slow, fast] = stalled === 'alpha' ? [alpha, beta] : [beta, alpha];

  const backlog = [];
  sockets[other[stalled]]
    .unpipe()
    .on('data', (bytes) => backlog.push(bytes))
    .resume();
  for (let frame = 0; frame < frames; frame++) {
    fast.send(frameBytes);
    await sleep(1);
  }
  if (saysGoodbye) await fast.transport.stop();
  sockets[stalled].write(Buffer.concat(backlog));
  sockets[stalled][close]();
  const [reason] = await slow.lost;
  sockets[other[stalled]].destroy();
  await Promise.all([alpha.transport.stop(), beta.transport.stop()]);
  return reason;
}

for (const round of rounds) console.log(await stall(round));
