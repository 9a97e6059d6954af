import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { ReadStream } from 'node:tty';
import { expect, it } from 'vitest';
import { promptSecret } from '../src/prompt-secret.js';

async function typing(keys: string): Promise<{ secret: string; shown: string; modes: boolean[] }> {
  const modes: boolean[] = [];
  const input = Object.assign(new PassThrough(), { setRawMode: (isRaw: boolean) => modes.push(isRaw) });
  const output = new PassThrough();
  const answer = promptSecret('Passphrase: ', input as unknown as ReadStream, output);
  for (const key of keys) input.write(key);
  return { secret: await answer, shown: await text(output.end()), modes };
}

it.each([
  ['spaces and tabs', ' a\tb \r', ' a\tb '],
  ['an arrow key', 'ac\u001b[Db\u001b[A\r', 'abc'],
  ['Ctrl-U', 'wrong\u0015right\r', 'right'],
  ['an erased emoji', 'a🔑\u007fb\r', 'ab'],
])('a secret with %s is read as it was meant, and not shown', async (_what, keys, secret) => {
  expect(await typing(keys)).toEqual({ secret, shown: 'Passphrase: \n', modes: [true, false] });
});

it.each(['half\u0003', '\u0004'])('%j cancels', async (keys) => {
  await expect(typing(keys)).rejects.toThrow('cancelled at the prompt');
});
