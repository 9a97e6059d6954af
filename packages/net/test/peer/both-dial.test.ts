/** Either end dials, and the handshake leaves one connection. The test moves the time by hand. */

import { silentLogger } from '@quorumsign/base';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MemoryPair } from '../../../testkit/src/memory-network/memory-stream.js';
import { NEWCOMERS_MAX } from '../../src/peer/admission.js';
import { HANDSHAKE_TIMEOUT_MS } from '../../src/peer/connection.js';
import { HEAD_START_MS, Link, REVIEW_MS } from '../../src/peer/link.js';
import type { Seats, Standing } from '../../src/peer/seats.js';
import { countingRandom, ManualClock } from './manual-clock.js';
import { Recorder } from './recorder.js';

const MINUTE_MS = 60_000;

/** What becomes of the dials of one process. */
interface Way {
  /** Undefined: a dial gets no answer, as behind a firewall. */
  to: Process | undefined;
  /** Until the other end has the stream: TCP and TLS. */
  setupMs: number;
  /** Of each packet. */
  delayMs: number;
}

interface Process {
  readonly link: Link;
  readonly events: Recorder;
  readonly warnings: string[];
  readonly way: Way;
  readonly streams: MemoryPair[];
}

function network() {
  const clock = new ManualClock();
  const random = countingRandom();
  const process = (name: string, peer: string, change: Partial<Way> = {}, seats?: Seats): Process => {
    const way: Way = { to: undefined, setupMs: 0, delayMs: 1, ...change };
    const [events, warnings, streams] = [new Recorder(() => clock.nowMs()), [] as string[], [] as MemoryPair[]];
    const route = { delayMs: () => way.delayMs, loses: () => false, blocked: () => false };
    const link = new Link(
      {
        peer: { name: peer, address: 'memory:1' },
        local: { cluster: 'lab', name, bootId: Buffer.from(random(16)).toString('hex'), versions: { min: 1, max: 2 } },
        silenceMs: 1500,
        probe: undefined,
        dial: (_peer, near) => {
          const pair = new MemoryPair(clock, route, route);
          streams.push(pair);
          clock.setTimer(way.setupMs, () => way.to?.link.accept((far) => pair.listener.adopt(far)));
          return pair.dialler.adopt(near);
        },
      },
      { clock, random, logger: { ...silentLogger, warn: (fields) => warnings.push(JSON.stringify(fields)) } },
      Object.assign(events, { seats }),
    );
    return { link, events, warnings, way, streams };
  };
  const pair = (ofAlpha: Partial<Way> = {}, ofBeta: Partial<Way> = {}) => {
    const alpha = process('alpha', 'beta', ofAlpha);
    const beta = process('beta', 'alpha', { to: alpha, ...ofBeta });
    if (!('to' in ofAlpha)) alpha.way.to = beta;
    return { alpha, beta };
  };
  return { clock, process, pair };
}

const kinds = ({ events }: Process) => events.events.map(({ kind }) => kind);
const lastId = ({ events }: Process) => events.events.at(-1)?.connection.connectionId;

function expectOneConnection(...ends: [Process, Process]): void {
  for (const end of ends) expect(kinds(end)).toEqual(['connected']);
  expect(lastId(ends[0])).toBe(lastId(ends[1]));
}

it('two cosigners that dial each other at once keep one connection', async () => {
  const way = fc.record({ setupMs: fc.nat(600), delayMs: fc.nat(300) });
  let crossings = 0;
  await fc.assert(
    fc.property(way, way, fc.nat(2 * HEAD_START_MS), (ofAlpha, ofBeta, alphaStartsMs) => {
      const { clock, pair } = network();
      const { alpha, beta } = pair(ofAlpha, { ...ofBeta, to: undefined });
      beta.link.start();
      // Beta's dial begins after the head start, so alpha's may begin before it or after it.
      clock.advance(Math.min(alphaStartsMs, HEAD_START_MS + ofBeta.setupMs - 1));
      beta.way.to = alpha;
      alpha.link.start();
      clock.advance(MINUTE_MS);
      expectOneConnection(alpha, beta);
      expect([...alpha.warnings, ...beta.warnings]).toEqual([]);
      expect([alpha, beta].map(({ link }) => link.status().lastError)).toEqual([undefined, undefined]);
      expect(Math.max(alpha.streams.length, beta.streams.length)).toBe(1);
      crossings += beta.streams.length;
    }),
    { numRuns: 300 },
  );
  expect(crossings).toBeGreaterThan(150);
});

