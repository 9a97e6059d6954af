/** How the commands resolve the names of nodes and peers: with the system's resolver, in a child. */

import { type AddressBook, createAddressBook, LookupProcesses } from '@quorumsign/dial';
import { systemClock as clock, type Logger, silentLogger } from '@quorumsign/runtime';
import type { HomeContext } from './context.js';

export interface Names {
  readonly addressBook: AddressBook;
  close(): void;
}

export function openNames({ environment }: Pick<HomeContext, 'environment'>, logger: Logger = silentLogger): Names {
  const lookups = new LookupProcesses({ clock, logger, environment });
  return { addressBook: createAddressBook({ clock, logger, lookup: lookups.lookup }), close: () => lookups.close() };
}
