import { silentLogger } from '@quorumsign/base';
import type { HistoryEvent } from '@quorumsign/home/history';
import { expect, it } from 'vitest';
import type { Cosigner } from '../src/cosigner/cosigner-interface.js';
import type { CosignerStatus } from '../src/cosigner/cosigner-status.js';
import type { Rotation } from '../src/cosigner/rotations.js';
import { rotationCommands } from '../src/rotation/commands.js';
import { SwitchHeights } from '../src/rotation/switch-heights.js';

const CHAIN = 'chain-1';
const [OLD, NEXT] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];

/** @param keys - of each cosigner; none: it runs a release that does not know the question */
function clusterOf(keys: Record<string, Uint8Array[]>) {
  const members = Object.entries(keys).map(([name, [oldKey, nextKey]]) => {
    const seen = {
      fromHeight: undefined as bigint | undefined,
      signedHeight: 9n,
      asked: 0,
      history: [] as HistoryEvent[],
    };
    const of = (): Rotation | undefined => {
      const isSwitched = seen.fromHeight !== undefined && seen.fromHeight <= seen.signedHeight + 1n;
      return oldKey && nextKey && { ...seen, oldKey, nextKey, isSwitched, signsWithNext: false };
    };
    const others = () => members.filter((each) => each.name !== name);
    const cosigner: Pick<Cosigner, 'rotations' | 'status' | 'askOthers'> = {
      rotations: {
        of,
        setHeight: (_chainId, fromHeight) => Object.assign(seen, { fromHeight }),
        generate: () => expect.fail('no key may be made'),
        remove: () => expect.fail('no key may be removed'),
      },
      // Nothing else of the status is read.
      status: () =>
        ({
          chains: [{ chainId: CHAIN, publicKey: oldKey, rotation: of() }],
          peers: others().map((each) => ({ name: each.name, connected: true })),
        }) as unknown as CosignerStatus,
      askOthers: async (question) => {
        seen.asked++;
        return others().map((each) => ({ name: each.name, answer: each.answer(question), problem: undefined }));
      },
    };
    const history = { add: (event: HistoryEvent) => seen.history.push(event) };
    const heights: SwitchHeights = new SwitchHeights([], {
      cosigner,
      logger: silentLogger,
      history,
      write: async () => {},
      hasEndpoints: () => true,
      chainIds: () => [CHAIN],
    });
    return {
      name,
      seen,
      cosigner,
      heights,
      answer: (question: Uint8Array): Uint8Array | undefined => oldKey && heights.answer(question),
    };
  });
  return (name: string) => members.find((each) => each.name === name) ?? expect.fail(name);
}

it('a cluster without a next key asks nothing', () => {
  const { heights, seen } = clusterOf({ a: [OLD], b: [OLD] })('a');
  heights.tick();
  expect([seen.asked, heights.warnings]).toEqual([0, []]);
});

it('a height that only the store has reaches the others', async () => {
  const member = clusterOf({ a: [OLD, NEXT], b: [OLD, NEXT] });
  member('a').seen.fromHeight = 7n;
  member('a').heights.tick();
  await member('a').heights.exchange();
  expect([member('a').seen.fromHeight, member('b').seen.fromHeight]).toEqual([7n, 7n]);
});

it('a stored height stays while its chain is not served', async () => {
  const [told, written] = [[], []];
  const key = Buffer.from(NEXT);
  const words = { given: { serial: 1, height: '7' }, found: { serial: 0, height: null } };
  const stored = { chainId: CHAIN, key: key.toString('base64'), ...words };
  const rotations = { of: () => undefined, setHeight: (...given) => told.push(given) };
  const heights = new SwitchHeights([stored], { cosigner: { rotations }, write: async (all) => written.push(...all) });
  await heights.forget('another-chain');
  expect([told, written]).toEqual([[[CHAIN, 7n, key]], [stored]]);
});

it('a height that one cosigner finds reaches the others, and an operator overrules it on any', async () => {
  const member = clusterOf({ a: [OLD, NEXT], b: [OLD, NEXT], c: [OLD] });
  member('a').heights.found(CHAIN, 100n, 'next', 'e');
  expect(member('b').seen.fromHeight).toBe(100n);
  expect(await member('b').heights.give(CHAIN, 120n)).toEqual(['c']);
  member('a').heights.found(CHAIN, 90n, 'next', 'e');
  expect([member('a').seen.fromHeight, member('b').seen.fromHeight]).toEqual([120n, 120n]);
});

it('a cosigner that has missed the switch learns of it from one that has removed the old key', async () => {
  const { heights, seen } = clusterOf({ a: [OLD, NEXT], b: [NEXT] })('a');
  await heights.exchange();
  expect([seen.fromHeight, heights.warnings]).toEqual([1n, []]);
});

it('a newcomer knows the height before it has shares, and a cosigner with one key takes none', async () => {
  const member = clusterOf({ a: [OLD, NEXT], b: [OLD], newcomer: [] });
  await member('a').heights.give(CHAIN, 7n);
  const question = Buffer.from(JSON.stringify({ nextKeys: [member('a').heights.recordOf(CHAIN)] }));
  member('newcomer').heights.answer(question);
  expect([member('newcomer').seen.fromHeight, member('b').seen.fromHeight]).toEqual([7n, undefined]);
});

it('the switch is one line of the history', async () => {
  const { heights, seen } = clusterOf({ a: [OLD, NEXT] })('a');
  await heights.give(CHAIN, 12n);
  for (const signedHeight of [10n, 11n, 12n]) {
    seen.signedHeight = signedHeight;
    heights.tick();
  }
  expect(seen.history).toMatchObject([
    { kind: 'process', text: expect.stringMatching(/switched to the key \w{40}, from height 12/) },
  ]);
});

it('a cosigner that lacks the key is named, and so is one that does not answer', async () => {
  const { heights, cosigner } = clusterOf({ a: [OLD, NEXT], b: [OLD], c: [] })('a');
  const commands = rotationCommands({
    home: '',
    cosigner,
    heights,
    shares: { removeKey: async () => {} },
    logger: silentLogger,
  });
  await expect(commands['/keys/next']?.({ chainId: CHAIN })).rejects.toThrow(/c did not answer/);
  expect(heights.warnings.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^b has no share of the next key/),
    expect.stringMatching(/^c does not say/),
  ]);
});

it.each(['', 'null', '{"nextKeys":[{"chainId":1}]}', '{"version":2,"nextKeys":[]}', '{"status":true}'])(
  'the question %j is left to others',
  (text) => {
    expect(clusterOf({ a: [OLD, NEXT] })('a').answer(Buffer.from(text))).toBeUndefined();
  },
);
