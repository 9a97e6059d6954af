/**
 * Encodes and strictly decodes the packets of `proto/peer/peer.proto`.
 *
 * This file handles the outer message by hand. It is always one tag, one length and the content. So
 * a frame costs one copy when it is sent, and none when it is received. Nothing can hide before,
 * after or beside the content. The generated code decodes the content of the rarer kinds.
 */

import { BinaryReader } from '@bufbuild/protobuf/wire';
import { Problem } from '@quorumsign/base';
import { Answer, Goodbye, Hello, Ping, Question } from './gen/peer/peer.js';
import { ANSWER_BYTES_MAX, FRAME_BYTES_MAX } from './transport.js';

export type { Answer, Goodbye, Hello, Question } from './gen/peer/peer.js';

/** A decoded packet; `frame` is a view of the received bytes. */
export type Packet =
  | { readonly kind: 'hello'; readonly hello: Hello }
  | { readonly kind: 'frame'; readonly frame: Uint8Array }
  | { readonly kind: 'bundle'; readonly frames: readonly Uint8Array[] }
  | { readonly kind: 'ping'; readonly sequence: bigint }
  | { readonly kind: 'pong'; readonly sequence: bigint }
  | { readonly kind: 'goodbye'; readonly goodbye: Goodbye }
  | { readonly kind: 'question'; readonly question: Question }
  | { readonly kind: 'answer'; readonly answer: Answer };

/** The most that encoding adds to a frame: the tag and a length of four bytes. */
export const PACKET_OVERHEAD_BYTES = 5;
/** Hellos, goodbyes and questions are small. A larger one is refused before it is parsed. */
export const CONTROL_BYTES_MAX = 4096;
/** Of all frames in a bundle. A peer's bundle is one piece of work, and must not be a long one. */
export const BUNDLE_BYTES_MAX = 65_536;

const TAG = {
  hello: 0x0a,
  frame: 0x12,
  ping: 0x1a,
  pong: 0x22,
  goodbye: 0x2a,
  question: 0x32,
  answer: 0x3a,
  bundle: 0x42,
};
const SEQUENCE_BYTES = 9;

/**
 * Encodes a frame. The frame is copied, so the caller may use its buffer again.
 *
 * @throws Problem `FRAME_TOO_LARGE`
 */
export function encodeFrame(frame: Uint8Array): Buffer {
  if (frame.length > FRAME_BYTES_MAX) {
    throw new Problem('FRAME_TOO_LARGE', `expected a frame of at most ${FRAME_BYTES_MAX} bytes, found ${frame.length}`);
  }
  return encode(TAG.frame, frame);
}

/** @param frames - as `encodeFrame` returns them */
export function encodeBundle(frames: readonly Buffer[]): Buffer {
  return encode(TAG.bundle, Buffer.concat(frames));
}

export function encodeHello(hello: Hello): Buffer {
  return encode(TAG.hello, Hello.encode(hello).finish());
}

export function encodeGoodbye(goodbye: Goodbye): Buffer {
  return encode(TAG.goodbye, Goodbye.encode(goodbye).finish());
}

export function encodeQuestion(question: Question): Buffer {
  return encode(TAG.question, Question.encode(question).finish());
}

export function encodeAnswer(answer: Answer): Buffer {
  return encode(TAG.answer, Answer.encode(answer).finish());
}

export function encodePing(sequence: bigint): Buffer {
  return encode(TAG.ping, Ping.encode({ sequence }).finish());
}

export function encodePong(sequence: bigint): Buffer {
  return encode(TAG.pong, Ping.encode({ sequence }).finish());
}

/**
 * Decodes one packet.
 *
 * @throws Problem `PACKET_MALFORMED`
 */
