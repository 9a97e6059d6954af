/**
 * Which chain ids an export writes. Pure.
 *
 * One key can have several ids, each with a sign state of its own. The export retires the home for
 * all of them. The next signer would begin from nothing for an id whose state it did not get, and
 * could sign twice there. So an id is left out only if everything known says that its chain is over.
 * A refusal costs nothing: all ids can be exported.
 */

import type { MarkRecord } from '@quorumsign/sign-state';

/** What a home knows of a chain id: from its shares, its configuration or its store. */
export interface ChainOfHome {
  readonly chainId: string;
  /** Names the key of its share. Undefined: the current epoch has no share of it. */
  readonly key: string | undefined;
  /** As in the configuration. */
  readonly keyOf: string | undefined;
  readonly hasNodes: boolean;
  readonly mark: MarkRecord | undefined;
}

/** Why a chain may still run. */
export type LiveSign =
  /** The configuration has nodes for it. */
  | 'has-nodes'
  /** It took its key from the exported id, so it is the newer one. */
  | 'is-newer'
  /** Nothing shows that the exported id was signed for after it. */
  | 'may-have-signed-last';

export type ExportRefusal =
  | { readonly code: 'UNKNOWN_CHAIN'; readonly chainId: string; readonly known: readonly string[] }
  /** The retired home would keep the key of this chain. */
  | { readonly code: 'OTHER_KEY'; readonly chainId: string }
  | {
      readonly code: 'MAY_BE_LIVE';
      readonly chains: readonly (ChainOfHome & { readonly sign: LiveSign })[];
    };

export type ExportVerdict =
  /** `leftOut` has every other id that has an exported key, or whose key is not known. */
  | { readonly exported: readonly string[]; readonly leftOut: readonly ChainOfHome[] }
  | { readonly refusal: ExportRefusal };

/** @param only - undefined: every chain that has a share */
export function checkExport(chains: readonly ChainOfHome[], only: string | undefined): ExportVerdict {
  const shared = chains.filter(({ key }) => key !== undefined);
  const exported = shared.filter(({ chainId }) => only === undefined || chainId === only);
  if (only !== undefined && exported.length === 0)
    return { refusal: { code: 'UNKNOWN_CHAIN', chainId: only, known: shared.map(({ chainId }) => chainId) } };
  const other = shared.find(({ key }) => !exported.some((each) => each.key === key));
  if (other !== undefined) return { refusal: { code: 'OTHER_KEY', chainId: other.chainId } };
  const rest = chains.filter((chain) => !exported.includes(chain));
  const live = rest.flatMap((chain) => {
    const sign = exported.map((each) => liveSign(chain, each, chains)).find((found) => found !== undefined);
    return sign === undefined ? [] : [{ ...chain, sign }];
  });
  if (live.length > 0) return { refusal: { code: 'MAY_BE_LIVE', chains: live } };
  return {
    exported: exported.map(({ chainId }) => chainId),
    leftOut: rest.filter(({ key, mark }) => key !== undefined || mark !== undefined),
  };
}

/** @returns undefined if `chain` is over, or is not known to have the key of `exported` */
function liveSign(chain: ChainOfHome, exported: ChainOfHome, all: readonly ChainOfHome[]): LiveSign | undefined {
  const sources = sourcesOf(chain, all);
  const isOlder = sourcesOf(exported, all).includes(chain);
  const key = [chain, ...sources].find((each) => each.key !== undefined)?.key;
  if (key === undefined ? !isOlder : key !== exported.key) return undefined;
  if (chain.hasNodes) return 'has-nodes';
  if (sources.includes(exported)) return 'is-newer';
  if (chain.mark === undefined) return undefined;
  // The times of the votes. The time of a mark is only when this store wrote it.
  const [own, theirs] = [chain, exported].map(({ mark }) => mark?.signBytes?.timestamp);
  if (theirs === undefined) return 'may-have-signed-last';
  // A floor has no time.
  if (own === undefined) return isOlder ? undefined : 'may-have-signed-last';
  const isBefore = own.seconds === theirs.seconds ? own.nanos < theirs.nanos : own.seconds < theirs.seconds;
  return isBefore ? undefined : 'may-have-signed-last';
}

/** The chains from which one has its key, the nearest first. */
function sourcesOf(chain: ChainOfHome, all: readonly ChainOfHome[]): ChainOfHome[] {
  const sources: ChainOfHome[] = [];
  while (sources.length < all.length) {
    const { keyOf } = sources.at(-1) ?? chain;
    const source = all.find(({ chainId }) => chainId === keyOf);
    if (source === undefined) break;
    sources.push(source);
  }
  return sources;
}
