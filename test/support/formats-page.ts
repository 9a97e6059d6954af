/** The tables of `docs/interfaces.md#formats`. */

import { readFileSync } from 'node:fs';

export interface FormatRow {
  /** The version that this release writes. */
  readonly version: number;
  /** Whether this release writes the version into the data. */
  readonly isStated: boolean;
}

export const FORMATS_PAGE = readFileSync(new URL('../../docs/interfaces.md', import.meta.url), 'utf8');

/** By the title of the format. The last column is that of this release. */
export const FORMAT_ROWS: ReadonlyMap<string, FormatRow> = new Map(
  [...FORMATS_PAGE.matchAll(/^\| ([^|]+) \|.* \| (\(?)(\d+)\)? \|$/gm)].map(([, title = '', bracket, version]) => [
    title,
    { version: Number(version), isStated: bracket === '' },
  ]),
);
