/** Reads from the members' statuses who can sign. */

import { FLOOR_ROUND, type StatusJson } from './status-schema.js';

/** The part of a status that decides whether a member may stop. */
export interface MemberStatus
  extends Pick<StatusJson, 'cosigner' | 'ready' | 'role' | 'epoch' | 'threshold' | 'sick' | 'signers'> {
  readonly peers: readonly {
    readonly name: string;
    readonly connected: boolean;
    readonly fenced?: boolean | undefined;
  }[];
  readonly chains: readonly (MarkedChain & { readonly chainId: string; readonly address: string | null })[];
}

/** A cosigner's own status, and what the others have answered to it. */
export interface AskedStatus extends MemberStatus {
  readonly others?: readonly { readonly name: string; readonly status?: MemberStatus | undefined }[] | undefined;
}

export class MemberView {
  readonly name: string;
  readonly status: MemberStatus;
  /** By its own view. Distance alone is no sickness here. */
  readonly isSick: boolean;
  readonly #chains: ReadonlyMap<string, MemberStatus['chains'][number]>;
  readonly #signers: ReadonlyMap<string, readonly string[]>;

  constructor(status: MemberStatus) {
    const { cosigner, sick = [], signers, chains } = status;
    this.name = cosigner;
    this.status = status;
    this.isSick = sick.some(({ name }) => name === cosigner) && !signers?.healthy.includes(cosigner);
    this.#chains = new Map(chains.map((chain) => [chain.chainId, chain]));
    this.#signers = new Map(signers?.groups.flatMap(({ members, chainIds }) => chainIds.map((id) => [id, members])));
  }

  reaches(peer: string): boolean {
    return this.status.peers.some(({ name, connected, fenced }) => name === peer && connected && !fenced);
  }

  /** Whether it sees a member as healthy; with a chain, as one of its signers too. */
  countsOn(member: string, chainId?: string): boolean {
    if (member !== this.name && !this.reaches(member)) return false;
    if (this.status.signers?.healthy.includes(member) === false) return false;
    return chainId === undefined || this.#lists(member, chainId);
  }

  /** @returns undefined if it gives signature shares of the chain under that reset number */
  whyNot({ chainId, resetNumber }: { readonly chainId: string; readonly resetNumber: number }): string | undefined {
    const chain = this.#chains.get(chainId);
    if (!chain?.address) return 'lacks its entry or key share';
    if ((chain.resetNumber ?? 0) !== resetNumber) return 'has another reset number';
    if (chain.pause) return 'holds it';
    return this.#lists(this.name, chainId) ? undefined : 'cannot sign it';
  }

  /** @returns undefined unless its floor is above the votes that the others sign */
  whyNotYet(chainId: string, all: Iterable<MemberView>): string | undefined {
    const own = this.#chains.get(chainId);
    const chains = [...all].flatMap((each) => each.#chains.get(chainId) ?? []);
    if (own === undefined || !hasLoneFloor(own, chains, this.status.threshold)) return undefined;
    // A stop costs a silent chain nothing, and its old votes must not hold up the rollout of a right floor.
    if (chains.every((each) => each === own || each.silence)) return undefined;
    return `signs only above its floor of ${own.height}`;
  }

  #lists(member: string, chainId: string): boolean {
    return this.#signers.get(chainId)?.includes(member) ?? false;
  }
}

/** A member's own answer comes before one that was passed on. */
export function memberViews(statuses: readonly AskedStatus[]): Map<string, MemberView> {
  const views = new Map(statuses.map((status) => [status.cosigner, new MemberView(status)]));
  for (const { name, status } of statuses.flatMap(({ others = [] }) => others)) {
    if (status?.cosigner !== name || statuses.some(({ cosigner }) => cosigner === name)) continue;
    // A cosigner keeps the others' answers for a moment, but knows at once that a connection has ended.
    const isGone = (teller: AskedStatus): boolean =>
      (teller.others ?? []).some((each) => each.name === name && each.status !== undefined) &&
      !teller.peers.some((peer) => peer.name === name && peer.connected);
    if (!statuses.some(isGone) && (!views.has(name) || !status.ready)) views.set(name, new MemberView(status));
  }
  return views;
}

/** What one member's status says of a chain. */
export interface MarkedChain {
  readonly height?: string | null | undefined;
  readonly round?: number | null | undefined;
  readonly resetNumber?: number | undefined;
  readonly pause?: object | null | undefined;
  readonly silence?: object | null | undefined;
}

/**
 * Finds a member that looks well, but whose floor keeps it out of the votes that the others sign.
 *
 * @param all - the same chain at each member that has answered, this one too
 */
export function hasLoneFloor(own: MarkedChain, all: readonly MarkedChain[], threshold: number): boolean {
  if (own.round !== FLOOR_ROUND) return false;
  const floor = BigInt(own.height ?? 0);
  const ofResetNumber = all.filter(({ resetNumber = 0 }) => resetNumber === (own.resetNumber ?? 0));
  const hasReached = ({ height }: MarkedChain): boolean => BigInt(height ?? 0) >= floor;
  const votes = ofResetNumber.filter(({ height, round }) => height && round !== FLOOR_ROUND);
  // The floor of t members is the cluster's, and a lower mark is only one that lags.
  if (votes.some(hasReached) || ofResetNumber.filter(hasReached).length >= threshold) return false;
  // During a hold, another signer may have gone on.
  return votes.some(({ pause }) => !pause);
}
