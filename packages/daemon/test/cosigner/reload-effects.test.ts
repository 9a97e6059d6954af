/**
 * Every change that a reload applies takes effect at once. It is not enough that the answer says
 * "changed".
 */

import { encodeCelestiaRawBytes, floorMark } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { DEFAULT_LIMITS } from '../../../core/src/signing/limits.js';
import type { CoreChain, RawOutcome } from '../../../core/src/signing/types.js';
import { CHAIN, EpochCluster } from '../../../core/test/epochs/epoch-cluster.js';
import type { CosignerConfig } from '../../src/cosigner/config.js';

type Key = keyof CosignerConfig['chains'][number];

const NAMES = ['a', 'b', 'c'];
const rawBytes = encodeCelestiaRawBytes({ chainId: CHAIN, rawBytes: Uint8Array.of(1), uniqueId: 'fibre-1' });

function cluster(): EpochCluster {
  const made = new EpochCluster(NAMES, 2);
  expect(made.vote('a', 1000n)).toBe('signed');
  return made;
}

/** Changes the chain on every cosigner, as the shell does it. */
function reload(at: EpochCluster, change: Partial<CoreChain>, floor?: bigint): void {
  for (const name of NAMES) {
    const [chain] = at.member(name).shareSets[0]?.chains ?? [];
    if (chain === undefined) throw new Error('no chain');
    const next = { limits: DEFAULT_LIMITS, rawBytes: {}, ...chain, ...change };
    at.core(name).setChain(next, floor === undefined ? undefined : floorMark(floor, CHAIN, at.nowMs));
  }
  at.run(100);
}

function signsRaw(at: EpochCluster): boolean {
  let answer: RawOutcome | undefined;
  at.core('a').signRaw({ chainId: CHAIN, kind: 'celestia', bytes: rawBytes }, (outcome) => {
    answer = outcome;
  });
  at.run(500);
  return answer?.kind === 'signed';
}

/** For each key of a chain: a test of its effect, or where that test is. */
const EFFECTS: Record<Key, (() => void) | string> = {
  limits: () => {
    const at = cluster();
    expect([at.vote('b', 5000n), at.vote('b', 1001n, 1, 1001)]).toEqual(['denied', 'denied']);
    reload(at, { limits: { heightJump: 10_000, roundMax: 2000 } });
    expect([at.vote('b', 1001n, 1, 1001), at.vote('b', 5000n)]).toEqual(['signed', 'signed']);
    reload(at, { limits: { heightJump: 10, roundMax: 2000 } });
    expect(at.vote('b', 5500n)).toBe('denied');
  },
  rawBytes: () => {
    const at = cluster();
    expect(signsRaw(at)).toBe(false);
    reload(at, { rawBytes: { celestia: ['fibre'] } });
    expect(signsRaw(at)).toBe(true);
    reload(at, {});
    expect(signsRaw(at)).toBe(false);
  },
  floor: () => {
    const at = cluster();
    reload(at, {}, 1040n);
    expect([at.vote('c', 1040n), at.vote('c', 1041n)]).toEqual(['denied', 'signed']);
  },
  chainId: "'signs, beside the others', core.test.ts",
  nodes: 'node-endpoints.test.ts',
  generatesKey: 'it is a permission: key-generation.test.ts, generate.mjs',
  signExtensions: 'a node is met anew: node-endpoints.test.ts',
};

describe('a reload changes', () => {
  const own = Object.entries(EFFECTS).flatMap(([key, effect]) =>
    typeof effect === 'string' ? [] : [[key, effect] as const],
  );
  it.each(own)('%s, at once', (_, effect) => effect());
});

it('a floor where the chain cannot be is refused, because marks never fall again', () => {
  const at = cluster();
  const [chain] = at.member('a').shareSets[0]?.chains ?? [];
  if (chain === undefined) throw new Error('no chain');
  const mistyped = floorMark(10_000_000n, CHAIN, at.nowMs);
  const problem = at.core('a').setChain({ limits: DEFAULT_LIMITS, rawBytes: {}, ...chain }, mistyped);
  expect(problem).toMatch(/floor 10000000 is above .* quorumsign state allow-jump/);
  expect(at.vote('a', 1001n)).toBe('signed');
});
