/** Checks what the modules of a Cosmos SDK chain say of the validator, and adds why it came to that. */

import { ageInWords, timeInWords } from '../../status/words.js';
import { eachChain, type Found, type RunningCheck } from '../check.js';
import { PAGED_IN_A_ROW } from './blocks.js';
import { diagnoseNow } from './diagnosis.js';
import type { ChainFacts, RunningFacts } from './facts.js';
import { LOST_NODES, LOST_VOTES } from './votes.js';

/** Jail is near within this time, or when half of the allowed misses are used up. */
const NEAR_MS = 600_000;
const SILENCE = ['held', 'no-votes', ...LOST_VOTES, ...LOST_NODES];

export const TOMBSTONED: RunningCheck = {
  /** The chain has removed the validator for good, for a double sign. */
  code: 'tombstoned',
  severity: 'critical',
  state: 'TOMBSTONED',
  hides: ['second-signer', ...SILENCE, 'outside-set'],
  next: 'Confirm it in an explorer, and stop every other signer that has this key. Only a new validator with a new key can vote again',
  run: eachChain(({ chainId, validator, pause }) => {
    if (validator?.state !== 'tombstoned') return undefined;
    return {
      cause: `TOMBSTONED on ${chainId}: the chain has removed the validator for good, for a double sign`,
      detail: pause?.cause === 'second-signer' ? 'The cluster has seen a second signer with this key' : undefined,
    };
  }),
};

export const STANDING_CHECKS: readonly RunningCheck[] = [
  {
    /** The chain has jailed the validator. First fix what kept it from voting: docs/chains.md#jailed */
    code: 'jailed',
    severity: 'critical',
    state: 'JAILED',
    hides: [...SILENCE, 'outside-set'],
    next: "When the node has caught up, send tx slashing unjail with the chain's own program",
    run: eachChain(jailed),
  },
  {
    /**
     * Half of the allowed misses are used up, or jail is under 10 minutes away. The `cause` is `paused`, `upgrade`,
     * `unknown` or that of a silence.
     */
    code: 'near-jail',
    severity: 'critical',
    state: 'NEAR JAIL',
    hides: SILENCE,
    next: 'Run quorumsign explain HEIGHT for a missed height',
    run: eachChain(nearJail),
  },
  {
    /** The validator has too little stake for the active set. */
    code: 'inactive',
    severity: 'warning',
    state: 'INACTIVE',
    stops: true,
    hides: ['no-votes', 'outside-set'],
    next: 'It votes again by itself when it has enough stake',
    run: eachChain(({ chainId, validator, live, silence }) => {
      if (validator?.state !== 'inactive' || live?.active !== false) return undefined;
      const cause = `the validator has too little stake for the active set of ${chainId}`;
      return silence && silence.cause !== 'not-asked' ? { cause, hides: ['outside-set'] } : { cause };
    }),
  },
];

function jailed(chain: ChainFacts, facts: RunningFacts): Found | undefined {
  if (chain.validator?.state !== 'jailed') return undefined;
  const until = chain.validator.jailedUntil;
  const when =
    until === null
      ? 'it is not known from when unjailing works'
      : `unjailing works ${Date.parse(until) <= facts.nowMs ? 'now' : `from ${timeInWords(until)}`}`;
  const cause = `JAILED on ${chain.chainId}: ${when}`;
  const known = diagnoseNow(chain, facts);
  // The node of a jailed validator asks for nothing, so a refusal is an old one.
  if (known === undefined || known.code === 'not-asked' || known.code === 'refused') return { cause };
  return {
    cause: `${cause}, but ${known.words}`,
    next: `${known.next}. Only then send tx slashing unjail with the chain's own program`,
  };
}

function nearJail(chain: ChainFacts, facts: RunningFacts): Found | undefined {
  const { chainId, validator, onChain, memory } = chain;
  const before = memory.jailReason;
  memory.jailReason = undefined;
  if (validator?.state !== 'active' || validator.slashing === null || onChain === undefined) return undefined;
  const { window, missed, left } = validator.slashing;
  const untilJailMs =
    validator.slashing.untilJailMs ?? (missed + left < window ? silentUntilJailMs(chain, left) : null);
  if (untilJailMs === null) return undefined;
  const isOutage = onChain.missedInARow >= (chain.silence ? 1 : PAGED_IN_A_ROW);
  const isNear = left <= missed || (untilJailMs <= NEAR_MS && isOutage);
  if (!isNear) return undefined;
  const known = diagnoseNow(chain, facts);
  // The reason is a label of the alert. If it changed when the cause ends, that would be a new page.
  memory.jailReason = before ?? known?.code;
  return {
    reason: memory.jailReason ?? 'unknown',
    cause: `NEAR JAIL on ${chainId}, in as little as ${ageInWords(untilJailMs)}: ${known?.words ?? 'the cause is not known'}`,
    detail: `It has missed ${missed} blocks, and can miss ${left} more${chain.silence ? `. ${chain.silence.text}` : ''}`,
    ...(known === undefined ? {} : { next: known.next }),
  };
}

/** With slow blocks, a silence pages before its misses make a rate. Near jail would then be a second page. */
function silentUntilJailMs({ silence, live, seen }: ChainFacts, left: number): number | null {
  const [gapMs] = seen.flatMap(({ progress }) => progress?.gapMs ?? []);
  return silence && live?.missedInARow && gapMs !== undefined ? (left + 1) * gapMs : null;
}
