/**
 * Asks the system's resolver for the addresses of a name. It is `getaddrinfo`, so `/etc/hosts`,
 * search domains and `nsswitch.conf` apply.
 */

import { ADDRCONFIG } from 'node:dns';
import { lookup } from 'node:dns/promises';

/**
 * Resolves with all addresses of a name, the preferred one first. Rejects with an error whose
 * `code` is `ENOTFOUND` if the name does not exist. Any other code means that there is no answer.
 */
export type Lookup = (host: string) => Promise<readonly string[]>;

/** As `net.connect` does, this leaves out IPv6 on a machine that has no IPv6 address. */
export const LOOKUP_OPTIONS = { all: true, hints: ADDRCONFIG } as const;

/**
 * Looks up in this process. Node.js runs only two such lookups at a time, and cannot cancel them.
 * So two names without an answer delay all other names, and the exit of the process.
 * `LookupProcesses` has neither problem.
 */
export const threadPoolLookup: Lookup = async (host) =>
  (await lookup(host, LOOKUP_OPTIONS)).map(({ address }) => address);
