import { type Frost, loadFrost, type NoncePair, NoncePool } from '@quorumsign/frost';
import {
  encodeCelestiaRawBytes,
  encodeExtensionSignBytes,
  encodeVoteSignBytes,
  type MarkRecord,
  type ParsedSignBytes,
  parseSignBytes,
  type RawBytesPolicy,
} from '@quorumsign/sign-state';
import { beforeEach, describe, expect, it } from 'vitest';
import type { RawShareRequest, ShareRequest } from '../src/gen/cosigner/cosigner.js';
import { DEFAULT_LIMITS } from '../src/signing/limits.js';
import type { LoggedIntent } from '../src/signing/replication/replicated-state.js';
import { ChainHeights } from '../src/signing/signer/chain-heights.js';
import { beginBudget } from '../src/signing/signer/height-budget.js';
import { Marks } from '../src/signing/signer/marks.js';
import { type PendingRelease, ShareRelease } from '../src/signing/signer/share-release.js';
import type { NextKey } from '../src/signing/types.js';
import { blockOf, prng } from './core-cluster.js';

const CHAIN = 'chain-1';
const frost: Frost = await loadFrost();
const draw = prng(7);
const random = (length: number) => Uint8Array.from({ length }, () => draw(256));
const { group, shares } = frost.deal({
  secret: frost.randomSecret(random),
  threshold: 2,
  identifiers: [1, 2, 3],
  epoch: 1,
  random,
});
const [leaderShare, share] = shares;
if (leaderShare === undefined || share === undefined) throw new Error('no shares');
const dealt = frost.deal({
  secret: frost.randomSecret(random),
  threshold: 2,
  identifiers: [1, 2, 3],
  epoch: 1,
  random,
});
const next: NextKey = { group: dealt.group, share: dealt.shares[1] ?? expect.fail(), fromHeight: undefined };
const FROM = { peer: 'leader', connectionId: 'connection-1' };

function vote(height: bigint, block = 1, type: 'prevote' | 'precommit' = 'prevote', seconds = 1n): ParsedSignBytes {
  const blockId = block === 0 ? undefined : blockOf(block);
  return parseSignBytes(
    encodeVoteSignBytes({ type, height, round: 0, blockId, timestamp: { seconds, nanos: 0 }, chainId: CHAIN }),
  );
}

/** One signer with identifier 2. The test changes its log and its term. */
class Scene {
  term = 5n;
  leader: string | undefined = 'leader';
  readonly entries = new Map<bigint, LoggedIntent>();
  readonly marks: Marks;
  readonly nonces = new NoncePool<NoncePair>();
  /** Every pair of this signer that a request has named. */
  readonly pairs: NoncePair[] = [];
  readonly heights: ChainHeights;
  readonly release: ShareRelease;
  wallMs = 1_000_000;
  rawBytes: RawBytesPolicy = {};
  isClosed = false;
  next: NextKey | undefined;
  isRemoved = false;
  heldKey: Uint8Array | undefined;
  limits = DEFAULT_LIMITS;
  /** The term of every entry in Raft's log, if that is not the term of its intent. */
  logTerm: bigint | undefined;

  constructor(marks: readonly MarkRecord[] = []) {
    this.marks = new Marks(marks);
    this.heights = new ChainHeights(
      {
        mark: () => this.marks.latest(CHAIN),
        signed: () => undefined,
        heightJump: () => DEFAULT_LIMITS.heightJump,
        wallMs: () => this.wallMs,
        monotonicMs: () => 0,
        remember: () => {},
      },
      new Map([[CHAIN, beginBudget(marks[0]?.height ?? 0n, this.wallMs)]]),
    );
    this.release = new ShareRelease({
      self: 2,
      frost,
      marks: this.marks,
      heights: this.heights,
      nonces: this.nonces,
      points: (commitment, identifier) => frost.parseCommitment(commitment, identifier),
      chain: (chainId) =>
        chainId === CHAIN && !this.isRemoved
          ? { chainId, group, share: share as never, limits: this.limits, rawBytes: this.rawBytes, next: this.next }
          : undefined,
      term: () => this.term,
      leader: () => this.leader,
      termAt: (index) => this.logTerm ?? this.entries.get(index)?.term,
      intentAt: (index) => this.entries.get(index),
      whyNoShares: () => (this.isClosed ? 'sealed' : undefined),
      whyPaused: ({ chainId }, key) => (chainId === CHAIN && key === this.heldKey ? 'held' : undefined),
      wallMs: () => this.wallMs,
    });
  }

