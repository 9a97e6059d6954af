import { expect, it } from 'vitest';
import { BLOCK_AGE_MS_MAX, checkRemoval, type Removal, type SetAnswer } from '../src/rotation/check-removal.js';

const BEFORE = { fromHeight: undefined, signedHeight: 10n, isSwitched: false, signsWithNext: false };
const SWITCHED = { ...BEFORE, fromHeight: 5n, isSwitched: true };
const NEXT = { key: 'next', rotation: BEFORE } as const;
const STOPPED = { rotation: undefined };
const DOWN = { endpoint: 'rpc', problem: 'no answer' };

const set = (keys: string, height = 11n, ageMs = BLOCK_AGE_MS_MAX): SetAnswer => ({
  endpoint: 'rpc',
  height,
  ageMs,
  has: { old: keys.includes('old'), next: keys.includes('next') },
});
const lagging = (keys: string): SetAnswer => set(keys, 11n, BLOCK_AGE_MS_MAX + 1);

function verdictOf(given: Partial<Removal>): string {
  const verdict = checkRemoval({
    key: 'old',
    address: 'AA',
    withoutVotes: true,
    evenIfActive: undefined,
    rotation: SWITCHED,
    answers: [],
    ...given,
  });
  return 'problem' in verdict ? `refused ${verdict.problem}` : `allowed ${verdict.warnings.join()}`;
}

it.each<[string, Partial<Removal>, SetAnswer[], RegExp]>([
  ['the only active key', {}, [set('old')], /^refused.*--height auto.*--even-if-active AA$/],
  ['the same, stopped', STOPPED, [set('old')], /^refused/],
  ['the same, on a halted chain', {}, [lagging('old')], /^refused.*not the other one/],
  ['the same, given up', { evenIfActive: 'AA' }, [set('old')], /^allowed.*no more votes/],
  ['the flag names another key', { evenIfActive: 'BB' }, [set('old')], /^refused/],
  ['an active next key', NEXT, [set('next')], /^refused.*--height now/],
  ['an unused next key', NEXT, [set('old')], /^allowed $/],
  ['a next key that a lagging endpoint lacks', NEXT, [lagging('old')], /^refused.*lagging/],
  ['a set that is no later than the last vote', NEXT, [set('old', 10n)], /^refused.*lagging/],
  ['current endpoints that differ', NEXT, [set('old', 12n), set('next')], /^refused/],
  ['a lagging endpoint beside a current one', {}, [lagging('old'), set('next', 50n)], /^allowed.*lagging/],
  ['a chain that has halted after the rotation', STOPPED, [lagging('next')], /^allowed/],
  ['both keys in the set', {}, [set('old next')], /^refused.*beside the other one.*--even-if-active/],
  ['neither key in the set', {}, [set('')], /^allowed $/],
  ['neither key in an old set', {}, [lagging('')], /^refused/],
  ['no answer', {}, [DOWN], /^refused.*no answer.*--even-if-active AA$/],
  ['no answer, but a signature', { rotation: { ...SWITCHED, signsWithNext: true } }, [DOWN], /^refused.*no answer/],
  ['no endpoint and no vote', {}, [], /^refused.*no rpc.*--even-if-active AA$/],
  ['no endpoint, stopped', STOPPED, [], /^refused.*no rpc/],
  ['no endpoint, and a next key whose transaction may have been sent', NEXT, [], /^refused.*no rpc/],
  ['no endpoint, checked by hand', { ...NEXT, evenIfActive: 'AA' }, [], /^allowed/],
  ['no endpoint, but a vote of the next key', { rotation: { ...SWITCHED, signsWithNext: true } }, [], /^allowed/],
])('the validator set decides: %s', (_name, given, answers, words) => {
  expect(verdictOf({ ...given, answers })).toMatch(words);
});

it.each([
  ['old', {}, true, /in use/],
  ['old', { signsWithNext: true }, true, /in use/],
  ['old', { fromHeight: 5n, isSwitched: true }, false, /--without-votes/],
  ['old', { fromHeight: 5n, isSwitched: true }, true, /^allowed/],
  ['old', { fromHeight: 5n, isSwitched: true, signsWithNext: true }, false, /^allowed/],
  ['next', {}, false, /^allowed/],
  ['next', { fromHeight: 50n }, true, /counts from height 50/],
  ['next', { signsWithNext: true }, true, /last vote/],
] as const)('a height alone removes no key: %s, %o, without votes: %s', (key, known, withoutVotes, words) => {
  expect(verdictOf({ rotation: { ...BEFORE, ...known }, key, withoutVotes, answers: [set('')] })).toMatch(words);
});
