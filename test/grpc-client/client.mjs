// A node that dials. It is made of its .proto and @grpc/grpc-js only. It verifies the signatures of
// votes over sign bytes that it makes itself.

import { createPublicKey, verify } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { credentials, loadPackageDefinition } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';

const proto = join(import.meta.dirname, 'privval.proto');
/** @type {any} */
const { tendermint } = loadPackageDefinition(loadSync(proto, { keepCase: true, longs: String, defaults: false }));
const { PrivValidatorAPI } = tendermint.privval;

export class NodeClient {
  #client;
  #chainId;
  #key;

  /** @param tls - undefined for plain text; else { root, certificate, key }, PEM */
  constructor(address, chainId, tls) {
    const pem = (text) => (text === undefined ? null : Buffer.from(text));
    const secured = tls && credentials.createSsl(pem(tls.root), pem(tls.key), pem(tls.certificate));
    this.#client = new PrivValidatorAPI(address, secured ?? credentials.createInsecure(), {
      'grpc.enable_retries': 0,
      'grpc.use_local_subchannel_pool': 1,
      // gRPC would send the address as the server's name, and Node refuses that.
      'grpc.ssl_target_name_override': 'localhost',
    });
    this.#chainId = chainId;
  }

  close() {
    this.#client.close();
  }

  async publicKey() {
    const { pub_key: found } = await this.#call('GetPubKey', {});
    const prefix = Buffer.from('302a300506032b6570032100', 'hex');
    this.#key = createPublicKey({ key: Buffer.concat([prefix, found.ed25519]), format: 'der', type: 'spki' });
    return found.ed25519.toString('base64');
  }

  /** @returns the signature, verified over this vote's own bytes */
  async prevote(height, block, { round = 0, seconds = 1_700_000_000 } = {}) {
    const hash = Buffer.alloc(32, block);
    const vote = { type: 1, ...fieldsOf(height, round, hash, seconds), validator_address: Buffer.alloc(20) };
    const { vote: signed } = await this.#call('SignVote', { vote });
    const { signature, timestamp } = signed;
    const bytes = voteSignBytes(height, round, hash, Number(timestamp.seconds), this.#chainId);
    if (!verify(null, bytes, this.#key, signature)) throw new Error('expected a signature that verifies');
    return signature.toString('hex');
  }

  async proposal(height, block) {
    const proposal = { type: 32, ...fieldsOf(height, 0, Buffer.alloc(32, block), 1_700_000_000), pol_round: -1 };
    const { proposal: signed } = await this.#call('SignProposal', { proposal });
    return signed.signature.toString('hex');
  }

  #call(method, request) {
    const call = promisify(this.#client[method].bind(this.#client));
    return call({ ...request, chain_id: this.#chainId }, { deadline: Date.now() + 3000 });
  }
}

/** What a vote and a proposal have in common. */
function fieldsOf(height, round, hash, seconds) {
  const timestamp = { seconds: String(seconds), nanos: 5 };
  return { height: String(height), round, block_id: { hash, part_set_header: { total: 1, hash } }, timestamp };
}

/** CanonicalVote of a prevote, delimited (cometbft v0.38 types/canonical.go). */
function voteSignBytes(height, round, hash, seconds, chainId) {
  const parts = [Buffer.of(0x08, 1), sfixed64(2, height)];
  if (round > 0) parts.push(sfixed64(3, round));
  const header = Buffer.concat([Buffer.of(0x08, 1), delimited(2, hash)]);
  parts.push(delimited(4, Buffer.concat([delimited(1, hash), delimited(2, header)])));
  parts.push(delimited(5, Buffer.concat([Buffer.of(0x08), varint(seconds), Buffer.of(0x10, 5)])));
  parts.push(delimited(6, Buffer.from(chainId)));
  const whole = Buffer.concat(parts);
  return Buffer.concat([varint(whole.length), whole]);
}

function sfixed64(field, value) {
  const bytes = Buffer.alloc(9);
  bytes[0] = (field << 3) | 1;
  bytes.writeBigInt64LE(BigInt(value), 1);
  return bytes;
}

function delimited(field, content) {
  return Buffer.concat([Buffer.of((field << 3) | 2), varint(content.length), content]);
}

function varint(value) {
  const bytes = [];
  let rest = BigInt(value);
  while (rest >= 0x80n) {
    bytes.push(Number(rest & 0x7fn) | 0x80);
    rest >>= 7n;
  }
  bytes.push(Number(rest));
  return Buffer.from(bytes);
}
