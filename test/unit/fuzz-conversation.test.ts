import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';

const load = (name: string) => import(new URL(`../fuzz/${name}.mjs`, import.meta.url).href);
const [{ Conversation }, { frame, grpcFrame }, { Stream }] = await Promise.all(
  ['conversation', 'http2', 'streams'].map(load),
);

const goAway = (lastCall: number) => frame('goaway', 0, 0, Buffer.of(0, 0, 0, lastCall, 0, 0, 0, 0));
const answer = (id: number) => Buffer.concat([frame('data', 0, id, grpcFrame(Buffer.of(7))), frame('headers', 5, id)]);

function calling(id: number) {
  const [signer, strays] = [new PassThrough(), [] as number[]];
  const conversation = new Conversation(new Stream(signer), (stray: number) => strays.push(stray));
  conversation.begin(id, 'asked');
  return { signer, strays, conversation };
}

it('hears the answer to a call that the signer had taken before it went away', async () => {
  const { signer, strays, conversation } = calling(15);
  signer.write(goAway(15));
  expect(await conversation.over(15, 10)).toBe(false);
  signer.write(answer(15));
  expect(await conversation.over(15, 5000)).toBe(true);
  expect(conversation.answer(15).reply).toEqual(Buffer.of(7));
  expect([conversation.left, strays]).toEqual([[], []]);
});

it('does not wait for a call that the signer has not taken, and blames an answer to it', async () => {
  const { signer, strays, conversation } = calling(15);
  signer.write(goAway(13));
  expect(await conversation.over(15, 5000)).toBe(true);
  expect(conversation.answer(15).reply).toBeUndefined();
  signer.write(answer(15));
  await expect.poll(() => [conversation.left, strays]).toEqual([[], [15]]);
});
