/** Counts the verdicts of a chain watch, and puts what it shows into the status. */

import { maxHeight } from '@quorumsign/sign-state';
import type {
  Block,
  ChainView,
  ChainWatch,
  ChainWatchEvents,
  EndpointView,
  Inclusion,
} from '../chain-watch/chain-watch.js';
import { encodeStrip } from '../status/on-chain.js';
import type { EndpointJson, OnChain } from '../status/status-schema.js';

/** Every cosigner gets these texts from every other one, for each endpoint. */
const PROBLEM_CHARACTERS_MAX = 200;

interface Tally {
  readonly counts: Record<Inclusion, number>;
  /** The missed blocks in a row, and the height of the last one. A view has only 100 blocks. */
  run: { readonly length: number; readonly height: bigint } | undefined;
}

export class BlockTally implements Pick<ChainWatchEvents, 'block' | 'changed'> {
  readonly #watch: Pick<ChainWatch, 'view'>;
  readonly #tallies = new Map<string, Tally>();

  constructor(watch: Pick<ChainWatch, 'view'>) {
    this.#watch = watch;
  }

  block(chainId: string, { height, inclusion }: Block, isOld: boolean): void {
    const tally = this.#tallyOf(chainId);
    // The process before this one has counted the old blocks.
    if (!isOld) tally.counts[inclusion]++;
    const before = tally.run !== undefined && tally.run.height < height ? tally.run.length : 0;
    tally.run = inclusion === 'missed' ? { length: before + 1, height } : undefined;
  }

  /** A chain that is watched again may have another key, and the blocks in between are not known. */
  changed(chainId: string): void {
    if (this.#watch.view(chainId) === undefined) this.#tallies.delete(chainId);
  }

  /** @returns undefined for a chain without endpoints */
  onChain(chainId: string): OnChain | undefined {
    const view = this.#watch.view(chainId);
    if (view === undefined) return undefined;
    const { blocks, isActive, endpoints } = view;
    const { counts, run } = this.#tallyOf(chainId);
    // The view goes first, because a late signature corrects it.
    const inView = blocks.length - 1 - blocks.findLastIndex(({ inclusion }) => inclusion !== 'missed');
    const isLonger = inView > 0 && inView === blocks.length;
    const sharedOf = (some: readonly Block[]): number => some.filter(({ isWithOthers }) => isWithOthers).length;
    const missedWithOthers = sharedOf(blocks);
    const halt = haltOf(view);
    return {
      active: isActive ?? null,
      ...encodeStrip(blocks),
      missedInARow: isLonger ? Math.max(inView, run?.length ?? 0) : inView,
      counts: { ...counts },
      endpoints: endpoints.map(endpointJson),
      ...(missedWithOthers > 0 && {
        missedWithOthers,
        withOthersInARow: sharedOf(blocks.slice(blocks.length - inView)),
      }),
      ...(halt && { halt }),
    };
  }

  #tallyOf(chainId: string): Tally {
    return this.#tallies.getOrInsertComputed(chainId, () => ({
      counts: { signed: 0, nil: 0, missed: 0, outside: 0 },
      run: undefined,
    }));
  }
}

/** One endpoint that advances, or that has been further, shows that the others are only stuck. */
export function haltOf({ endpoints, isNeeded }: ChainView): OnChain['halt'] {
  if (endpoints.some(({ state, isStill }) => state === 'live' || (state === 'stale' && !isStill))) return undefined;
  const ofChain = endpoints.filter(({ state }) => state !== 'other-chain');
  const tip = maxHeight(0n, ...ofChain.map(({ height }) => height));
  const still = ofChain.filter(({ state, height }) => state === 'stale' && height === tip);
  return still.length === 0 ? undefined : { height: String(tip), needsUs: isNeeded ?? null };
}

function endpointJson({ name, state, height, problem, unread }: EndpointView): EndpointJson {
  return {
    name,
    state,
    height: height?.toString() ?? null,
    ...(problem === undefined ? {} : { problem: problem.slice(0, PROBLEM_CHARACTERS_MAX) }),
    ...(unread === undefined ? {} : { unread }),
  };
}
