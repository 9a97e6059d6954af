import { randomBytes } from 'node:crypto';
import { DEFAULT_LIMITS } from '@quorumsign/core';
import { loadFrost } from '@quorumsign/frost';
import { encodeVoteSignBytes } from '@quorumsign/sign-state';
import { afterEach, expect, it, vi } from 'vitest';
import { FIRST_EPOCH } from '../../../core/src/signing/epoch.js';
import { createVerifier } from '../../../home/src/verifier.js';
import { CoreHost } from '../../src/cosigner/core-host.js';

const frost = await loadFrost();
/** More than begin in one turn. */
const CHAINS = Array.from({ length: 30 }, (_, at) => `chain-${at}`);

afterEach(() => void vi.useRealTimers());

/** Never yields to the event loop, where another file of this worker could set a fake timer. */
async function advance(ms) {
  for (let at = 0; at < ms; at++) {
    vi.advanceTimersByTime(1);
    await Promise.resolve();
  }
}

/** The only member of a cluster, which has just been asked for a vote of each chain. */
async function askedHost() {
  vi.useFakeTimers();
  const random = randomBytes;
  const dealt = frost.deal({ secret: frost.randomSecret(random), threshold: 1, identifiers: [1], epoch: 1, random });
  const [share] = dealt.shares;
  const chains = CHAINS.map((chainId) => ({
    chainId,
    group: dealt.group,
    share,
    limits: DEFAULT_LIMITS,
    rawBytes: {},
  }));
  const position = { storeId: 'ab'.repeat(16), batches: 0n };
  const log = {
    recovered: { position, records: [] },
    position: () => position,
    append: vi.fn(async () => {}),
    snapshotDue: () => false,
    assertInPlace: vi.fn(async () => {}),
  };
  const host = new CoreHost(
    { cluster: 'test', cosigner: 'alpha', chains, deadlineMs: 2000, heartbeatMs: 50, electionMs: 300 },
    {
      frost,
      log,
      shareSets: [{ epoch: FIRST_EPOCH, members: [{ name: 'alpha', identifier: 1 }], threshold: 1, chains }],
      verify: createVerifier(),
      perform: () => {},
      fatal: (error) => expect.unreachable(String(error)),
    },
  );
  host.startTicks();
  await advance(2000);
  const outcomes = [];
  for (const chainId of CHAINS) {
    const timestamp = { seconds: 1n, nanos: 0 };
    const vote = encodeVoteSignBytes({ type: 'prevote', height: 1n, round: 0, timestamp, chainId });
    host.queue((core) => core.sign(vote, undefined, ({ kind }) => outcomes.push(kind)));
  }
  return { host, outcomes, log };
}

it('a host gives queued votes their turns', async () => {
  const { host, outcomes } = await askedHost();
  await advance(1000);
  host.stopTicks();
  expect(outcomes).toEqual(CHAINS.map(() => 'signed'));
});

it('a volume that hangs holds only one thread for the check of its files', async () => {
  const { host, log } = await askedHost();
  log.assertInPlace.mockClear().mockReturnValue(new Promise(() => {}));
  await advance(4000);
  host.stopTicks();
  expect(log.assertInPlace).toHaveBeenCalledTimes(1);
});

it('a host that stops begins no queued vote, and comes to rest', async () => {
  const { host, outcomes } = await askedHost();
  host.stopTicks();
  await advance(1000);
  expect(outcomes.length).toBeLessThan(CHAINS.length);
  expect(vi.getTimerCount()).toBe(0);
});
