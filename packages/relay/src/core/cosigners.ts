/** The links of one chain: who is connected, who is asked first, and who holds the chain. */

import type { Clock } from '@quorumsign/base';
import type { RelayNote } from '@quorumsign/privval';
import type { Link } from './link.js';

/** A cosigner that holds the chain hangs up right after its refusal. One lost packet fits in. */
const HANG_UP_MS = 500;
/** The refusals of one vote are no further apart. */
const HOLD_MS = 2000;

/** How the relay stands with its node. See `RelayNote` for the others. */
export type NodeState = 'serving' | Exclude<RelayNote, 'asked' | 'spare'>;

/**
 * So many cosigners could stop the signing anyway, so their word counts as the cluster's. It would be
 * above the threshold only while both old and new members are listed.
 */
export function witnessesOf({ members, threshold }: { readonly members: number; readonly threshold: number }): number {
  return Math.min(threshold, members - threshold + 1);
}

export class Cosigners {
  links: readonly Link[] = [];
  /** It stays the same as long as it answers first, because the leadership follows the requests. */
  preferred: Link | undefined;
  readonly #clock: Clock;
  /** By name: when it hung up after a refusal. */
  readonly #heldAtMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(link: Link): void {
    this.links = [...this.links, link];
    this.preferred ??= link;
  }

  /** @returns how many cosigners hold the chain, if this is one of them. Otherwise 0 */
  remove(link: Link): number {
    this.links = this.links.filter((other) => other !== link);
    if (this.preferred === link) this.preferred = nearest(this.links);
    const nowMs = this.#clock.nowMs();
    if (nowMs - link.refusedAtMs > HANG_UP_MS) return 0;
    for (const [name, atMs] of this.#heldAtMs) if (nowMs - atMs > HOLD_MS) this.#heldAtMs.delete(name);
    return this.#heldAtMs.set(link.name, nowMs).size;
  }

  /** Whom to ask now. Undefined if all owe a reply. */
  first(lateMs: number): Link | undefined {
    const free = this.links.filter((link) => !link.isBusy && link.owesMs <= lateMs);
    return free.find((link) => link === this.preferred) ?? nearest(free);
  }

  signedBy(link: Link): void {
    this.preferred = link;
    this.#heldAtMs.clear();
  }

  demote(name: string): void {
    if (this.preferred?.name === name)
      this.preferred = nearest(this.links.filter((link) => link.name !== name)) ?? this.preferred;
  }

  tell(node: NodeState, isDue: boolean): void {
    for (const link of this.links)
      link.tell(node !== 'serving' ? node : link === this.preferred ? 'asked' : 'spare', isDue);
  }
}

function nearest(links: readonly Link[]): Link | undefined {
  const distanceMs = ({ pingMs = Number.MAX_SAFE_INTEGER, owesMs }: Link): number => Math.max(pingMs, owesMs);
  return links.toSorted((a, b) => distanceMs(a) - distanceMs(b))[0];
}
