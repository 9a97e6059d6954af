import { describe, expect, it } from 'vitest';
import { NoncePool, PAIRS_PER_RESERVATION_MAX, type Reservation } from '../src/index.js';

class Pair {
  destroyed = false;
  destroy(): void {
    this.destroyed = true;
  }
}

const reservation: Reservation = { signerSet: [1, 2], coordinator: 'alpha', connectionId: 'x' };

describe('the nonce pool', () => {
  it('gives a pair once', () => {
    const pool = new NoncePool<Pair>();
    const [issued] = pool.issue(reservation, 1, 0, () => new Pair());
    expect(pool.take(reservation, issued?.number ?? 0n)).toBe(issued?.pair);
    expect(pool.take(reservation, issued?.number ?? 0n)).toBeUndefined();
  });

  it('gives a pair only for the chain, signer set, coordinator and connection it was published for', () => {
    const pool = new NoncePool<Pair>();
    const [issued] = pool.issue(reservation, 1, 0, () => new Pair());
    for (const other of [{ signerSet: [1, 3] }, { coordinator: 'beta' }, { connectionId: 'y' }]) {
      expect(pool.take({ ...reservation, ...other }, issued?.number ?? 0n)).toBeUndefined();
    }
    expect(pool.take(reservation, issued?.number ?? 0n)).toBeDefined();
  });

  it('destroys the pairs that were published over a lost connection', () => {
    const pool = new NoncePool<Pair>();
    const [first] = pool.issue(reservation, 1, 0, () => new Pair());
    const [second] = pool.issue({ ...reservation, connectionId: 'y' }, 1, 0, () => new Pair());
    expect(first?.pair.destroyed).toBe(true);
    pool.voidCoordinator('alpha');
    expect(second?.pair.destroyed).toBe(true);
    expect(pool.take({ ...reservation, connectionId: 'y' }, second?.number ?? 0n)).toBeUndefined();
    expect(pool.size()).toBe(0);
  });

  it('keeps a limited number of pairs, destroys the oldest first, and destroys expired ones', () => {
    const pool = new NoncePool<Pair>();
    const all = Array.from(
      { length: PAIRS_PER_RESERVATION_MAX + 3 },
      (_, at) => pool.issue(reservation, 1, at, () => new Pair())[0],
    );
    expect(pool.size()).toBe(PAIRS_PER_RESERVATION_MAX);
    expect(all.slice(0, 3).every((each) => each?.pair.destroyed)).toBe(true);
    pool.expire(10);
    expect(all[9]?.pair.destroyed).toBe(true);
    expect(pool.take(reservation, all[10]?.number ?? 0n)).toBe(all[10]?.pair);
  });
});
