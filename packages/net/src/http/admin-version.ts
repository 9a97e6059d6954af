/**
 * The version of requests and answers on the admin socket. It is a header, so that no body gets a
 * key that an older release refuses. A command and a running cosigner differ in every upgrade.
 */

import type { IncomingMessage } from 'node:http';
import type { Problem } from '@quorumsign/base';
import { checkVersion, FORMATS, type Origin } from '@quorumsign/base';

const HEADER = 'quorumsign-version';

export const VERSION_HEADER: Readonly<Record<string, string>> = { [HEADER]: `${FORMATS.admin.version}` };

/** @returns undefined unless the message is of a newer release */
export function checkAdminVersion({ headers }: IncomingMessage, origin: Origin): Problem | undefined {
  return checkVersion('admin', Number(headers[HEADER]), origin);
}

/** When the operator gave a command, ms since 1970. */
export const GIVEN_HEADER = 'quorumsign-given-ms';
