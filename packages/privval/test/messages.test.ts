import { isProblem } from '@quorumsign/base';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { describeVectors } from '../../../test/support/vectors.js';
import { DelimitedReader, encodeDelimited } from '../src/messages/framing.js';
import type { NodeReply, NodeRequest } from '../src/messages/node-message.js';
import { encodeReply, REPLY_BYTES_MAX } from '../src/messages/reply-encoder.js';
import { decodeRequest } from '../src/messages/request-decoder.js';
import { WireMessage, writeFields } from '../src/test-node/wire.js';
import { referenceDecode } from './reference-decoder.js';
import { familyMessage, framedMessage, hex, messageVectors, ownMessages, present, toHex } from './vectors.js';

/** Turns all byte strings into hex, so that buffers and their copies compare equal. */
function comparable(request: NodeRequest): unknown {
  return JSON.parse(
    JSON.stringify(request, (_key, value: unknown) => {
      if (typeof value === 'bigint') return `${value}`;
      return value instanceof Uint8Array ? toHex(value) : value;
    }).replace(/\{"type":"Buffer","data":\[([0-9,]*)\]\}/g, (_all, data: string) =>
      JSON.stringify(Buffer.from(data === '' ? [] : data.split(',').map(Number)).toString('hex')),
    ),
  );
}

function decodeOrCode(bytes: Uint8Array): unknown {
  try {
    return comparable(decodeRequest(bytes));
  } catch (error) {
    if (isProblem(error, 'node')) return error.code;
    throw error;
  }
}

describeVectors('privval requests', messageVectors, ({ families, framed }) => {
  const golden = Object.entries(families).flatMap(([family, { messages }]) =>
    Object.entries(messages).map(([name, message]) => ({ family, name, message })),
  );
  const everyMessage = [...new Set([...golden, ...framed].map(({ message }) => message))];

  it.each([...golden, ...framed.map((row) => ({ family: 'framed', ...row }))])(
    '$family: $name is read as the reference decoder reads it',
    ({ message }) => {
      expect(decodeOrCode(hex(message))).toEqual(comparable(referenceDecode(hex(message))));
    },
  );

  it('every truncation of every vector is refused or read as the reference decoder reads it', () => {
    for (const message of everyMessage) {
      const bytes = hex(message);
      for (let length = 0; length < bytes.length; length++) expectSameMeaning(bytes.subarray(0, length));
    }
  });

  it('every single-bit change of every vector is refused or read as the reference decoder reads it', () => {
    for (const message of everyMessage) {
      const bytes = hex(message);
      for (let bit = 0; bit < bytes.length * 8; bit++) {
        const altered = Uint8Array.from(bytes);
        altered[bit >> 3] = (altered[bit >> 3] ?? 0) ^ (1 << (bit & 7));
        expectSameMeaning(altered);
      }
    }
  });
});