export function decodePacket(bytes: Uint8Array): Packet {
  const content = contentOf(bytes);
  switch (bytes[0]) {
    case TAG.frame:
      if (content.length > FRAME_BYTES_MAX) throw malformed(`a frame of ${content.length} bytes`);
      return { kind: 'frame', frame: content };
    case TAG.bundle:
      return { kind: 'bundle', frames: decodeBundle(content) };
    case TAG.ping:
      return { kind: 'ping', sequence: decodeSequence(content) };
    case TAG.pong:
      return { kind: 'pong', sequence: decodeSequence(content) };
    case TAG.hello:
      return { kind: 'hello', hello: decodeControl(Hello, content) };
    case TAG.goodbye:
      return { kind: 'goodbye', goodbye: decodeControl(Goodbye, content) };
    case TAG.question:
      return { kind: 'question', question: decodeControl(Question, content) };
    case TAG.answer:
      return { kind: 'answer', answer: decodeControl(Answer, content, ANSWER_BYTES_MAX + CONTROL_BYTES_MAX) };
    default:
      throw malformed(`an unknown tag ${bytes[0]}`);
  }
}

function encode(tag: number, content: Uint8Array): Buffer {
  const lengthBytes = varintBytes(content.length);
  const packet = Buffer.allocUnsafe(1 + lengthBytes + content.length);
  packet[0] = tag;
  let rest = content.length;
  for (let index = 1; index <= lengthBytes; index++) {
    packet[index] = index === lengthBytes ? rest : (rest & 0x7f) | 0x80;
    rest >>>= 7;
  }
  packet.set(content, 1 + lengthBytes);
  return packet;
}

/**
 * Returns the content after the tag and the length. The length must be exactly that of the content,
 * in its shortest encoding.
 *
 * @param mayGoOn - other packets may follow the content
 */
function contentOf(bytes: Uint8Array, mayGoOn = false): Uint8Array {
  let length = 0;
  for (let index = 1; index <= 4; index++) {
    const byte = bytes[index];
    if (byte === undefined) throw malformed(`${bytes.length} bytes, cut off`);
    length |= (byte & 0x7f) << (7 * (index - 1));
    if (byte >= 0x80) continue;
    const start = index + 1;
    const fits = mayGoOn ? bytes.length - start >= length : bytes.length - start === length;
    if (!fits || varintBytes(length) !== index) {
      throw malformed(`a length of ${length} where ${bytes.length - start} bytes follow`);
    }
    return bytes.subarray(start, start + length);
  }
  throw malformed('a length of more than four bytes');
}

function decodeBundle(content: Uint8Array): Uint8Array[] {
  if (content.length > BUNDLE_BYTES_MAX) throw malformed(`a bundle of ${content.length} bytes`);
  const frames: Uint8Array[] = [];
  for (let at = 0; at < content.length;) {
    if (content[at] !== TAG.frame) throw malformed(`the tag ${content[at]} in a bundle`);
    const frame = contentOf(content.subarray(at), true);
    // A copy: a field that the receiver keeps must not keep the whole bundle in memory.
    frames.push(new Uint8Array(frame));
    at += 1 + varintBytes(frame.length) + frame.length;
  }
  return frames;
}

function varintBytes(value: number): number {
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  return value < 0x200000 ? 3 : 4;
}

function decodeSequence(content: Uint8Array): bigint {
  // Field 1, 64 bits. An encoder would leave out a zero, so zero is never used.
  if (content.length !== SEQUENCE_BYTES || content[0] !== 0x09) throw malformed('a ping or pong without sequence');
  return new DataView(content.buffer, content.byteOffset + 1, 8).getBigUint64(0, true);
}

interface Decoder<Message> {
  decode(reader: BinaryReader, length: number): Message;
}

function decodeControl<Message>(decoder: Decoder<Message>, content: Uint8Array, bytesMax = CONTROL_BYTES_MAX): Message {
  if (content.length > bytesMax) throw malformed(`a message of ${content.length} bytes`);
  const reader = new BinaryReader(content);
  let message: Message;
  try {
    message = decoder.decode(reader, content.length);
  } catch (cause) {
    throw malformed('a message that does not decode', cause);
  }
  // The generated code stops at an end-group tag and leaves the rest unread.
  if (reader.pos !== content.length) throw malformed('a message with bytes that do not belong');
  return message;
}

function malformed(reason: string, cause?: unknown): Problem {
  return new Problem('PACKET_MALFORMED', `expected one packet, found ${reason}`, { cause });
}
