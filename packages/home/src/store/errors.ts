/**
 * Errors of the store. Each says what was expected, what was found and what to do. All except
 * `STORE_LIMIT` end the process.
 */

import { checkVersion } from '@quorumsign/base';

/** A place in a file; the offset is in bytes. */
export interface StorePlace {
  readonly file: string;
  readonly offset: number;
}

/** A failure of the disk: which operation on which file, and why. */
interface DeviceFailure {
  readonly operation: string;
  readonly file: string;
  readonly reason?: string;
}

export type StoreErrorDetail =
  /** Another process holds the store, or this process has already opened it. */
  | { readonly code: 'STORE_LOCKED'; readonly directory: string }
  /** The native package that takes the lock does not load. `platform` is like `linux-x64-musl`. */
  | { readonly code: 'STORE_PLATFORM'; readonly platform: string; readonly reason: string }
  | { readonly code: 'STORE_MISSING'; readonly directory: string }
  /** Somebody removed or replaced the store while it was open. */
  | { readonly code: 'STORE_GONE'; readonly directory: string }
  /** A store cannot be created where there is one. */
  | { readonly code: 'STORE_EXISTS'; readonly directory: string; readonly file: string }
  /** The store to replace is not a folder that can be renamed. */
  | {
      readonly code: 'STORE_PLACE';
      readonly directory: string;
      readonly found: 'a mount point' | 'a link that leads nowhere';
    }
  /** Something that was synced is broken or missing. A torn tail is no damage. */
  | ({ readonly code: 'STORE_DAMAGED'; readonly expected: string; readonly found: string } & StorePlace)
  /** The store belongs to another cluster or cosigner. */
  | { readonly code: 'STORE_FOREIGN'; readonly field: string; readonly expected: string; readonly found: string }
  | { readonly code: 'STORE_VERSION'; readonly file: string; readonly expected: number; readonly found: number }
  /** There is no space left. Nothing of the failed write counts. */
  | ({ readonly code: 'STORE_FULL' } & DeviceFailure)
  /** A write or sync failed. It is not known what is on the disk. */
  | ({ readonly code: 'STORE_SYNC_FAILED' } & DeviceFailure)
  /** Another operation failed. */
  | ({ readonly code: 'STORE_IO' } & DeviceFailure)
  /** The caller asked for more than the log accepts. */
  | { readonly code: 'STORE_LIMIT'; readonly what: string; readonly expected: string; readonly found: string }
  | { readonly code: 'STORE_CLOSED' };

export class StoreError extends Error {
  override readonly name = 'StoreError';
  readonly detail: StoreErrorDetail;
  constructor(detail: StoreErrorDetail, options?: ErrorOptions) {
    super(`${detail.code}: ${describe(detail)}`, options);
    this.detail = detail;
  }
}

const NEW_STORE =
  'Never copy a store back from a backup. This cosigner gets a new one while the others sign; on another one: quorumsign members change --renew NAME --out change.json. If too few others have theirs: quorumsign recover';

const PLACE_REMEDIES = {
  'a mount point':
    'Mount the volume at the directory above, or elsewhere with the store as a directory in it and a link to that here. The directory above the store must belong to the user of the cosigner',
  'a link that leads nowhere': 'Mount its volume; only if that is gone for good, remove the link',
} as const;

function describe(detail: StoreErrorDetail): string {
  switch (detail.code) {
    case 'STORE_LOCKED':
      return `${detail.directory} is held by another process; stop that one first`;
    case 'STORE_PLATFORM':
      return `the lock that keeps a cosigner from running twice does not load on this ${detail.platform} machine (${detail.reason}). Quorumsign runs on Linux with glibc and on macOS, on x64 and arm64. If this is one of those, install Quorumsign again. On Alpine (musl), use the container image. See docs/operation/installing.md`;
    case 'STORE_MISSING':
      return `there is no store in ${detail.directory}. Is its volume mounted? ${NEW_STORE}`;
    case 'STORE_GONE':
      return `${detail.directory} was removed or replaced while this cosigner ran, so nothing is signed any more. ${NEW_STORE}`;
    case 'STORE_EXISTS':
      return `${detail.directory} already holds a store (${detail.file}); a store is never overwritten`;
    case 'STORE_PLACE':
      return `${detail.directory} is ${detail.found}, so it cannot be renamed; nothing was changed. ${PLACE_REMEDIES[detail.found]}`;
    case 'STORE_DAMAGED':
      return `${detail.file}, byte ${detail.offset}: expected ${detail.expected}, found ${detail.found}. ${NEW_STORE}`;
    case 'STORE_FOREIGN':
      return `this store belongs to ${detail.field} ${detail.found}, not to ${detail.expected}; give the right directory`;
    case 'STORE_VERSION':
      return (
        checkVersion('storeFile', detail.found, detail.file)?.explanation ??
        `${detail.file}: expected format version ${detail.expected}, found ${detail.found}; start the release that wrote it`
      );
    case 'STORE_FULL':
      return `${failure(detail)}: no space left; make room, then start again`;
    case 'STORE_SYNC_FAILED':
      return `${failure(detail)}: it is not known what reached the disk; check the disk, then start again`;
    case 'STORE_IO':
      return `${failure(detail)}; check the disk and the permissions, then start again`;
    case 'STORE_LIMIT':
      return `${detail.what}: expected ${detail.expected}, found ${detail.found}`;
    case 'STORE_CLOSED':
      return 'the store is closed';
  }
}

function failure({ operation, file, reason }: DeviceFailure): string {
  return `${operation} of ${file} failed${reason === undefined ? '' : ` (${reason})`}`;
}
