/** The marks of a store that `members recover` makes: the floors, and what older stores have signed. */

import { compareHrs, isFloor, type MarkRecord } from '@quorumsign/sign-state';
import { CliError } from '../../errors.js';
import type { OldStore, OldStores } from './old-stores.js';

export interface Signed {
  readonly mark: MarkRecord;
  /** The folder of the retired store that has it; undefined: the current store has it. */
  readonly retired?: string;
}

/**
 * The last thing that this home has signed, for each chain. A floor does not count, because it may
 * have been a typing mistake. But it may have taken the place of a mark, in an earlier recovery. The
 * store that was retired then still has that mark.
 */
export function signedBefore({ current, retired }: OldStores): Signed[] {
  const signedIn = (store: OldStore | undefined) => (store?.marks ?? []).filter((mark) => !isFloor(mark));
  const found: Signed[] = retired.flatMap((store) =>
    signedIn(store).map((mark) => ({ mark, retired: store.directory })),
  );
  found.sort((a, b) => compareHrs(a.mark, b.mark));
  // The current store counts most. After `state reset`, its marks are below those of a retired one.
  found.push(...signedIn(current).map((mark) => ({ mark })));
  return [...new Map(found.map((each) => [each.mark.chainId, each])).values()];
}

/**
 * @throws CliError `REFUSED` if a mark shows that a floor is too low. Cosigners that are gone may
 *   have signed still more, so the mark cannot take its place.
 */
export function withSigned(floors: readonly MarkRecord[], signed: readonly Signed[]): MarkRecord[] {
  const marks = new Map(signed.map(({ mark }) => [mark.chainId, mark]));
  for (const floor of floors) {
    const last = signed.find(({ mark }) => mark.chainId === floor.chainId);
    if (last !== undefined && last.mark.height > floor.height + 1n) throw tooLow(floor, last);
    // A chain that stands still waits for votes at the next height. There the mark stays.
    if (last === undefined || last.mark.height <= floor.height) marks.set(floor.chainId, floor);
  }
  return [...marks.values()];
}

function tooLow({ chainId, height }: MarkRecord, { mark, retired }: Signed): CliError {
  const keep =
    retired === undefined
      ? 'Do not delete the store'
      : `That is in ${retired}. Delete it only if it is from before a state reset of ${chainId}`;
  return new CliError({
    code: 'REFUSED',
    problem: `--floor: expected the newest height of ${chainId}, found ${height}, but this cosigner has signed at ${mark.height}. Read the height again, from a node of somebody else that has caught up. ${keep}. Nothing was changed`,
  });
}
