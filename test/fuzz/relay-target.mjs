// The port of a relay. Strangers knock, while three stand-ins for cosigners serve a test node with one key.
// The stand-in that is asked first for a vote alters its reply. The node must get every vote all the same,
// on its first connection, and it verifies each by itself.

import { randomBytes, sign } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger, systemClock } from '@quorumsign/base';
import { createNodeDialer, decodeRequest, encodeReply, handleRequest, secretConnectionIdOf } from '@quorumsign/privval';
import { TestNode } from '@quorumsign/privval/test-node';
import { parseSignBytes } from '@quorumsign/sign-state';
import { sleep } from '../support/cluster.mjs';
import { RelayProcess } from '../support/relay.mjs';
import { blockOf } from '../support/validator.mjs';
import { disturbSecret } from './handshakes.mjs';
import { privateKey, publicBytes, secretLink } from './links.mjs';
import { flip, spoilBytes } from './mutate.mjs';
import { Sizes } from './sizes.mjs';
import { dial } from './streams.mjs';
import { ANSWER_MS_MAX, ownFaults } from './watch.mjs';

const NAMES = ['alpha', 'beta', 'gamma'];
/** The relay's ephemeral key and its proof. */
const HANDSHAKE_BYTES = 35 + 1044;
const WAIT_MS_MAX = 15_000;

export async function runRelay(target, chainId, minutes) {
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-fuzz-'));
  const options = { listen: 'tcp://127.0.0.1:0', chainId, extensionsEnabled: true, retries: 0 };
  const node = new TestNode(options, { clock: systemClock, randomBytes });
  await node.start();
  const relay = await RelayProcess.create({ home: join(directory, 'relay'), chainId, node: node.address });
  const cosigners = new StandIns(relay.address, chainId);
  try {
    relay.admit(NAMES.map((name) => ({ name, id: secretConnectionIdOf(seedOf(name)) })));
    await sleep(2000); // Its watchdog's pipe is open from then on.
    await cosigners.untilConnected();
    await node.getPublicKey();
    const sizes = new Sizes(new Map([['relay', relay.child]]));
    const hasBudget = target.begin();
    const goesOn = () => hasBudget() && sizes.alive;
    const watched = sizes.watch(goesOn);
    const knocks = [];
    while (goesOn()) {
      const stranger = target.next();
      knocks.push(knock(target, stranger.random, relay).catch(({ message }) => target.blame(stranger.number, message)));
      const lie = target.next();
      await cosigners.untilConnected();
      await vote(target, lie, node, cosigners).catch(({ message }) => target.blame(lie.number, message));
      await target.pause();
    }
    await Promise.all([watched, ...knocks]);
    await sizes.quiet();
    const [{ line, wrong }] = sizes.report(minutes);
    console.log(`relay    ${line}`);
    if (relay.starts > 1) wrong.push(`the relay has ended: ${relay.log().slice(-1500)}`);
    if (!relay.log().includes('not passed on')) wrong.push('no lie was noticed');
    for (const problem of [...wrong, ...ownFaults(relay.log())]) target.blame(target.cases, problem);
  } finally {
    await relay.stop();
    cosigners.stop();
    await node.stop();
    rmSync(directory, { recursive: true });
  }
}

async function knock(target, random, relay) {
  const stream = await dial({ host: '127.0.0.1', port: Number(relay.chain.listen.split(':')[1]) });
  await (random.chance(0.2) ? secretLink(stream) : disturbSecret(stream, random));
  const isEnded = random.chance(0.5) || (await stream.closes(WAIT_MS_MAX));
  stream.close(random);
  if (!isEnded) throw new Error('a stranger has kept its connection');
  if (stream.bytes > HANDSHAKE_BYTES) throw new Error('a stranger has got more than the handshake');
  target.count('closed');
}

async function vote(target, { number, random }, node, cosigners) {
  const height = BigInt(number);
  const type = random.pick(['prevote', 'precommit']);
  const extension = random.bytes(type === 'prevote' ? 0 : random.pick([0, 100]));
  const timestamp = { seconds: 1_700_000_000n, nanos: number };
  cosigners.lie = { height, alter: (reply) => alter(random, reply) };
  const sinceMs = performance.now();
  const answer = await node.signVote({ type, height, round: 0, blockId: blockOf(height), timestamp, extension });
  if (answer.kind !== 'signed') throw new Error(`one refusal has reached the node: ${answer.description}`);
  if (performance.now() - sinceMs > ANSWER_MS_MAX) throw new Error('the vote was late');
  target.count('signature');
}

function alter(random, reply) {
  const part = random.pick(['signature', 'extensionSignature', 'secondExtensionSignature']);
  return random.weighted([
    [4, () => spoilBytes(random, Buffer.from(encodeReply(reply)))],
    [3, () => flip(random, Buffer.from(encodeReply(reply)))],
    [4, () => encodeReply({ ...reply, [part]: random.bytes(random.pick([0, 1, 64, 65, 5000])) })],
    [
      1,
      () =>
        encodeReply({ ...reply, timestamp: { seconds: random.pick([0n, -1n, 2n ** 62n]), nanos: -random.below(2) } }),
    ],
    [1, () => encodeReply({ kind: 'refused', request: random.pick(['sign-vote', 'pub-key']), message: 'no' })],
    [1, () => encodeReply({ kind: random.pick(['ping', 'empty']) })],
    [1, () => random.bytes(random.pick([10, 10_240, 10_241, 100_000]))],
  ])();
}

function seedOf(name) {
  return Buffer.alloc(32, name);
}

class StandIns {
  /** For the first reply at its height. */
  lie;
  #dialers;

  constructor(address, chainId) {
    const key = privateKey('Ed25519', randomBytes(32));
    /** @type {import('@quorumsign/privval').SignerBackend} */
    const signer = {
      publicKey: () => publicBytes(key),
      signRaw: async () => ({ kind: 'denied', message: 'no raw bytes' }),
      sign: async ({ signBytes, extensionSignBytes }) => ({
        kind: 'signed',
        signature: sign(null, signBytes, key),
        timestamp: parseSignBytes(signBytes).timestamp,
        extensionSignature: extensionSignBytes && sign(null, extensionSignBytes, key),
      }),
    };
    /** @type {import('@quorumsign/privval').MessageHandler} */
    const backend = async (bytes, signal) => {
      const handled = await handleRequest(
        decodeRequest(bytes),
        { chainId, backend: signer, signExtensions: 'when-wanted' },
        signal,
      );
      if (handled.kind !== 'reply') return handled;
      const [{ reply }, { lie }] = [handled, this];
      if (reply.kind !== 'signed-vote' || reply.vote.height !== lie?.height)
        return { kind: 'reply', bytes: encodeReply(reply) };
      this.lie = undefined;
      return { kind: 'reply', bytes: lie.alter(reply) };
    };
    this.#dialers = NAMES.map((name) =>
      createNodeDialer(
        { address, chainId, identityKeySeed: seedOf(name), backend, redialMs: 20 },
        { clock: systemClock, logger: silentLogger },
      ),
    );
    for (const dialer of this.#dialers) dialer.start();
  }

  async untilConnected() {
    const endMs = performance.now() + WAIT_MS_MAX;
    while (this.#dialers.some((dialer) => dialer.status().inUseForMs === undefined)) {
      if (performance.now() > endMs) throw new Error('a cosigner does not get in');
      await sleep(10);
    }
  }

  stop() {
    for (const dialer of this.#dialers) dialer.stop();
  }
}