it('the second name does not dial if the first one reaches it soon', () => {
  const { clock, pair } = network();
  const { alpha, beta } = pair();
  for (const { link } of [alpha, beta]) link.start();
  clock.advance(MINUTE_MS);
  alpha.streams[0]?.reset();
  clock.advance(MINUTE_MS);
  expect(kinds(beta)).toEqual(['connected', 'disconnected', 'connected']);
  expect(beta.streams).toEqual([]);
});

describe.each(['alpha', 'beta'] as const)('if only the dials of %s get through', (name) => {
  function connected() {
    const { clock, pair, process } = network();
    const { alpha, beta } = name === 'alpha' ? pair({}, { to: undefined }) : pair({ to: undefined });
    for (const { link } of [alpha, beta]) link.start();
    clock.advance(HANDSHAKE_TIMEOUT_MS + 10);
    const [dialler, listener] = name === 'alpha' ? [alpha, beta] : [beta, alpha];
    return { clock, process, dialler, listener, other: name === 'alpha' ? 'beta' : 'alpha' };
  }

  it('the two connect, and stay so', () => {
    const { clock, dialler, listener } = connected();
    expectOneConnection(dialler, listener);
    clock.advance(MINUTE_MS);
    expectOneConnection(dialler, listener);
  });

  it.each(['dialler', 'listener'] as const)('a clone of the %s is refused, and both logs say why', (whose) => {
    const { clock, process, dialler, listener, other } = connected();
    const target = whose === 'dialler' ? listener : dialler;
    const clone = whose === 'dialler' ? process(name, other, { to: target }) : process(other, name, { to: target });
    clone.link.start();
    clock.advance(MINUTE_MS);
    expectOneConnection(dialler, listener);
    expect(kinds(clone)).toEqual([]);
    for (const { warnings } of [clone, target])
      expect(warnings.join()).toContain('another process with this name is connected and answers');
  });

  it('a connection that only the listening end has lost is made anew by that end', () => {
    const { clock, dialler, listener } = connected();
    clock.advance(MINUTE_MS);
    listener.way.to = dialler;
    dialler.way.to = undefined;
    dialler.streams.at(-1)?.listener.lose('reset: by a router');
    clock.advance(MINUTE_MS);
    for (const end of [dialler, listener]) expect(kinds(end)).toEqual(['connected', 'disconnected', 'connected']);
    expect(lastId(dialler)).toBe(lastId(listener));
  });
});

it('the process at the configured address wins against a clone that dials at the same time', () => {
  const { clock, pair, process } = network();
  const { alpha, beta } = pair({ setupMs: 2 * HEAD_START_MS }, { to: undefined });
  const clone = process('beta', 'alpha', { to: alpha });
  for (const { link } of [clone, alpha, beta]) link.start();
  clock.advance(MINUTE_MS);
  expectOneConnection(alpha, beta);
  expect(kinds(clone)).toEqual([]);
});

it('a clone that waits does not take the place of a process that connects again', () => {
  const { clock, pair, process } = network();
  const { alpha, beta } = pair({}, { to: undefined });
  for (const { link } of [alpha, beta]) link.start();
  clock.advance(MINUTE_MS);
  // From now on alpha does not hear the probes on the old connection.
  alpha.way.setupMs = 100;
  alpha.streams[0]?.dialler.lose('reset: by a router');
  const clones = Array.from({ length: NEWCOMERS_MAX + 1 }, () => process('alpha', 'beta', { to: beta }));
  for (const { link } of clones) link.start();
  clock.advance(MINUTE_MS);
  expect(kinds(beta)).toEqual(['connected', 'disconnected', 'connected']);
  expect(lastId(beta)).toBe(lastId(alpha));
  expect(clones.flatMap(kinds)).toEqual([]);
  expect(clones.at(-1)?.warnings[0]).toContain(`${NEWCOMERS_MAX} others of this name are waiting already`);
});

