/** The kinds of requests that this cosigner has refused on one chain, and that nobody has signed since. It reads no clock. */

import type { ChainJson } from '../status/status-schema.js';

type Refusals = NonNullable<ChainJson['refusals']>;
export type Refusal = Pick<Refusals['open'][number], 'kind' | 'node' | 'reason'>;

/** A node that is still there asks for votes and for its key far more often. */
const KEPT_MS = 600_000;
/** These may come only with a proposal, days apart. No signature can end an unknown message, so time must. */
const RARE_KEPT_MS: Readonly<Record<string, number>> = {
  proposal: Number.POSITIVE_INFINITY,
  'raw-bytes': Number.POSITIVE_INFINITY,
  unknown: 86_400_000,
};

export class RefusalRecord {
  readonly #open = new Map<string, Refusal & { readonly firstMs: number; readonly lastMs: number }>();
  readonly #signedMs = new Map<string, number>();
  #refusedByOthers: readonly string[] = [];

  refused(refusal: Refusal, atMs: number): void {
    this.#open.set(refusal.kind, { ...refusal, firstMs: this.#open.get(refusal.kind)?.firstMs ?? atMs, lastMs: atMs });
  }

  signed(kind: string, node: string, atMs: number): void {
    this.#signedMs.set(kind, atMs);
    this.#open.delete(kind);
    if (kind === 'precommit') this.signed('extension', node, atMs);
    // A node asks for no signature before it has its key.
    if (this.#open.get('public-key')?.node === node) this.#open.delete('public-key');
  }

  /** Whether a vote was signed after the last refusal of this kind, if there is one. */
  hasVotedSince(kind: string): boolean {
    const lastMs = this.#open.get(kind)?.lastMs;
    return lastMs === undefined || (this.#signedMs.get('prevote') ?? lastMs) > lastMs;
  }

  forget(): void {
    this.#open.clear();
  }

  /** The node may have moved to another cosigner, and got its signature there. */
  look(others: readonly Refusals[], nowMs: number): void {
    this.#refusedByOthers = others.flatMap(({ open }) => open.map(({ kind }) => kind));
    for (const [kind, { firstMs, lastMs }] of this.#open) {
      const isSigned = others.some(({ signed }) =>
        signed.some((each) => each.kind === kind && nowMs - each.ageMs >= firstMs),
      );
      if (isSigned || nowMs - lastMs > (RARE_KEPT_MS[kind] ?? KEPT_MS)) this.#open.delete(kind);
    }
  }

  report(nowMs: number): Refusals | undefined {
    if (this.#open.size + this.#refusedByOthers.length === 0) return undefined;
    const age = (atMs: number): number => Math.max(0, Math.round(nowMs - atMs));
    return {
      open: [...this.#open.values()].map(({ firstMs, lastMs, ...last }) => ({
        ...last,
        firstAgeMs: age(firstMs),
        lastAgeMs: age(lastMs),
      })),
      signed: [...this.#signedMs].flatMap(([kind, atMs]) =>
        this.#refusedByOthers.includes(kind) ? { kind, ageMs: age(atMs) } : [],
      ),
    };
  }
}
