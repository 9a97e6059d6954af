/** What an operator can ask of a running cluster about a chain, and the answers (`commands.ts`). */

import { shellWord } from '@quorumsign/base';
import type { MarkRecord } from '@quorumsign/sign-state';
import type { ChainEvidence, Claim, GateRefusal, GateWarning } from './claims.js';

export type Order =
  /** Changes nothing. Its answer has the hold that a resume has to name. */
  | { readonly kind: 'survey'; readonly chainId: string }
  | { readonly kind: 'pause'; readonly chainId: string }
  | ResumeOrder;

export interface ResumeOrder {
  readonly kind: 'resume';
  readonly chainId: string;
  /** The number of the hold that the operator means. Undefined: the one that the members have now. */
  readonly hold: number | undefined;
  /** Undefined: the cluster signs, and only members that are left behind are to join it. */
  readonly claim: Omit<Claim, 'chainId' | 'by'> | undefined;
  /** What endpoints say, beyond the heights that the core has. */
  readonly chain?: ChainEvidence | undefined;
  /** The public key that is to replace the recorded one. */
  readonly key?: Uint8Array | undefined;
}

export interface OrderDone {
  readonly kind: 'done';
  readonly hold: number;
  /** Whether fewer than t members signed the chain before. */
  readonly wasHeld: boolean;
  /** The highest mark of the members that have answered. */
  readonly mark: MarkRecord | undefined;
  /** Members that have not stored the result. */
  readonly missing: readonly string[];
  /** Those of them that have answered, and hold the chain. */
  readonly stillHeld: readonly string[];
  readonly warnings: readonly GateWarning[];
}

export interface OrderRefused {
  readonly kind: 'refused';
  /** After `UNCONFIRMED` the command may still take effect. After any other code nothing was changed. */
  readonly code: GateRefusal['code'] | 'NO_QUORUM' | 'UNCONFIRMED' | 'HELD_AGAIN' | 'WRONG_KEY' | 'NOT_SERVED';
  readonly text: string;
}

export type OrderOutcome = OrderDone | OrderRefused;

export function refused(code: OrderRefused['code'], text: string): OrderRefused {
  return { kind: 'refused', code, text };
}

export function notServed(chainId: string): OrderRefused {
  const text = `this cosigner does not serve ${chainId} at the moment: it has no key share, or a change of the members is under way. See quorumsign status, and run this again`;
  return refused('NOT_SERVED', text);
}

/** @param isBegun - a pause is stored here, or a resume was offered */
export function tooFew(
  { kind, chainId }: Order,
  {
    missing,
    threshold,
    margin,
  }: { readonly missing: readonly string[]; readonly threshold: number; readonly margin: number },
  isBegun: boolean,
): OrderRefused {
  const names = missing.join(' and ') || 'the others';
  const needs = `${chainId} needs ${threshold} cosigners, and ${names}`;
  const check = 'They must run this release, with the entry and the reset number of this cosigner';
  if (!isBegun) return refused('NO_QUORUM', `${needs} did not answer. ${check}. Run this again when they do`);
  const again =
    margin === 0
      ? `${check}. Run this again`
      : `With its safety margin this cluster takes the word of ${margin + 1} cosigners: run the same command on the next one now`;
  return refused(
    'UNCONFIRMED',
    kind === 'pause'
      ? `this cosigner has paused, but ${needs} did not follow. The cluster may still sign, so do not start another signer. ${again}`
      : `${needs} did not follow. ${again}. It may still take effect, so start no other signer before quorumsign pause ${shellWord(chainId)} has succeeded`,
  );
}

/** For a command whose place a later one has taken. The other members are not to blame. */
export function displaced(chainId: string, code: OrderRefused['code']): OrderRefused {
  return refused(
    code,
    `a later command for ${chainId} on this cosigner has taken the place of this one. Either may take effect, so see quorumsign status, and run this again if need be. Start no other signer before quorumsign pause ${shellWord(chainId)} has succeeded`,
  );
}
