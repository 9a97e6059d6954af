/** How cluster.yaml names a machine and its release, for a cosigner and for a relay. */

import { z } from 'zod';

/** The name that `npm run release` gives an archive. */
export const ARCHIVE: RegExp = /(?:^|\/)(quorumsign-(\d+\.\d+\.\d+)-linux-(?:x64|arm64))\.tar\.gz$/;

/** ssh and kubectl would read a dash at the beginning as an option. */
export const argument = z
  .string()
  .regex(/^[^-\p{C}]\P{C}{0,1000}$/u, 'give a text without control characters or a dash in front');
export const release = argument.regex(ARCHIVE, 'give the path of an archive, named as in a release');
export const destination = argument.regex(/^[\w.@:/%[\]-]+$/, 'give a destination of ssh, such as root@10.0.1.5');
export const sudo = z.boolean().optional().describe('The login is not root, and may use sudo without a password');