describe('privval requests', () => {
  it.each([
    { family: '0.38', name: 'Vote Request', second: '' },
    { family: '2.0', name: 'Vote with NRP-VE Request', second: ownMessages.vote.second_extension },
  ])('a vote of $family has the values that CometBFT was given', ({ family, name, second }) => {
    const { vote } = ownMessages;
    expect(decodeOrCode(hex(familyMessage(ownMessages, family, name)))).toEqual({
      kind: 'sign-vote',
      chainId: '',
      skipExtensionSigning: false,
      vote: {
        type: 2,
        height: vote.height,
        round: vote.round,
        blockId: { hash: vote.hash, partSetTotal: vote.part_set_total, partSetHash: vote.part_set_hash },
        timestamp: { seconds: vote.seconds, nanos: vote.nanos },
        validatorAddress: vote.validator_address,
        validatorIndex: vote.validator_index,
        extension: vote.extension,
        nonRpExtension: second,
      },
    });
  });

  it("Celestia's request for raw bytes has the values that Celestia was given", () => {
    const { message, chain_id, raw_bytes, unique_id } = ownMessages.celestia;
    expect(decodeOrCode(hex(message))).toEqual({
      kind: 'sign-bytes',
      value: toHex(Buffer.from(chain_id)),
      rawBytes: raw_bytes,
      uniqueId: unique_id,
    });
  });

  it('an absent timestamp is year 1, not 1970; an empty one is 1970', () => {
    const vote = (body: string) => {
      const request = decodeRequest(hex(inMessage(3, body)));
      return request.kind === 'sign-vote' ? request.vote.timestamp.seconds : undefined;
    };
    expect(vote('0801')).toBe(-62135596800n);
    expect(vote('08012a00')).toBe(0n);
  });

  it.each([
    ['an absent block id', '0801'],
    ['an empty block id', '08012200'],
    ['a block id with an empty part set header', '080122021200'],
  ])('%s is nil', (_name, body) => {
    const request = decodeRequest(hex(inMessage(3, body)));
    expect(request.kind === 'sign-vote' ? request.vote.blockId : 'other').toBeUndefined();
  });

  it('fields that only forks have are skipped', () => {
    // Sei's proposal has field 8 twice, 9 and 12. Then come a fixed32 and a fixed64 with numbers
    // that nobody uses.
    const extra = '420161' + '420162' + '4a0163' + '620162' + '8d0100000000' + '91010000000000000000';
    const request = decodeRequest(hex(inMessage(5, `0820${extra}`)));
    expect(request.kind === 'sign-proposal' ? request.proposal.type : 0).toBe(32);
  });

  it.each([
    ['no member', ''],
    ['a member from a later version', '5a00'],
    ['a message that signers send', '4200'],
  ])('%s is unknown', (_name, bytes) => {
    expect(decodeRequest(hex(bytes))).toEqual({ kind: 'unknown' });
  });

  it.each([
    ['a zero tag', '00'],
    ['a zero tag behind a ping', '3a0000'],
    ['an end-group tag', '3c'],
    ['a group', '3b3c'],
    ['field 0', '0200'],
    ['a tag over 32 bits', 'ffffffffff0100'],
    ['two members', '3a000a00'],
    ['one member twice', '3a003a00'],
    ['a field twice', inMessage(3, '0801' + '0802')],
    ['a member as a varint', '3800'],
    ['a height as bytes', inMessage(3, '1200')],
    ['a nested message past its parent', '1a030a020801'],
    ['a varint over ten bytes', inMessage(3, `10${'80'.repeat(10)}01`)],
    ['a varint over 64 bits', inMessage(3, `10${'ff'.repeat(9)}02`)],
    ['a varint without an end', inMessage(3, '10ff')],
    ['a length over 32 bits', '1affffffffff01'],
  ])('%s is refused', (_name, bytes) => {
    expect(decodeOrCode(hex(bytes))).toBe('MESSAGE_MALFORMED');
  });

  it('any bytes are refused or read as the reference decoder reads them', async () => {
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 64 }), expectSameMeaning), { numRuns: 2_000 });
  });
});

describeVectors('privval replies', messageVectors, (vectors) => {
  const publicKey = hex(vectors.public_key);

  it('a public key is sent for every family at once', () => {
    expect(toHex(encodeReply({ kind: 'pub-key', publicKey }))).toBe(
      framedMessage(vectors, 'PubKeyResponse for every family'),
    );
  });

  it('a refusal contains only the error, with code 0', () => {
    const expected = framedMessage(vectors, 'PubKeyResponse error, minimal');
    const message = present(new WireMessage(hex(expected)).message(2)?.message(2))
      .bytes(2)
      .toString();
    expect(toHex(encodeReply({ kind: 'refused', request: 'pub-key', message }))).toBe(expected);
  });

  it('a signed vote echoes the golden vote, without its extension', () => {
    const request = decodeRequest(hex(familyMessage(vectors, '0.34', 'Vote Request')));
    if (request.kind !== 'sign-vote') throw new Error('a vote');
    const vote = { ...request.vote, extension: new Uint8Array(1024 * 1024), nonRpExtension: new Uint8Array(9) };
    const { timestamp } = vote;
    const reply: NodeReply = {
      kind: 'signed-vote',
      vote,
      timestamp,
      signature: new Uint8Array(64),
      extensionSignature: undefined,
      secondExtensionSignature: undefined,
    };
    const withoutSignature = familyMessage(vectors, '0.34', 'Vote Response');
    const echoed = decodeEcho(encodeReply(reply));
    expect(echoed.startsWith(withoutSignature.slice(withoutSignature.indexOf('0801')))).toBe(true);
    expect(echoed.endsWith(`4240${'00'.repeat(64)}`)).toBe(true);
  });

  it('the reply to a nil vote has an empty block id and part set header, and a timestamp even at the epoch', () => {
    const asked = framedMessage(vectors, 'SignVoteRequest, precommit for nil');
    const request = decodeRequest(hex(asked));
    if (request.kind !== 'sign-vote') throw new Error('a vote');
    const reply = encodeReply({
      kind: 'signed-vote',
      vote: request.vote,
      timestamp: { seconds: 0n, nanos: 0 },
      signature: new Uint8Array(64),
      extensionSignature: undefined,
      secondExtensionSignature: undefined,
    });
    const [, typeHeightRound] = /^1a..0a..(0802.+?)22021200/.exec(asked) ?? [];
    expect(decodeEcho(reply)).toMatch(new RegExp(`^${present(typeHeightRound)}220212002a00`));
  });

  it.each(vectors.framed)('$name has its length in front as in the vector', ({ message, delimited }) => {
    expect(toHex(encodeDelimited(hex(message)))).toBe(delimited);
  });
});

