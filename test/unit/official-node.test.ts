/** A local server plays the Node.js project, with keys that are made here. */

import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';

const DEPLOY = fileURLToPath(new URL('../../deploy', import.meta.url));
const { officialNode } = await import(join(DEPLOY, 'release/official-node.mjs'));
const NAME = 'node-v24.0.0-linux-x64';
const [ARCHIVE, SUMS] = [`/v24.0.0/${NAME}.tar.gz`, '/v24.0.0/SHASUMS256.txt'];
const sha256 = (bytes: string | Buffer): string => createHash('sha256').update(bytes).digest('hex');
const isThere = (program: string): boolean => spawnSync(program, ['--version']).status === 0;
const canRun = process.platform === 'linux' && ['gpg', 'gpg-agent', 'gpgv', 'curl', 'jq'].every(isThere);

describe.runIf(canRun)("the Node.js project's own build", () => {
  const files = new Map<string, string | Buffer>();
  let isCut: boolean;
  let work: string;
  let archive: Buffer;
  let env: NodeJS.ProcessEnv;
  let pin: object;
  const server = createServer(({ url = '' }, response) => {
    const body = files.get(url) ?? '';
    response.writeHead(files.has(url) ? 200 : 404, { 'content-length': body.length, connection: 'close' });
    response.end(isCut && url === ARCHIVE ? archive.subarray(0, 40) : body);
  });
  const gpg = (args: string[], input = ''): Buffer =>
    execFileSync('gpg', ['--homedir', work, '--batch', '--passphrase', '', ...args], { input, stdio: 'pipe' });
  const publish = (signer: string, list = `${sha256(archive)}  ${NAME}.tar.gz\n`) =>
    files.set(SUMS, list).set(`${SUMS}.sig`, gpg(['--local-user', signer, '--detach-sign'], list));
  const get = (more = {}) => officialNode('linux-x64', { work, env, pin: { ...pin, ...more } });

  beforeAll(async () => {
    work = mkdtempSync(join(tmpdir(), 'official-node-'));
    gpg(['--quick-generate-key', 'releaser', 'ed25519', 'cert']);
    const [fingerprint = ''] = /(?<=^fpr:+)\w+/m.exec(String(gpg(['--with-colons', '--list-keys']))) ?? [];
    // Some releasers sign with a subkey.
    gpg(['--quick-add-key', fingerprint, 'ed25519', 'sign']);
    gpg(['--quick-generate-key', 'unpinned', 'ed25519', 'sign']);
    files.set('/keyring', readFileSync(join(work, 'pubring.kbx')));
    gpg(['--quick-generate-key', 'stranger', 'ed25519', 'sign']);
    mkdirSync(join(work, NAME, 'bin'), { recursive: true });
    for (const file of ['bin/node', 'LICENSE']) writeFileSync(join(work, NAME, file), file);
    archive = execFileSync('tar', ['-C', work, '-czf', '-', NAME]);
    pin = { version: '24.0.0', sha256: { 'linux-x64': sha256('bin/node') }, releaseKeys: [fingerprint] };
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    env = { ...process.env, NODEJS_ORG_MIRROR: url, NODEJS_KEYRING_URL: `${url}/keyring` };
  });
  beforeEach(() => {
    isCut = false;
    publish('releaser').set(ARCHIVE, archive);
  });
  afterAll(() => {
    server.close();
    execFileSync('gpgconf', ['--homedir', work, '--kill', 'gpg-agent']);
    rmSync(work, { recursive: true, force: true });
  });

  it('is taken if a pinned key has signed its checksum', async () => {
    const { program, license } = await get();
    expect([program, license].map((file) => readFileSync(file, 'utf8'))).toEqual(['bin/node', 'LICENSE']);
  });

  it.each<[string, () => unknown, string]>([
    ['a bad signature', () => files.set(SUMS, `${files.get(SUMS)}more\n`), 'no good signature'],
    ['an empty signature', () => files.set(`${SUMS}.sig`, ''), 'no good signature'],
    ['an unknown key', () => publish('stranger'), 'no good signature'],
    ['a key that only the keyring has', () => publish('unpinned'), 'is not pinned'],
    ['a wrong checksum', () => publish('releaser', `${sha256('')}  ${NAME}.tar.gz\n`), 'does not name it'],
    ["another version's list", () => publish('releaser', `${sha256(archive)}  node-v22.tar.gz\n`), 'does not name it'],
  ])('is refused for %s', async (_what, spoil, words) => {
    spoil();
    await expect(get()).rejects.toThrow(words);
  });

  it('is refused for a cut download, which leaves nothing for the next try', async () => {
    isCut = true;
    await expect(get()).rejects.toThrow('tar.gz could not be fetched');
    isCut = false;
    expect(await get()).toMatchObject({ sha256: sha256('bin/node') });
  });

  it('is refused if the tests ran with another program', async () => {
    await expect(get({ sha256: { 'linux-x64': sha256('substitute') } })).rejects.toThrow('run deploy/release/pin-node');
  });

  it('is never replaced by the substitute in a release with --official-node', async () => {
    const args = [join(DEPLOY, 'release/release.mjs'), '--official-node', '--out', join(work, 'out')];
    await expect(promisify(execFile)(process.execPath, args, { env })).rejects.toThrow(/no release: .*not be fetched/);
  });

  it('is pinned only with its signature', async () => {
    const copy = join(work, 'deploy');
    const file = join(copy, 'release/node.json');
    const move = () => promisify(execFile)(join(copy, 'release/pin-node.sh'), ['24.0.0'], { env });
    cpSync(DEPLOY, copy, { recursive: true });
    writeFileSync(file, JSON.stringify({ ...pin, version: '23.0.0', sha256: { 'linux-x64': '' } }));
    publish('unpinned');
    await expect(move()).rejects.toThrow('is not pinned');
    publish('releaser');
    await move();
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(pin);
  });
});
