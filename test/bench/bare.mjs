// The yardstick: only what a 2-of-3 vote must do on this stack. That is the node's connection, one gRPC
// round trip over mutual TLS, FROST with fresh checked nonces, a synced write at both signers, and a
// verification. It is no signer: its key is public, and it has no rule and no log.
//
//   node bare.mjs leader|signer DIR PORT [CHAIN=NODE]...      DIR has ca.pem, cert.pem and key.pem

import { createHash, randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises';
import grpc from '@grpc/grpc-js';
import { silentLogger, systemClock } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import { createNodeDialer } from '@quorumsign/privval';
import { parseSignBytes } from '@quorumsign/sign-state';
import { collectLessOftenWhenBusy } from '../../packages/cli/dist/heap.js';
import { createVerifier } from '../../packages/home/dist/verifier.js';

const METHOD = '/bare/Stream';
const [NONCES, SHARES] = [1, 2];
const [BATCH, POOL] = [8, 256];
const [BLOCK_BYTES, BLOCKS] = [4096, 1024];
const COMMITMENT_BYTES = 64;

const [role, directory, port, ...nodes] = process.argv.slice(2);
collectLessOftenWhenBusy(nodes.length);
const address = `127.0.0.1:${port}`;
const [ca, cert, key] = ['ca', 'cert', 'key'].map((name) => fs.readFileSync(join(directory, `${name}.pem`)));
const same = (bytes) => bytes;
const fixed = (length) => createHash('shake256', { outputLength: length }).update('bare').digest();
const frost = await loadFrost();
const secret = frost.secretFromSeed(fixed(32));
const { group, shares } = frost.deal({ secret, threshold: 2, identifiers: [1, 2, 3], epoch: 1, random: fixed });
const share = shares[role === 'leader' ? 0 : 1];
const pairs = [];
const durable = openLog();
if (role === 'leader') lead();
else serve();

function makePairs() {
  const made = Array.from({ length: BATCH }, () => frost.generateNonces(share, randomBytes));
  pairs.push(...made);
  return made;
}

function bind(commitments, message) {
  return frost
    .openSession(
      group,
      commitments.map((commitment, at) => ({ identifier: at + 1, commitment })),
    )
    .bind(message);
}

/** One synced block serves all who came while the last one was written. */
function openLog() {
  const file = join(directory, `${role}.log`);
  fs.writeFileSync(file, Buffer.alloc(BLOCK_BYTES * BLOCKS), { flush: true });
  const descriptor = fs.openSync(file, fs.constants.O_RDWR | fs.constants.O_DSYNC);
  const block = Buffer.alloc(BLOCK_BYTES, 1);
  const waiting = [];
  let [isWriting, written] = [false, 0];
  const write = () => {
    if (isWriting || waiting.length === 0) return;
    const batch = waiting.splice(0);
    isWriting = true;
    fs.write(descriptor, block, 0, BLOCK_BYTES, (written++ % BLOCKS) * BLOCK_BYTES, (error) => {
      if (error) throw error;
      isWriting = false;
      write();
      for (const done of batch) done();
    });
  };
  return () =>
    new Promise((done) => {
      waiting.push(done);
      write();
    });
}

function serve() {
  const answer = (stream) => {
    const refill = () => {
      while (pairs.length < POOL) {
        const points = makePairs().flatMap(({ commitment }) => [commitment.hiding, commitment.binding]);
        stream.write(Buffer.concat([Buffer.of(NONCES), ...points]));
      }
    };
    refill();
    stream.on('data', async (frame) => {
      const synced = durable();
      const parts = [Buffer.of(SHARES)];
      for (let rest = frame; rest.length > 0;) {
        const end = COMMITMENT_BYTES + 4 + rest.readUInt32LE(COMMITMENT_BYTES);
        const theirs = frost.parseCommitment(rest.subarray(0, COMMITMENT_BYTES), 1);
        const pair = pairs.shift();
        parts.push(bind([theirs, pair.commitment], rest.subarray(COMMITMENT_BYTES + 4, end)).signShare(share, pair));
        rest = rest.subarray(end);
      }
      await synced;
      stream.write(Buffer.concat(parts));
      if (pairs.length < POOL) setTimeout(refill, 2);
    });
  };
  const server = new grpc.Server({ 'grpc.enable_channelz': 0 });
  server.register(METHOD, answer, same, same, 'bidi');
  server.bindAsync(
    address,
    grpc.ServerCredentials.createSsl(ca, [{ private_key: key, cert_chain: cert }], true),
    (error) => {
      if (error) throw error;
    },
  );
}

function lead() {
  const verify = createVerifier();
  const credentials = grpc.credentials.createSsl(ca, key, cert, { checkServerIdentity: () => undefined });
  const client = new grpc.Client(address, credentials, {
    'grpc.ssl_target_name_override': 'localhost',
    'grpc.enable_channelz': 0,
    'grpc.enable_retries': 0,
    'grpc.enable_http_proxy': 0,
  });
  const stream = client.makeBidiStreamRequest(METHOD, same, same, new grpc.Metadata({ waitForReady: true }));
  const [theirs, asked] = [[], []];
  stream.on('data', (frame) => {
    if (frame[0] === SHARES) return asked.shift()(frame);
    for (let at = 1; at < frame.length; at += COMMITMENT_BYTES)
      theirs.push(frost.parseCommitment(frame.subarray(at, at + COMMITMENT_BYTES), 2));
    makePairs();
  });
  const sign = async ({ signBytes, extensionSignBytes }, gone) => {
    while (theirs.length < 2) await sleep(2, undefined, { signal: gone });
    const messages = [signBytes, extensionSignBytes].filter(Boolean);
    const jobs = messages.map((message) => ({ message, pair: pairs.shift(), other: theirs.shift() }));
    const answer = new Promise((done) => asked.push(done));
    const lengthOf = ({ length }) => new Uint8Array(Uint32Array.of(length).buffer);
    stream.write(
      Buffer.concat(
        jobs.flatMap(({ message, pair: { commitment } }) => [
          commitment.hiding,
          commitment.binding,
          lengthOf(message),
          message,
        ]),
      ),
    );
    const synced = durable();
    // The frame leaves first.
    await turn();
    const begun = jobs.map(({ message, pair, other }) => {
      const session = bind([pair.commitment, other], message);
      return { session, own: session.signShare(share, pair) };
    });
    const [frame] = await Promise.all([answer, synced]);
    const [signature, extensionSignature] = begun.map(({ session, own }, at) => {
      const whole = session.aggregate(new Map().set(1, own).set(2, frame.subarray(1 + 32 * at, 33 + 32 * at)));
      if (!verify(group.groupKey, session.message, whole)) throw new Error('the signature is wrong');
      return whole;
    });
    return { kind: 'signed', signature, extensionSignature, timestamp: parseSignBytes(signBytes).timestamp };
  };
  const backend = {
    publicKey: () => group.groupKey,
    sign,
    signRaw: async () => ({ kind: 'denied', message: 'votes only' }),
  };
  // Not before it can sign, so that no vote is measured with the start.
  stream.once('data', () => {
    for (const [chainId, node] of nodes.map((each) => each.split('=')))
      createNodeDialer(
        { address: node, chainId, identityKeySeed: fixed(32), backend },
        { clock: systemClock, logger: silentLogger },
      ).start();
  });
}
