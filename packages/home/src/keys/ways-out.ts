/** To which signers a key can be exported, as far as one home can tell without opening a share. */

import type { StateForm } from '../keystore/render-signer-state.js';
import { type FoundSeed, seedFileName } from '../keystore/seed-files.js';

/** `unknown`: only the whole key can tell. */
export type WaysOut = Readonly<Record<StateForm, 'yes' | 'no' | 'unknown'>>;

export function waysOut({ kind }: FoundSeed): WaysOut {
  if (kind === 'good') return { cometbft: 'yes', horcrux: 'yes', tmkms: 'yes' };
  return { cometbft: 'no', horcrux: 'yes', tmkms: 'unknown' };
}

/** Why a home has no usable sealed seed, and how it gets one. */
export function noSeedText({ kind }: FoundSeed, chainId: string, address: string): string {
  const file = `shares/${seedFileName(address)}`;
  if (kind === 'newer') return `${file} was written by a newer release. Use that release`;
  const problem = kind === 'damaged' ? `${file} is damaged or cannot be read` : `This home has no seed of ${chainId}`;
  return `${problem}. If you have the key file, run quorumsign keys add-seed --key FILE. If another cosigner or a backup has ${file}, give that with --sealed`;
}
