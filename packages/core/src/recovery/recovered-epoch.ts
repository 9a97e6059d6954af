/** The name of a recovered epoch. Machines meet in it only if all of them have computed the same plan. */

import { bytesToHex } from '../signing/bytes.js';
import { type Epoch, recoveredEpoch } from '../signing/epoch.js';
import { encodeKnowledge } from './knowledge-codec.js';
import type { RecoveryPlan } from './outcome.js';
import type { KnowledgeDeps, KnownEpoch, RecoveryInput } from './types.js';

/** A liar must not use up the numbers of epochs. A refresh every day needs years for so many. */
const NUMBERS_SKIPPED_MAX = 4096;

type Terms = Pick<RecoveryPlan, 'cluster' | 'from' | 'gone' | 'restored' | 'chains'>;

/**
 * Named by all that the homes have said. A home that has written a store says something else from
 * then on, so no name is used twice. Machines that were told different things never meet. The
 * number is above those of all known epochs, so that a later recovery can tell which is the latest.
 */
export function epochAfter(
  { homes, answers, nonce = '' }: RecoveryInput,
  terms: Terms,
  counted: readonly KnownEpoch[],
  { sha256 }: KnowledgeDeps,
): Epoch {
  const said = homes.map((home) => bytesToHex(sha256(encodeKnowledge(home))));
  said.push(...[...(answers.resetNumbers ?? [])].map(([chainId, life]) => `${chainId}=${life}`).sort());
  said.push(...(answers.held ?? []).map((chainId) => `${chainId} is held`).sort());
  const { name } = recoveredEpoch(terms.from, JSON.stringify(['pooled', textOf(terms), said, nonce]), sha256);
  const latest = counted.reduce((most, { epoch }) => Math.max(most, epoch.number), terms.from.number);
  return { number: Math.min(latest, terms.from.number + NUMBERS_SKIPPED_MAX) + 1, name };
}

function textOf({ cluster, chains, gone, restored }: Terms): string {
  const heights = chains.map(({ chainId, height }) => `${chainId}=${height}`).sort();
  return JSON.stringify([cluster, heights, gone, restored]);
}
