/** Written is not in effect. This compares a home's files with what its cosigner says that it has loaded. */

import { chainOfKeyId, isNextKeyId } from '@quorumsign/sign-state';
import type { Seen } from './types.js';

/** Whether it needs one even if no setting differs. */
export function needsReload(machine: Seen): boolean {
  const { needs, loaded, running, certificate } = machine;
  if (needs === 'reload') return true;
  if (loaded === undefined) return false;
  // It has started beside an invalid entry, which was corrected since.
  if (running === undefined) return true;
  if (loaded.certificate.trim() !== certificate?.trim()) return true;
  const isListed = (keyId: string): boolean => running.chains.some(({ chainId }) => chainId === chainOfKeyId(keyId));
  return unopenedKeys(machine).filter(isNextKeyId).some(isListed);
}

/** The key shares that are only on its disk. None if it does not run. */
export function unopenedKeys({ keys, loaded }: Seen): string[] {
  return keys.map(({ keyId }) => keyId).filter((keyId) => loaded?.keyIds.includes(keyId) === false);
}
