// A chain that a test makes block by block, and RPC endpoints of it with faults. The validator's
// precommits have real signatures. `mock-rpc.d.mts` describes the interface.

import { createHash, createPublicKey, generateKeyPairSync, sign } from 'node:crypto';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';

const FLAGS = { signed: 2, nil: 3 };
const POWER = 10;
const ABSENT = { block_id_flag: 1, validator_address: '', timestamp: '0001-01-01T00:00:00Z', signature: null };
const sha256 = (data) => createHash('sha256').update(data).digest('hex').toUpperCase();

export class MockChain {
  height = 0;
  power = POWER;
  #blocks = new Map();
  #privateKey;
  #others;
  #nowMs;

  constructor({ chainId = 'mock-1', validators = 4, privateKey, publicKey, nowMs = Date.now } = {}) {
    this.chainId = chainId;
    this.#privateKey = privateKey ?? generateKeyPairSync('ed25519').privateKey;
    const { x } = createPublicKey(this.#privateKey).export({ format: 'jwk' });
    this.publicKey = publicKey ?? Uint8Array.from(Buffer.from(x, 'base64url'));
    this.address = sha256(this.publicKey).slice(0, 40);
    this.#others = Array.from({ length: validators }, (_, index) => sha256(`validator ${index}`).slice(0, 40));
    this.#nowMs = nowMs;
  }

  add(inclusion = 'signed', { seen = inclusion, timeMs = this.#nowMs(), set = '', absent = 0 } = {}) {
    this.#blocks.set(++this.height, { inclusion, seen, timeMs: Math.floor(timeMs), set, absent });
    return this.height;
  }

  addPast(count, blockMs, inclusion = 'signed') {
    for (let left = count - 1; left >= 0; left--) this.add(inclusion, { timeMs: this.#nowMs() - left * blockMs });
  }

  commit(height, { isCanonical, hides, forges }) {
    const block = this.#blocks.get(height);
    const inclusion = isCanonical ? block.inclusion : block.seen;
    const hash = sha256(`block ${height}`);
    const timestamp = new Date(block.timeMs).toISOString().replace('Z', '00078Z');
    const entry = (address, flag, signature) => ({
      block_id_flag: flag,
      validator_address: address,
      timestamp,
      signature: signature.toString('base64'),
    });
    const signatures = this.addresses(height).map((address, index) => {
      if (address !== this.address && index < block.absent) return ABSENT;
      if (address !== this.address) return entry(address, 2, Buffer.from(address.padEnd(64)));
      if (forges) return entry(address, 2, Buffer.alloc(64, 1));
      if (hides || FLAGS[inclusion] === undefined) return ABSENT;
      block[`${inclusion}Signature`] ??= this.#sign(height, inclusion === 'nil' ? undefined : hash, block.timeMs);
      return entry(address, FLAGS[inclusion], block[`${inclusion}Signature`]);
    });
    const validatorsHash = sha256(`${block.inclusion === 'outside'} ${block.set}`);
    const header = { chain_id: this.chainId, height: `${height}`, time: timestamp, validators_hash: validatorsHash };
    const commit = { height: `${height}`, round: 1, block_id: { hash, parts: { total: 1, hash } }, signatures };
    return { signed_header: { header, commit }, canonical: isCanonical };
  }

  /** The validator is on the last page of the set, unless it has more power than the others. */
  addresses(height) {
    if (this.#blocks.get(height).inclusion === 'outside') return this.#others;
    return this.power > POWER ? [this.address, ...this.#others.slice(1)] : [...this.#others.slice(1), this.address];
  }

  /** CanonicalVote, written here a second time so that a fault of the product's encoder shows. */
  #sign(height, hash, timeMs) {
    const varint = (value) => (value < 128 ? [value] : [(value % 128) + 128, ...varint(Math.floor(value / 128))]);
    const nested = (tag, bytes) => [tag, ...varint(bytes.length), ...bytes];
    const fixed = (tag, value) => [tag, ...new Uint8Array(BigInt64Array.of(BigInt(value)).buffer)];
    const bytes = Buffer.from(hash ?? '', 'hex');
    const blockId = nested(0x22, [...nested(0x0a, bytes), ...nested(0x12, [8, 1, ...nested(0x12, bytes)])]);
    const time = nested(0x2a, [8, ...varint(Math.floor(timeMs / 1000)), 16, ...varint((timeMs % 1000) * 1e6 + 780)]);
    const vote = [8, 2, ...fixed(0x11, height), ...fixed(0x19, 1), ...(hash ? blockId : []), ...time];
    vote.push(...nested(0x32, Buffer.from(this.chainId)));
    return sign(null, Buffer.from([...varint(vote.length), ...vote]), this.#privateKey);
  }
}

export class MockEndpoint {
  faults = {};
  calls = [];
  url = '';
  #server;

  constructor(chain) {
    this.chain = chain;
  }

  /** @returns the JSON-RPC response */
  answer(method, params = {}) {
    this.calls.push({ method, params });
    const result = this.#result(method, params);
    if (result !== undefined) return { jsonrpc: '2.0', id: 1, result };
    return { jsonrpc: '2.0', id: 1, error: { code: -32603, message: 'Internal error', data: 'not available' } };
  }

  async listen({ host = '127.0.0.1', port = 0, tls } = {}) {
    const serve = (request, response) => {
      const chunks = [];
      request.on('data', (chunk) => chunks.push(chunk));
      request.on('end', () => {
        if (this.faults.respond?.(request, response) === true) return;
        const { method, params } = JSON.parse(Buffer.concat(chunks).toString());
        response.setHeader('content-type', 'application/json').end(JSON.stringify(this.answer(method, params)));
      });
    };
    const server = tls === undefined ? createServer(serve) : createTlsServer(tls, serve);
    await new Promise((resolve, reject) => server.once('error', reject).listen(port, host, resolve));
    this.#server = server;
    this.url = `${tls === undefined ? 'http' : 'https'}://${host}:${server.address().port}`;
    return this;
  }

  async close() {
    const server = this.#server;
    this.#server = undefined;
    if (server !== undefined) await new Promise((resolve) => server.close(resolve).closeAllConnections());
  }

  #result(method, params) {
    const { chain, faults } = this;
    const { earliest = 1, shift = 0 } = faults;
    if (faults.results?.[method] !== undefined) return faults.results[method];
    const tip = faults.staysAt ?? chain.height;
    const network = faults.chainId ?? chain.chainId;
    if (method === 'status') {
      const heights = { latest_block_height: `${tip + shift}`, earliest_block_height: `${earliest}` };
      return { node_info: { network }, sync_info: { ...heights, catching_up: faults.isCatchingUp === true } };
    }
    const height = params.height === undefined ? tip : Number(params.height) - shift;
    if (height < earliest || height > tip) return undefined;
    if (method === 'validators') {
      const all = chain.addresses(height);
      const size = Math.min(100, Number(params.per_page ?? 30));
      const page = all.slice((Number(params.page ?? 1) - 1) * size).slice(0, size);
      const validators = page.map((address) => ({
        address,
        voting_power: `${address === chain.address ? chain.power : POWER}`,
      }));
      return page.length === 0 ? undefined : { validators, count: `${page.length}`, total: `${all.length}` };
    }
    if (method !== 'commit') return undefined;
    const hides = faults.hides === true || shift !== 0;
    const result = chain.commit(height, { isCanonical: height < tip, hides, forges: faults.forges });
    Object.assign(result.signed_header.header, { chain_id: network, height: `${height + shift}` });
    result.signed_header.commit.height = `${height + shift}`;
    return result;
  }
}
