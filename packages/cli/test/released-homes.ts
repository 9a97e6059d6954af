/**
 * The homes that released commits have written (`test/upgrade/make-homes.mjs`), unpacked. Shares,
 * stores and histories are as they were. Ports and certificates are new, because the old ports may
 * be taken and the old certificates expire. The `madeBy` command of a home needs the tree that committed that home.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { mkdir, readFile, truncate, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliDecompressSync } from 'node:zlib';
import { createClusterAuthority, issueCosignerCertificate } from '@quorumsign/net/pki';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { freePort } from './ports.js';
import { ALL, type RunningCluster } from './running-cluster.js';

const DATA = fileURLToPath(new URL('data/homes', import.meta.url));
const { RELEASES } = await import(new URL('../../../test/support/releases.mjs', import.meta.url).href);
const SETTINGS = 'settings.json';

const bytes = z.string().transform((text) => Uint8Array.from(Buffer.from(text, 'hex')));
const filesSchema = z.record(z.string(), z.union([z.string(), z.object({ bytes: z.int(), brotli: z.string() })]));
const homeSchema = z.object({
  /** What the release's own `keys show` and `state show` have printed. Null: a newcomer. */
  keys: z.array(z.record(z.string(), z.unknown())).nullable(),
  marks: z.array(z.unknown()),
  batches: z.string(),
  files: filesSchema,
  /** The passphrase that `cluster apply` has made on its machine. */
  secret: z.string().optional(),
});
const releasedSchema = z.object({
  madeAt: z.coerce.date(),
  passphrase: z.string().nullable(),
  /** By chain: the last precommit that a node has got, in round 0. */
  lastVotes: z.record(
    z.string(),
    z.object({
      height: z.coerce.bigint(),
      seconds: z.coerce.bigint(),
      hash: bytes,
      partSetHash: bytes,
      publicKey: bytes,
    }),
  ),
  homes: z.record(z.string(), homeSchema),
  /** The last block that has a vote of a second signer. */
  chainHeight: z.coerce.bigint().optional(),
  /** By cosigner: a backup of its home, in base64. */
  backups: z.record(z.string(), z.string()).optional(),
  /** cluster.yaml, and what lies beside it. */
  directory: filesSchema.optional(),
});
export type Released = z.infer<typeof releasedSchema>;

/** Each cluster of the test data, as its commit and its name. Not those in `states/`. */
export function listReleased(): [string, string][] {
  return readdirSync(DATA).flatMap((commit) =>
    readdirSync(join(DATA, commit))
      .filter((file) => file.endsWith('.json') && file !== SETTINGS)
      .map((file): [string, string] => [commit, file.replace(/\.json$/, '')]),
  );
}

/** With `--mode short`, the slowest tests run only for the previous release. */
export function isLeftToLongForm(commit: string): boolean {
  return process.env.MODE === 'short' && commit !== RELEASES.at(-1);
}

export function readReleased(commit: string, name: string): Released {
  return releasedSchema.parse(JSON.parse(readFileSync(join(DATA, commit, `${name}.json`), 'utf8')));
}

/** Writes the homes exactly as they were, with the modes that the program gives them. */
export async function unpack({ homes }: Released, cluster: RunningCluster): Promise<void> {
  for (const [name, { files }] of Object.entries(homes)) {
    // That of a newcomer may be empty.
    await mkdir(cluster.shares(name), { recursive: true, mode: 0o700 });
    await unpackFiles(files, cluster.home(name));
  }
}

export async function unpackFiles(files: z.infer<typeof filesSchema>, directory: string): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    const file = join(directory, path);
    const isText = typeof content === 'string';
    await writePrivate(file, isText ? content : brotliDecompressSync(Buffer.from(content.brotli, 'base64')));
    if (!isText) await truncate(file, content.bytes);
  }
}

/**
 * Makes unpacked homes fit to run here and today. `peers` overrides the addresses in their stores.
 *
 * @param nodes - by chain: the address of its node
 */
export async function moveHere(
  { homes }: Released,
  cluster: RunningCluster,
  nodes: Readonly<Record<string, string>> = {},
): Promise<void> {
  const names = Object.keys(homes);
  // The members of the first epoch stay in quorumsign.yaml, also those that have left.
  const known = [...new Set([...ALL, ...names])];
  const ports = await Promise.all(known.map(freePort));
  const addresses = Object.fromEntries(known.map((name, at) => [name, `127.0.0.1:${ports[at]}`]));
  const clusterName: string = parse(await readFile(join(cluster.home('alpha'), 'quorumsign.yaml'), 'utf8')).cluster;
  const now = new Date();
  const authority = await createClusterAuthority({ cluster: clusterName, now });
  await writePrivate(join(cluster.home('ca'), 'ca.pem'), authority.certificatePem);
  await writePrivate(join(cluster.home('ca'), 'ca-key.pem'), authority.keyPem);
  for (const name of names) {
    const made = await issueCosignerCertificate({ authority, cluster: clusterName, cosigner: name, now });
    const tls = { 'ca.pem': authority.certificatePem, 'cert.pem': made.certificatePem, 'key.pem': made.keyPem };
    for (const [file, text] of Object.entries(tls)) await writePrivate(join(cluster.home(name), 'tls', file), text);
    const file = join(cluster.home(name), 'quorumsign.yaml');
    const config = parse(await readFile(file, 'utf8'));
    for (const member of config.cosigners) member.address = addresses[member.name];
    for (const chain of config.chains) chain.nodes = chain.chainId in nodes ? [{ address: nodes[chain.chainId] }] : [];
    // Every endpoint is down, so what a cosigner knows comes from its home.
    for (const chain of config.chains) if (chain.rpc) chain.rpc = [`http://127.0.0.1:${await freePort()}`];
    const here = { peers: addresses, peer: { listen: addresses[name] }, http: { listen: '127.0.0.1:0' } };
    await writeFile(file, stringify({ ...config, ...here }));
  }
}

async function writePrivate(file: string, content: string | Uint8Array): Promise<void> {
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await writeFile(file, content, { mode: 0o600 });
}