it.each([
  ['alpha', 'beta'],
  ['beta', 'alpha'],
])('a clone of %s that dialled while the original was away gives way to it, once', (name, other) => {
  const { clock, process } = network();
  const peer = process(other, name);
  const clone = process(name, other, { to: peer });
  for (const { link } of [peer, clone]) link.start();
  clock.advance(MINUTE_MS);
  expectOneConnection(peer, clone);
  const original = process(name, other, { to: peer });
  peer.way.to = original;
  original.link.start();
  clock.advance(MINUTE_MS);
  expect([peer, clone, original].map(kinds)).toEqual([
    ['connected', 'disconnected', 'connected'],
    ['connected', 'disconnected'],
    ['connected'],
  ]);
  expect(lastId(peer)).toBe(lastId(original));
  for (const { warnings } of [peer, clone])
    expect(warnings.join()).toContain('another process with this name answers at memory:1');
});

it.each([
  ['alpha', 'beta'],
  ['beta', 'alpha'],
])('%s keeps the connection that it has dialled when its clone dials too', (name, other) => {
  const { clock, process } = network();
  const peer = process(other, name);
  const original = process(name, other, { to: peer });
  for (const { link } of [peer, original]) link.start();
  clock.advance(MINUTE_MS);
  peer.way.to = original;
  const clone = process(name, other, { to: peer });
  clone.link.start();
  clock.advance(MINUTE_MS);
  expectOneConnection(peer, original);
  expect([kinds(clone), original.warnings]).toEqual([[], []]);
});

describe('a connection belongs to a store, not to a name', () => {
  /** beta's claims are the words that alpha takes them for, unless `verdicts` says otherwise. */
  function seated() {
    const { clock, process } = network();
    const verdicts = new Map<string, Standing>();
    const judge = (_peer: string, claim: Uint8Array) => verdicts.get(`${claim}`) ?? (`${claim}` as Standing);
    const alpha = process(
      'alpha',
      'beta',
      {},
      {
        claim: () => Buffer.from('alpha'),
        judge: (peer, claim) => judge(peer, Buffer.from(claim)),
        refused: () => {},
      },
    );
    const beta = (claim: Standing | undefined) => {
      const refusedBy: string[] = [];
      const seats: Seats | undefined = claim && {
        claim: () => Buffer.from(claim),
        judge: () => 'rightful',
        refused: (peer) => refusedBy.push(peer),
      };
      return { ...process('beta', 'alpha', { to: alpha }, seats), refusedBy };
    };
    return { clock, alpha, beta, verdicts };
  }

  const ORDERS = [true, false].flatMap((isFirst) => [true, false].map((hasAddress) => ({ isFirst, hasAddress })));

  describe.each([
    ['an old machine', 'superseded'],
    ['a clone with another store', 'other'],
    ['an old machine of a release without claims', undefined],
  ] as const)('%s never keeps the rightful store out', (_, claim) => {
    it.each(ORDERS)('started first: $isFirst, at the configured address: $hasAddress', ({ isFirst, hasAddress }) => {
      const { clock, alpha, beta } = seated();
      const [rightful, old] = [beta('rightful'), beta(claim)];
      alpha.way.to = hasAddress ? old : rightful;
      // The rightful one is not there yet, so it answers no dial.
      if (isFirst && !hasAddress) alpha.way.to = undefined;
      alpha.link.start();
      (isFirst ? old : rightful).link.start();
      clock.advance(5000);
      (isFirst ? rightful : old).link.start();
      clock.advance(MINUTE_MS);
      expect(kinds(rightful)).toEqual(['connected']);
      expect(lastId(alpha)).toBe(lastId(rightful));
      expect(old.refusedBy.length > 0).toBe(claim === 'superseded');
    });
  });

  it('a connected process is told when it turns out to be superseded', () => {
    const { clock, alpha, beta, verdicts } = seated();
    const old = beta('other');
    alpha.way.to = old;
    alpha.link.start();
    clock.advance(5000);
    expect(kinds(alpha)).toEqual(['connected']);
    verdicts.set('other', 'superseded');
    clock.advance(2 * REVIEW_MS);
    expect(kinds(alpha)).toEqual(['connected', 'disconnected']);
    expect(old.refusedBy).toContain('alpha');
  });

  it('a cosigner of a release without claims connects', () => {
    const { clock, alpha, beta } = seated();
    const older = beta(undefined);
    alpha.way.to = older;
    for (const { link } of [alpha, older]) link.start();
    clock.advance(MINUTE_MS);
    expectOneConnection(alpha, older);
  });
});
