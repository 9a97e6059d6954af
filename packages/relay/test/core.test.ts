import { decodeRequest, type NodeReply, type NodeRequest } from '@quorumsign/privval';
import { describe, expect, it } from 'vitest';
import { nextHeight } from '../../core/src/signing/keys/node-height.js';
import {
  pubKeyRequest,
  signBytesRequest,
  signProposalRequest,
  signRawBytesRequest,
} from '../../privval/src/test-node/node-messages.js';
import { isBetweenBlocks, PING_MS, SILENT_MS } from '../src/core/chain-relay.js';
import { witnessesOf } from '../src/core/cosigners.js';
import { FALLBACK_MS, LATE_MS_MIN } from '../src/core/poll.js';
import { Lab } from './core-lab.js';
import { BLOCK, CHAIN, honestReply, KEY, KEY_REQUEST, NEXT_KEY, voteAt, voteRequest } from './signer.js';

type Script = (request: NodeRequest) => NodeReply;

const NEVER = Number.POSITIVE_INFINITY;
const REFUSAL = { kind: 'refused', request: 'sign-vote', message: 'no' } as const;
const JUNK = Buffer.alloc(64, 3);
const EARLIER = { seconds: 1n, nanos: 0 };
const rightFor = (message: Uint8Array, key = KEY): NodeReply => honestReply(decodeRequest(message), key);
const altered =
  (change: object): Script =>
  (request) => ({ ...honestReply(request), ...change });
const withNextKey: Script = (request) => honestReply(request, NEXT_KEY);
const proposal = (more = {}): Uint8Array =>
  signProposalRequest({ ...voteAt(1), blockId: BLOCK, polRound: -1, ...more }, CHAIN);

function vote(lab: Lab, times = 1): void {
  for (let height = 1; height <= times; height++) {
    expect(lab.ask(voteRequest(height))).toEqual(rightFor(voteRequest(height)));
    lab.clock.advance(1000);
  }
}

describe('whom the relay asks', () => {
  it('a calm cluster is asked each vote once', () => {
    const lab = Lab.serving();
    for (let block = 0; block < 120; block++) {
      vote(lab);
      expect(lab.ask(KEY_REQUEST)).toEqual(rightFor(KEY_REQUEST));
    }
    expect(lab.votes).toEqual([120, 0, 0]);
    expect(lab.all.map(({ note }) => note)).toEqual(['asked', 'spare', 'spare']);
  });

  it('a late link brings in the others, and its late reply is thrown away', () => {
    const lab = Lab.serving();
    lab.alpha.delayMs = 300;
    expect(lab.ask(voteRequest(1))).toEqual(rightFor(voteRequest(1)));
    expect(lab.waitedMs).toBe(LATE_MS_MIN + 5);
    expect(lab.all.map(({ note }) => note)).toEqual(['spare', 'asked', 'spare']);
    // Only alpha can bring the next vote, and it still owes the last one.
    lab.beta.delayMs = lab.gamma.delayMs = NEVER;
    expect(lab.ask(voteRequest(2))).toEqual(rightFor(voteRequest(2)));
    expect(lab.rejected).toEqual([]);
  });

  it('an ended link brings in the others at once', () => {
    const lab = Lab.serving();
    lab.clock.setTimer(1, () => lab.alpha.hangUp());
    vote(lab);
    expect(lab.waitedMs).toBeLessThan(LATE_MS_MIN);
  });

  it('a cosigner that connects during a request is asked', () => {
    const lab = Lab.serving();
    for (const each of lab.all) each.hangUp();
    lab.clock.setTimer(300, () => lab.gamma.connect());
    vote(lab);
  });

  it('an overloaded cluster is not asked three times', () => {
    const lab = Lab.serving();
    lab.setAll({ delayMs: 600 });
    vote(lab, 50);
    expect(lab.votes).toEqual([50, 2, 2]);
  });

  it('one slow vote does not delay the next fail-over', () => {
    const lab = Lab.serving();
    for (const delayMs of [5, 600, 5]) {
      lab.setAll({ delayMs });
      vote(lab);
    }
    lab.alpha.delayMs = NEVER;
    vote(lab);
    expect(lab.waitedMs).toBe(LATE_MS_MIN + 5);
  });

  it('a cosigner that gets slower little by little loses its place', () => {
    const lab = Lab.serving();
    for (let block = 0; block < 101; block++) {
      lab.alpha.delayMs += 4;
      vote(lab);
    }
    expect(lab.waitedMs).toBe(5);
  });

  it('a silent link is ended, and so is one that is out of step', () => {
    const lab = Lab.serving();
    lab.alpha.delayMs = NEVER;
    vote(lab);
    lab.clock.advance(SILENT_MS + PING_MS);
    if (lab.gamma.link) lab.relay.receive(lab.gamma.link, REFUSAL);
    expect(lab.all.map(({ link }) => link?.name)).toEqual([undefined, 'beta', undefined]);
  });

  it('a request ends with the connection of its node, and a stop leaves no timer', () => {
    const lab = Lab.serving();
    lab.relay.request(voteRequest(), () => expect.unreachable());
    lab.relay.nodeChanged('node-away');
    lab.clock.advance(100);
    expect(lab.beta.note).toBe('node-away');
    lab.relay.stop();
    expect(lab.clock.pendingTimers).toBe(0);
  });
});

