import { expect, it } from 'vitest';
import { Refusal } from '../src/gen/cosigner/cosigner.js';
import { CommitmentPool } from '../src/signing/coordinator/commitment-pool.js';
import { Sessions } from '../src/signing/coordinator/sessions.js';
import { newTask, type SigningSession } from '../src/signing/coordinator/signing-task.js';
import type { CoreChain, CoreDeps, CoreOptions } from '../src/signing/types.js';

it('a task that two sessions could finish at one moment is finished once', () => {
  const members = ['c1', 'c2', 'c3'].map((name, at) => ({ name, identifier: at + 1 }));
  const pool = new CommitmentPool();
  for (const set of [
    [1, 2],
    [1, 3],
  ]) {
    const commitment = { number: 1n, bytes: new Uint8Array(64), points: undefined as never };
    for (const member of set) pool.add(set, member, [commitment]);
  }
  let nowMs = 0;
  const bound = { aggregate: () => new Uint8Array(64) };
  const deps = {
    frost: { openSession: () => ({ bind: () => bound }) },
    verify: () => true,
    monotonicMs: () => nowMs,
    emit: () => {},
  } as unknown as CoreDeps;
  const options = { name: 'c1', members, threshold: 2 } as unknown as CoreOptions;
  const sessions = new Sessions({
    options,
    deps,
    pool,
    isConnected: () => true,
    refill: () => {},
  });
  const opened: SigningSession[] = [];
  let isDurable = false;
  let finished = 0;
  const rules = {
    willing: () => members.map(({ name }) => name),
    mayFinish: () => isDurable,
    request: () => {},
    opened: (session: SigningSession) => void opened.push(session),
    finished: () => void finished++,
  };
  const chain = { chainId: 'c', group: { groupKey: new Uint8Array(32) } } as CoreChain;
  sessions.start(newTask({ key: 'k', chain, label: 'k', messages: [new Uint8Array(1)], rules, startedMs: 0 }));
  nowMs = 1000;
  sessions.tick(() => true);
  expect(opened.map(({ signerSet }) => signerSet)).toEqual([
    [1, 2],
    [1, 3],
  ]);
  for (const { id, signerSet } of opened) {
    for (const member of members.filter(({ identifier }) => signerSet.includes(identifier)))
      sessions.shareReplied(member, {
        session: id,
        shares: [new Uint8Array(32)],
        refused: '',
        refusal: Refusal.UNSAID,
      });
  }
  expect(finished).toBe(0);
  isDurable = true;
  sessions.tryFinishAll();
  expect(finished).toBe(1);
});

it.each(['abandoned', 'overtaken'])('the next commitments go to a live task, not to an older %s one', (stale) => {
  const members = ['c1', 'c2'].map((name, at) => ({ name, identifier: at + 1 }));
  const pool = new CommitmentPool();
  let nowMs = 0;
  const sessions = new Sessions({
    options: { name: 'c1', members, threshold: 2 } as unknown as CoreOptions,
    deps: { monotonicMs: () => nowMs, emit: () => {} } as unknown as CoreDeps,
    pool,
    isConnected: () => true,
    refill: () => {},
  });
  const opened: string[] = [];
  let isLate = false;
  for (const key of [stale, 'live']) {
    const willing = () => (isLate && key === 'overtaken' ? [] : ['c1', 'c2']);
    const rules = { willing, mayFinish: () => true, request() {}, finished() {}, opened: () => void opened.push(key) };
    const chain = { chainId: key } as CoreChain;
    sessions.start(newTask({ key, chain, label: key, messages: [new Uint8Array(1)], rules, startedMs: 0 }));
  }
  const publish = (number: bigint) => {
    for (const member of [1, 2])
      pool.add([1, 2], member, [{ number, bytes: new Uint8Array(64), points: undefined as never }]);
    sessions.nonces();
  };
  isLate = true;
  sessions.tick(({ key }) => key !== 'abandoned');
  publish(1n);
  expect(opened).toEqual(['live']);
  // A node asks for it again.
  [isLate, nowMs] = [false, 100];
  publish(2n);
  sessions.tick(() => true);
  expect(opened).toEqual(['live', stale]);
});
