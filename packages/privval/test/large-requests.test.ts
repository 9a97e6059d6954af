import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { status } from '@grpc/grpc-js';
import { systemClock } from '@quorumsign/base';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createNodeDialer } from '../src/dialer/create-node-dialer.js';
import { SignedProposalResponse } from '../src/gen/privval/privval.js';
import type { NodeServer } from '../src/grpc/node-server.js';
import { LARGEST_REQUESTS_MAX, RequestBudget } from '../src/grpc/request-budget.js';
import { DelimitedReader, encodeDelimited, REQUEST_BYTES_MAX } from '../src/messages/framing.js';
import { peerIdOf } from '../src/noise/peer-id.js';
import { proposalSignBytes, signProposalRequest, type TestProposal } from '../src/test-node/node-messages.js';
import { TestNode } from '../src/test-node/test-node.js';
import { writeFields } from '../src/test-node/wire.js';
import { CHAIN_ID, recordingLogger } from './fakes.js';
import { call, Lab, targetOf, until } from './grpc-lab.js';

const MIB = 1024 * 1024;
const PATIENCE_MS = 60_000;
const SIGN_PROPOSAL = '/tendermint.privval.PrivValidatorAPI/SignProposal';
const SEED = randomBytes(32);
const TOO_LARGE = /^MESSAGE_TOO_LARGE: the request has \d+ bytes, and the limit is 4210688\..*fewer transactions/;

/** Sei adds a hash for each transaction (8), evidence, the last commit, the header and the proposer. */
function seiProposal(bytes: number): TestProposal {
  const hash = Buffer.alloc(32, 1);
  const txKey = writeFields([[8, writeFields([[1, hash]])]]);
  const commit = Buffer.concat(Array(100).fill(writeFields([[4, Buffer.alloc(100)]])));
  const rest = writeFields([
    [9, ''],
    [10, commit],
    [11, Buffer.alloc(450)],
    [12, Buffer.alloc(20)],
  ]);
  const txKeys = Buffer.alloc(Math.floor((bytes - rest.length) / txKey.length) * txKey.length, txKey);
  const blockId = { hash, partSetTotal: 1, partSetHash: hash };
  const timestamp = { seconds: 1n, nanos: 0 };
  return { height: 5n, round: 0, polRound: -1, blockId, timestamp, moreFields: Buffer.concat([txKeys, rest]) };
}

/** A gRPC call has the content of the message's one field. */
function bodyOf(proposal: TestProposal): Buffer {
  const message = signProposalRequest(proposal, CHAIN_ID);
  return message.subarray(2 + message.subarray(1).findIndex((byte) => byte < 0x80));
}

let lab: Lab;
const stops: (() => unknown)[] = [];
beforeEach(async () => {
  lab = await Lab.create();
});
afterEach(async () => {
  for (const stop of stops.splice(0)) await stop();
  await lab.stop();
});

describe.each(['tcp', 'unix', 'noise'] as const)('over %s, with default settings', (kind) => {
  async function setUp() {
    const listen = {
      tcp: 'tcp://127.0.0.1:0',
      unix: `unix://${join(lab.directory, 'node.sock')}`,
      noise: `noise://${peerIdOf(SEED)}@127.0.0.1:0`,
    }[kind];
    const patient = { connectionWaitMs: PATIENCE_MS, readTimeoutMs: PATIENCE_MS, retries: 0 };
    const node = new TestNode({ listen, chainId: CHAIN_ID, ...patient }, { clock: systemClock, randomBytes });
    await node.start();
    const dialer = createNodeDialer(
      { address: node.address, chainId: CHAIN_ID, identityKeySeed: SEED, backend: lab.backend },
      { clock: systemClock, logger: recordingLogger() },
    );
    dialer.start();
    stops.push(
      () => dialer.stop(),
      () => node.stop(),
    );
    return { node, dialer };
  }

  it('proposals of Sei of 1.26 MB and of 4 MiB are signed', async () => {
    const { node, dialer } = await setUp();
    for (const bytes of [1_260_000, 4 * MIB]) expect((await node.signProposal(seiProposal(bytes))).kind).toBe('signed');
    expect(dialer.status()).toMatchObject({ connections: 1, lastFailure: undefined });
  });

  it('a larger one is refused with advice that can be followed', async () => {
    const { node, dialer } = await setUp();
    await expect(node.signProposal(seiProposal(REQUEST_BYTES_MAX + 36))).rejects.toThrow();
    expect(dialer.status().lastFailure?.error).toMatch(TOO_LARGE);
  });
});

describe.each(['none', 'one-way', 'mutual'] as const)('over gRPC in mode %s, with default settings', (mode) => {
  it('proposals of Sei of up to 4 MiB are signed, and a larger one is logged with advice', async () => {
    const server = await lab.start(lab.tls(mode));
    const client = lab.client(server, mode === 'none' ? undefined : lab.credentials(await lab.issue('node')));
    const ask = (bytes: number) => call(client, SIGN_PROPOSAL, bodyOf(seiProposal(bytes)), { deadlineMs: PATIENCE_MS });
    // Together they are more than the budget, which an answered call gives back.
    for (const bytes of [1_260_000, ...Array<number>(LARGEST_REQUESTS_MAX + 1).fill(4 * MIB)]) {
      const reply = await ask(bytes);
      if (!('body' in reply)) throw new Error(reply.details);
      expect(SignedProposalResponse.decode(reply.body).proposal?.signature).toHaveLength(64);
      expect(reply.body.length).toBeLessThan(1024);
    }
    expect(lab.backend.requests.at(-1)).toMatchObject({
      signBytes: new Uint8Array(proposalSignBytes(seiProposal(MIB), CHAIN_ID)),
    });
    expect(server.status().refused).toBe(0);
    expect(await ask(REQUEST_BYTES_MAX + 36)).toMatchObject({ code: status.RESOURCE_EXHAUSTED });
    expect(server.status().lastRefusal?.reason).toMatch(TOO_LARGE);
  });
});

