import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Frame } from '../../packages/core/src/gen/cosigner/cosigner.js';

const load = (name: string) => import(new URL(`../fuzz/${name}.mjs`, import.meta.url).href);
const [{ Liar }, { Random }, { encode }] = await Promise.all([load('lies'), load('random'), load('wire')]);

it('invents every field of a frame', () => {
  // Neither the expected names nor the decoder come from the fuzzer's own reading of the schema.
  const proto = readFileSync(new URL('../../proto/cosigner/cosigner.proto', import.meta.url), 'utf8');
  const declared = /^message Frame \{.*?^\}/ms.exec(proto)?.[0].match(/\w+(?= = \d+;)/g) ?? [];
  const invented = new Set<string>();
  for (let number = 0; number < 500; number++) {
    const frame = Frame.decode(encode(new Liar('c').invent(new Random(number), 'Frame')));
    for (const [name, value] of Object.entries(frame))
      if (value !== undefined && value.length !== 0) invented.add(name.replace(/[A-Z]/g, '_$&').toLowerCase());
  }
  expect([...invented].sort()).toEqual([...declared].sort());
});
