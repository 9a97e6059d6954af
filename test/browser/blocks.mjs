// The page of a cluster with RPC endpoints: a standby, a bad day on the chain, and a second signer.
// The mock chain signs with the whole key, so it is the old signer, and later the second one.

import { createHash, generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster, freePorts } from '../support/cluster.mjs';
import { MockChain, MockEndpoint } from '../support/mock-rpc.mjs';

const CHAIN_ID = 'page-2';
const BLOCK_MS = 200;

/**
 * @param {import('./chromium.mjs').Chromium} browser
 * @returns {Promise<string[]>} problems
 */
export async function lookAtBlocks(browser, { widths, picture }) {
  const { privateKey } = generateKeyPairSync('ed25519');
  const chain = new MockChain({ chainId: CHAIN_ID, privateKey });
  chain.addPast(30, BLOCK_MS);
  const endpoints = await Promise.all([0, 1].map(() => new MockEndpoint(chain).listen()));
  const cluster = await createCluster(privateKey, endpoints);
  /** The verdicts of the next blocks. The last one repeats. @type {import('../support/mock-rpc.mjs').MockInclusion[]} */
  let next = ['signed'];
  const blocks = setInterval(() => chain.add(next.length > 1 ? next.shift() : next[0]), BLOCK_MS);
  const problems = [];
  const shows = async (name, expected) => {
    for (const width of widths) {
      await browser.open(`http://127.0.0.1:${cluster.httpPorts.get('beta')}/`, width);
      const text = () => browser.wholeText();
      await cluster.until(async () => expected.test(await text()), `the page to show ${expected}`);
      const overflow = await browser.evaluate('document.documentElement.scrollWidth - innerWidth');
      if (overflow > 0) problems.push(`${name}, ${width} pixels: the page is ${overflow} pixels too wide`);
      if ((await browser.evaluate('document.documentElement.outerHTML')).includes('token'))
        problems.push(`${name}: the page has the secret of a URL`);
      await picture(`${name}-${width}`);
    }
  };
  try {
    await cluster.startAll();
    await shows('standby', /stands by for page-2, with 3 of 3[\s\S]*the old signer's votes are in the blocks/);
    if (await browser.evaluate("document.querySelector('main > p.bad')?.innerText")) problems.push('a standby is red');

    endpoints[1].faults = { respond: (_request, response) => Boolean(response.writeHead(502).end('<h1>token</h1>')) };
    next = ['nil', 'signed', 'outside', 'outside', 'signed', 'signed', 'missed'];
    await shows('missing', /the last \d+ blocks of page-2 lack[\s\S]*Findings[\s\S]*fails[\s\S]*1 nil/);
    const signs = await browser.evaluate(
      "new Set([...document.querySelectorAll('.strip i')].map((i) => i.innerText)).size",
    );
    if (signs < 4) problems.push(`four verdicts have only ${signs} signs`);

    await cluster.must('alpha', 'resume', CHAIN_ID, '--yes');
    next = ['signed'];
    await shows(
      'second-signer',
      /^Cluster \S+\s+PAUSED for page-2: a second signer.*\s+Next: .*quorumsign resume page-2/,
    );
    return problems;
  } finally {
    clearInterval(blocks);
    await browser.open('about:blank', widths[0]);
    await cluster.stop();
    await Promise.all(endpoints.map((each) => each.close()));
  }
}

async function createCluster(privateKey, endpoints) {
  const { d, x } = privateKey.export({ format: 'jwk' });
  const [seed, key] = [d, x].map((part) => Buffer.from(part, 'base64url'));
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-page-'));
  const file = join(directory, 'key.json');
  const content = {
    address: createHash('sha256').update(key).digest('hex').slice(0, 40).toUpperCase(),
    pub_key: { type: 'tendermint/PubKeyEd25519', value: key.toString('base64') },
    priv_key: { type: 'tendermint/PrivKeyEd25519', value: Buffer.concat([seed, key]).toString('base64') },
  };
  writeFileSync(file, JSON.stringify(content), { mode: 0o600 });
  const keyFlags = ['--key', file, '--plaintext-shares', ...endpoints.flatMap(({ url }) => ['--rpc', `${url}/token`])];
  const nodes = (await freePorts(1)).map((port) => `tcp://127.0.0.1:${port}`);
  return Cluster.create({ chainId: CHAIN_ID, nodes, keyFlags }).finally(() => rmSync(directory, { recursive: true }));
}
