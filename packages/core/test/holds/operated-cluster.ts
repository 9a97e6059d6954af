import { floorMark } from '@quorumsign/sign-state';
import type { Order, OrderOutcome, ResumeOrder } from '../../src/signing/holds/orders.js';
import { DEFAULT_LIMITS } from '../../src/signing/limits.js';
import { CHAIN, frost, START_MS } from '../epochs/epoch-cluster.js';
import { SeeingCluster } from '../readings/seeing-cluster.js';

export const THREE = ['a', 'b', 'c'];
export const FOUR = [...THREE, 'd'];
export const all = (cause: string, count = 3) => Array(count).fill(cause);
export const at = (height: bigint, chainId = CHAIN) => floorMark(height, chainId, START_MS);

/** A cluster with an operator that the test plays. */
export class OperatedCluster extends SeeingCluster {
  begin(name: string, order: Order) {
    let outcome: OrderOutcome | undefined;
    this.input(name, (core) =>
      core.order(order, (given) => {
        outcome = given;
      }),
    );
    return () => outcome;
  }

  order(name: string, order: Order) {
    const outcome = this.begin(name, order);
    this.until(() => outcome() !== undefined);
    this.run(20);
    return outcome() as OrderOutcome;
  }

  pause(name: string) {
    return this.order(name, { kind: 'pause', chainId: CHAIN });
  }

  release(
    name: string,
    height: bigint | undefined,
    { replaces, ...more }: Partial<ResumeOrder> & { replaces?: bigint } = {},
  ) {
    const claim = height === undefined ? undefined : { floor: at(height, more.chainId), replaces };
    return this.order(name, { kind: 'resume', chainId: CHAIN, hold: undefined, claim, ...more });
  }

  /** A reload with this entry. A further chain has the key of the first. */
  list(names: readonly string[], entry: { chainId?: string; floor?: bigint; standBy?: boolean } = {}) {
    const { chainId = CHAIN, floor, standBy } = entry;
    const chain = { chainId, limits: DEFAULT_LIMITS, rawBytes: {}, standBy, neverSigned: floor === 0n };
    const problems = names.map((name) =>
      this.input(name, (core) =>
        core.setChain({ ...core.sharedChain(CHAIN), ...chain }, floor ? at(floor, chainId) : undefined),
      ),
    );
    this.run(50);
    return problems[0];
  }

  unlist(names: readonly string[], { isInvalid = false } = {}) {
    for (const name of names) {
      this.input(name, (core) => core.removeChain(CHAIN));
      this.input(name, (core) => core.setListed(isInvalid ? [CHAIN] : []));
    }
    this.run(50);
  }

  /** The shares of another key are copied over the chain's, and all restart. */
  swapKey() {
    const secret = frost.secretFromSeed(this.random(32));
    const { group, shares } = frost.deal({
      secret,
      threshold: 2,
      identifiers: [1, 2, 3],
      epoch: 1,
      random: this.random,
    });
    for (const [index, share] of shares.entries()) {
      const member = this.member(THREE[index] ?? '');
      member.shareSets = member.shareSets.map((set) => ({ ...set, chains: [{ chainId: CHAIN, group, share }] }));
    }
    this.restart();
    return group.groupKey;
  }

  /** For each cosigner that is up: why it holds a chain, or the height of its mark. */
  states(chainId = CHAIN) {
    return this.up.map((name) => {
      const chain = this.core(name)
        .status()
        .chains.find((each) => each.chainId === chainId);
      return chain?.pause?.cause ?? `${chain?.mark?.height ?? 0}`;
    });
  }
}

export function signing(names = THREE, threshold = 2, newcomers: string[] = []) {
  const cluster = new OperatedCluster(names, threshold, newcomers);
  cluster.run(1000);
  cluster.own('a', 1n);
  cluster.run(300);
  return cluster;
}

export function standingBy() {
  return new OperatedCluster(THREE, 2).withNewStores(true);
}
