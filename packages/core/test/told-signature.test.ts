/** A lying peer sends a valid signature as the proof of a refusal. */

import { encodeExtensionSignBytes } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { Frame } from '../src/gen/cosigner/cosigner.js';
import { encodeRaftMessage } from '../src/signing/wire/frame-codec.js';
import { CHAIN, CoreCluster } from './core-cluster.js';

const NOTHING = new Uint8Array();

it('a valid proof from a liar ends no cosigner that has proposed the same vote with another timestamp', async () => {
  const cluster = await CoreCluster.create({ seed: 1 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.ask('c1', cluster.vote({ height: 1n }));
  cluster.run(200);
  cluster.kill('c2');
  cluster.run(2000, () => cluster.leader() !== undefined);
  const extension = encodeExtensionSignBytes({ height: 10n, round: 0, chainId: CHAIN, extension: Uint8Array.of(1) });
  const signed = cluster.vote({ height: 10n, type: 'precommit', seconds: 1n });
  const outcome = cluster.ask('c3', signed);
  if (outcome.kind !== 'signed') throw new Error('expected a signature');
  cluster.kill('c1');
  // From here on, the test makes up everything that c3 says to c2.
  let id: bigint | undefined;
  cluster.tamper = (from, to, frame) => {
    if (to === 'c3') id ??= frame.forwardRequests[0]?.id;
    if (from !== 'c3') return;
    const { position, remembered } = frame;
    Object.assign(frame, { ...Frame.decode(NOTHING), position, remembered });
  };
  cluster.start('c2');
  cluster.run(50);
  const say = (parts: Partial<Frame>) =>
    cluster.deliver('c3', 'c2', Frame.encode({ ...Frame.decode(NOTHING), ...parts }).finish());
  const { term } = cluster.core('c2').status();
  const head = { from: 'c3', to: 'c2', term: term + 1n };
  say({ raft: [encodeRaftMessage({ type: 'heartbeat', ...head, commit: 0n })] });
  cluster.run(20);
  cluster.begin('c2', cluster.vote({ height: 10n, type: 'precommit', seconds: 2n }), extension, 'one');
  cluster.run(20);
  expect(id).toBeDefined();
  say({ raft: [encodeRaftMessage({ type: 'timeout-now', ...head })] });
  cluster.run(20);
  say({
    raft: [encodeRaftMessage({ type: 'vote-reply', from: 'c3', to: 'c2', term: term + 2n, granted: true })],
    marks: { term: term + 2n, complete: true, marks: [] },
  });
  cluster.run(20);
  expect(cluster.core('c2').status().role).toBe('leader');
  const proof = {
    signBytes: signed,
    signature: outcome.signature,
    extensionHash: NOTHING,
    extensionSignature: NOTHING,
  };
  const reply = {
    id: id as bigint,
    signature: NOTHING,
    seconds: 0n,
    nanos: 0,
    extensionSignature: NOTHING,
    denied: 'no',
    notLeader: false,
    proof,
  };
  expect(() => say({ forwardReplies: [reply] })).not.toThrow();
});
