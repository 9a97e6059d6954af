/**
 * Limits the memory that the requests of one server take together.
 *
 * gRPC limits only each message. Without mutual TLS anybody may open 128 connections with 64 calls
 * each, and leave every message unfinished. So the calls share a budget. When it is used up, the
 * oldest large call ends: a node sends its request in one go, and a stranger's bytes grow old. Votes
 * are small, so they are not ended.
 */

import { constants, type Http2Session, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { Clock } from '@quorumsign/base';
import { REQUEST_BYTES_MAX } from '../messages/framing.js';
import { tooLarge } from '../problems.js';

/** The budget has room for this many of the largest requests: every sentry may send its proposal. */
export const LARGEST_REQUESTS_MAX = 8;
/**
 * Largest size of the headers of one call, which gRPC keeps while the call runs. grpc-js has no such
 * option. Node.js itself reads no more than 64 KiB.
 */
export const HEADER_BYTES_MAX = 16 * 1024;
/** What a header counts beside its name and value (RFC 9113, section 6.5.2). */
const HEADER_OVERHEAD_BYTES = 32;
/** A call of up to this size does not count. The number of calls is limited. */
const SMALL_BYTES_MAX = 4096;
/** What Node.js and gRPC keep for each piece of a message, even if it has only one byte. */
const PIECE_BYTES = 256;
/** A gRPC message begins with a flag and four bytes of length. */
const PREFIX_BYTES = 5;
/** Many times what it takes to unpack the largest request. */
const UNPACK_MS = 1000;
/** With HTTP/2's default window of 64 KiB, the largest proposal would take 64 round trips. */
const WINDOW_BYTES = REQUEST_BYTES_MAX + PREFIX_BYTES;

export class RequestBudget {
  readonly #refuse: (from: string, reason: string) => void;
  /** The large calls, the oldest first, with the memory that each takes. */
  readonly #large = new Map<ServerHttp2Stream, number>();
  readonly #widened = new WeakSet<Http2Session>();
  /** The compressed calls, and until when each keeps its place. */
  readonly #compressed = new Map<ServerHttp2Stream, number>();
  readonly #clock: Pick<Clock, 'nowMs'>;
  #totalBytes = 0;

  constructor(clock: Pick<Clock, 'nowMs'>, refuse: (from: string, reason: string) => void) {
    this.#clock = clock;
    this.#refuse = refuse;
  }

  /** Takes a new call, before gRPC does. @returns false if the call has been refused */
  admit(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): boolean {
    stream.on('error', () => undefined);
    if (sizeOf(headers) > HEADER_BYTES_MAX) {
      this.#turnAway(stream, `a call with more than ${HEADER_BYTES_MAX} bytes of headers`);
      return false;
    }
    const isCompressed = (headers['grpc-encoding'] ?? 'identity') !== 'identity';
    if (isCompressed && !this.#admitCompressed(stream)) return false;
    this.#widen(stream.session);
    stream.once('close', () => this.#release(stream));
    this.#count(stream, isCompressed);
    return !stream.destroyed;
  }

  /** A few compressed bytes can stand for megabytes, which nothing here sees. So such calls are few. */
  #admitCompressed(stream: ServerHttp2Stream): boolean {
    const nowMs = this.#clock.nowMs();
    for (const [each, untilMs] of this.#compressed) if (untilMs <= nowMs) this.#compressed.delete(each);
    if (this.#compressed.size >= LARGEST_REQUESTS_MAX) {
      this.#turnAway(stream, 'too many compressed requests at once; check who can reach this port');
      return false;
    }
    this.#compressed.set(stream, Number.POSITIVE_INFINITY);
    // gRPC goes on unpacking a call that its client has cancelled.
    stream.once('close', () => this.#compressed.set(stream, stream.headersSent ? 0 : this.#clock.nowMs() + UNPACK_MS));
    return true;
  }

  /** A client sees UNAVAILABLE, and asks again. */
  #turnAway(stream: ServerHttp2Stream, reason: string): void {
    this.#refuse(addressOf(stream), reason);
    stream.close(constants.NGHTTP2_REFUSED_STREAM);
    stream.destroy();
  }

  #widen(session: Http2Session | undefined): void {
    if (session === undefined || session.destroyed || this.#widened.has(session)) return;
    this.#widened.add(session);
    session.settings({ initialWindowSize: WINDOW_BYTES });
    session.setLocalWindowSize(WINDOW_BYTES);
  }

  /** Every piece passes `push`. A `data` listener would miss those that a paused stream keeps. */
  #count(stream: ServerHttp2Stream, isCompressed: boolean): void {
    const push = stream.push.bind(stream);
    const prefix: number[] = [];
    let bytes = 0;
    let received = 0;
    let lastRead: WeakRef<ArrayBufferLike> | undefined;
    const see = (piece: Buffer): void => {
      if (prefix.length < PREFIX_BYTES) {
        prefix.push(...piece.subarray(0, PREFIX_BYTES - prefix.length));
        if (prefix.length === PREFIX_BYTES) this.#checkLength(stream, Buffer.from(prefix).readUInt32BE(1));
      }
      received += piece.length;
      // gRPC would unpack all messages of a call at once. A node sends one.
      if (
        isCompressed &&
        prefix.length === PREFIX_BYTES &&
        received > PREFIX_BYTES + Buffer.from(prefix).readUInt32BE(1)
      )
        this.#turnAway(stream, 'a compressed call with more than one message');
      // A piece is a view of one read of the socket, and keeps all of that read in memory.
      bytes += PIECE_BYTES + (piece.buffer === lastRead?.deref() ? 0 : piece.buffer.byteLength);
      lastRead = new WeakRef(piece.buffer);
      if (bytes > SMALL_BYTES_MAX && !stream.destroyed) this.#charge(stream, bytes);
    };
    stream.push = (piece: Buffer | null): boolean => {
      if (piece !== null && !stream.destroyed) see(piece);
      return !stream.destroyed && push(piece);
    };
    // What came in one read with the headers is in the stream already. Without a size, `read` gives only its first piece.
    const early: unknown = stream.readableLength > 0 ? stream.read(stream.readableLength) : undefined;
    if (!Buffer.isBuffer(early)) return;
    stream.unshift(early);
    see(early);
  }

  /** gRPC refuses the call by itself, but tells only the node. */
  #checkLength(stream: ServerHttp2Stream, foundBytes: number): void {
    if (foundBytes > REQUEST_BYTES_MAX)
      this.#refuse(addressOf(stream), tooLarge(foundBytes, REQUEST_BYTES_MAX).message);
  }

  #charge(stream: ServerHttp2Stream, bytes: number): void {
    this.#totalBytes += bytes - (this.#large.get(stream) ?? 0);
    this.#large.set(stream, bytes);
    for (const oldest of this.#large.keys()) {
      if (this.#totalBytes <= LARGEST_REQUESTS_MAX * REQUEST_BYTES_MAX) return;
      this.#release(oldest);
      this.#turnAway(oldest, 'too many large requests at once; check who can reach this port');
    }
  }

  #release(stream: ServerHttp2Stream): void {
    this.#totalBytes -= this.#large.get(stream) ?? 0;
    this.#large.delete(stream);
  }
}

function sizeOf(headers: IncomingHttpHeaders): number {
  return Object.entries(headers).reduce(
    (bytes, [name, value]) => bytes + name.length + String(value).length + HEADER_OVERHEAD_BYTES,
    0,
  );
}

function addressOf({ session }: ServerHttp2Stream): string {
  return session === undefined || session.destroyed ? '' : (session.socket.remoteAddress ?? '');
}
