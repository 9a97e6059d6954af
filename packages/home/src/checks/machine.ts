/** Whether a cosigner can run on this machine: its platform, its ports, its socket and its open files. */

import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import { Problem } from '@quorumsign/base';
import { listen, parseListenAddress } from '@quorumsign/net/http';
import { SOCKET_PATH_BYTES_MAX } from '@quorumsign/privval';
import { type BadChains, forChain } from '../bad-chains.js';
import type { Config } from '../config/schema.js';
import { homePaths } from '../home-paths.js';
import { checkLockLoads } from '../store/node-lock.js';

/** @returns the error that a start would end with: Problem `STORE_PLATFORM` */
export function platformProblem(): Promise<Error | undefined> {
  return checkLockLoads().then(
    () => undefined,
    (error: Error) => error,
  );
}

/**
 * Checks whether this cosigner can listen at the addresses in quorumsign.yaml. Each port is opened
 * and closed again at once. So a port in use is reported before the shares are opened, which takes
 * seconds. If another process takes a port later, the server itself reports it with the same code.
 *
 * @throws Problem `LISTEN`, `LISTEN_FAILED`
 */
export async function checkPorts({ peer, http, chains }: Config, bad?: BadChains): Promise<void> {
  await tryAddress(peer.listen, 'LISTEN');
  await tryAddress(http.listen, 'LISTEN_FAILED');
  for (const { chainId, node } of chains.flatMap(({ chainId, nodes }) => nodes.map((node) => ({ chainId, node })))) {
    if (node.kind === 'dial') continue;
    const address = node.listen.slice('grpc://'.length);
    await forChain(bad, chainId, () => tryAddress(address, 'LISTEN_FAILED'));
  }
}

async function tryAddress(address: string, code: 'LISTEN' | 'LISTEN_FAILED'): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  await listen(server, parseListenAddress(address), address, code);
  await new Promise<void>((resolve) => server.close(() => resolve()));
}

/**
 * Checks whether `admin.sock` can be made in a home. The system allows only short paths for
 * sockets.
 *
 * @param home - the path as the cosigner gets it; a relative path may be short enough when the
 *   absolute one is not.
 * @throws Problem `HOME`
 */
export function checkSocketPath(home: string): void {
  const path = homePaths(home).adminSocket;
  const length = Buffer.byteLength(path);
  if (length <= SOCKET_PATH_BYTES_MAX) return;
  const problem = `the path of a socket can have at most ${SOCKET_PATH_BYTES_MAX} bytes, and this one has ${length}: ${path}; move the home to a shorter path, or make a short link to it and give that: ln -s '${resolve(home)}' /var/lib/quorumsign`;
  throw new Problem('HOME', problem);
}

/** An idle cosigner has about 30. The rest is for peers, scrapes, and the files of a change. */
const OWN_FILES = 128;
/** A connection, and the one that replaces it. */
const FILES_EACH = 2;

/**
 * Compares the open files that a configuration needs with the limit of this process.
 *
 * @param limits - the text of /proc/self/limits. Other systems have none, and get no warning. Node.js
 *   has raised the soft limit to the hard one already
 */
export async function openFilesWarnings({ chains }: Pick<Config, 'chains'>, limits?: string): Promise<string[]> {
  const text = limits ?? (await readFile('/proc/self/limits', 'utf8').catch(() => ''));
  const limit = Number(/^Max open files +([0-9]+)/m.exec(text)?.[1] ?? Number.POSITIVE_INFINITY);
  const needed = chains.reduce((sum, { nodes, rpc = [] }) => sum + FILES_EACH * (nodes.length + rpc.length), OWN_FILES);
  if (needed <= limit) return [];
  return [
    `These nodes and RPC endpoints need up to ${needed} open files, and the limit is ${limit}. Raise it, under systemd with LimitNOFILE`,
  ];
}
