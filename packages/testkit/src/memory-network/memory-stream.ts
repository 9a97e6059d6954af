/**
 * A pair of packet streams without a socket. The data that one end writes arrives at the other end,
 * in order, after the network's delay. Like TCP, a stream delivers everything or breaks. A packet
 * that is lost for good breaks it.
 */

import type { Clock } from '@quorumsign/base';
import type { PacketStream, PacketStreamEvents } from '@quorumsign/net/peer';

/** What the network decides for each packet of one direction. */
export interface MemoryRoute {
  /** Milliseconds that the packet travels. */
  delayMs(packet: Uint8Array): number;
  /** True: the packet is lost, and the stream breaks. */
  loses(packet: Uint8Array): boolean;
  /** True: nothing passes now. Packets wait until {@link MemoryPair.flush}. */
  blocked(): boolean;
}

/** Both ends of one stream. The owner adopts an end by giving it a receiver for its events. */
export class MemoryPair {
  readonly dialler: MemoryEnd;
  readonly listener: MemoryEnd;

  constructor(clock: Clock, there: MemoryRoute, back: MemoryRoute) {
    this.dialler = new MemoryEnd(clock, there, () => this.listener);
    this.listener = new MemoryEnd(clock, back, () => this.dialler);
  }

  get over(): boolean {
    return this.dialler.over && this.listener.over;
  }

  /** Both ends lose the stream now. */
  reset(reason = 'the connection was lost'): void {
    this.dialler.lose(`reset: ${reason}`);
    this.listener.lose(`reset: ${reason}`);
  }

  /** Delivers the packets that waited. */
  flush(): void {
    this.dialler.flush();
    this.listener.flush();
  }
}

type Delivery = () => void;

export class MemoryEnd implements PacketStream {
  readonly #clock: Clock;
  readonly #route: MemoryRoute;
  readonly #far: () => MemoryEnd;
  readonly #cancels = new Set<() => void>();
  readonly #held: Delivery[] = [];
  #events: PacketStreamEvents | undefined;
  #arrivesMs = 0;
  #bytesRead = 0;
  #adopted = false;
  #over = false;

  constructor(clock: Clock, route: MemoryRoute, far: () => MemoryEnd) {
    this.#clock = clock;
    this.#route = route;
    this.#far = far;
  }

  get over(): boolean {
    return this.#over;
  }

  adopt(events: PacketStreamEvents): PacketStream {
    this.#events = events;
    this.#adopted = true;
    // Runs in a later turn, because the owner has the stream only after this function returns.
    this.#clock.setTimer(0, () => this.#far().flush());
    return this;
  }

  bytesRead(): number {
    return this.#bytesRead;
  }

  write(packet: Buffer, written: () => void): void {
    this.#deliver(this.#route.delayMs(packet), () => {
      written();
      if (this.#route.loses(packet)) this.#break();
      else this.#far().receive(packet);
    });
  }

  end(): void {
    this.#deliver(0, () => this.#far().lose('closed: the peer ended the stream'));
  }

  destroy(): void {
    this.#deliver(0, () => this.#far().lose('reset: the connection was lost'));
    this.lose('closed: by this end');
  }

  receive(packet: Uint8Array): void {
    if (this.#over) return;
    this.#bytesRead += packet.length;
    this.#events?.packet(packet);
  }

  lose(reason: string): void {
    if (this.#over) return;
    this.#over = true;
    this.#events?.closed(reason);
  }

  flush(): void {
    // A first packet may arrive before the far end knows of its stream. The packet then waits until
    // the far end is adopted.
    while (this.#held.length > 0 && !this.#route.blocked() && this.#far().#adopted) this.#held.shift()?.();
  }

  /** The process is gone. Nothing more is sent, and nothing more is reported. */
  kill(): void {
    this.#events = undefined;
    this.#over = true;
    for (const cancel of this.#cancels) cancel();
    this.#held.length = 0;
    this.#far().lose('reset: the connection was lost');
  }

  #break(): void {
    this.#far().lose('reset: the connection was lost');
    this.lose('reset: the connection was lost');
  }

  /** Runs `delivery` after the delay, and after everything sent before. */
  #deliver(delayMs: number, delivery: Delivery): void {
    if (this.#over) return;
    const now = this.#clock.nowMs();
    this.#arrivesMs = Math.max(this.#arrivesMs, now + delayMs);
    const cancel = this.#clock.setTimer(this.#arrivesMs - now, () => {
      this.#cancels.delete(cancel);
      this.#held.push(delivery);
      this.flush();
    });
    this.#cancels.add(cancel);
  }
}
