// The connections of the lying cosigner to an honest one. Each speaks the next protocol version.

import { connect } from 'node:http2';
import { isCeremony } from '../../packages/core/dist/epochs/ceremony/ceremony-frames.js';
import { Frame } from '../../packages/core/dist/gen/cosigner/cosigner.js';
import { Packet } from '../../packages/net/dist/peer/gen/peer/peer.js';
import { sleep } from '../support/cluster.mjs';
import { grpcFrame } from './http2.mjs';
import { Liar } from './lies.mjs';
import { mutateBytes } from './mutate.mjs';
import { mutateJson } from './mutate-json.mjs';
import { EXCHANGE, helloFields, identityOf, packet, VERSIONS } from './peer-target.mjs';
import { fieldsOf } from './schema.mjs';
import { encode } from './wire.mjs';

export const CHAIN = 'liar-1';
export const LIAR = 'alpha';
const PAUSE_MS = 10;
const POOL_MAX = 64;
/** Some lies make the other side ignore the rest of a connection, so connections are short. */
const TURNS_MAX = 60;
const CEREMONY_FIELD = fieldsOf('Frame').find(({ name }) => name === 'ceremony').number;
const QUESTIONS = [
  { version: 1, status: true, readsSilence: true, readsLarge: true },
  { history: { chain: CHAIN, height: '1', from: '2024-01-01T00:00:00Z', to: '2124-01-01T00:00:00Z' } },
  { block: { chain: CHAIN, height: '1' } },
  { nextKeys: [] },
];

/** @returns the protocol versions in which a lie was answered, which shows that lies get past the fence */
export async function lieTo(target, cluster, name, { bootId, goesOn, aboutEpochs, harm }) {
  const identity = { ...identityOf(cluster, LIAR), checkServerIdentity: () => undefined };
  const memory = { liar: new Liar(CHAIN), pool: [], answeredIn: new Set(), aboutEpochs, harm };
  for (let count = 0; goesOn(); count++) {
    const session = connect(`https://127.0.0.1:${cluster.peerPort(name)}`, identity);
    session.on('error', () => {});
    const headers = { ':method': 'POST', ':path': EXCHANGE, 'content-type': 'application/grpc+proto', te: 'trailers' };
    const version = VERSIONS[count % VERSIONS.length];
    const link = new Link(session.request(headers), version, memory);
    link.send('hello', encode(helloFields(CHAIN, LIAR, bootId, version)));
    for (let turn = 0; turn < TURNS_MAX && link.isOpen && goesOn(); turn++) {
      await sleep(PAUSE_MS);
      if (!link.hasReported) continue;
      link.lie(target.next().random);
      target.count(link.isOpen ? 'answer' : 'closed');
    }
    session.destroy();
    await target.pause();
  }
  return [...memory.answeredIn];
}

class Link {
  /** Whether the position of the liar's store was sent. The fence drops every frame before that. */
  hasReported = false;
  #stream;
  #version;
  #memory;
  #received = Buffer.alloc(0);
  #questionId = 0n;

  constructor(stream, version, memory) {
    this.#stream = stream.on('error', () => {}).on('data', (bytes) => this.#receive(bytes));
    this.#version = version;
    this.#memory = memory;
  }

  get isOpen() {
    return !this.#stream.destroyed;
  }

  send(kind, content) {
    if (this.#stream.writable) this.#stream.write(grpcFrame(packet(kind, content)));
  }

  lie(random) {
    const { liar, pool, aboutEpochs, harm } = this.#memory;
    const epochLie = () => encode([{ field: CEREMONY_FIELD, fields: liar.lie(random, 'Ceremony') }]);
    const anyFrame = () =>
      random.weighted([
        [2, () => random.pick(pool)],
        [4, () => mutateBytes(random, random.pick(pool))],
        [10, () => encode(liar.lie(random, 'Frame'))],
        [aboutEpochs ? 5 : 0, () => mutateBytes(random, epochLie())],
        [aboutEpochs ? 5 : 0, epochLie],
      ])();
    const frame = () => {
      const bytes = anyFrame();
      if (!aboutEpochs && isCeremony(bytes)) return Buffer.alloc(0);
      harm.sent(bytes);
      return bytes;
    };
    const json = () => Buffer.from(JSON.stringify(mutateJson(random, random.pick(QUESTIONS))));
    const exchange = (kind, id) => {
      const bytes = random.chance(0.5) ? json() : encode(liar.lie(random, 'KeyQuestion'));
      this.send(
        kind,
        encode([
          { field: 1, fixed64: id },
          { field: 2, bytes },
        ]),
      );
    };
    random.weighted([
      [200, () => this.send('frame', frame())],
      [40, () => this.send('bundle', encode([frame(), frame()].map((bytes) => ({ field: 2, bytes }))))],
      [40, () => exchange('question', ++this.#questionId)],
      [40, () => exchange('answer', BigInt(random.below(3)))],
      [1, () => this.send('ping', random.bytes(9))],
    ])();
  }

  #receive(bytes) {
    this.#received = Buffer.concat([this.#received, bytes]);
    while (this.#received.length >= 5 && this.#received.length >= 5 + this.#received.readUInt32BE(1)) {
      const end = 5 + this.#received.readUInt32BE(1);
      const { $case: kind, value } = Packet.decode(this.#received.subarray(5, end)).kind;
      this.#received = this.#received.subarray(end);
      if (kind === 'ping') this.send('pong', encode([{ field: 1, fixed64: value.sequence }]));
      if (kind === 'frame') this.#hear(Buffer.from(value));
      if (kind === 'bundle') for (const each of value.frames) this.#hear(Buffer.from(each));
    }
  }

  #hear(bytes) {
    const { liar, pool, answeredIn } = this.#memory;
    const frame = Frame.decode(bytes);
    liar.hear(frame);
    if (pool.push(bytes) > POOL_MAX) pool.shift();
    if (frame.shareReplies.length + frame.forwardReplies.length > 0) answeredIn.add(this.#version);
    // The honest cosigner says where it remembers the liar's store, and so accepts that position.
    const position = frame.remembered?.position;
    if (this.hasReported || position === undefined) return;
    this.hasReported = true;
    const report = { ...Frame.decode(new Uint8Array()), position, features: frame.features };
    this.send('frame', Frame.encode(report).finish());
  }
}