  intent(index: bigint, message: ParsedSignBytes, term = this.term): void {
    this.entries.set(index, { index, term, message });
  }

  /**
   * A request with fresh nonces of both signers. It has one message for each item of `extensions`;
   * undefined is the vote itself.
   */
  request(index: bigint, extensions: readonly (Uint8Array | undefined)[] = [undefined]): ShareRequest {
    const messages = extensions.map((extension) => {
      const theirs = frost.generateNonces(leaderShare as never, random);
      const reservation = {
        chainId: CHAIN,
        signerSet: [1, 2],
        coordinator: FROM.peer,
        connectionId: FROM.connectionId,
      };
      const [own] = this.nonces.issue(reservation, 1, 0, () => frost.generateNonces(share as never, random));
      if (own === undefined) throw new Error('no nonces');
      this.pairs.push(own.pair);
      const bytes = (pair: NoncePair) => Uint8Array.of(...pair.commitment.hiding, ...pair.commitment.binding);
      return {
        extensionSignBytes: extension ?? new Uint8Array(),
        commitments: [
          { identifier: 1, number: 1n, commitment: bytes(theirs) },
          { identifier: 2, number: own.number, commitment: bytes(own.pair) },
        ],
      };
    });
    return { session: 1n, index, term: this.term, messages };
  }

  rawRequest(kind: string, rawBytes: Uint8Array, chainId = CHAIN): RawShareRequest {
    const [message] = this.request(0n).messages;
    return { session: 1n, chainId, kind, rawBytes, commitments: message?.commitments ?? [] };
  }

  ask(request: ShareRequest, from = FROM) {
    return this.release.request(from, request);
  }

  /** The mark of a request reaches the disk. */
  sync(pending: ReturnType<Scene['ask']>): void {
    if ('moved' in pending && pending.moved !== undefined) this.marks.persisted(pending.moved);
  }

  /** Passes the first check, and syncs. */
  synced(request: ShareRequest, sessions?: Parameters<ShareRelease['request']>[2]): PendingRelease {
    const pending = this.release.request(FROM, request, sessions);
    if ('kind' in pending) throw new Error(pending.reason);
    this.sync(pending);
    return pending;
  }

  signed(message: ParsedSignBytes, timeMs = this.wallMs): MarkRecord {
    const { height, round, step, chainId } = message;
    return { height, round, step, chainId, signBytes: message, timeMs };
  }
}

let scene: Scene;
beforeEach(() => {
  scene = new Scene();
});

describe('a bug outside the signer', () => {
  it('cannot pass old bytes off as a new height', () => {
    scene = new Scene([scene.signed(vote(5n))]);
    scene.intent(1n, { ...vote(4n), height: 6n });
    expect(scene.ask(scene.request(1n))).toMatchObject({ reason: expect.stringContaining('the mark is at') });
  });

  it('cannot have a session of other bytes signed', () => {
    scene.intent(1n, vote(1n));
    const other = { message: vote(2n).bytes, signShare: () => new Uint8Array(32) };
    const pending = scene.synced(scene.request(1n), [() => other]);
    expect(() => scene.release.release(pending)).toThrow('the rule has not seen');
  });
});

