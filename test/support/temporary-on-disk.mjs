// Tests make stores and keys in temporary directories, and Quorumsign makes neither in memory. Where
// /tmp is a tmpfs, importing this moves them to /var/tmp. A TMPDIR that is set stays as it is.

import { existsSync, statfsSync } from 'node:fs';

const TMPFS = 0x01021994;

/** @param {string} directory @returns {boolean} */
export function isInMemory(directory) {
  return existsSync(directory) && statfsSync(directory).type === TMPFS;
}

// biome-ignore lint/suspicious/noUndeclaredEnvVars: turbo does not run the tests.
if (!process.env.TMPDIR && isInMemory('/tmp')) process.env.TMPDIR = '/var/tmp';
