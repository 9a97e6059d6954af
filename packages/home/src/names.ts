/** How the commands resolve the names of nodes and peers: with the system's resolver, in a child. */

import { systemClock as clock, type Logger, silentLogger } from '@quorumsign/base';
import { type AddressBook, createAddressBook, LookupProcesses } from '@quorumsign/net/dial';
import type { HomeContext } from './context.js';

export interface Names {
  readonly addressBook: AddressBook;
  close(): void;
}

export function openNames({ environment }: Pick<HomeContext, 'environment'>, logger: Logger = silentLogger): Names {
  const lookups = new LookupProcesses({ clock, logger, environment });
  return { addressBook: createAddressBook({ clock, logger, lookup: lookups.lookup }), close: () => lookups.close() };
}