describe('from one cosigner, this never reaches the node and costs no vote:', () => {
  const second = voteRequest(1, { secondExtension: JUNK });
  it.each<[string, Uint8Array, Script]>([
    ['a wrong signature', voteRequest(), altered({ signature: JUNK })],
    ['a short signature', voteRequest(), altered({ signature: JUNK.subarray(1) })],
    ['a signature of another key', voteRequest(), withNextKey],
    ['a wrong extension signature', voteRequest(), altered({ extensionSignature: JUNK })],
    ['a missing extension signature', voteRequest(), altered({ extensionSignature: undefined })],
    ['a surplus one on a prevote', voteRequest(1, { type: 'prevote' }), altered({ extensionSignature: JUNK })],
    ['a surplus one on a vote for nil', voteRequest(1, { blockId: undefined }), altered({ extensionSignature: JUNK })],
    ['a missing second one', second, altered({ secondExtensionSignature: undefined })],
    ['a wrong second one', second, altered({ secondExtensionSignature: JUNK })],
    ['a changed vote', voteRequest(), () => rightFor(voteRequest(1, { round: 1 }))],
    ['a timestamp that was not signed', voteRequest(), altered({ timestamp: EARLIER })],
    ['an impossible timestamp', voteRequest(), altered({ timestamp: { seconds: 1n, nanos: -1 } })],
    ['a reply of another kind', voteRequest(), () => rightFor(KEY_REQUEST)],
    ['a wrong signature of a proposal', proposal(), altered({ signature: JUNK })],
    ['a proposal of another time', proposal(), () => rightFor(proposal({ timestamp: EARLIER }))],
    ['a wrong signature of raw bytes', signBytesRequest(JUNK), withNextKey],
    [
      "a wrong signature of Celestia's",
      signRawBytesRequest({ chainId: CHAIN, rawBytes: JUNK, uniqueId: 'a' }),
      withNextKey,
    ],
    ['a wrong public key', KEY_REQUEST, withNextKey],
    ['a short public key', KEY_REQUEST, altered({ publicKey: JUNK.subarray(33) })],
  ])('%s', (_title, message, lie) => {
    const lab = Lab.serving();
    vote(lab);
    lab.alpha.reply = lie;
    expect(lab.ask(message)).toEqual(rightFor(message));
    expect(lab.waitedMs).toBeLessThan(LATE_MS_MIN);
    expect(lab.rejected).toEqual(['alpha']);
    expect(lab.alpha.note).toBe('spare');
  });
});