describe('the memory for strangers', () => {
  function dial(server: NodeServer): ClientHttp2Session {
    const session = connect(`http://${targetOf(server)}`, { maxSessionMemory: 1000 }).on('error', () => {});
    stops.push(() => session.destroy());
    return session;
  }
  const begin = (session: ClientHttp2Session, headers = {}) =>
    session
      .request({ ':method': 'POST', ':path': SIGN_PROPOSAL, 'content-type': 'application/grpc', ...headers })
      .on('error', () => {});
  const prefix = (flag: number, bytes: number) => Buffer.from([flag, bytes >>> 24, bytes >>> 16, bytes >>> 8, bytes]);

  it('unfinished calls share a budget, the oldest end, and a node is still served', async () => {
    const server = await lab.start(lab.tls('none'));
    const almost = Buffer.concat([prefix(0, 4 * MIB), Buffer.alloc(4 * MIB - 1)]);
    const streams: ClientHttp2Stream[] = [];
    for (let count = 0; count < 3 * LARGEST_REQUESTS_MAX; count++) {
      const stream = begin(dial(server));
      streams.push(stream);
      await new Promise((resolve) => stream.write(almost, resolve));
    }
    const open = () => streams.filter(({ closed }) => !closed).length;
    await until(() => open() <= LARGEST_REQUESTS_MAX, PATIENCE_MS);
    expect(streams[0]?.rstCode).toBe(constants.NGHTTP2_REFUSED_STREAM);
    expect(open()).toBeGreaterThan(LARGEST_REQUESTS_MAX / 2);
    expect(server.status().lastRefusal?.reason).toMatch(/too many large requests/);
    const body = bodyOf(seiProposal(4 * MIB));
    expect(await call(lab.client(server), SIGN_PROPOSAL, body, { deadlineMs: PATIENCE_MS })).toHaveProperty('body');
  });

  it('a node may send its largest request without waiting for window updates', async () => {
    const session = dial(await lab.start(lab.tls('none')));
    await once(begin(session).end(prefix(0, 0)), 'response');
    await until(() => (session.remoteSettings.initialWindowSize ?? 0) > 4 * MIB, PATIENCE_MS);
    await until(() => (session.state.remoteWindowSize ?? 0) > 4 * MIB, PATIENCE_MS);
  });

  const GZIP = { 'grpc-encoding': 'gzip' };
  function packed(bytes: number): Buffer {
    const body = gzipSync(bodyOf(seiProposal(bytes)));
    return Buffer.concat([prefix(1, body.length), body]);
  }

  it('compressed requests are served, one after the other', async () => {
    const session = dial(await lab.start(lab.tls('none')));
    for (let count = 0; count < 3 * LARGEST_REQUESTS_MAX; count++) {
      const [trailers] = await once(begin(session, GZIP).end(packed(20_000)).resume(), 'trailers');
      expect(trailers).toMatchObject({ 'grpc-status': String(status.OK) });
    }
  });

  it('only a few compressed calls are open at once, each with one message', async () => {
    const server = await lab.start(lab.tls('none'));
    const session = dial(server);
    const twice = begin(session, GZIP).end(Buffer.concat([packed(4 * MIB), packed(4 * MIB)]));
    await until(() => twice.closed, PATIENCE_MS);
    expect(server.status().lastRefusal?.reason).toMatch(/more than one message/);
    const streams = Array.from({ length: LARGEST_REQUESTS_MAX + 1 }, () => begin(session, GZIP));
    await until(() => streams.some(({ closed }) => closed), PATIENCE_MS);
    expect(server.status().lastRefusal?.reason).toMatch(/too many compressed/);
    expect(lab.backend.requests).toEqual([]);
  });

  it('every piece counts that came together with the headers', () => {
    const stream = Object.assign(new PassThrough(), { close: () => {} });
    for (const piece of [packed(20_000), packed(20_000)]) stream.push(piece);
    const reasons = [];
    new RequestBudget({ nowMs: () => 0 }, (_, reason) => reasons.push(reason)).admit(stream, GZIP);
    expect(reasons).toEqual([expect.stringMatching(/more than one message/)]);
  });

  it('a message that comes byte by byte does not keep the frames that carried it', () => {
    const message = randomBytes(100_000);
    const reader = new DelimitedReader(message.length);
    const framed = encodeDelimited(message);
    // If the reader kept views of this frame, it would return the last byte again and again.
    const frame = new Uint8Array(1);
    reader.push(framed.slice(0, 1));
    for (const byte of framed.subarray(1)) reader.push(frame.fill(byte));
    expect(message.equals(reader.next() ?? frame)).toBe(true);
  });
});
