import { describe, expect, it } from 'vitest';
import { SignedOnce } from '../../src/simulator/checkers/signed-once.js';
import { drawPlan } from '../../src/simulator/draw-plan.js';
import { signBytesOf } from '../../src/simulator/votes.js';
import { runPlan } from '../../src/simulator/world.js';

async function storyOf(seed: number): Promise<string> {
  const lines: string[] = [];
  const { violation } = await runPlan(drawPlan(seed, { recoveries: 1, size: [3, 2] }), (event, atMs) => {
    if (event.kind === 'fault') lines.push(`${atMs} ${event.text}`);
  });
  expect(violation, `seed ${seed}`).toBeUndefined();
  return lines.join('\n');
}

it('operators recover from disasters with bad luck, and no rule is broken, from seed 1 to 12', async () => {
  const stories = [];
  for (let seed = 1; seed <= 12; seed++) stories.push(await storyOf(seed));
  for (const luck of ['is a snapshot', 'is a backup', 'stands still', 'quorum-outside', 'steps of its recovery'])
    expect(stories.join()).toContain(luck);
  expect(await storyOf(1)).toBe(stories[0]);
}, 60_000);

describe('two messages of one step', () => {
  /** @param sessions - for each: the block, and how many of its 2 shares leave */
  const sign = (...sessions: readonly (readonly [block: number, shares: number])[]) => {
    const checker = new SignedOnce();
    for (const [at, [block, shares]] of sessions.entries()) {
      const message = signBytesOf({ chainId: 'one', height: 5n, round: 0, step: 'prevote', block, timeMs: 1 });
      for (const cosigner of ['a', 'b'].slice(0, shares)) {
        const nonce = `${at} ${cosigner}`;
        checker.observe({ kind: 'share-made', cosigner, nonce, session: `${at}`, threshold: 2 });
        checker.observe({ kind: 'share-left', cosigner, to: 'c', message, nonce, epoch: 1 });
      }
    }
    return checker.signed.length;
  };

  it('are a double signature if all shares of both have left', () => {
    expect(() => sign([1, 2], [2, 2])).toThrow(/^no double sign/);
  });

  it('are none if one lacks a share, or if they are the same', () => {
    expect(sign([1, 2], [2, 1], [2, 1], [1, 2])).toBe(1);
  });
});