describe('privval replies', () => {
  it.each([
    ['ping', { kind: 'ping' }, '4200'],
    ['empty', { kind: 'empty' }, ''],
    ['a refused vote', { kind: 'refused', request: 'sign-vote', message: 'no' }, '2206120412026e6f'],
    ['a refused proposal', { kind: 'refused', request: 'sign-proposal', message: 'no' }, '3206120412026e6f'],
    ['refused raw bytes', { kind: 'refused', request: 'sign-bytes', message: 'no' }, '5206120412026e6f'],
    ['a refusal without words', { kind: 'refused', request: 'sign-vote', message: '' }, '22021200'],
  ] satisfies [string, NodeReply, string][])('%s', (_name, reply, bytes) => {
    expect(toHex(encodeReply(reply))).toBe(bytes);
  });

  it('a long reason is cut', () => {
    const reply = encodeReply({ kind: 'refused', request: 'sign-vote', message: '\u{ffff}'.repeat(100_000) });
    expect(reply.length).toBeLessThan(REPLY_BYTES_MAX);
  });

  it('a reply that is too long for nodes throws, because it is a bug', () => {
    const publicKey = new Uint8Array(REPLY_BYTES_MAX);
    expect(() => encodeReply({ kind: 'pub-key', publicKey })).toThrow('REPLY_TOO_LARGE');
  });
});

describe('delimited framing', () => {
  it('returns all messages, whatever the chunks are', async () => {
    const messages = fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 5 });
    await fc.assert(
      fc.property(messages, fc.integer({ min: 1, max: 400 }), (sent, chunkBytes) => {
        const stream = Buffer.concat(sent.map((message) => encodeDelimited(message)));
        const reader = new DelimitedReader(300);
        const got: string[] = [];
        for (let at = 0; at < stream.length; at += chunkBytes) {
          reader.push(stream.subarray(at, at + chunkBytes));
          for (let next = reader.next(); next !== undefined; next = reader.next()) got.push(toHex(next));
        }
        expect(got).toEqual(sent.map(toHex));
        expect(reader.bufferedBytes).toBe(0);
      }),
    );
  });

  it('accepts a message at the limit, and refuses a longer one by its prefix alone', () => {
    const reader = new DelimitedReader(200);
    reader.push(encodeDelimited(new Uint8Array(200)));
    expect(reader.next()).toHaveLength(200);
    reader.push(hex('c901'));
    expect(() => reader.next()).toThrow('MESSAGE_TOO_LARGE: the request has 201 bytes, and the limit is 200');
  });

  it.each([
    ['a padded prefix', '8000'],
    ['a longer padded prefix', '81808000'],
    ['a prefix over four bytes', 'ffffffffff'],
  ])('refuses %s', (_name, bytes) => {
    const reader = new DelimitedReader(1000);
    reader.push(hex(bytes));
    expect(() => reader.next()).toThrow('MESSAGE_MALFORMED');
  });
});

function expectSameMeaning(bytes: Uint8Array): void {
  const found = decodeOrCode(bytes);
  if (found === 'MESSAGE_MALFORMED') return;
  const meant = comparable(referenceDecode(bytes));
  // This is cheaper than a matcher. There would be some hundred thousand of them.
  if (JSON.stringify(found) !== JSON.stringify(meant)) expect(found, toHex(bytes)).toEqual(meant);
}

/** The vote inside a SignedVoteResponse, as hex. */
function decodeEcho(reply: Uint8Array): string {
  const bytes = toHex(reply);
  const [, vote = ''] = /^22[0-9a-f]{2}(?:0[1-9])?0a[0-9a-f]{2}(?:0[1-9])?(08.*)$/.exec(bytes) ?? [];
  return vote;
}

/** A vote (member 3) or proposal (member 5) with this body, both as hex. */
function inMessage(member: 3 | 5, body: string): string {
  return toHex(writeFields([[member, writeFields([[1, hex(body)]])]]));
}
