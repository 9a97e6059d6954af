import { afterEach, expect, it, vi } from 'vitest';
import { Bundler } from '../../src/peer/bundler.js';
import { Connection } from '../../src/peer/connection.js';
import { BUNDLE_BYTES_MAX, decodePacket, encodeBundle, encodeFrame, encodePing } from '../../src/peer/packet.js';
import { FRAME_BYTES_MAX } from '../../src/peer/transport.js';
import { GrpcLab } from './grpc-lab.js';

const lab = new GrpcLab();
afterEach(async () => {
  vi.restoreAllMocks();
  await lab.stop();
});

async function pair() {
  const beta = await lab.start('beta', { silenceMs: 10_000 });
  const alpha = await lab.start('alpha', { silenceMs: 10_000 });
  await Promise.all([alpha.events.until('connected', 'beta'), beta.events.until('connected', 'alpha')]);
  // A first ping may still be under way.
  for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate);
  return { alpha, beta };
}

function lengthsIn(bytes) {
  const packet = decodePacket(bytes);
  const frames = packet.kind === 'bundle' ? packet.frames : packet.kind === 'frame' ? [packet.frame] : [];
  return frames.map(({ length }) => length);
}

function bundler() {
  const packets: number[][] = [];
  const made = new Bundler((bytes) => packets.push(lengthsIn(bytes)));
  const send = (...lengths: number[]) => {
    for (const length of lengths) made.add(encodeFrame(new Uint8Array(length)));
  };
  return { packets, send, flush: () => made.flush() };
}

it('sends a frame at once if the connection is quiet, and the others together when that one is written', async () => {
  const { alpha, beta } = await pair();
  const packets = vi.spyOn(Connection.prototype, 'packet');
  const frames = vi.spyOn(beta.events, 'frame');
  for (const length of [1, 0, 300]) alpha.transport.send('beta', new Uint8Array(length));
  await vi.waitFor(() => expect(frames).toHaveBeenCalledTimes(3), 10_000);
  expect(packets.mock.calls.map(([bytes]) => lengthsIn(bytes)).filter(({ length }) => length > 0)).toEqual([
    [1],
    [0, 300],
  ]);
});

it.each([
  ['dialling', 'alpha', 'beta'],
  ['listening', 'beta', 'alpha'],
])('the %s end does not fall behind with frames in every turn, and other packets between them', async (_, from, to) => {
  const { [from]: sender, [to]: receiver } = await pair();
  vi.spyOn(receiver.events, 'frame').mockImplementation((_connection, frame) => receiver.transport.send(from, frame));
  const answers = vi.spyOn(sender.events, 'frame');
  for (let turn = 0; turn < 1000; turn++) {
    sender.transport.send(to, new Uint8Array(200));
    if (turn % 8 === 0) sender.transport.ask(to, new Uint8Array(1), 1).catch(() => {});
    await new Promise(setImmediate);
  }
  expect(answers.mock.calls.length).toBeGreaterThan(970);
});

it('both ends get through many of the longest frames at once', async () => {
  const ends = Object.entries(await pair());
  const frames = ends.map(([, { events }]) => vi.spyOn(events, 'frame').mockImplementation(() => {}));
  for (let frame = 0; frame < 8; frame++)
    for (const [name, { transport }] of ends)
      transport.send(name === 'alpha' ? 'beta' : 'alpha', new Uint8Array(FRAME_BYTES_MAX));
  await vi.waitFor(() => expect(frames.map(({ mock }) => mock.calls.length)).toEqual([8, 8]), 20_000);
});

it('keeps the order of frames that are too long for one bundle', () => {
  const { packets, send, flush } = bundler();
  send(1, 2, BUNDLE_BYTES_MAX, 40_000, 3, 40_000, 4);
  flush();
  expect(packets).toEqual([[1, 2], [BUNDLE_BYTES_MAX], [40_000, 3], [40_000, 4]]);
});

it.each([
  ['another kind of packet', [encodePing(1n)]],
  ['a frame that is cut off', [encodeFrame(new Uint8Array(9)).subarray(0, 8)]],
  ['too many bytes', [encodeFrame(new Uint8Array(BUNDLE_BYTES_MAX))]],
])('refuses a bundle with %s', (_, packets) => {
  expect(() => decodePacket(encodeBundle(packets))).toThrow(expect.objectContaining({ code: 'PACKET_MALFORMED' }));
});
