/** What a home tells the others, and what it takes from them. */

import { ANSWER_BYTES_MAX } from '@quorumsign/net/peer';
import { floorMark } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { knowledgeOf } from '../../src/recovery/knowledge.js';
import {
  decodeKnowledge,
  decodeKnownRecords,
  encodeKnowledge,
  encodeKnownRecords,
  KNOWLEDGE_BYTES_MAX,
} from '../../src/recovery/knowledge-codec.js';
import { INTENTS_MAX } from '../../src/recovery/known-chains.js';
import { beginBudget } from '../../src/signing/signer/height-budget.js';
import {
  changeOf,
  deps,
  FIRST,
  logOf,
  markAt,
  NOW_MS,
  remembers,
  sharesOf,
  signatureOf,
  survivor,
  underWay,
} from './homes.js';

const change = changeOf(FIRST, 'a1 b2 d4', 2);
const home = knowledgeOf(
  survivor('a', {
    ...underWay(change),
    ...remembers('b', 7n),
    ...logOf([signatureOf(markAt(9n))], [markAt(10n)]),
    marks: [markAt(9n), floorMark(4n, 'two', NOW_MS)],
    heights: new Map([['one', beginBudget(9n, NOW_MS)]]),
  }),
  deps,
);
const text = new TextDecoder().decode(encodeKnowledge(home));
const decodeText = (changed: string) => decodeKnowledge(new TextEncoder().encode(changed));

it('comes back as it was sent, and gives the same bytes again', () => {
  expect(decodeText(text)).toEqual(home);
  expect(encodeKnowledge(decodeText(text))).toEqual(encodeKnowledge(home));
});

it('keeps the spelling of the fields that backups have stored', () => {
  const vote = { signBytes: 'AQ==', signature: btoa('s'.repeat(64)) };
  const stored = [
    {
      chainId: 'one',
      life: 2,
      resetMs: 5,
      earlier: [{ life: 1, height: '9' }],
      number: 0,
      foreign: vote,
      withdrawn: ['7'],
    },
  ];
  const knownRecords = decodeKnownRecords(stored) ?? [];
  expect(knownRecords).toMatchObject([{ resetNumber: 2, provenVote: {}, correctedFloors: [7n] }]);
  expect(JSON.stringify(encodeKnownRecords(knownRecords))).toBe(JSON.stringify(stored));
  expect(JSON.parse(new TextDecoder().decode(encodeKnowledge({ ...home, knownRecords }))).standings).toEqual(stored);
});

it.each([
  ['no JSON', /.$/, ''],
  ['an unknown field', '"hasStore"', '"other":1,"hasStore"'],
  ['a threshold that is no majority', /"threshold":2/, '"threshold":1'],
  ['a member twice', '"name":"b"', '"name":"a"'],
  ['a name that moves the cursor', '"cosigner":"a"', '"cosigner":"a\\u001b[2J"'],
  ['an epoch whose name is a path', '"name":""', '"name":"../x"'],
  ['a short key', /"key":"..../, '"key":"'],
  ['a damaged mark', /"mark":"..../, '"mark":"'],
  ['a mark of another chain', '"chainId":"two"', '"chainId":"six"'],
  ['a height above 64 bits', '"height":"10"', '"height":"9223372036854775808"'],
  ['a height that is no number', '"height":"10"', '"height":"ten"'],
  ['too many bytes', /$/, ' '.repeat(KNOWLEDGE_BYTES_MAX)],
])('is refused with %s', (_name, found, put) => {
  expect(text.replace(found, put)).not.toBe(text);
  expect(() => decodeText(text.replace(found, put))).toThrow('KNOWLEDGE_MALFORMED');
});

it('stays small however long the log is', () => {
  const marks = Array.from({ length: 200 }, (_, at) => markAt(BigInt(at + 1)));
  const signatures = marks.slice(0, 100).map((each) => signatureOf(each));
  const [chain] = knowledgeOf(survivor('a', logOf(signatures, marks)), deps).chains;
  expect(chain?.signed.map(({ mark }) => mark.height)).toEqual([100n]);
  expect([chain?.intents.length, chain?.intents[0]?.height]).toEqual([INTENTS_MAX, 101n]);
});

it('of 256 chains in a change fits into one answer of a peer', () => {
  const chainIds = Array.from({ length: 256 }, (_, at) => `a-long-chain-id-${at}`);
  const votes = chainIds.flatMap((chainId) => [markAt(9n, { chainId }), markAt(9n, { chainId, type: 'precommit' })]);
  const state = {
    ...underWay(change),
    ...logOf(
      votes.map((each) => signatureOf(each)),
      votes,
    ),
  };
  const large = survivor('a', state, [sharesOf(FIRST, chainIds), sharesOf(change.to, chainIds)]);
  expect(encodeKnowledge(knowledgeOf(large, deps)).length).toBeLessThan(ANSWER_BYTES_MAX);
});
