import { expect, it } from 'vitest';
import { answerOther } from '../src/peer-questions/others.js';
import { encodeMessage } from '../src/peer-questions/question-format.js';

const never = () => expect.unreachable();
const own = { history: '', status: never, now: never, block: never, nextKeys: never };

it.each(['nextKeys'])('a question for %s reaches only the part that answers it', async (kind) => {
  const answer = Uint8Array.of(1);
  expect(await answerOther(encodeMessage({ [kind]: [] }), { ...own, [kind]: () => answer })).toBe(answer);
});

it.each(['{"other":1}', 'null', '7', 'no JSON'])('the question %s reaches none', async (text) => {
  await expect(answerOther(Buffer.from(text), own)).rejects.toThrow('does not know that question');
});
