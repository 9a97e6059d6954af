/** The marks of a store that `members recover` makes: the floors, and what older stores have signed. */

import { foldRecords, type RestoredStore, StoreContentError } from '@quorumsign/cosigner';
import { compareHrs, isFloor, type MarkRecord, MarkRecordError, SignBytesError } from '@quorumsign/sign-state';
import { readStore, retiredStores, StoreError } from '@quorumsign/store';
import { CliError } from '../../errors.js';

/** Errors that mean that an old store is unreadable. */
const UNREADABLE = [StoreError, StoreContentError, MarkRecordError, SignBytesError];

export interface Signed {
  readonly mark: MarkRecord;
  /** The folder of the retired store that has it; undefined: the current store has it. */
  readonly retired?: string;
}

/** @returns undefined if there is none, or if it cannot be read */
export async function readOldStore(directory: string): Promise<RestoredStore | undefined> {
  try {
    return foldRecords((await readStore(directory)).records);
  } catch (error) {
    // Any other error is a bug here. It must not lose marks that exist.
    if (UNREADABLE.some((each) => error instanceof each)) return undefined;
    throw error;
  }
}

/**
 * The last thing that this home has signed, for each chain. A floor does not count, because it may
 * have been a typing mistake. But it may have taken the place of a mark, in an earlier recovery. The
 * store that was retired then still has that mark.
 *
 * @param current - the content of the store in `directory`
 */
export async function signedBefore(directory: string, current: RestoredStore | undefined): Promise<Signed[]> {
  const signedIn = (store: RestoredStore | undefined) => (store?.marks ?? []).filter((mark) => !isFloor(mark));
  const found: Signed[] = [];
  for (const retired of await retiredStores(directory))
    found.push(...signedIn(await readOldStore(retired)).map((mark) => ({ mark, retired })));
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
