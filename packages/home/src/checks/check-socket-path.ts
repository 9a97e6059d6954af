/**
 * Checks whether `admin.sock` can be made in a home. The system allows only short paths for
 * sockets.
 */

import { resolve } from 'node:path';
import { Problem } from '@quorumsign/base';
import { SOCKET_PATH_BYTES_MAX } from '@quorumsign/privval';
import { homePaths } from '../home-paths.js';

/**
 * @param home - the path as the cosigner gets it; a relative path may be short enough when the
 *   absolute one is not.
 * @throws Problem `HOME`
 */
export function checkSocketPath(home: string): void {
  const path = homePaths(home).adminSocket;
  const length = Buffer.byteLength(path);
  if (length <= SOCKET_PATH_BYTES_MAX) return;
  const problem = `the path of a socket can have at most ${SOCKET_PATH_BYTES_MAX} bytes, and this one has ${length}: ${path}; move the home to a shorter path, or make a short link to it and give that: ln -s '${resolve(home)}' /var/lib/quorumsign`;
  throw new Problem({ code: 'HOME', problem });
}