describe('the first check', () => {
  it('has one mark for both keys of a chain, and refuses any other key', () => {
    scene.next = next;
    const ask = (index: bigint, message: ParsedSignBytes, key: Uint8Array) => {
      scene.intent(index, message);
      return scene.ask({ ...scene.request(index), key });
    };
    const refusal = { reason: expect.stringContaining('the mark is at') };
    expect(ask(1n, vote(1n), group.groupKey)).toMatchObject({ moved: { height: 1n } });
    expect(ask(2n, vote(1n, 2), next.group.groupKey)).toMatchObject(refusal);
    expect(ask(3n, vote(2n), next.group.groupKey)).toMatchObject({ moved: { height: 2n }, key: next.group.groupKey });
    expect(ask(4n, vote(2n, 2), group.groupKey)).toMatchObject(refusal);
    expect(ask(5n, vote(3n), new Uint8Array(32))).toMatchObject({
      reason: expect.stringContaining('no share of that key'),
    });
  });

  it('makes no share, and does not throw, if the chain is removed before the share is computed', () => {
    scene.intent(1n, vote(1n));
    const pending = scene.ask(scene.request(1n));
    if ('kind' in pending) throw new Error(pending.reason);
    scene.isRemoved = true;
    scene.release.compute(pending);
    expect(pending.shares).toBeUndefined();
    expect(scene.release.release(pending)).toMatchObject({ reason: `unknown chain ${CHAIN}` });
  });

  it('lets a new message through, moves the mark in memory, and takes the nonce out of the pool', () => {
    scene.intent(1n, vote(1n));
    const request = scene.request(1n);
    const pending = scene.ask(request);
    expect(pending).toMatchObject({ moved: { height: 1n } });
    expect(scene.marks.latest(CHAIN)?.height).toBe(1n);
    expect(scene.marks.durable(CHAIN)).toBeUndefined();
    expect(scene.nonces.size()).toBe(0);
    expect(scene.ask(request)).toMatchObject({ kind: 'refused', reason: 'unknown nonce' });
  });

  const refusals: [string, (at: Scene) => ReturnType<Scene['ask']>, RegExp][] = [
    ['an entry that is not in the log', (at) => at.ask(at.request(9n)), /no such entry/],
    [
      'an entry of an older term',
      (at) => {
        at.intent(1n, vote(1n), 4n);
        return at.ask(at.request(1n));
      },
      /no such entry in this term/,
    ],
    [
      'a request of an older term',
      (at) => {
        at.intent(1n, vote(1n));
        const request = at.request(1n);
        at.term = 6n;
        return at.ask(request);
      },
      /not the leader of this term/,
    ],
    [
      'a peer that does not lead',
      (at) => {
        at.intent(1n, vote(1n));
        at.leader = 'other';
        return at.ask(at.request(1n));
      },
      /not the leader of this term/,
    ],
    [
      'a lower height than the mark',
      (at) => {
        const marked = new Scene([at.signed(vote(2n))]);
        marked.intent(1n, vote(1n));
        return marked.ask(marked.request(1n));
      },
      /height-regression/,
    ],
    [
      'other bytes than the mark',
      (at) => {
        const marked = new Scene([at.signed(vote(2n, 1))]);
        marked.intent(1n, vote(2n, 2));
        return marked.ask(marked.request(1n));
      },
      /conflicting-data/,
    ],
    [
      'another timestamp than the mark',
      (at) => {
        const marked = new Scene([at.signed(vote(2n, 1, 'prevote', 1n))]);
        marked.intent(1n, vote(2n, 1, 'prevote', 2n));
        return marked.ask(marked.request(1n));
      },
      /another timestamp is marked/,
    ],
    [
      'a height far above the mark, by this cosigner’s own count',
      (at) => {
        const marked = new Scene([at.signed(vote(2n))]);
        marked.intent(1n, vote(103n));
        return marked.ask(marked.request(1n));
      },
      /height \d+ is above 102/,
    ],
    [
      'nonces published for another connection',
      (at) => {
        at.intent(1n, vote(1n));
        return at.ask(at.request(1n), { ...FROM, connectionId: 'connection-2' });
      },
      /unknown nonce/,
    ],
    [
      'another commitment than the published one',
      (at) => {
        at.intent(1n, vote(1n));
        const request = at.request(1n);
        const other = at.request(1n).messages[0]?.commitments[1]?.commitment;
        const own = request.messages[0]?.commitments[1];
        if (own === undefined || other === undefined) throw new Error('no commitments');
        own.commitment = other;
        return at.ask(request);
      },
      /not the published one/,
    ],
    [
      'a commitment of another signer that was used before',
      (at) => {
        at.intent(1n, vote(1n));
        const first = at.request(1n);
        at.ask(first);
        const second = at.request(1n);
        const [theirs] = second.messages[0]?.commitments ?? [];
        if (theirs === undefined) throw new Error('no commitments');
        theirs.commitment = first.messages[0]?.commitments[0]?.commitment ?? new Uint8Array();
        return at.ask(second);
      },
      /used before/,
    ],
    [
      'an extension beside a prevote',
      (at) => {
        at.intent(1n, vote(1n));
        return at.ask(at.request(1n, [undefined, extension(1n)]));
      },
      /no non-nil precommit/,
    ],
    [
      'an extension beside a nil precommit',
      (at) => {
        at.intent(1n, vote(1n, 0, 'precommit'));
        return at.ask(at.request(1n, [undefined, extension(1n)]));
      },
      /no non-nil precommit/,
    ],
    [
      'an extension of another height',
      (at) => {
        at.intent(1n, vote(1n, 1, 'precommit'));
        return at.ask(at.request(1n, [undefined, extension(2n)]));
      },
      /another vote/,
    ],
    [
      'a vote smuggled in as an extension',
      (at) => {
        at.intent(1n, vote(1n, 1, 'precommit'));
        return at.ask(at.request(1n, [undefined, vote(1n, 2, 'precommit').bytes]));
      },
      /SIGN_BYTES/,
    ],
    [
      'one message twice in one request',
      (at) => {
        at.intent(1n, vote(1n));
        return at.ask(at.request(1n, [undefined, undefined]));
      },
      /one message asked for twice/,
    ],
    [
      'two extensions',
      (at) => {
        at.intent(1n, vote(1n, 1, 'precommit'));
        return at.ask(at.request(1n, [extension(1n), extension(1n)]));
      },
      /one message asked for twice/,
    ],
    [
      'a request without a message',
      (at) => {
        at.intent(1n, vote(1n, 1, 'precommit'));
        return at.ask(at.request(1n, []));
      },
      /found 0/,
    ],
    [
      'three messages',
      (at) => {
        at.intent(1n, vote(1n, 1, 'precommit'));
        return at.ask(at.request(1n, [undefined, extension(1n), extension(1n)]));
      },
      /found 3/,
    ],
    [
      'an intent whose entry a new leader has replaced',
      (at) => {
        at.intent(1n, vote(1n), 4n);
        at.logTerm = at.term;
        return at.ask(at.request(1n));
      },
      /no such entry/,
    ],
    [
      'an intent of this term while the log has an older entry',
      (at) => {
        at.intent(1n, vote(1n));
        at.logTerm = 4n;
        return at.ask(at.request(1n));
      },
      /no such entry/,
    ],
    [
      'nonces of a connection that was lost',
      (at) => {
        at.intent(1n, vote(1n));
        const request = at.request(1n);
        at.release.connectionLost(FROM.peer);
        return at.ask(request);
      },
      /unknown nonce/,
    ],
  ];
  for (const [name, ask, reason] of refusals) {
    it(`refuses ${name}`, () => {
      const asked = ask(scene);
      if (!('kind' in asked)) throw new Error('expected a refusal');
      expect(asked.reason).toMatch(reason);
    });
  }

  it('does not let the mark rise to a height that the chain cannot have reached yet', () => {
    const marked = new Scene([scene.signed(vote(2n))]);
    marked.intent(1n, vote(102n));
    expect(marked.ask(marked.request(1n))).toMatchObject({ moved: { height: 102n } });
    marked.intent(2n, vote(103n));
    expect(marked.ask(marked.request(2n))).toMatchObject({ reason: /height 103 is above 102/ });
    expect(marked.marks.latest(CHAIN)?.height).toBe(102n);
  });

  it('tells the height limit of each new mark, so that a pause is not counted twice', () => {
    const marked = new Scene([scene.signed(vote(2n))]);
    marked.wallMs += 60_000;
    marked.intent(1n, vote(500n));
    marked.synced(marked.request(1n));
    expect(marked.heights.of(CHAIN).height).toBe(500n);
  });

  it('lets nothing through once the epoch is sealed, and uses up no nonce', () => {
    scene.intent(1n, vote(1n));
    const request = scene.request(1n);
    scene.isClosed = true;
    expect(scene.ask(request)).toMatchObject({ kind: 'refused', reason: expect.stringMatching(/sealed/) });
    expect(scene.nonces.size()).toBe(1);
    expect(scene.marks.latest(CHAIN)).toBeUndefined();
  });

  it('tells the leader that it does not know a chain', () => {
    scene.intent(1n, vote(1n));
    scene.isRemoved = true;
    expect(scene.ask(scene.request(1n))).toMatchObject({ kind: 'refused', unknownChain: true });
  });

  it('refuses a round above the limit, unless it has marked these bytes before', () => {
    const timestamp = { seconds: 1n, nanos: 0 };
    for (const round of [2, 3]) {
      const fields = { height: 1n, round, blockId: undefined, timestamp, chainId: CHAIN };
      scene.intent(BigInt(round), parseSignBytes(encodeVoteSignBytes({ type: 'prevote', ...fields })));
    }
    scene.synced(scene.request(2n));
    scene.limits = { ...DEFAULT_LIMITS, roundMax: 1 };
    expect(scene.ask(scene.request(3n))).toMatchObject({ reason: /round 3 is above/ });
    expect(scene.release.release(scene.synced(scene.request(2n))).kind).toBe('shares');
  });

  it('does not move the mark when it refuses', () => {
    const marked = new Scene([scene.signed(vote(2n))]);
    for (const [index, message] of [vote(1n), vote(2n, 2), vote(200n)].entries()) {
      marked.intent(BigInt(index), message);
      marked.ask(marked.request(BigInt(index)));
    }
    expect(marked.marks.latest(CHAIN)?.height).toBe(2n);
  });
});

