/** `chains[].rpc` in quorumsign.yaml, and the files that it names. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseConfig } from '../src/config/parse-config.js';
import { readEndpoints } from '../src/config/read-endpoints.js';

let home: string;
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'quorumsign-rpc-'));
});
afterAll(() => rm(home, { recursive: true }));

const START = `cluster: c
cosigner: a
threshold: 2
cosigners: [{ name: a, id: 1, address: "127.0.0.1:1" }, { name: b, id: 2, address: "127.0.0.1:2" }]
peer: { listen: "127.0.0.1:1" }
chains:
  - chainId: one
    rpc: `;

const endpointsOf = async (rpc: string) => readEndpoints(home, parseConfig(START + rpc, 'q.yaml').chains[0] ?? {});
const refusalOf = (rpc: string) => endpointsOf(rpc).then(() => 'accepted', String);
const write = (name: string, text: string, mode = 0o600) => writeFile(join(home, name), text, { mode });

describe('chains[].rpc', () => {
  it('keeps path and query, and names an endpoint by scheme, host and port only', async () => {
    const urls = ['https://u:SECRET@127.0.0.1/SECRET?k=SECRET', 'https://127.0.0.1/other', 'http://[::1]:26657'];
    const endpoints = await endpointsOf(JSON.stringify(urls));
    expect(endpoints.map(({ url }) => url)).toEqual(urls);
    expect(endpoints.map(({ name }) => name)).toEqual(['https://127.0.0.1', 'https://127.0.0.1#2', urls[2]]);
  });

  it("takes a node's own tcp:// address, and a proxy", async () => {
    expect(await endpointsOf('[{ url: "tcp://127.0.0.1:26657", proxy: "http://127.0.0.1:3128" }]')).toMatchObject([
      { url: 'http://127.0.0.1:26657', proxy: 'http://127.0.0.1:3128' },
    ]);
  });

  it('takes a header and a password from a file', async () => {
    await write('headers', '# of the provider\nX-Api-Key: a: b \r\n\n');
    await write('password', 'p:w \n');
    const [endpoint] = await endpointsOf(
      '[{ url: "http://me%40x@127.0.0.1", headersFile: headers, passwordFile: password }]',
    );
    expect(endpoint?.headers).toEqual({ 'x-api-key': 'a: b', authorization: `Basic ${btoa('me@x:p:w ')}` });
  });

  it.each([
    ['"http://127.0.0.1/SECRET"', 'give a list of URLs'],
    ['["ws://u:SECRET@127.0.0.1:26657"]', 'must begin with http://'],
    ['["tcp://127.0.0.1/SECRET", "http://127.0.0.1/SECRET"]', 'in the list twice'],
    ['[{ url: "http://127.0.0.1", proxy: "socks5://u:SECRET@127.0.0.1" }]', 'HTTP proxy'],
    ['["http://u:SECRET@127.0.0.1:99999"]', 'no valid URL'],
    ['["http://u:1#SECRET@127.0.0.1"]', 'no valid URL'],
    ['["http://127.0.0.1/SECRET", { url: "http://127.0.0.1/SECRET" }]', 'in the list twice'],
    [JSON.stringify([1, 2, 3, 4, 5, 6, 7, 8, 9].map((port) => `http://127.0.0.1:${port}/SECRET`)), 'at most 8'],
    ['[{ url: "https://127.0.0.1/SECRET", cafile: x }]', 'did you mean "caFile"'],
    ['[{ url: "https://127.0.0.1", "https://127.0.0.1/SECRET" }]', 'unknown key'],
    ['[{ "https://127.0.0.1/SECRET" }]', 'give a URL'],
    ['[{ url: "http://127.0.0.1/SECRET", caFile: x }]', 'caFile needs'],
    ['[{ url: "http://127.0.0.1/SECRET", passwordFile: x }]', 'needs a user'],
    ['[{ url: "http://u:SECRET@127.0.0.1", passwordFile: x }]', 'has a password already'],
    ['[{ url: "http://127.0.0.1/SECRET", headersFile: missing }]', 'missing'],
  ])('refuses %s, and repeats no secret', async (rpc, words) => {
    const refusal = await refusalOf(rpc);
    expect(refusal).toContain(words);
    expect(refusal).not.toContain('SECRET');
  });

  it.each([
    ['headersFile', 'SECRET\n', 0o600, 'line 1 is no HTTP header'],
    ['headersFile', 'a: SECRET\nA: SECRET\n', 0o600, 'line 2 repeats'],
    ['headersFile', 'Content-Length: 1\n', 0o600, 'which the cosigner sets'],
    ['passwordFile', 'SECRET\n', 0o644, 'KEY_FILE_PERMISSIONS'],
    ['caFile', 'SECRET\n', 0o644, 'no certificate in PEM'],
  ])('refuses a %s with %j and mode %d', async (key, text, mode, words) => {
    await rm(join(home, 'bad'), { force: true });
    await write('bad', text, mode);
    const refusal = await refusalOf(`[{ url: "https://u@127.0.0.1", ${key}: bad }]`);
    expect(refusal).toContain(words);
    expect(refusal).not.toContain('SECRET');
  });
});
