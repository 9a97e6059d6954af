/**
 * Watches for what a validator can lose while its votes are signed: proposals, and any kind of request
 * that is refused. It adds both to the status. Nothing that is signed depends on it.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '@quorumsign/base';
import type { Config } from '@quorumsign/home';
import { parseSignBytes, type Step } from '@quorumsign/sign-state';
import type { ChainWatch, SeenPrecommit } from '../chain-watch/chain-watch.js';
import type { ObservedRequest } from '../cosigner/config.js';
import type { Other } from '../peer-questions/others.js';
import type { OwnChain } from '../status/own-status.js';
import type { ChainJson } from '../status/status-schema.js';
import { groupBy } from '../status/words.js';
import { ProposalTally } from './proposal-tally.js';
import { type Refusal, RefusalRecord } from './refusal-record.js';
import type { Failure } from './request-record.js';

interface Watched {
  readonly refusals: RefusalRecord;
  proposals: ProposalTally;
  /** Those that decide what is refused. */
  settings: unknown;
  resetNumber?: number;
}

export class RequestWatch {
  readonly #clock: Pick<Clock, 'nowMs'>;
  #chains = new Map<string, Watched>();

  constructor(chains: Config['chains'], clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
    this.configure(chains);
  }

  /** The next proposal may be days away, so a changed setting counts as a fix until then. */
  configure(chains: Config['chains']): void {
    const before = this.#chains;
    this.#chains = new Map();
    for (const { chainId, rawBytes, extensions, limits, nodes } of chains) {
      const settings = { rawBytes, extensions, limits, nodes };
      const chain = before.get(chainId) ?? { refusals: new RefusalRecord(), proposals: new ProposalTally(), settings };
      this.#chains.set(chainId, chain);
      if (isDeepStrictEqual(chain.settings, settings)) continue;
      chain.settings = settings;
      chain.refusals.forget();
      chain.proposals.forgetLosses();
    }
  }

  /** @param step - undefined for raw bytes */
  ended(
    request: ObservedRequest & { readonly reason?: string; readonly code?: string | undefined },
    outcome: 'signed' | Failure['outcome'],
    step: Step | undefined,
  ): void {
    const { chainId, node, signBytes, rawKind, code, reason = '' } = request;
    const chain = this.#chains.get(chainId);
    if (chain === undefined || code === 'HELD') return;
    const nowMs = this.#clock.nowMs();
    const kind = step ?? (rawKind === 'second-extension' ? rawKind : 'raw-bytes');
    if (step === 'proposal' && signBytes) chain.proposals.ended(parseSignBytes(signBytes), outcome === 'signed', nowMs);
    // Without a code, the mark has refused a lagging or second sentry, as it should. Raw bytes are given
    // up if only the other cosigners forbid them, but also without a quorum.
    if (outcome === 'given-up' && !chain.refusals.hasVotedSince(kind)) return;
    const isFault = step === undefined ? outcome !== 'abandoned' : code !== undefined;
    if (outcome === 'signed') chain.refusals.signed(kind, node, nowMs);
    else if (isFault) chain.refusals.refused({ kind, node, reason }, nowMs);
  }

  unanswerable(chainId: string, refusal: Refusal): void {
    this.#chains.get(chainId)?.refusals.refused(refusal, this.#clock.nowMs());
  }

  precommit({ chainId, signBytes }: SeenPrecommit): void {
    this.#chains.get(chainId)?.proposals.precommit(parseSignBytes(signBytes));
  }

  /** Takes in the answers of the others at once, and then reads the commits that are due. It never rejects. */
  async look(others: readonly Other[], watch: Pick<ChainWatch, 'view' | 'request'>): Promise<void> {
    const telling = others.flatMap(
      ({ status }) => status?.chains.filter((each) => each.refusals ?? each.proposals?.recent) ?? [],
    );
    const byId = groupBy(telling, ({ chainId }) => chainId);
    const reads = [...this.#chains].map(([chainId, { refusals, proposals }]) => {
      const seen = byId.get(chainId) ?? [];
      refusals.look(
        seen.flatMap((each) => each.refusals ?? []),
        this.#clock.nowMs(),
      );
      for (const told of seen.flatMap((each) => each.proposals?.recent ?? [])) proposals.count(told);
      const tip = watch.view(chainId)?.blocks.at(-1)?.height;
      return tip && proposals.decide(tip, (height) => watch.request(chainId, 'commit', { height }));
    });
    await Promise.all(reads);
  }

  report(
    { chainId, pause, publicKey, resetNumber = 0 }: OwnChain,
    hasRpc: boolean,
  ): Pick<ChainJson, 'proposals' | 'refusals'> {
    const watched = this.#chains.get(chainId);
    if (watched === undefined) return {};
    // These refusals are meant, and must not raise a finding afterwards.
    if (pause !== undefined || publicKey === undefined) watched.refusals.forget();
    // The heights of a chain that has begun again are new ones.
    if (resetNumber !== (watched.resetNumber ?? resetNumber)) watched.proposals = new ProposalTally();
    watched.resetNumber = resetNumber;
    const nowMs = this.#clock.nowMs();
    return { proposals: watched.proposals.report(hasRpc, nowMs), refusals: watched.refusals.report(nowMs) };
  }
}