describe('the second check', () => {
  it('releases shares that verify, once the mark is on disk', () => {
    scene.intent(1n, vote(1n));
    const pending = scene.ask(scene.request(1n));
    if ('kind' in pending) throw new Error(pending.reason);
    scene.sync(pending);
    const answer = scene.release.release(pending);
    expect(answer.kind).toBe('shares');
    if (answer.kind === 'shares') pending.taken[0]?.bound().verifyShare(2, answer.shares[0] as Uint8Array);
  });

  it('releases shares of exactly the vote and its extension, which it has computed during the sync', () => {
    const precommit = vote(1n, 1, 'precommit');
    scene.intent(1n, precommit);
    const request = scene.request(1n, [undefined, extension(1n)]);
    const pending = scene.synced(request);
    scene.release.compute(pending);
    const answer = scene.release.release(pending);
    if (answer.kind !== 'shares') throw new Error(answer.reason);
    for (const [at, message] of [precommit.bytes, extension(1n)].entries())
      sessionOf(group, message, request.messages[at]?.commitments).verifyShare(2, answer.shares[at] ?? expect.fail());
  });

  it('does not blame the leader for a fault of its own', () => {
    scene.intent(1n, vote(1n));
    const pending = scene.synced(scene.request(1n), [broken]);
    expect(() => scene.release.release(pending)).toThrow(RangeError);
  });

  const losses: [string, (at: Scene) => void, RegExp][] = [
    ['the mark is not on disk', () => {}, /mark/],
    [
      'the term moved during the sync',
      (at) => {
        at.term = 6n;
      },
      /term has moved/,
    ],
    [
      'another leads',
      (at) => {
        at.leader = 'other';
      },
      /term has moved/,
    ],
    ['the entry was cut away', (at) => at.entries.clear(), /entry is gone/],
    ['the entry was replaced', (at) => at.intent(1n, vote(1n), 6n), /entry is gone/],
    ['the mark moved on', (at) => at.marks.persisted(at.signed(vote(2n))), /mark has moved on/],
    [
      'the epoch was sealed during the sync',
      (at) => {
        at.isClosed = true;
      },
      /sealed/,
    ],
  ];
  for (const [name, lose, reason] of losses) {
    it(`releases no share when ${name}`, () => {
      scene.intent(1n, vote(1n));
      const pending = scene.ask(scene.request(1n));
      if ('kind' in pending) throw new Error(pending.reason);
      scene.release.compute(pending);
      if (name !== 'the mark is not on disk') scene.sync(pending);
      lose(scene);
      const answer = scene.release.release(pending);
      if (answer.kind !== 'refused') throw new Error('expected a refusal');
      expect(answer.reason).toMatch(reason);
      expect(pending.shares?.every((each) => each.every((byte) => byte === 0))).toBe(true);
    });
  }

  it('releases no share if a commitment is not a point of prime order, and names its signer', () => {
    scene.intent(1n, vote(1n));
    const request = scene.request(1n);
    const [theirs] = request.messages[0]?.commitments ?? [];
    if (theirs === undefined) throw new Error('no commitments');
    theirs.commitment = new Uint8Array(64).fill(1);
    const pending = scene.ask(request);
    if ('kind' in pending) throw new Error(pending.reason);
    scene.sync(pending);
    expect(scene.release.release(pending)).toMatchObject({
      kind: 'refused',
      reason: expect.stringMatching(/bad commitments.*signer 1/),
    });
  });

  it('leaves no nonces and nothing to compute for a request that it refused', () => {
    scene.intent(1n, vote(1n));
    const pending = scene.ask(scene.request(1n));
    if ('kind' in pending) throw new Error(pending.reason);
    scene.sync(pending);
    scene.isClosed = true;
    expect(scene.release.release(pending)).toMatchObject({ kind: 'refused' });
    expect(() => scene.release.compute(pending)).not.toThrow();
    expectWiped(scene.pairs);
  });

  it('holds back equal bytes until the first request is synced', () => {
    scene.intent(1n, vote(1n));
    scene.ask(scene.request(1n));
    const second = scene.ask(scene.request(1n));
    if ('kind' in second) throw new Error(second.reason);
    expect(second.moved).toBeUndefined();
    expect(scene.release.release(second).kind).toBe('refused');
  });
});

