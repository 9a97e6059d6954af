import { describe, expect, it } from 'vitest';
import type { StorePosition } from '../src/gen/cosigner/cosigner.js';
import { Fence } from '../src/signing/fence/fence.js';
import { followPosition, judgePosition, judgeRemembered } from '../src/signing/fence/fence-rule.js';

const id = (byte: number) => new Uint8Array(16).fill(byte);
const position = (over: Partial<StorePosition> = {}): StorePosition => ({
  store: id(1),
  boot: id(2),
  recovered: 10n,
  batches: 20n,
  proof: new Uint8Array(32),
  admission: 0,
  ...over,
});

describe('a peer is let in', () => {
  it.each<[string, StorePosition | undefined, StorePosition]>([
    ['that nobody has heard of', undefined, position()],
    ['that is the process it was', position(), position({ batches: 20n })],
    [
      'that found at its start what it had told of',
      position(),
      position({ boot: id(3), recovered: 20n, batches: 20n }),
    ],
    ['that had gone on unseen', position(), position({ boot: id(3), recovered: 30n, batches: 31n })],
  ])('%s', (_title, before, told) => {
    expect(judgePosition(before, told)).toBeUndefined();
  });
});

describe('a peer is refused', () => {
  it.each<[string, StorePosition | undefined, StorePosition, RegExp]>([
    [
      'that found one batch less than it had told of',
      position(),
      position({ boot: id(3), recovered: 19n, batches: 19n }),
      /written batch 20, and now ends at 19/,
    ],
    [
      'that has more batches now, but found less at its start',
      position(),
      position({ boot: id(3), recovered: 19n, batches: 500n }),
      /written batch 20, and now ends at 19/,
    ],
    [
      'whose running process was set back',
      position(),
      position({ batches: 19n }),
      /written batch 20, and now ends at 19/,
    ],
    [
      'with a first store where it had another',
      position(),
      position({ store: id(9), admission: 1 }),
      /its store changed from 01010101 to 09090909/,
    ],
    [
      'with another store that takes part already',
      position(),
      position({ store: id(9) }),
      /its store changed from 01010101 to 09090909/,
    ],
    [
      'whose store was refused by its own word',
      position(),
      position({ admission: 3 }),
      /reports that its store was refused/,
    ],
    ['whose position cannot be', undefined, position({ store: new Uint8Array(3) }), /store position is malformed/],
    [
      'that would fill the disk with its proof',
      undefined,
      position({ proof: new Uint8Array(5000) }),
      /store position is malformed/,
    ],
    ['that has less than it found', undefined, position({ recovered: 21n }), /store position is malformed/],
  ])('%s', (_title, before, told, reason) => {
    expect(judgePosition(before, told)).toMatch(reason);
  });
});

describe('on a connection', () => {
  it('a position only rises, and always belongs to the same process and store', () => {
    const before = position();
    expect(followPosition(before, position({ batches: 25n })).batches).toBe(25n);
    expect(followPosition(before, position({ batches: 19n }))).toBe(before);
    expect(followPosition(before, position({ batches: 25n, boot: id(3) }))).toBe(before);
    expect(followPosition(before, position({ batches: 25n, store: id(3) }))).toBe(before);
    expect(followPosition(before, position({ batches: 25n, proof: new Uint8Array(5000) }))).toBe(before);
  });
});

describe("a peer's memory of this store", () => {
  const own = { store: id(1), boot: id(5), recovered: 15n, batches: 18n };
  const judge = (over: Partial<StorePosition>, isOwnProof = true) =>
    judgeRemembered(own, position(over), () => isOwnProof);

  it('is no rollback report if it fits', () => {
    expect(judgeRemembered(own, undefined, () => true)).toBeUndefined();
    expect(judge({ batches: 15n })).toBeUndefined();
    expect(judge({ batches: 18n, boot: id(5) })).toBeUndefined();
    expect(judge({ batches: 99n, store: id(8) })).toBeUndefined();
  });

  it('is a rollback report if it knows more, and a proven one if this cosigner said so itself', () => {
    expect(judge({ batches: 16n })).toMatchObject({ proven: true });
    expect(judge({ batches: 16n }, false)).toMatchObject({ proven: false });
    expect(judge({ batches: 19n, boot: id(5) })).toMatchObject({ proven: true });
  });
});

it('a first store is refused at every connection by who took part before it was made', () => {
  const own = { isJoining: false, heard: () => {}, position: () => position(), tryJoin: () => {} };
  const events: string[] = [];
  const deps = {
    own,
    outbox: { urgentFrame: () => ({}) },
    resets: {},
    view: { heardResets: () => [] },
    isConnected: () => false,
    marks: () => [],
    admitted: () => events.push('let in'),
    remember: () => events.push('remembered'),
    event: () => events.push('refused'),
  };
  const fence = new Fence(deps as never, new Map());
  // The first connection may break before the peer hears that it is refused.
  for (const connectionId of ['1', '2']) {
    const connection = { peer: 'c', connectionId } as never;
    fence.connected(connection);
    fence.take(connection, {
      position: position({ admission: 1 }),
      remembered: { position: undefined, marks: [] },
    } as never);
    fence.disconnected(connection);
  }
  expect(events).toEqual(['refused', 'refused']);
});
