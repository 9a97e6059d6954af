/** Asks the gate about the floor of a key that is being split, before any share of it is written. */

import { refused } from '@quorumsign/base';
import { askGate, type Claim, chainEvidence, type Evidence, refusalText, warningText } from '@quorumsign/core';
import { createVerifier, readEndpoints } from '@quorumsign/home';
import { compareHrs, parseSignBytes } from '@quorumsign/sign-state';
import { lookOnce } from '../chain-watch/look-once.js';
import type { DaemonContext } from '../context.js';
import { readingsOf } from './live-readings.js';

/** The machine with the whole key may have no network. The cosigners look again when they start. */
const LOOK_MS_MAX = 3000;

export interface NewKey extends Pick<Claim, 'chainId' | 'floor' | 'proof'> {
  readonly publicKey: Uint8Array;
  /** URLs. */
  readonly rpc: readonly string[];
}

/** @returns warnings @throws Problem `REFUSED` */
export async function assertNewKeyClaim(key: NewKey, context: Pick<DaemonContext, 'environment'>): Promise<string[]> {
  const { chainId, floor, proof, publicKey, rpc } = key;
  const verify = createVerifier();
  const shown = rpc.length === 0 ? {} : await look(key, context);
  const verdict = askGate(
    { chainId, by: 'operator', floor, proof },
    { ...shown, isOfKey: (signBytes, signature) => verify(publicKey, signBytes, signature) },
  );
  if (verdict.kind === 'granted')
    return rpc.length === 0 ? [] : verdict.warnings.map((each) => warningText(chainId, each));
  const { refusal } = verdict;
  const standBy =
    'tip' in refusal
      ? '. Only resume has those flags. To get there, let the chain stand by: give neither a floor nor a state'
      : '';
  const problem = `${refusal.code}: ${refusalText(chainId, refusal)}${standBy}. Nothing was written`;
  throw refused(problem);
}

async function look(
  { chainId, publicKey, rpc }: NewKey,
  context: Pick<DaemonContext, 'environment'>,
): Promise<Evidence> {
  const endpoints = await readEndpoints('.', { rpc: rpc.map((url) => ({ url })) });
  const chains = [{ chainId, endpoints, publicKeys: [publicKey] }];
  const { views, precommits } = await lookOnce(chains, context, LOOK_MS_MAX);
  const [view] = views;
  const live = chainEvidence(readingsOf(view));
  // A signature far above the live endpoints is from before the chain began again.
  const signed = precommits.filter(({ height }) => height <= (live?.farAbove ?? height));
  return {
    chain: { ...live, isNeeded: view?.isNeeded, isActive: view?.isActive },
    signed: signed
      .map(({ signBytes }) => parseSignBytes(signBytes))
      .sort(compareHrs)
      .at(-1),
  };
}
