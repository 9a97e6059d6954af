import { expect, it, vi } from 'vitest';
// @ts-expect-error: plain JavaScript
import { ContestingChecker } from '../support/contest.mjs';

const signature = new Uint8Array(64);
const vote = (height: bigint, step = 'precommit') => ({ height, round: 0, step, block: 'aa', signature });
const signs = { signVote: async () => ({ kind: 'signed', signature }) };
const refuses = (description: string) => ({ signVote: vi.fn(async () => ({ kind: 'refused', description })) });
const fails = (code: string) => ({ signVote: () => Promise.reject(Object.assign(new Error(code), { code })) });
const keepsRule = refuses('conflicting-data: other data was signed');

it.each([
  ['the rule refuses', [keepsRule], []],
  ['the rule refuses, and a sentry has no signer', [keepsRule, fails('NO_CONNECTION')], []],
  ['one sentry gets the signature', [keepsRule, signs], ['double signature at 7/0/precommit']],
  ['one sentry gets a bad signature', [keepsRule, fails('SIGNATURE_INVALID')], ['a wrong answer after a kill']],
  ['the refusal has another reason', [refuses('no quorum')], ['no contest after a kill: no quorum']],
  ['no signer answers', [fails('READ_TIMEOUT')], ['no contest after a kill']],
])('a contest in which %s is judged by itself', async (_name, nodes, problems) => {
  const checker = new ContestingChecker();
  checker.add(vote(7n));
  await checker.contest([keepsRule], 'the start');
  await checker.contest(nodes, 'a kill');
  expect(checker.problems()).toEqual(problems.map((words) => expect.stringContaining(words)));
});

it('a run without a contest fails, and so does a contest before any vote', async () => {
  const checker = new ContestingChecker();
  expect(checker.problems()).toEqual([expect.stringContaining('no conflicting vote')]);
  await checker.contest([keepsRule], 'a kill');
  expect(checker.problems()).toContain('no contest after a kill: nothing is signed yet');
});

it('contests the highest vote, whichever answer came last', async () => {
  const checker = new ContestingChecker();
  for (const each of [vote(7n), vote(8n, 'proposal'), vote(7n, 'prevote'), vote(6n)]) checker.add(each);
  const node = refuses('conflicting-data');
  await checker.contest([node], 'a kill');
  expect(node.signVote).toHaveBeenCalledWith(expect.objectContaining({ type: 'precommit', height: 7n }));
});
