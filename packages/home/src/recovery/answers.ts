/** The flags of a recovery, as answers for the planner. */

import { usageError } from '@quorumsign/base';
import type { RecoveryAnswers, RecoveryDeps } from '@quorumsign/core';
import { parseHeight } from '../config/ranges.js';
import type { HomeContext } from '../context.js';
import { hashes } from '../hashes.js';
import { createVerifier } from '../verifier.js';

export interface AnswerFlags extends Omit<RecoveryAnswers, 'heights' | 'copies' | 'accepted' | 'resetNumbers'> {
  readonly acceptFloor?: readonly string[] | undefined;
  /** CHAIN=NUMBER. */
  readonly resetNumber?: readonly string[] | undefined;
  /** HEIGHT if there is only one chain, otherwise CHAIN=HEIGHT for each. */
  readonly floor: readonly string[];
  /** Folders of old stores, or of the history. The command goes on without them if it cannot read them. */
  readonly unreadable: readonly string[];
}

export function plannerDeps(context: Pick<HomeContext, 'now'>): RecoveryDeps {
  return { sha256: hashes.sha256, verify: createVerifier(), wallMs: () => context.now().getTime() };
}

/** Without heights, because only a draft says which chains there are. */
export function answersOf(flags: Omit<AnswerFlags, 'unreadable'>): RecoveryAnswers {
  const { lost, destroyed, restored, beganAgain, held, epoch, olderShares } = flags;
  const accepted = flags.acceptFloor?.map((text) =>
    parseHeight(text.slice(text.lastIndexOf('=') + 1), { flag: '--accept-floor' }),
  );
  const resetNumbers = new Map(flags.resetNumber?.map(resetNumberOf));
  return {
    heights: new Map(),
    lost,
    destroyed,
    restored,
    beganAgain,
    held,
    epoch,
    olderShares,
    accepted,
    resetNumbers,
  };
}

function resetNumberOf(text: string): [string, number] {
  const [, chainId, number] = /^(.+)=([0-9]{1,9})$/.exec(text) ?? [];
  if (chainId === undefined) throw usageError(`--reset-number: expected CHAIN=NUMBER, found ${JSON.stringify(text)}`);
  return [chainId, Number(number)];
}

/** @throws Problem `USAGE` */
export function heightsOf(
  floors: readonly string[],
  { chains }: { readonly chains: readonly { readonly chainId: string }[] },
): Map<string, bigint> {
  const entries = floors.map((text): [string, bigint] => {
    const at = text.lastIndexOf('=');
    if (at < 0 && chains.length > 1) {
      const all = chains.map(({ chainId }) => `--floor ${chainId}=HEIGHT`).join(' ');
      throw usageError(`--floor: there are several chains, so give a height for each: ${all}`);
    }
    return [at < 0 ? (chains[0]?.chainId ?? '') : text.slice(0, at), parseHeight(text.slice(at + 1))];
  });
  return new Map(entries);
}
