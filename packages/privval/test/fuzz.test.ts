import { isProblem, type Problem } from '@quorumsign/base';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { rememberKeys } from '../../../test/support/remember-keys.js';
import { describeVectors } from '../../../test/support/vectors.js';
import type { SecurityLayer } from '../src/channel/node-channel.js';
import { answerCall, CallRefusal, METHODS, type Method } from '../src/grpc/node-service.js';
import { encodeDelimited, REQUEST_BYTES_MAX } from '../src/messages/framing.js';
import { NoiseConnection } from '../src/noise/noise-connection.js';
import { parsePeerId, peerIdOf } from '../src/noise/peer-id.js';
import { NodeSession } from '../src/requests/node-session.js';
import { handleMessage } from '../src/requests/request-handler.js';
import { importSecretKey } from '../src/secret-connection/raw-keys.js';
import { SecretConnection } from '../src/secret-connection/secret-connection.js';
import { proposalSignBytes, voteSignBytes } from '../src/test-node/node-messages.js';
import { FakeChannel, KeyBackend, ManualClock } from './fakes.js';
import { referenceDecode } from './reference-decoder.js';
import { hex, messageVectors, present, toHex } from './vectors.js';

rememberKeys();

/** The same cases in every run. */
const SEED = 20_261;
const identityKey = importSecretKey('ed25519', new Uint8Array(32).fill(3));
const secret = (fill: number) => new Uint8Array(32).fill(fill);

const LAYERS: Record<string, () => SecurityLayer> = {
  SecretConnection: () => new SecretConnection({ identityKey, ephemeralSecret: secret(4) }),
  Noise: () =>
    new NoiseConnection({
      identityKey,
      nodePeerId: parsePeerId(peerIdOf(secret(5))),
      staticSecret: secret(6),
      ephemeralSecret: secret(7),
    }),
};

/** First bytes that pass the first check, so that the bytes after them are checked too. */
const heads = fc.constantFrom('', '220a20', `220a20${'09'}${'00'.repeat(31)}`, '00', '0020', '00c8', 'ffff').map(hex);
const chunks = fc.tuple(heads, fc.array(fc.uint8Array({ maxLength: 400 }), { maxLength: 12 }));

describe('random bytes from a peer that has not proved its identity', () => {
  for (const [name, create] of Object.entries(LAYERS)) {
    it(`over ${name} are refused, or the signer waits for more`, async () => {
      await fc.assert(
        fc.property(chunks, ([head, rest]) => {
          const layer = create();
          layer.hello();
          try {
            for (const chunk of [head, ...rest]) expect(layer.receive(chunk).plain).toEqual([]);
          } catch (error) {
            if (!isProblem(error, 'node')) throw error;
          }
          expect(layer.secured).toBe(false);
        }),
        { seed: SEED, numRuns: 400 },
      );
    });
  }
});

/** One of the messages, with some bytes replaced, put in or left out. */
const mutationsOf = (golden: readonly Uint8Array[]) =>
  fc
    .tuple(
      fc.constantFrom(...golden),
      fc.array(fc.tuple(fc.nat(), fc.nat(2), fc.uint8Array({ maxLength: 3 })), { maxLength: 3 }),
    )
    .map(([message, changes]) => {
      let bytes = Buffer.from(message);
      for (const [at, removed, added] of changes) {
        const start = bytes.length === 0 ? 0 : at % bytes.length;
        bytes = Buffer.concat([bytes.subarray(0, start), added, bytes.subarray(start + removed)]);
      }
      return bytes;
    });

/**
 * The sign bytes that the reference decoder and the test node's encoder make of a request.
 * Undefined if the request is not for a vote or proposal.
 */
