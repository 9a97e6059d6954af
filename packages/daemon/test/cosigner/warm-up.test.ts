import { loadFrost } from '@quorumsign/frost';
import { describe, expect, it } from 'vitest';
import { createVerifier } from '../../../home/src/verifier.js';
import { warmUp } from '../../src/cosigner/warm-up.js';

const frost = await loadFrost();

describe('the warm-up', () => {
  it('signs every vote with a cluster of its own', () => {
    expect(warmUp(frost, { threshold: 2, members: 3, verify: createVerifier(), nowMs: () => 0 })).toBe(4);
  });

  it('ends when its time is up', () => {
    let nowMs = 0;
    const signed = warmUp(frost, { threshold: 2, members: 3, verify: createVerifier(), nowMs: () => (nowMs += 500) });
    expect(signed).toBeLessThan(4);
  });

  it('ends when a signature does not come, instead of waiting for it', () => {
    expect(warmUp(frost, { threshold: 2, members: 3, verify: () => false, nowMs: () => 0 })).toBe(0);
  });
});
