// The page of a cluster with RPC endpoints: a standby, a bad day on the chain, and a second signer.
// The mock chain signs with the whole key, so it is the old signer, and later the second one.

import { doesNotMatch } from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, freePorts } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { MockChain, MockEndpoint } from '../support/mock-rpc.mjs';
import { check, checkNone, onEnd, temporaryDirectory } from '../support/suite.mjs';

const CHAIN_ID = 'page-2';
const BLOCK_MS = 200;

export async function lookAtBlocks({ browser, widths, inspect }) {
  const { privateKey } = generateKeyPairSync('ed25519');
  const chain = new MockChain({ chainId: CHAIN_ID, privateKey });
  chain.addPast(30, BLOCK_MS);
  const endpoints = await Promise.all([0, 1].map(() => new MockEndpoint(chain).listen()));
  onEnd(() => Promise.all(endpoints.map((each) => each.close())));
  const cluster = stopAtEnd(await createCluster(privateKey, endpoints));
  /** The verdicts of the next blocks. The last one repeats. @type {import('../support/mock-rpc.mjs').MockInclusion[]} */
  let next = ['signed'];
  using _blocks = setInterval(() => chain.add(next.length > 1 ? next.shift() : next[0]), BLOCK_MS);
  const shows = async (name, expected) => {
    for (const width of widths) {
      await browser.open(`http://127.0.0.1:${cluster.httpPorts.get('beta')}/`, width);
      await cluster.until(async () => expected.test(await browser.wholeText()), `the page to show ${expected}`);
      doesNotMatch(await browser.evaluate('document.documentElement.outerHTML'), /token/, 'the secret of a URL');
      await inspect(`${name}-${width}`);
    }
  };
  await cluster.startAll();
  await shows('standby', /stands by for page-2, with 3 of 3[\s\S]*the old signer's votes are in the blocks/);
  check('a standby is not red', !(await browser.evaluate("document.querySelector('main > p.bad')?.innerText")));

  endpoints[1].faults = { respond: (_request, response) => Boolean(response.writeHead(502).end('<h1>token</h1>')) };
  next = ['nil', 'signed', 'outside', 'outside', 'signed', 'signed', 'missed'];
  await shows('missing', /the last \d+ blocks of page-2 lack[\s\S]*Findings[\s\S]*fails[\s\S]*1 nil/);
  const signs = await browser.evaluate("[...document.querySelectorAll('.strip i')].map((each) => each.innerText)");
  check('four verdicts have four signs', new Set(signs).size >= 4, signs);

  await cluster.must('alpha', 'resume', CHAIN_ID, '--yes');
  next = ['signed'];
  await shows(
    'second-signer',
    /^Cluster \S+\s+PAUSED for page-2: a second signer.*\s+Next: .*quorumsign resume page-2/,
  );
  checkNone('the browser has no complaint', browser.complaints);
}

async function createCluster(privateKey, endpoints) {
  const file = join(temporaryDirectory('page'), 'seed.key');
  writeFileSync(file, Buffer.from(privateKey.export({ format: 'jwk' }).d, 'base64url').toString('base64'), {
    mode: 0o600,
  });
  const keyFlags = ['--key', file, '--plaintext-shares', ...endpoints.flatMap(({ url }) => ['--rpc', `${url}/token`])];
  const nodes = (await freePorts(1)).map((port) => `tcp://127.0.0.1:${port}`);
  return Cluster.create({ chainId: CHAIN_ID, nodes, keyFlags });
}
