import { describe, expect, it } from 'vitest';
import { describePublished, describeVectors } from '../../../test/support/vectors.js';
import { assertExtensions, type TestNodeFamily } from '../src/test-node/node-checks.js';
import {
  rawBytesSignBytes,
  type SignedReply,
  signBytesRequest,
  signRawBytesRequest,
  signVoteRequest,
  type TestVote,
} from '../src/test-node/node-messages.js';
import { CHAIN_ID, KeyBackend } from './fakes.js';
import { referenceDecode } from './reference-decoder.js';
import { familyMessage, framedMessage, hex, messageVectors, ownMessages, toHex } from './vectors.js';

const EXAMPLE: TestVote = {
  type: 'precommit',
  height: 3n,
  round: 2,
  blockId: { hash: Buffer.alloc(32, 1), partSetTotal: 4, partSetHash: Buffer.alloc(32, 2) },
  timestamp: { seconds: 1_777_000_000n, nanos: 0 },
  extension: Buffer.from('some prices'),
};

// `messages.test.ts` checks that the reference decoder finds the values that went into the vectors.
describeVectors('the messages that the test node writes', messageVectors, (vectors) => {
  it.each([
    { family: '0.38', name: 'Vote Request' },
    { family: '2.0', name: 'Vote with NRP-VE Request' },
  ])('is what CometBFT $family writes: $name', ({ family, name }) => {
    const message = familyMessage(vectors, family, name);
    const request = referenceDecode(hex(message));
    if (request.kind !== 'sign-vote') throw new Error('a vote');
    const { validatorAddress, validatorIndex, nonRpExtension: secondExtension, ...vote } = request.vote;
    const options = { chainId: '', validatorAddress, validatorIndex, skipExtensionSigning: false };
    expect(toHex(signVoteRequest({ ...vote, type: 'precommit', secondExtension }, options))).toBe(message);
  });

  it('is a SignBytesRequest of 1.0 and 2.0', () => {
    const message = framedMessage(vectors, 'SignBytesRequest');
    expect(toHex(signBytesRequest(rawRequestOf(message).value))).toBe(message);
  });
});

describePublished('the request for raw bytes that the test node writes', messageVectors, (vectors) => {
  it('is a SignRawBytesRequest of Celestia', () => {
    const message = framedMessage(vectors, 'SignRawBytesRequest');
    const { value, rawBytes, uniqueId } = rawRequestOf(message);
    expect(toHex(signRawBytesRequest({ chainId: Buffer.from(value).toString(), rawBytes, uniqueId }))).toBe(message);
  });
});

it('the test node writes the request for raw bytes, and the bytes to sign, as Celestia does', () => {
  const { celestia } = ownMessages;
  const raw = { chainId: celestia.chain_id, rawBytes: hex(celestia.raw_bytes), uniqueId: celestia.unique_id };
  expect(toHex(signRawBytesRequest(raw))).toBe(celestia.message);
  expect(toHex(rawBytesSignBytes(raw))).toBe(celestia.sign_bytes);
});

describe('the extension signatures of a vote', () => {
  const backend = new KeyBackend();
  const key = backend.publicKey(CHAIN_ID) ?? new Uint8Array();
  const none = Buffer.alloc(0);
  const junk = Buffer.alloc(64, 1);
  const reply = (extensionSignature: Buffer, secondExtensionSignature: Buffer): SignedReply => ({
    error: undefined,
    signature: none,
    timestamp: EXAMPLE.timestamp,
    extensionSignature,
    secondExtensionSignature,
  });
  const check = (family: TestNodeFamily, vote: TestVote, signed: SignedReply, extensionsEnabled = true) =>
    assertExtensions(vote, signed, { family, extensionsEnabled, chainId: CHAIN_ID, key });
  const nil = { ...EXAMPLE, blockId: undefined };

  it.each([
    { what: 'one that 0.38 misses', family: '0.38', vote: EXAMPLE, signed: reply(none, none), code: 'NODE_PANIC' },
    { what: 'one for nil', family: '0.38', vote: nil, signed: reply(junk, none), code: 'NODE_PANIC' },
    { what: 'a second for nil', family: '2.0', vote: nil, signed: reply(none, junk), code: 'NODE_PANIC' },
    { what: 'a false one', family: '1.0', vote: EXAMPLE, signed: reply(junk, none), code: 'SIGNATURE_INVALID' },
  ] as const)('make a real node fail: $what', ({ family, vote, signed, code }) => {
    expect(() => check(family, vote, signed)).toThrow(code);
  });

  it('are ignored by 0.34, and on a chain without extensions', () => {
    check('0.34', EXAMPLE, reply(junk, junk));
    for (const family of ['0.38', '1.0', '2.0', 'celestia'] as const) check(family, EXAMPLE, reply(junk, junk), false);
  });

  it('are two for 2.0, and the second is over the unchanged bytes', async () => {
    const secondExtension = Buffer.from('price: 3');
    const signature = async (bytes: Uint8Array) => {
      const outcome = await backend.signRaw(
        { chainId: CHAIN_ID, kind: 'second-extension', bytes },
        new AbortController().signal,
      );
      if (outcome.kind !== 'signed') throw new Error(outcome.kind);
      return Buffer.from(outcome.signature);
    };
    const vote = { ...EXAMPLE, extension: Buffer.alloc(0), secondExtension };
    // CanonicalVoteExtension: height, round, chain id.
    const canonical = Buffer.from(`110300000000000000190200000000000000220a${toHex(Buffer.from(CHAIN_ID))}`, 'hex');
    const first = await signature(Buffer.concat([Buffer.of(canonical.length), canonical]));
    check('2.0', vote, reply(first, await signature(secondExtension)));
    expect(() => check('2.0', vote, reply(first, none))).toThrow('NODE_PANIC');
    expect(() => check('2.0', vote, reply(first, first))).toThrow('SIGNATURE_INVALID');
  });
});

function rawRequestOf(message: string) {
  const request = referenceDecode(hex(message));
  if (request.kind !== 'sign-bytes') throw new Error('a request for raw bytes');
  return request;
}
