import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { splitAddress } from '../../packages/base/src/host-port.js';
import { isMemberAddress } from '../../packages/core/src/epochs/planning/epoch-change.js';
import { parseListenAddress } from '../../packages/net/src/http/listen-address.js';
import { checkPeers } from '../../packages/net/src/peer/options.js';
import { parseGrpcListen, parseNodeAddress } from '../../packages/privval/src/channel/node-address.js';

const ALL = 'listen member node grpc peer redis';

/** An address, the callers that accept it in the releases, and what it means. */
const ADDRESSES: readonly (readonly [text: string, callers: string, host?: string, port?: number])[] = [
  ['127.0.0.1:1', ALL, '127.0.0.1', 1],
  ['Node_1.my-net.:65535', ALL, 'Node_1.my-net.', 65_535],
  ['[::1]:80', ALL, '::1', 80],
  ['[::FFFF:127.0.0.1]:80', ALL, '::FFFF:127.0.0.1', 80],
  ['a:0', 'listen grpc redis', 'a', 0],
  ['a:00080', 'listen node grpc peer redis', 'a', 80],
  ['a:000080', 'peer redis', 'a', 80],
  ['[fe80::1%2]:80', 'node grpc peer redis', 'fe80::1%2', 80],
  ['[fe80::1%eth0]:80', 'node peer redis', 'fe80::1%eth0', 80],
  ['[fe80::1%]:80', 'grpc peer redis', 'fe80::1%', 80],
  ['::1:80', 'peer redis', '::1', 80],
  ['[name]:80', 'peer redis', 'name', 80],
  ['a b:80', 'peer redis', 'a b', 80],
  [':80', 'redis', '', 80],
  ...['a:65536', 'a:-1', 'a:http', 'a:', 'a', '80', '[::1]', ''].map((text) => [text, ''] as const),
];

const PARSERS: Readonly<Record<string, (text: string) => object>> = {
  listen: parseListenAddress,
  node: parseNodeAddress,
  grpc: (text) => parseGrpcListen(`grpc://${text}`),
  peer: (address) => {
    checkPeers('alpha', [{ name: 'beta', address }]);
    return splitAddress(address);
  },
};

describe('HOST:PORT', () => {
  it.each(Object.entries(PARSERS))('is read as in the releases: %s', (name, parse) => {
    for (const [text, callers, host, port] of ADDRESSES) {
      if (callers.includes(name)) expect(parse(text), text).toMatchObject({ host, port });
      else expect(() => parse(text), text).toThrow(/ADDRESS_INVALID|OPTIONS/);
    }
  });

  it('is judged as in the releases, in a change of epoch', () => {
    for (const [text, callers] of ADDRESSES) expect(isMemberAddress(text), text).toBe(callers.includes('member'));
  });

  it('is read without an error from Redis', () => {
    for (const [text, callers, host, port] of ADDRESSES)
      expect(splitAddress(text), text).toMatchObject(callers.includes('redis') ? { host, port } : { port: Number.NaN });
  });
});

it('nothing else parses HOST:PORT', () => {
  // A search for the last colon, a split into host and port, or a pattern that ends with a port.
  const parses = /lastIndexOf\(':'\)|port\b.*\] = .*split\(':'\)|(?<!\?):\(?(\\d|\[[01]-9\])+(\+|\{\d,\d\})\)?\$/;
  const packages = fileURLToPath(new URL('../../packages', import.meta.url));
  const found = readdirSync(packages)
    .flatMap((name) =>
      readdirSync(join(packages, name, 'src'), { recursive: true }).map((file) => `${name}/src/${file}`),
    )
    .filter((file) => file.endsWith('.ts') && parses.test(readFileSync(join(packages, file), 'utf8')));
  expect(found).toEqual(['base/src/host-port.ts']);
});