describe('an empty second extension', () => {
  const withSecond = altered({ secondExtensionSignature: KEY.sign(new Uint8Array()) });
  const whole = withSecond(decodeRequest(voteRequest()));

  it("a cosigner cannot leave out CometBFT 2.0's second extension signature just after the relay's start", () => {
    const lab = Lab.started();
    lab.beta.reply = lab.gamma.reply = withSecond;
    lab.beta.delayMs = lab.gamma.delayMs = 2 * FALLBACK_MS;
    expect([lab.ask(voteRequest()), lab.rejected]).toEqual([whole, ['alpha']]);
  });

  it("nor after the node's upgrade, while the others dial again", () => {
    const lab = Lab.serving();
    lab.relay.nodeChanged('node-away');
    lab.relay.nodeChanged('serving');
    lab.beta.reply = withSecond;
    for (const each of [lab.beta, lab.gamma]) each.hangUp();
    lab.clock.setTimer(300, () => lab.beta.connect());
    expect(lab.ask(voteRequest())).toEqual(whole);
  });

  it('for an older node, the cluster confirms once that it signs none', () => {
    const lab = Lab.started();
    vote(lab, 3);
    expect([lab.votes, lab.rejected]).toEqual([[3, 1, 1], []]);
  });

  it('the only cosigner that is left serves an older node, and confirms nothing', () => {
    const lab = Lab.started();
    for (const each of [lab.beta, lab.gamma]) each.hangUp();
    lab.clock.advance(PING_MS);
    vote(lab);
    lab.beta.reply = withSecond;
    lab.beta.connect();
    expect(lab.ask(voteRequest())).toEqual(whole);
  });
});

describe('an honest reply that looks odd', () => {
  it('a vote may come back with the timestamp of another sentry', () => {
    const lab = Lab.serving();
    lab.alpha.reply = () => rightFor(voteRequest(1, { timestamp: EARLIER }));
    expect(lab.ask(voteRequest())).toMatchObject({ timestamp: EARLIER });
  });

  it('a cluster that signs no extensions confirms that once, but not for a filled extension', () => {
    const lab = Lab.serving();
    lab.setAll({ reply: altered({ extensionSignature: undefined }) });
    for (const height of [1, 2, 3]) expect(lab.ask(voteRequest(height))?.kind).toBe('signed-vote');
    expect(lab.votes).toEqual([3, 1, 1]);
    expect(lab.ask(voteRequest(4, { extension: JUNK }))).toBeUndefined();
  });

  it('a signature by a key that only the node knows is passed on if it is confirmed', () => {
    const lab = Lab.serving();
    const message = voteRequest(1, {}, NEXT_KEY);
    lab.setAll({ reply: withNextKey });
    lab.alpha.reply = altered({ signature: JUNK });
    expect(lab.ask(message)).toEqual(rightFor(message, NEXT_KEY));
  });
});

describe('the public key', () => {
  it('the node is dialled only when there is an answer', () => {
    const lab = new Lab();
    lab.alpha.reply = withNextKey;
    for (const each of [lab.alpha, lab.alpha, lab.beta]) {
      each.connect();
      lab.clock.advance(100);
    }
    lab.clock.advance(20_000);
    expect(lab.relay.node).toBe('waiting');
    lab.gamma.connect();
    lab.clock.advance(100);
    expect(lab.relay.node).toBe('serving');
    lab.setAll({ delayMs: NEVER });
    expect(lab.ask(KEY_REQUEST)).toEqual(rightFor(KEY_REQUEST));
  });

  it('a changed key is taken only when confirmed', () => {
    const lab = Lab.serving();
    vote(lab);
    lab.alpha.reply = withNextKey;
    lab.gamma.delayMs = NEVER;
    expect(lab.ask(KEY_REQUEST)).toEqual(rightFor(KEY_REQUEST));
    lab.beta.reply = withNextKey;
    expect(lab.ask(KEY_REQUEST)).toEqual(rightFor(KEY_REQUEST, NEXT_KEY));
    expect(lab.ask(voteRequest(2, {}, NEXT_KEY))).toEqual(rightFor(voteRequest(2, {}, NEXT_KEY), NEXT_KEY));
  });

  it.each([5, NEVER])(
    'cosigners that were last asked long ago confirm a rotation, if the first takes %d ms',
    (delayMs) => {
      const lab = Lab.serving();
      for (const each of lab.all) {
        const trail = { height: 2n, isConnected: true, keyRequests: 0 };
        each.reply = (request) => {
          if (request.kind === 'sign-vote') Object.assign(trail, { height: request.vote.height, keyRequests: 0 });
          if (request.kind !== 'pub-key') return honestReply(request);
          trail.keyRequests++;
          return honestReply(request, nextHeight(trail, { signed: 9n, tip: undefined }) >= 10n ? NEXT_KEY : KEY);
        };
      }
      lab.ask(voteRequest(9));
      lab.alpha.delayMs = delayMs;
      expect(lab.ask(KEY_REQUEST)).toEqual(rightFor(KEY_REQUEST, NEXT_KEY));
    },
  );

  it('a cosigner that hides a rotation is overruled at the next commit', () => {
    const lab = Lab.serving();
    vote(lab);
    lab.beta.reply = lab.gamma.reply = withNextKey;
    expect(lab.ask(KEY_REQUEST)).toEqual(rightFor(KEY_REQUEST));
    expect(lab.ask(KEY_REQUEST)).toEqual(rightFor(KEY_REQUEST, NEXT_KEY));
  });
});

