/**
 * What RPC endpoints show of a validator, as it stands in the status. Cosigners send it to each other
 * every few seconds, so the recent blocks are one letter each.
 */

import { type EndpointJson, type OnChain, STRIP_BLOCKS_MAX } from './status-schema.js';

export const INCLUSIONS = ['signed', 'nil', 'missed', 'outside'] as const;
/** What a commit says of the validator. `outside`: not in the active set. */
export type Inclusion = (typeof INCLUSIONS)[number];

export const RPC_WARNING = 'rpc';
/** The mark is at the height that is being decided, and an endpoint at the one before. */
export const BEHIND_MAX = 2n;
const LETTERS: Readonly<Record<Inclusion, string>> = { signed: 's', nil: 'n', missed: 'm', outside: 'o' };
const BY_LETTER: ReadonlyMap<string, Inclusion> = new Map(INCLUSIONS.map((each) => [LETTERS[each], each]));
/** Twice the commits that a start reads back. */
const UNREAD_MAX = 40;
const UNKNOWN_LETTER = '?';

export interface StripBlock {
  readonly height: bigint;
  /** Undefined: no endpoint gave a verdict. */
  readonly inclusion: Inclusion | undefined;
}

/** @param blocks - in rising order, perhaps with gaps */
export function encodeStrip(blocks: readonly StripBlock[]): Pick<OnChain, 'height' | 'blocks'> {
  const last = blocks.at(-1)?.height;
  if (last === undefined) return { height: null, blocks: '' };
  const letters: string[] = Array(STRIP_BLOCKS_MAX).fill(' ');
  for (const { height, inclusion } of blocks) {
    const at = STRIP_BLOCKS_MAX - 1 - Number(last - height);
    if (at >= 0 && inclusion !== undefined) letters[at] = LETTERS[inclusion];
  }
  return { height: last.toString(), blocks: letters.join('').trimStart().replaceAll(' ', UNKNOWN_LETTER) };
}

export function decodeStrip({ height, blocks }: Pick<OnChain, 'height' | 'blocks'>): StripBlock[] {
  if (height === null) return [];
  let next = BigInt(height) - BigInt(blocks.length - 1);
  return blocks.split('').map((letter) => ({ height: next++, inclusion: BY_LETTER.get(letter) }));
}

/** Whether its verdicts follow the chain. One that gives only its newest block is live too. */
export function keepsUp({ state, unread = 0 }: EndpointJson): boolean {
  return state === 'live' && unread <= UNREAD_MAX;
}

export function hasLiveEndpoint({ endpoints }: OnChain): boolean {
  return endpoints.some(({ state }) => state === 'live');
}

/**
 * Chooses whose word to show. Another cosigner may lie, so its word counts only if the first one
 * has no live endpoint.
 *
 * @param all - this cosigner first
 */
export function bestReading<T extends { readonly onChain?: OnChain | undefined }>(
  all: readonly T[],
): (T & { readonly onChain: OnChain }) | undefined {
  const seeing = all.filter((each): each is T & { readonly onChain: OnChain } => each.onChain !== undefined);
  return (
    seeing.find(({ onChain }) => hasLiveEndpoint(onChain)) ??
    seeing.find(({ onChain }) => onChain.height !== null) ??
    seeing[0]
  );
}

const STATE_WORDS: ReadonlyMap<string, string> = new Map([
  ['unknown', 'has not answered yet'],
  ['stale', 'shows no new block'],
  ['catching-up', 'is catching up'],
  ['other-chain', 'is of another chain'],
  ['failing', 'fails'],
]);

/** What an endpoint does, to follow its name. */
export function endpointWords({ state, height, problem, unread }: EndpointJson): string {
  const words = STATE_WORDS.get(state) ?? `is ${state}${unread === undefined ? '' : `, but owes ${unread} commits`}`;
  return `${words}${height === null ? '' : `, at height ${height}`}${problem === undefined ? '' : `: ${problem}`}`;
}

/** @returns 0 if none has a height */
export function highest(all: readonly { readonly height: string | null }[]): bigint {
  return all.map(({ height }) => BigInt(height ?? 0)).reduce((a, b) => (a > b ? a : b), 0n);
}
