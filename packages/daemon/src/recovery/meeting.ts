/**
 * The machines of a recovery meet on their peer ports, with their certificates, and say what they
 * know. No cosigner runs in this process. It holds the port, so none can start in this home either.
 *
 * Nothing here is needed for safety: each machine computes the plan itself before it approves.
 */

import { silentLogger, systemClock } from '@quorumsign/base';
import { decodeKnowledge, encodeKnowledge, type HomeKnowledge } from '@quorumsign/core';
import { openNames } from '@quorumsign/home';
import { createGrpcTransport, type PeerAddress, type PeerTlsIdentity, type PeerTransport } from '@quorumsign/net/peer';
import type { DaemonContext } from '../context.js';
import { PartJoiner, partsOf } from './frame-parts.js';
import {
  decodeFrame,
  encodeFrame,
  GREETING,
  isGreeting,
  type MeetingMessage,
  OF_COSIGNER,
  reasonOf,
} from './messages.js';

const GREETING_MS_MAX = 10_000;
/** A machine writes its new store meanwhile, and nothing here is in a hurry. */
const SILENCE_MS = 20_000;
const BOOT_ID_BYTES = 16;

export interface MeetingOptions {
  readonly cluster: string;
  readonly listen: string;
  readonly tls: PeerTlsIdentity;
  /** Every other cosigner that this home has heard of. */
  readonly peers: readonly PeerAddress[];
  readonly own: HomeKnowledge;
  /** How much the operator has answered here. The highest makes the plan. */
  readonly rank: number;
}

export interface Attendee {
  readonly name: string;
  readonly knowledge: HomeKnowledge;
  readonly rank: number;
  readonly sinceMs: number;
}

export interface Meeting {
  /** With this machine. The first one makes the plan. */
  present(): readonly Attendee[];
  /** Why a cosigner is not present, for the operator. */
  whyMissing(name: string): string;
  /** Does nothing if that machine is not present. */
  send(name: string, message: MeetingMessage): void;
  /** The last message of a kind on the latest connection with that machine, also if it has left since. */
  lastFrom<K extends Kind>(name: string, kind: K): (MeetingMessage & { kind: K }) | undefined;
  close(): Promise<void>;
}

type Kind = MeetingMessage['kind'];

/** What has come on one connection. */
interface Seat {
  readonly last: Map<Kind, MeetingMessage>;
  readonly parts: PartJoiner;
  attendee?: Attendee;
  problem?: string;
}

/** @throws Problem `LISTEN` */
export async function openMeeting(
  { cluster, listen, tls, peers, own, rank }: MeetingOptions,
  context: Pick<DaemonContext, 'environment' | 'now' | 'randomBytes'>,
): Promise<Meeting> {
  const self: Attendee = { name: own.cosigner, knowledge: own, rank, sinceMs: context.now().getTime() };
  const knowledge = Buffer.from(encodeKnowledge(own)).toString('base64');
  const hello = encodeFrame({ kind: 'hello', knowledge, rank, sinceMs: self.sinceMs });
  const names = openNames(context);
  const bootId = Buffer.from(context.randomBytes(BOOT_ID_BYTES)).toString('hex');
  const transport: PeerTransport = createGrpcTransport(
    { cluster, name: self.name, bootId, peers, listen, tls, silenceMs: SILENCE_MS },
    {
      clock: systemClock,
      date: () => context.now(),
      random: (length) => context.randomBytes(length),
      logger: silentLogger,
      addressBook: names.addressBook,
    },
  );
  const seats = new Map<string, Seat>();
  const close = async (): Promise<void> => {
    await transport.stop();
    names.close();
  };
  const send = (peer: string, message: Uint8Array): void => {
    for (const part of partsOf(message)) if (!transport.send(peer, part)) return;
  };
  const greet = async (peer: string, seat: Seat): Promise<void> => {
    try {
      if (isGreeting(await transport.ask(peer, GREETING, GREETING_MS_MAX), peer)) send(peer, hello);
    } catch (error) {
      seat.problem ??= reasonOf(error);
    }
  };
  try {
    await transport.start({
      connected: ({ peer }) => {
        const seat = newSeat();
        seats.set(peer, seat);
        // Not from within the transport's own call.
        queueMicrotask(() => void greet(peer, seat));
      },
      disconnected: ({ peer }) => void seats.set(peer, newSeat(seats.get(peer)?.last)),
      question: (_connection, _question, answer) => answer(GREETING),
      frame: ({ peer }, frame) => take(seats.get(peer) ?? newSeat(), peer, frame),
    });
  } catch (error) {
    await close();
    throw error;
  }
  return {
    present: () => [self, ...[...seats.values()].flatMap(({ attendee }) => attendee ?? [])].sort(byRank),
    whyMissing: (name) =>
      seats.get(name)?.problem ??
      transport.status().find((peer) => peer.name === name)?.lastError ??
      (peers.some((peer) => peer.name === name)
        ? 'no answer yet'
        : 'this home has no address of it; add it to peers in quorumsign.yaml'),
    send: (name, message) => {
      if (seats.get(name)?.attendee !== undefined) send(name, encodeFrame(message));
    },
    lastFrom: <K extends Kind>(name: string, kind: K) =>
      [...(seats.get(name)?.last.values() ?? [])].find(
        (each): each is MeetingMessage & { kind: K } => each.kind === kind,
      ),
    close,
  };
}

function newSeat(last: Seat['last'] = new Map()): Seat {
  return { last, parts: new PartJoiner() };
}

function take(seat: Seat, name: string, frame: Uint8Array): void {
  try {
    const whole = seat.parts.take(frame);
    if (whole === undefined) return;
    const message = decodeFrame(whole, name);
    if (message === OF_COSIGNER) seat.problem = 'its cosigner still runs; stop it';
    else if (message === undefined) seat.problem = 'it has sent a malformed message';
    else if (message.kind !== 'hello') seat.last.set(message.kind, message);
    else {
      const knowledge = decodeKnowledge(Buffer.from(message.knowledge, 'base64'));
      if (knowledge.cosigner !== name) seat.problem = `it speaks for the home of ${knowledge.cosigner}`;
      else seat.attendee = { name, knowledge, rank: message.rank, sinceMs: message.sinceMs };
    }
  } catch (error) {
    seat.problem = reasonOf(error);
  }
}

/** All machines compare the same numbers, so a wrong clock does no harm. */
function byRank(a: Attendee, b: Attendee): number {
  return b.rank - a.rank || a.sinceMs - b.sinceMs || (a.name < b.name ? -1 : 1);
}
