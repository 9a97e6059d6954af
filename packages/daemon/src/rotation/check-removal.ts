/**
 * Decides whether an operator may remove one of a chain's two keys, on a running or a stopped
 * cosigner. Pure. A removal cannot be undone and is never urgent, so doubt keeps the key.
 */

import type { Rotation } from '../cosigner/rotations.js';

/** An endpoint with an older newest block says nothing of the present. Blocks take up to about 20 s. */
export const BLOCK_AGE_MS_MAX: number = 45_000;

/** What one endpoint says of the validator set. None of it is proven. */
export interface SetReading {
  readonly endpoint: string;
  readonly height: bigint;
  /** Of the endpoint's newest block. */
  readonly ageMs: number;
  readonly has: { readonly old: boolean; readonly next: boolean };
}

export type SetAnswer = SetReading | { readonly endpoint: string; readonly problem: string };

export interface Removal {
  readonly key: 'old' | 'next';
  readonly address: string;
  /** The operator knows that the next key has signed nothing. */
  readonly withoutVotes: boolean;
  /** The address whose validator the operator gives up, whatever the endpoints say. */
  readonly evenIfActive: string | undefined;
  /** Undefined: the cosigner is stopped. */
  readonly rotation: Omit<Rotation, 'oldKey' | 'nextKey'> | undefined;
  /** One for each endpoint of the chain. */
  readonly answers: readonly SetAnswer[];
}

export type RemovalVerdict = { readonly problem: string } | { readonly warnings: readonly string[] };

/** @returns why not, and the way out; or what the operator should know before confirming */
export function checkRemoval(removal: Removal): RemovalVerdict {
  const { key, address, evenIfActive, rotation, answers } = removal;
  if (evenIfActive !== undefined && evenIfActive !== address)
    return { problem: `--even-if-active takes the address of the key that goes, ${address}` };
  const problem = rotation && votesProblem(rotation, key, removal.withoutVotes);
  if (problem !== undefined) return { problem };
  const flag = `--even-if-active ${address}`;
  if (answers.length === 0) {
    // A node's vote with the next key is the only sign of the set that is left.
    if (evenIfActive !== undefined || (key === 'old' && rotation?.signsWithNext)) return { warnings: [] };
    return {
      problem: `the chain has no rpc, so nothing shows that its validator set can do without this key. Give it an endpoint. If you have checked the set yourself, add ${flag}`,
    };
  }
  const readings = answers.filter((each) => 'has' in each);
  const current = readings.filter((each) => isCurrent(each, rotation?.signedHeight));
  const gaps = answers.filter((answer) => !current.some((each) => each === answer)).map(gapText);
  // Only a current endpoint that is further on outdates another one.
  const active = readings.filter(
    (each) => each.has[key] && (current.includes(each) || current.every(({ height }) => height <= each.height)),
  );
  const warnings = [
    ...gaps,
    ...active.map(
      ({ endpoint }) => `${endpoint} has ${address} in the validator set. That validator gets no more votes`,
    ),
  ];
  if (evenIfActive !== undefined) return { warnings };
  const [witness] = active;
  if (witness !== undefined) {
    const back = `and not the other one. To sign with it, run quorumsign keys switch --height ${key === 'old' ? 'auto' : 'now'} on a running cosigner`;
    const other = witness.has.old && witness.has.next ? 'beside the other one. Wait until it has left' : back;
    return {
      problem: `${witness.endpoint} has this key in the validator set of height ${witness.height}, ${other}. If that endpoint is wrong, or you give up this validator, add ${flag}`,
    };
  }
  // A chain does not go back to its old key, so old news of the next one is good enough. A signature
  // of the next key is not: a proposal gets the key of its height, whatever the set has.
  const isReplaced = key === 'old' && readings.some(({ has }) => has.next && !has.old);
  if (current.length > 0 || isReplaced) return { warnings };
  return {
    problem: `no RPC endpoint shows the current validator set. ${gaps.join('. ')}. Try again when one does. If you have checked the set yourself, add ${flag}`,
  };
}

/** The set may have changed right after the cluster's last vote, so only a later one counts. */
export function isCurrent({ height, ageMs }: SetReading, signedHeight: bigint = 0n): boolean {
  return Math.abs(ageMs) <= BLOCK_AGE_MS_MAX && height > signedHeight;
}

/** An endpoint, a node or one cosigner may have made up the height, so a height alone is not enough. */
function votesProblem(
  rotation: NonNullable<Removal['rotation']>,
  key: Removal['key'],
  withoutVotes: boolean,
): string | undefined {
  const { fromHeight, isSwitched, signsWithNext } = rotation;
  if (key === 'next') {
    if (signsWithNext)
      return 'the last vote was signed with this key. If the old key should sign, run quorumsign keys switch --height auto, and wait for its vote';
    if (fromHeight === undefined) return undefined;
    return `this key counts from height ${fromHeight}. If that is wrong, first run quorumsign keys switch --height auto`;
  }
  if (!isSwitched)
    return 'this key is in use, because the cluster has not switched to the next one. Wait until quorumsign status shows the switch, or run quorumsign keys switch';
  if (signsWithNext || withoutVotes) return undefined;
  return 'the last vote that this cosigner knows of is not of the next key. Wait for one. If the new validator is not in the active set, add --without-votes';
}

function gapText(answer: SetAnswer): string {
  if ('problem' in answer) return `${answer.endpoint} did not show the validator set: ${answer.problem}`;
  return `${answer.endpoint} may be lagging: it is at height ${answer.height}, and its newest block is ${Math.round(answer.ageMs / 1000)} s old`;
}
