/** `cluster create --helm` and `members admit --helm` write what the Helm chart needs. */

import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { FIRST_EPOCH } from '@quorumsign/core';
import { beginMountedHome, copyAddedShares, copyMountedFiles, loadConfig, parseConfig } from '@quorumsign/home';
import { afterAll, expect, it } from 'vitest';
import { parseAllDocuments, parse as parseYaml, stringify } from 'yaml';
import { run } from '../src/index.js';
import { testContext } from './context.js';
import { KEY } from './validator-key.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-helm-'));
afterAll(() => rm(folder, { recursive: true }));
const NAMES = ['alpha', 'beta', 'gamma'];
const cosigners = NAMES.flatMap((name) => ['--cosigner', `${name}=${name}:7070`]);

async function create(name: string, ...more: string[]): Promise<string> {
  const made = join(folder, name);
  const args = ['--chain-id', 'one', '--threshold', '2', '--plaintext-shares', '--helm', made, ...cosigners, ...more];
  const context = testContext(folder);
  expect(await run(['cluster', 'create', ...args], context), context.err).toBe(0);
  return made;
}

/**
 * Writes the Secrets as Kubernetes mounts them, with the configuration that the chart makes of the
 * values.
 */
async function mount(made: string, name: string, home: string): Promise<void> {
  const { config, cosigners: of } = parseYaml(await readFile(join(made, 'values.yaml'), 'utf8'));
  const secrets = parseAllDocuments(await readFile(join(made, `${name}.yaml`), 'utf8')).map((each) => each.toJS());
  expect(secrets.map(({ metadata }) => metadata.name)).toEqual([`${name}-tls`, `${name}-shares`]);
  for (const [at, part] of ['tls', 'shares'].entries())
    for (const [file, content] of Object.entries<string>(secrets[at].data)) {
      await mkdir(dirname(join(home, part, file)), { recursive: true, mode: 0o700 });
      await writeFile(join(home, part, file), Buffer.from(content, 'base64'), { mode: 0o600 });
    }
  const own = { ...config, ...of.members[name].config, cosigner: name, peer: { listen: '0.0.0.0:7070' } };
  await writeFile(join(home, 'quorumsign.yaml'), stringify(own), { mode: 0o600 });
}

it('values and Secrets together are the home of each cosigner', async () => {
  const made = await create('cluster', '--floor', '40', '--node', 'tcp://10.0.1.9:26659');
  expect(await readdir(made)).toEqual([
    '.gitignore',
    'README.txt',
    'alpha.yaml',
    'beta.yaml',
    'ca',
    'gamma.yaml',
    'values.yaml',
  ]);
  for (const name of NAMES) {
    const home = join(folder, 'homes', name);
    await mkdir(home, { recursive: true, mode: 0o700 });
    await mount(made, name, home);
    const config = parseConfig(await readFile(join(home, 'quorumsign.yaml'), 'utf8'), 'q');
    expect(config.chains).toMatchObject([{ chainId: 'one', floor: 40n, nodes: [{ kind: 'dial' }] }]);
    expect(await run(['store', 'init', '--home', home], testContext(folder))).toBe(0);
    const check = testContext(folder);
    expect(await run(['config', 'check', '--home', home], check), check.out + check.err).toBe(0);
  }
});

it('a pod takes its first shares, and later a next key, from the keys of its Secret as they are', async () => {
  const made = await create('rotated', '--never-signed');
  const [from, home, next] = ['mounted', 'volume', 'next'].map((name) => join(folder, name));
  const applySecret = async (directory) => {
    const { data } = parseAllDocuments(await readFile(join(directory, 'alpha.yaml'), 'utf8'))
      .at(-1)
      .toJS();
    for (const [key, content] of Object.entries<string>(data)) {
      expect(key).toMatch(/^[\w.-]+$/);
      await writeFile(join(from, key), Buffer.from(content, 'base64'), { mode: 0o600 });
    }
  };
  await mount(made, 'alpha', from);
  await rm(join(from, 'shares'), { recursive: true });
  await applySecret(made);
  await copyMountedFiles(from, home);
  const context = testContext(folder);
  const mounted = { from, home, config: await loadConfig(home) };
  await beginMountedHome(mounted, context.now());
  expect(await readdir(join(home, 'shares'))).toEqual([
    'one.json',
    'one.share',
    expect.stringMatching(/^sealed-seed-/),
  ]);
  await writeFile(join(folder, 'next.json'), JSON.stringify(KEY), { mode: 0o600 });
  const flags = ['--key', join(folder, 'next.json'), '--never-signed', '--plaintext-shares', '--helm', next];
  expect(await run(['keys', 'next', '--home', home, '--chain-id', 'one', ...flags], context), context.err).toBe(0);
  await applySecret(next);
  await copyAddedShares(mounted, FIRST_EPOCH);
  const shown = testContext(folder);
  await run(['keys', 'show', '--home', home], shown);
  expect(shown.out).toContain(KEY.address);
  expect(shown.out).toContain('next ways   cometbft');
});

it('the values of a key that never signed say so, and have no secret', async () => {
  const made = await create('fresh', '--never-signed');
  const text = await readFile(join(made, 'values.yaml'), 'utf8');
  expect(parseYaml(text).config.chains[0].floor).toBe('0');
  expect(text).not.toMatch(/PRIVATE|share"/);
});

it('a cosigner has the nodes that only it dials', async () => {
  const made = await create('nodes', '--never-signed', '--node', 'beta=tcp://10.0.1.9:26659');
  const { config, cosigners: of } = parseYaml(await readFile(join(made, 'values.yaml'), 'utf8'));
  expect(config.chains[0].nodes).toEqual([]);
  expect(of.members.alpha.config.chains[0].nodes).toEqual([]);
  expect(of.members.beta.config.chains[0].nodes).toHaveLength(1);
});

it('a name that Kubernetes does not take is refused before anything is made', async () => {
  const context = testContext(folder);
  const args = ['--chain-id', 'one', '--threshold', '2', '--plaintext-shares', '--never-signed'];
  const names = ['--cosigner', 'Alpha=a:7070', '--cosigner', 'beta=b:7070'];
  expect(await run(['cluster', 'create', ...args, '--helm', join(folder, 'no'), ...names], context)).toBe(2);
  expect(context.err).toContain('"Alpha"');
});
