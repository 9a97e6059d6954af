import { KINDS_MAX } from '@quorumsign/base';
import { describe, expect, it } from 'vitest';
import { CoreEvents } from '../../src/cosigner/core-events.js';

interface Line {
  readonly level: string;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly message: string;
}

function setUp() {
  const lines: Line[] = [];
  const log = (level: string) => (fields: Line['fields'], message: string) =>
    void lines.push({ level, fields, message });
  const clock = { nowMs: 0 };
  const nothing = () => {};
  const events = new CoreEvents({
    logger: { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') },
    observer: {
      signed: nothing,
      denied: nothing,
      failed: nothing,
      roleChanged: nothing,
      badShare: nothing,
      hedged: nothing,
      abandoned: nothing,
      peerChanged: nothing,
      epochChanged: nothing,
    },
    nowMs: () => clock.nowMs,
  });
  const badFrame = (peer: string, reason: string) => events.tell({ kind: 'bad-frame', peer, reason });
  const said = () => lines.splice(0).map(({ fields }) => fields);
  return { lines, clock, events, badFrame, said };
}

describe('a bad frame in the log', () => {
  it('is an error that names peer and reason', () => {
    const { lines, badFrame } = setUp();
    badFrame('beta', 'expected an entry');
    expect(lines).toEqual([
      { level: 'error', fields: { peer: 'beta', reason: 'expected an entry' }, message: 'bad frame' },
    ]);
  });

  it('of one peer and reason is logged once, and then each minute with the number of repeats', () => {
    const { clock, badFrame, said } = setUp();
    for (; clock.nowMs < 120_000; clock.nowMs += 50) badFrame('beta', 'cut off');
    expect(said()).toEqual([
      { peer: 'beta', reason: 'cut off' },
      { peer: 'beta', reason: 'cut off', repeated: 1199 },
    ]);
  });

  it('is logged again after a minute of silence', () => {
    const { clock, badFrame, said } = setUp();
    badFrame('beta', 'cut off');
    clock.nowMs = 60_000;
    badFrame('beta', 'cut off');
    expect(said()).toEqual([
      { peer: 'beta', reason: 'cut off' },
      { peer: 'beta', reason: 'cut off' },
    ]);
  });

  it('of another peer, or for another reason, has its own line', () => {
    const { badFrame, said } = setUp();
    badFrame('beta', 'cut off');
    badFrame('gamma', 'cut off');
    badFrame('beta', 'too long');
    expect(said()).toHaveLength(3);
  });

  it('counts as the same if only the numbers in its reason differ', () => {
    const { badFrame, said } = setUp();
    badFrame('beta', 'expected entry 17 of term 3, found 9');
    badFrame('beta', 'expected entry 18 of term 3, found 10');
    expect(said()).toEqual([{ peer: 'beta', reason: 'expected entry 17 of term 3, found 9' }]);
  });

  it('has a limited number of reasons, whatever a peer invents', () => {
    const { badFrame, said } = setUp();
    for (let at = 0; at < 10 * KINDS_MAX; at++) badFrame('beta', 'x'.repeat(at));
    expect(said()).toHaveLength(KINDS_MAX);
  });
});

describe('a peer in another epoch, and one that sends something bad in a change of epoch', () => {
  it('is logged once, and then each minute with the number of repeats', () => {
    const { clock, events, lines } = setUp();
    for (; clock.nowMs <= 60_000; clock.nowMs += 1000) {
      events.tell({ kind: 'elsewhere', peer: 'beta', epoch: '' });
      events.tell({ kind: 'bad-ceremony', peer: 'beta', reason: 'cut off' });
    }
    const elsewhere = { peer: 'beta', epoch: 'the first' };
    const bad = { peer: 'beta', reason: 'cut off' };
    expect(lines).toEqual([
      { level: 'warn', fields: elsewhere, message: 'peer is in another epoch' },
      { level: 'error', fields: bad, message: 'bad message in the change of epoch' },
      { level: 'warn', fields: { ...elsewhere, repeated: 59 }, message: 'peer is in another epoch' },
      { level: 'error', fields: { ...bad, repeated: 59 }, message: 'bad message in the change of epoch' },
    ]);
  });
});