describe('refusals', () => {
  it('one refusal is not passed on, and n - t + 1 are', () => {
    const lab = Lab.serving();
    lab.alpha.reply = () => REFUSAL;
    lab.beta.delayMs = lab.gamma.delayMs = FALLBACK_MS - 1;
    vote(lab);
    lab.setAll({ reply: () => REFUSAL, delayMs: 5 });
    lab.gamma.delayMs = NEVER;
    expect(lab.ask(voteRequest(2))).toEqual(REFUSAL);
    expect([lab.waitedMs, lab.left]).toEqual([10, 0]);
  });

  it.each([
    [1, 1, 1],
    [2, 3, 2],
    [3, 4, 2],
    [3, 5, 3],
    [2, 6, 2],
  ])('with a threshold of %d and %d listed, %d are believed', (threshold, members, witnesses) => {
    expect(witnessesOf({ threshold, members })).toBe(witnesses);
  });

  it('a lone refusal is passed on after a short wait', () => {
    const lab = Lab.serving();
    lab.alpha.reply = () => REFUSAL;
    lab.beta.delayMs = lab.gamma.delayMs = NEVER;
    expect([lab.ask(voteRequest()), lab.waitedMs]).toEqual([REFUSAL, FALLBACK_MS + 5]);
  });

  it.each([
    ['are silent', { delayMs: NEVER }],
    ['forge', { reply: altered({ signature: JUNK }) }],
  ])('no error is invented if all %s', (_title, script) => {
    const lab = Lab.serving();
    lab.setAll(script);
    expect(lab.ask(voteRequest())).toBeUndefined();
  });

  it('a node of another chain is told so', () => {
    expect(Lab.serving().ask(pubKeyRequest('other'))).toMatchObject({ message: expect.stringContaining('"other"') });
  });

  it('a pause or standby of the cluster leaves the node to another signer', () => {
    const lab = Lab.serving();
    lab.setAll({ reply: () => REFUSAL, holds: true });
    lab.gamma.delayMs = NEVER;
    expect([lab.ask(voteRequest()), lab.left]).toEqual([REFUSAL, 1]);
  });

  it("one member's standby does not", () => {
    const lab = Lab.serving();
    Object.assign(lab.alpha, { reply: () => REFUSAL, holds: true });
    vote(lab, 3);
    expect([lab.alpha.link, lab.left]).toEqual([undefined, 0]);
  });

  it('a relay without cosigners leaves the node until one is back', () => {
    const lab = Lab.serving();
    for (const each of lab.all) each.hangUp();
    lab.clock.advance(2 * PING_MS);
    expect(lab.relay.node).toBe('waiting');
    lab.beta.connect();
    expect(lab.relay.node).toBe('serving');
  });
});

it('a stop waits until a chain has just committed, and no other is voting', () => {
  const lab = Lab.started();
  const mayStop = () => isBetweenBlocks([lab.relay]);
  expect(mayStop()).toBe(true);
  vote(lab);
  expect(mayStop()).toBe(false);
  lab.ask(KEY_REQUEST);
  expect(mayStop()).toBe(true);
  expect(isBetweenBlocks([lab.relay, { phase: 'voting' }])).toBe(false);
  lab.clock.advance(500);
  expect(mayStop()).toBe(false);
});