function meantSignBytes(message: Uint8Array, chainId: string): string | undefined {
  const request = referenceDecode(message);
  if (request.kind === 'sign-vote') {
    const { type, height, round, blockId, timestamp } = request.vote;
    return toHex(
      voteSignBytes({ type: type === 1 ? 'prevote' : 'precommit', height, round, blockId, timestamp }, chainId),
    );
  }
  if (request.kind !== 'sign-proposal' || request.proposal.blockId === undefined) return undefined;
  const { height, round, polRound, blockId, timestamp } = request.proposal;
  return toHex(proposalSignBytes({ height, round, polRound, blockId, timestamp }, chainId));
}

describeVectors('altered requests in correct frames', messageVectors, (vectors) => {
  // Votes and proposals. `messages.test.ts` alters the other messages bit by bit.
  const golden = vectors.framed.map(({ message }) => hex(message)).filter(([tag]) => tag === 0x1a || tag === 0x2a);
  const mutated = mutationsOf(golden);
  const first = referenceDecode(present(golden[0], 'request to sign'));
  const chainId = 'chainId' in first ? first.chainId : '';

  it('are answered in order or end the session with a typed error, and the backend gets what the bytes mean', async () => {
    let asked = 0;
    await fc.assert(
      fc.property(fc.array(mutated, { maxLength: 6 }), fc.integer({ min: 1, max: 300 }), async (messages, size) => {
        const backend = new KeyBackend();
        const context = { chainId, backend, signExtensions: 'when-wanted' } as const;
        const ignore = () => undefined;
        const channel = new FakeChannel({
          onConnected: ignore,
          onFirstByte: ignore,
          onSecured: ignore,
          onBytes: ignore,
          onClosed: ignore,
        });
        const failures: Problem[] = [];
        const expected: (string | undefined)[] = [];
        const session = new NodeSession(
          { requestBytesMax: REQUEST_BYTES_MAX, silentMs: undefined },
          {
            channel,
            clock: new ManualClock(),
            handler: async (bytes, signal) => {
              const before = backend.requests.length;
              const handled = await handleMessage(bytes, context, signal);
              if (backend.requests.length > before) expected.push(meantSignBytes(bytes, chainId));
              return handled;
            },
            events: { onRequest: ignore, onGaveUp: ignore, onFailed: (error) => failures.push(error) },
          },
        );
        const stream = Buffer.concat(messages.map((message) => encodeDelimited(message)));
        for (let at = 0; at < stream.length; at += size) session.receive(stream.subarray(at, at + size));
        while (session.busy) await new Promise<void>((resolve) => setImmediate(resolve));
        // The peer's bytes must cause the error. A code that stands for a bug of the signer fails
        // the test.
        for (const { code } of failures) expect(code).toBe('MESSAGE_MALFORMED');
        expect(channel.sent.length + failures.length).toBe(
          failures.length === 0 ? messages.length : channel.sent.length + 1,
        );
        expect(backend.requests.map(({ signBytes }) => toHex(signBytes))).toEqual(expected);
        expect(backend.rawRequests.length).toBeLessThanOrEqual(messages.length);
        asked += backend.requests.length;
      }),
      { seed: SEED, numRuns: 400 },
    );
    // Otherwise too few requests reached the backend, and the test would prove nothing.
    expect(asked).toBeGreaterThan(100);
  });

  it('over gRPC are answered, or refused with a status', async () => {
    const methods = Object.keys(METHODS).filter((name): name is Method => name in METHODS);
    await fc.assert(
      fc.property(
        fc.constantFrom(...methods),
        fc.oneof(mutated, fc.uint8Array({ maxLength: 200 })),
        async (method, body) => {
          const context = { chainId, backend: new KeyBackend(), signExtensions: 'when-wanted' } as const;
          try {
            expect(await answerCall(method, body, context, new AbortController().signal)).toBeInstanceOf(Uint8Array);
          } catch (error) {
            if (!(error instanceof CallRefusal)) throw error;
            // 13 is INTERNAL, which is only for bugs of the signer.
            expect(error.code).not.toBe(13);
          }
        },
      ),
      { seed: SEED, numRuns: 400 },
    );
  });
});