describe.each([
  ['key', group.groupKey, next.group.groupKey],
  ['next key', next.group.groupKey, group.groupKey],
])('a hold of the %s', (_, key, other) => {
  beforeEach(() => {
    scene.next = next;
    scene.intent(1n, vote(1n));
  });

  it('stops the first check, before the mark moves or a nonce is used up', () => {
    scene.heldKey = key;
    expect(scene.ask({ ...scene.request(1n), key })).toMatchObject({ kind: 'refused', reason: 'held' });
    expect(scene.marks.latest(CHAIN)).toBeUndefined();
    expect(scene.nonces.size()).toBe(1);
  });

  it('stops the second check if it begins during the sync, and the share is wiped', () => {
    const pending = scene.synced({ ...scene.request(1n), key });
    scene.release.compute(pending);
    scene.heldKey = key;
    expect(scene.release.release(pending)).toMatchObject({ kind: 'refused', reason: 'held' });
    expect(pending.shares?.map((each) => each.some(Boolean))).toEqual([false]);
  });

  it('stops neither check for the other key', () => {
    scene.heldKey = key;
    expect(scene.release.release(scene.synced({ ...scene.request(1n), key: other })).kind).toBe('shares');
  });
});

describe('raw bytes', () => {
  const text = (value: string) => new TextEncoder().encode(value);
  const celestia = (chainId = CHAIN, uniqueId = 'fibre-1') =>
    encodeCelestiaRawBytes({ chainId, rawBytes: text('promise'), uniqueId });
  const bitcoin = text('bridge/v1:0123');
  const all: RawBytesPolicy = { celestia: ['fibre'], 'second-extension': ['bridge/v1:'] };

  it('get a share at once, without a mark or an entry', () => {
    scene.rawBytes = all;
    for (const [kind, bytes] of [
      ['celestia', celestia()],
      ['second-extension', bitcoin],
      ['second-extension', new Uint8Array()],
    ] as const) {
      expect(scene.release.releaseRaw(FROM, scene.rawRequest(kind, bytes))).toMatchObject({ kind: 'shares' });
    }
    expect(scene.marks.latest(CHAIN)).toBeUndefined();
    expect(scene.nonces.size()).toBe(0);
  });

  const refusals: [string, () => RawShareRequest, RegExp][] = [
    [
      'of a kind that this cosigner has off',
      () => scene.rawRequest('sign-bytes', bitcoin),
      /not signed for this chain/,
    ],
    [
      'for an unknown key',
      () => ({ ...scene.rawRequest('celestia', celestia()), key: next.group.groupKey }),
      /that key/,
    ],
    ['of an unknown kind', () => scene.rawRequest('votes', bitcoin), /unknown kind/],
    ['for an unknown chain', () => scene.rawRequest('celestia', celestia(), 'other'), /unknown chain/],
    ['that name another chain', () => scene.rawRequest('celestia', celestia('other')), /another chain id/],
    ['with a unique id that is not allowed', () => scene.rawRequest('celestia', celestia(CHAIN, 'x')), /unique id/],
    ['that are a vote', () => scene.rawRequest('second-extension', vote(1n).bytes), /begin with/],
    ['that are a vote, told as Celestia bytes', () => scene.rawRequest('celestia', vote(1n).bytes), /SignRawBytes/],
  ];
  for (const [name, request, reason] of refusals) {
    it(`${name} are refused, and no nonce is used up`, () => {
      scene.rawBytes = all;
      const asked = request();
      expect(scene.release.releaseRaw(FROM, asked)).toMatchObject({
        kind: 'refused',
        reason: expect.stringMatching(reason),
      });
      expect(scene.nonces.size()).toBe(1);
    });
  }

  it('get a share of the next key once the mark has reached its height', () => {
    const marked = new Scene([scene.signed(vote(5n))]);
    marked.rawBytes = all;
    marked.next = { ...next, fromHeight: 5n };
    const request = marked.rawRequest('second-extension', bitcoin);
    const answer = marked.release.releaseRaw(FROM, request);
    if (answer.kind !== 'shares') throw new Error(answer.reason);
    sessionOf(next.group, bitcoin, request.commitments).verifyShare(2, answer.shares[0] ?? expect.fail());
  });

  it('are not blamed for a fault of this cosigner', () => {
    scene.rawBytes = all;
    expect(() => scene.release.releaseRaw(FROM, scene.rawRequest('celestia', celestia()), broken)).toThrow(RangeError);
  });

  it('get no share once the epoch is sealed', () => {
    scene.rawBytes = all;
    scene.isClosed = true;
    expect(scene.release.releaseRaw(FROM, scene.rawRequest('second-extension', bitcoin))).toMatchObject({
      kind: 'refused',
      reason: expect.stringMatching(/sealed/),
    });
  });

  it('get only one share if they are asked for twice with the same commitments', () => {
    scene.rawBytes = all;
    const request = scene.rawRequest('celestia', celestia());
    expect(scene.release.releaseRaw(FROM, request).kind).toBe('shares');
    expect(scene.release.releaseRaw(FROM, request)).toMatchObject({ kind: 'refused', reason: 'unknown nonce' });
  });

  it('get no share if a commitment is not a point of prime order, and the nonce pair is used up', () => {
    scene.rawBytes = all;
    const request = scene.rawRequest('celestia', celestia());
    const [theirs] = request.commitments;
    if (theirs === undefined) throw new Error('no commitments');
    theirs.commitment = new Uint8Array(64).fill(1);
    expect(scene.release.releaseRaw(FROM, request)).toMatchObject({
      kind: 'refused',
      reason: expect.stringMatching(/bad commitments.*signer 1/),
    });
    expect(scene.nonces.size()).toBe(0);
    expectWiped(scene.pairs);
  });
});

function extension(height: bigint): Uint8Array {
  return encodeExtensionSignBytes({ height, round: 0, chainId: CHAIN, extension: Uint8Array.of(1) });
}

function expectWiped([pair]: readonly NoncePair[]): void {
  expect(() => pair?.use(() => {})).toThrow('NONCE_USED');
}

function broken(): never {
  throw new RangeError('a fault of this cosigner');
}

/** The session as the leader opens it, from what it has asked for. */
function sessionOf(of: typeof group, message: Uint8Array, listed: RawShareRequest['commitments'] = []) {
  const commitments = listed.map(({ identifier, commitment }) => ({
    identifier,
    commitment: frost.parseCommitment(commitment, identifier),
  }));
  return frost.openSession(of, commitments).bind(message);
}
