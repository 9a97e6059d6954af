/** The flags of `cluster create`, and the forms of those that other commands have too. */

import { usageError } from '@quorumsign/base';
import { asHttp, ENDPOINTS_MAX, hostPort, rpcUrlProblem } from '@quorumsign/home';
import type { Input } from '../command-table/table.js';

export type CreateFlags = Input<'cluster create'>;

/** What `--chains` says of one chain. */
export type ListedChain = Pick<CreateFlags, 'key' | 'state' | 'floor' | 'neverSigned' | 'node'> & {
  readonly chainId: string;
  readonly rpc: readonly string[];
};

/** A flag for all cosigners (`VALUE`), or for one of them (`NAME=VALUE`). */
export interface Target {
  /** Undefined: all cosigners. */
  readonly name: string | undefined;
  readonly value: string;
}

/** @throws Problem `USAGE` if no cosigner has the name */
export function splitTarget(text: string, names: readonly string[], flag: string): Target {
  const match = /^([A-Za-z0-9._-]+)=(.*)$/.exec(text);
  if (match?.[1] === undefined || match[2] === undefined) return { name: undefined, value: text };
  if (names.includes(match[1])) return { name: match[1], value: match[2] };
  throw usageError(`${flag}: ${match[1]} is not a cosigner; before "=", give one of ${names.join(', ')}`);
}

/** @throws Problem `USAGE` */
export function parseHttp(text: string, names: readonly string[]): { name: string | undefined; address: string } {
  const { name, value } = splitTarget(text, names, '--http');
  if (!hostPort.safeParse(value).success)
    throw usageError(`--http: expected HOST:PORT, found ${JSON.stringify(value)}`);
  return { name, address: value };
}

/** A URL may hold a token, so no message repeats it. @returns each URL once. @throws Problem `USAGE` */
export function parseRpc(given: readonly string[]): string[] {
  const urls = given.map(asHttp);
  for (const [index, url] of urls.entries()) {
    const problem = rpcUrlProblem(url);
    if (problem !== undefined) throw usageError(`--rpc number ${index + 1}: ${problem}`);
  }
  const once = urls.filter(
    (url, index) => urls.findIndex((each) => new URL(each).href === new URL(url).href) === index,
  );
  if (once.length > ENDPOINTS_MAX) throw usageError(`give --rpc at most ${ENDPOINTS_MAX} times`);
  return once;
}
