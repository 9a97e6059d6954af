/** What a chain says of the validator and of itself, in lines. Pure. */

import { bestReading, hasLiveEndpoint } from './on-chain.js';
import type { ChainJson } from './status-schema.js';
import { ageInWords, type Line, timeInWords } from './words.js';

type Told = Pick<ChainJson, 'validator' | 'onChain' | 'resetNumber' | 'proposals'>;
type Validator = NonNullable<Told['validator']>;

const STATE_WORDS: ReadonlyMap<string, string> = new Map([
  ['jailed', 'JAILED'],
  ['tombstoned', 'TOMBSTONED'],
  ['inactive', 'too little stake for the active set'],
  ['unregistered', 'no validator has this key'],
  ['unknown', 'its state is not known'],
]);

/**
 * Another cosigner may lie, so its word counts only if the first one has none, or an old one.
 *
 * @param seen - this cosigner first
 */
export function bestValidator(seen: readonly Told[]): Validator | undefined {
  const knowing = seen.filter(({ validator }) => validator !== undefined);
  return (knowing.find(({ onChain }) => onChain && hasLiveEndpoint(onChain)) ?? knowing[0])?.validator;
}

/** The count of the first cosigner that has RPC endpoints, or else of this one. */
export function bestProposals(seen: readonly Told[]): Told['proposals'] {
  return (seen.find(({ proposals }) => typeof proposals?.committed === 'number') ?? seen[0])?.proposals;
}

export function factLines(seen: readonly Told[]): Line[] {
  const validator = bestValidator(seen);
  const { slashing, upgrade } = validator ?? {};
  const { halt, missedWithOthers } = bestReading(seen)?.onChain ?? {};
  const { asked, signed, committed } = bestProposals(seen) ?? {};
  const facts = {
    validator: validator && validatorWords(validator),
    slashing: validator?.state === 'active' && slashing && slashingWords(slashing),
    proposals:
      asked &&
      `${asked} asked, ${signed} signed, ${committed === null ? 'committed not known without rpc' : `${committed} committed`}`,
    upgrade: upgrade && `${JSON.stringify(upgrade.name)} at height ${upgrade.height}`,
    halt:
      halt &&
      `no endpoint has a block above height ${halt.height}${halt.needsUs ? '. The chain needs this validator' : ''}`,
    others: missedWithOthers && `many other validators missed ${missedWithOthers} of the missed blocks too`,
    'reset number': seen[0]?.resetNumber,
  };
  return Object.entries(facts).flatMap(([name, words]) =>
    words ? { name, isFine: true, isNeutral: true, words: String(words) } : [],
  );
}

function validatorWords({ moniker, valcons, state, jailedUntil, height }: Validator): string {
  const names = [...(moniker === null ? [] : [JSON.stringify(moniker)]), ...(valcons === null ? [] : [valcons])];
  const until = state === 'jailed' && jailedUntil !== null ? `. Unjailing works from ${timeInWords(jailedUntil)}` : '';
  return `${[...names, STATE_WORDS.get(state) ?? state].join(', ')} (read at height ${height})${until}`;
}

function slashingWords({ missed, window, left, untilJailMs }: NonNullable<Validator['slashing']>): string {
  const jail = untilJailMs === null ? '' : `. At this rate it is jailed in ${ageInWords(untilJailMs)} at the earliest`;
  return `${missed} missed in the window of ${window} blocks, and ${left} more are allowed${jail}`;
}

/** For the answer of a command. @returns a sentence; undefined if votes are due, or if that is not known */
export function whyNoVotesAreDue(validator: ChainJson['validator']): string | undefined {
  switch (validator?.state) {
    case 'tombstoned':
      return 'The validator is tombstoned for a double signature, and can never vote again';
    case 'jailed':
      return `The validator is jailed${validator.jailedUntil === null ? '' : `, and can be unjailed from ${timeInWords(validator.jailedUntil)}`}`;
    case 'inactive':
      return 'The validator has too little stake for the active set';
    case 'unregistered':
      return 'No validator of the chain has this key';
    default:
      return undefined;
  }
}
