// The Node.js project's own build, for a published release. Trust rests on the fingerprints in
// `node.json`: such a key signs SHASUMS256.txt, and that list names the archive with its version. So
// neither server is trusted, and no cache is read. It needs curl and gpgv, and runs nothing that it fetches.

import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { PIN, sha256Of } from './node.mjs';

/** The release workflow looks for these words in the list of components. */
export const OFFICIAL = 'the official build, checked against its signed checksums';
const DIST = 'https://nodejs.org/dist';
const KEYRING = 'https://raw.githubusercontent.com/nodejs/release-keys/HEAD/gpg-only-active-keys/pubring.kbx';
const CURL = ['--fail', '--silent', '--show-error', '--location', '--max-time', '300', '--max-filesize', '200M'];
const run = promisify(execFile);

/**
 * @typedef {object} Source
 * @property {string} work - a directory for the downloads, which the caller removes
 * @property {typeof PIN} [pin]
 * @property {NodeJS.ProcessEnv} [env] - may name other servers
 * @typedef {{ program: string, license: string, sha256: string }} Build
 */

/**
 * The signed build, if it is also the one with which the tests ran.
 *
 * @param {string} platform @param {Source} source @returns {Promise<Build>}
 */
export async function officialNode(platform, { pin = PIN, ...rest }) {
  const node = await signedNode(platform, { pin, ...rest });
  if (node.sha256 === pin.sha256[platform]) return node;
  throw new Error(
    `The signed Node for ${platform} has the SHA-256 ${node.sha256}, but ${pin.sha256[platform]} is pinned. Distrust the builds with that pin, run deploy/release/pin-node.sh, and test again.`,
  );
}

/** @param {string} platform @param {Source} source @returns {Promise<Build>} */
export async function signedNode(platform, { work, pin = PIN, env = process.env }) {
  const folder = mkdtempSync(resolve(work, 'node-'));
  const name = `node-v${pin.version}-${platform}`;
  const get = (/** @type {string} */ file) =>
    download(`${env.NODEJS_ORG_MIRROR || DIST}/v${pin.version}/${file}`, join(folder, file));
  const keyring = await download(env.NODEJS_KEYRING_URL || KEYRING, join(folder, 'keyring'));
  const sums = await get('SHASUMS256.txt');
  assertSigned({ folder, keyring, sums, signature: await get('SHASUMS256.txt.sig') }, pin.releaseKeys);
  const archive = await get(`${name}.tar.gz`);
  const found = sha256Of(archive);
  if (!readFileSync(sums, 'utf8').split('\n').includes(`${found}  ${name}.tar.gz`))
    throw new Error(
      `${name}.tar.gz is refused: the signed list does not name it with its SHA-256 ${found}. Try another mirror.`,
    );
  await run('tar', ['-C', folder, '--no-same-owner', '-xzf', archive, `${name}/bin/node`, `${name}/LICENSE`]);
  const program = join(folder, name, 'bin', 'node');
  return { program, license: join(folder, name, 'LICENSE'), sha256: sha256Of(program) };
}

/** @param {string} url @param {string} file @returns {Promise<string>} the file */
async function download(url, file) {
  await run('curl', [...CURL, '--output', file, '--url', url]).catch((cause) => {
    const next = 'Try again, or name other servers in NODEJS_ORG_MIRROR and NODEJS_KEYRING_URL';
    throw new Error(`${url} could not be fetched (${cause.stderr?.trim() || cause.message}). ${next}.`, { cause });
  });
  return file;
}

/** @param {Record<'folder' | 'keyring' | 'sums' | 'signature', string>} files @param {readonly string[]} releaseKeys */
function assertSigned({ folder, keyring, sums, signature }, releaseKeys) {
  const args = ['--homedir', folder, '--status-fd', '1', '--keyring', keyring, signature, sums];
  const { error, status, stdout, stderr } = spawnSync('gpgv', args, { encoding: 'utf8', timeout: 60_000 });
  if (error !== undefined) throw new Error(`gpgv did not run (${error.message}). Install the package gpgv.`);
  // The last field is the primary key, also if a subkey has signed (doc/DETAILS of GnuPG).
  const signer = /^\[GNUPG:\] VALIDSIG .* ([0-9A-F]{40})$/m.exec(stdout)?.[1];
  if (status !== 0 || signer === undefined || !/^\[GNUPG:\] GOODSIG /m.test(stdout))
    throw new Error(`SHASUMS256.txt is refused: it has no good signature of a key in the keyring.\n${stderr.trim()}`);
  if (!releaseKeys.includes(signer))
    throw new Error(
      `SHASUMS256.txt is refused: its key ${signer} is not pinned. Add it to deploy/release/node.json only if the README of nodejs/node lists it under "Release keys".`,
    );
}
