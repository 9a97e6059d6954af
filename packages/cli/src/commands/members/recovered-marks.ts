/** The marks of a store that `members recover` makes: the floors, and what older stores have signed. */

import { foldRecords, type RestoredStore, StoreContentError } from '@quorumsign/cosigner';
import { compareHrs, isFloor, type MarkRecord, MarkRecordError, SignBytesError } from '@quorumsign/sign-state';
import { readStore, retiredStores, StoreError } from '@quorumsign/store';
import { CliError } from '../../errors.js';

/** Errors that mean that an old store is broken. */
const BROKEN = [StoreError, StoreContentError, MarkRecordError, SignBytesError];

type Warn = (words: string) => void;

export interface Signed {
  readonly mark: MarkRecord;
  /** The folder of the retired store that has it; undefined: the current store has it. */
  readonly retired?: string;
}

/**
 * @param warn - is told if the store is there, and broken
 * @returns undefined if there is none, or if it is broken
 * @throws CliError `FILE` without the permission to read it; StoreError `STORE_VERSION`
 */
export async function readOldStore(directory: string, warn: Warn): Promise<RestoredStore | undefined> {
  try {
    return foldRecords((await readStore(directory)).records);
  } catch (error) {
    // Marks that exist must not get lost: not by a bug here, a mode or an older program.
    if (!(error instanceof Error && BROKEN.some((each) => error instanceof each))) throw error;
    const code = error instanceof StoreError ? error.detail.code : error.name;
    if (code === 'STORE_VERSION') throw error;
    if (isDenied(error.cause)) {
      const problem =
        'no permission to read what this store has signed; give it to this user (chown -R). Nothing was changed';
      throw new CliError({ code: 'FILE', path: directory, problem }, { cause: error });
    }
    if (code !== 'STORE_MISSING') warn(`${directory} cannot be read (${code}). What it has signed does not count.`);
    return undefined;
  }
}

function isDenied(cause: unknown): boolean {
  return cause instanceof Error && 'code' in cause && (cause.code === 'EACCES' || cause.code === 'EPERM');
}

/**
 * The last thing that this home has signed, for each chain. A floor does not count, because it may
 * have been a typing mistake. But it may have taken the place of a mark, in an earlier recovery. The
 * store that was retired then still has that mark.
 *
 * @param current - the content of the store in `directory`
 */
export async function signedBefore(
  directory: string,
  current: RestoredStore | undefined,
  warn: Warn,
): Promise<Signed[]> {
  const signedIn = (store: RestoredStore | undefined) => (store?.marks ?? []).filter((mark) => !isFloor(mark));
  const found: Signed[] = [];
  for (const retired of await retiredStores(directory))
    found.push(...signedIn(await readOldStore(retired, warn)).map((mark) => ({ mark, retired })));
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
