/**
 * Decides from the members' existing shares whether to generate a new key, finish an earlier run,
 * or refuse.
 */

import { equalBytes } from '@quorumsign/sign-state';
import type { KeyReady } from '../gen/cosigner/key-generation.js';

export type Decision =
  | { readonly kind: 'begins' }
  /**
   * All members have their shares of one key already. Only the last step of an earlier run is left.
   */
  | { readonly kind: 'finishes' }
  | { readonly kind: 'refused'; readonly problem: string };

/** @param ready - each member's answer to the `prepare` question, by name */
export function decide(chainId: string, ready: ReadonlyMap<string, KeyReady>): Decision {
  const all = [...ready];
  const [liar] = all.find(([, { isFinal, transcript }]) => isFinal && transcript.length === 0) ?? [];
  if (liar !== undefined)
    return { kind: 'refused', problem: `${liar}: expected the transcript of the share that it uses, found none` };
  const [first] =
    all.find(([, { isFinal }]) => isFinal) ?? all.find(([, { transcript }]) => transcript.length > 0) ?? [];
  const key = first === undefined ? undefined : ready.get(first);
  if (first === undefined || key === undefined) return { kind: 'begins' };
  const without = all.filter(([, { transcript }]) => !equalBytes(transcript, key.transcript)).map(([name]) => name);
  if (without.length === 0) return { kind: 'finishes' };
  if (!key.isFinal) return { kind: 'begins' };
  const names = without.join(', ');
  const problem = `${first} uses a key for ${chainId}, and of that ${names} has no share. No other key is made: copy the files of ${chainId} into shares/ of ${names} from a backup, and restart it; or give it a new store: quorumsign members change --renew`;
  return { kind: 'refused', problem };
}
