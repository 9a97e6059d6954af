/** Checks for chains that the cluster, or some of its cosigners, hold back from signing. */

import { shellWord } from '@quorumsign/base';
import { partStandby } from '../../status/blocks-view.js';
import { hasLoneFloor } from '../../status/member-view.js';
import { eachChain, type Found, type RunningCheck } from '../check.js';
import { endOfPause } from './diagnosis.js';
import type { ChainFacts, RunningFacts } from './facts.js';
import { LOST_NODES, LOST_VOTES } from './votes.js';

const REFUSALS = ['no-votes', ...LOST_VOTES, ...LOST_NODES];
const NEXT = 'Make sure that no other signer has the key, and resume the chain: docs/pausing.md#resume-a-chain';
const STILL_ASKS =
  "If the chain has left this cluster, do not resume: see that the node's priv_validator_laddr no longer leads here";
/** A new floor reaches the members one after the other. */
const SPREAD_MS_MAX = 30_000;

const WORDS: ReadonlyMap<string, string> = new Map([
  ['second-signer', 'a second signer has its key'],
  ['wrong-key', 'the key share is of another key'],
  ['recovery', 'a recovery had no height for it'],
  ['operator', 'an operator has paused it'],
]);

export const SECOND_SIGNER: RunningCheck = {
  /** The chain shows a vote of your key that the cluster did not make, so the cluster has paused it. */
  code: 'second-signer',
  severity: 'critical',
  state: 'PAUSED',
  hides: REFUSALS,
  next: 'Find the other signer and stop it. Only then resume the chain: docs/pausing.md#a-second-signer',
  run: eachChain((chain) => pauseOf(chain, (cause) => cause === 'second-signer')),
};

export const HOLD_CHECKS: readonly RunningCheck[] = [
  {
    /**
     * A chain needs your votes, and is held: by an `operator`, in `standby`, after a `recovery`, or for a `wrong-key`
     * share, which you restore from the last backup.
     */
    code: 'held',
    severity: 'critical',
    state: 'PAUSED',
    hides: ['paused', ...REFUSALS],
    next: NEXT,
    // A cause of a later release is a hold too.
    run: eachChain(
      (chain) =>
        pauseOf(chain, (cause) => !['second-signer', 'operator', 'standby'].includes(cause)) ?? nobodyVotes(chain),
    ),
  },
  {
    /** An operator has paused the chain. If another signer has the key for good, remove the chain. */
    code: 'paused',
    severity: 'warning',
    state: 'PAUSED',
    stops: true,
    failsDoctor: true,
    next: NEXT,
    run: eachChain((chain) => {
      const found = pauseOf(chain, (cause) => cause === 'operator');
      return found && { ...found, ...otherSigner(chain) };
    }),
  },
  {
    /** Some cosigners stand by, and the others do not. */
    code: 'part-standby',
    severity: 'warning',
    state: 'PART STANDBY',
    next: NEXT,
    run: eachChain(({ chainId, seen }) => {
      const names = partStandby(seen);
      if (names === undefined) return undefined;
      const next = `When no other signer has the key, run quorumsign resume ${shellWord(chainId)}`;
      return { cause: `${chainId} stands by only on ${names}`, next };
    }),
  },
  {
    /** One cosigner's floor is above the last vote of the others, so it cannot stand in for them. */
    code: 'lone-floor',
    severity: 'warning',
    kind: 'floor',
    state: 'FLOOR DIFFERS',
    next: 'If another signer has come that far, pause the chain. Otherwise see docs/pausing.md#correct-a-mistyped-floor',
    run: eachChain(loneFloors),
  },
];

/** That costs no vote until another member fails, so nothing else would show it. */
function loneFloors({ chainId, seen }: ChainFacts, { own, memory }: RunningFacts): Found[] {
  const ahead = seen.filter((each) => hasLoneFloor(each, seen, own.threshold));
  if (ahead.length === 0 || memory.note(`floor ${chainId}`) < SPREAD_MS_MAX) return [];
  return ahead.map(({ cosigner, height }) => ({
    subject: cosigner,
    cause: `${cosigner} does not sign ${chainId}: its floor is ${height}, above the last vote of the others`,
    next: `If another signer has come that far, pause the chain now. If the floor is a mistake, run quorumsign resume ${shellWord(chainId)} --floor HEIGHT --replaces ${height}, with a HEIGHT that the chain is about to reach. The votes up to it are lost`,
  }));
}

function pauseOf({ chainId, seen }: ChainFacts, isMeant: (cause: string) => boolean): Found | undefined {
  const holding = seen.filter(({ pause }) => pause && isMeant(pause.cause));
  const pause = holding[0]?.pause;
  if (!pause) return undefined;
  const where = holding.length < seen.length ? ` on ${holding.map(({ cosigner }) => cosigner).join(' and ')}` : '';
  return {
    reason: WORDS.has(pause.cause) ? pause.cause : 'unknown',
    cause: `PAUSED for ${chainId}${where}: ${WORDS.get(pause.cause) ?? pause.cause}`,
    detail: pause.cause === 'second-signer' ? pause.text : undefined,
    next: endOfPause(chainId, pause),
    // Another cosigner may lie, so its word silences nothing here.
    ...(holding[0] === seen[0] ? {} : { hides: [] }),
  };
}

/** After a hand-over, the operator looks for the new signer's votes, and must not be told to resume. */
function otherSigner({ live, signed }: ChainFacts): Pick<Found, 'detail' | 'next'> | undefined {
  if (!live?.height || BigInt(live.height) <= signed || !/[sn]$/.test(live.blocks)) return undefined;
  return {
    detail: `Another signer votes with this key, last at height ${live.height}`,
    next: 'Do not resume while it runs. If the chain has left for good, see docs/keys.md#leaving',
  };
}

/** A pause or a standby is meant, but only while another signer votes. */
function nobodyVotes({ chainId, pause, silence, seen }: ChainFacts): Found | undefined {
  if (!silence || !pause || pause.cause === 'second-signer' || partStandby(seen) !== undefined) return undefined;
  const isStandby = pause.cause === 'standby';
  const what = isStandby
    ? `NO VOTES for ${chainId}: the cluster stands by`
    : `PAUSED for ${chainId}: ${WORDS.get('operator')}`;
  return {
    reason: pause.cause,
    state: isStandby ? 'NO VOTES' : 'PAUSED',
    cause: `${what}, and no other signer is seen to vote`,
    detail: isStandby ? undefined : STILL_ASKS,
    next: endOfPause(chainId, pause),
  };
}
