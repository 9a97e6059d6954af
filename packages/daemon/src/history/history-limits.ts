/** How much history a cosigner keeps, and a warning if that is less than a day. */

import type { Config } from '@quorumsign/home';
import { historyBegin } from '@quorumsign/home/history';
import { chainOfKeyId } from '@quorumsign/sign-state';

/** Up to so many chains the files stay plain, so that any tool can read them. */
const PLAIN_CHAINS_MAX = 32;
/** Four days of 1 s blocks, if three cosigners share the chains (`test/bench/history.mjs`). */
const MEGABYTES_PER_CHAIN = 40;
const HOUR_MS = 3_600_000;
const HOURS_MIN = 24;

export function historyLimits({
  audit,
  chains,
}: {
  readonly audit: Pick<Config['audit'], 'megabytes' | 'megabytesPerChain'>;
  readonly chains: readonly unknown[];
}): { readonly bytesMax: number; readonly packs: boolean } {
  const perChain = audit.megabytesPerChain ?? (chains.length > PLAIN_CHAINS_MAX ? MEGABYTES_PER_CHAIN : undefined);
  return { bytesMax: 1e6 * Math.max(audit.megabytes, (perChain ?? 0) * chains.length), packs: perChain !== undefined };
}

/** The limits for all chains that it was ever called with. A lower limit would delete files at once. */
export function growingLimits(
  audit: Pick<Config['audit'], 'megabytes' | 'megabytesPerChain'>,
): (chains: readonly { readonly chainId: string }[]) => ReturnType<typeof historyLimits> {
  const known = new Set<string>();
  return (chains) => {
    for (const { chainId } of chains) known.add(chainOfKeyId(chainId));
    return historyLimits({ audit, chains: [...known] });
  };
}

/** For `doctor`. A short history costs no vote, so it raises no alert. */
export async function historyWarnings(directory: string, now: Date): Promise<string[]> {
  const begin = await historyBegin(directory).catch(() => undefined); // `audit verify` says why.
  if (begin === undefined || begin.isComplete) return [];
  const hours = Math.max(0, now.getTime() - begin.at.getTime()) / HOUR_MS;
  if (hours >= HOURS_MIN) return [];
  const text = `the history goes back only ${hours.toFixed(1)} h: set or raise audit.megabytesPerChain, and give its disk the room`;
  return [text];
}
