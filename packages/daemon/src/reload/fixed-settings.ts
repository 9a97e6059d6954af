/** The settings that a reload cannot change. */

import { Problem } from '@quorumsign/base';
import type { Config } from '@quorumsign/home';

/**
 * Settings of this process, which need a restart. For all other settings, the cosigner itself says
 * what needs a restart.
 */
export const FIXED = ['http', 'audit', 'log'] as const;

/** @throws Problem `REFUSED` */
export function assertReloadable(config: Config, started: Config): void {
  const fixed = FIXED.filter((key) => JSON.stringify(config[key]) !== JSON.stringify(started[key]));
  if (fixed.length > 0) {
    const changed = fixed.map((key) => `${key} changed`).join('; ');
    throw new Problem({
      code: 'REFUSED',
      problem: `${changed}: restart this cosigner to apply it; nothing was changed`,
    });
  }
  const members = (of: Config) => JSON.stringify([of.threshold, of.cosigners.map(({ name, id }) => [name, id])]);
  if (members(config) !== members(started))
    throw new Problem({
      code: 'REFUSED',
      problem:
        'cosigners or threshold changed: that is a change of epoch, see quorumsign members change; nothing was changed',
    });
}
