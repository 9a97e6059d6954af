/**
 * The Secrets of one cosigner: `NAME-tls` with its certificates, and `NAME-shares` with what its
 * first start needs. The Helm chart mounts both as a home without a store.
 */

import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { FORMATS, usageError } from '@quorumsign/base';
import { homePaths } from '../home-paths.js';
import { writePrivateFile } from '../keystore/private-file.js';
import { FIRST_START_FILE, secretKeyOf } from '../mounted-files.js';
import { helmDocument, helmYaml } from './helm-yaml.js';

/** Longest name: Kubernetes adds a dash and a hash to it, and has 63 characters for all of that. */
const NAME = /^[a-z](?:[a-z0-9-]{0,50}[a-z0-9])?$/;
const SECRET_KEY = /^[A-Za-z0-9._-]+$/;
/** What Kubernetes allows the files of one Secret. */
const SECRET_BYTES_MAX = 1024 * 1024;
/** Made on a Friday, installed on a Monday. */
const FIRST_START_MS = 3 * 86_400_000;

/** @throws Problem `USAGE` if Kubernetes could not have an object of this name */
export function checkObjectName(name: string): void {
  if (NAME.test(name)) return;
  throw usageError(
    `--helm: expected a name that Kubernetes takes (at most 52 small letters, digits and dashes), found ${JSON.stringify(name)}`,
  );
}

/**
 * Turns a home into the file `NAME.yaml` beside it, and removes the home. Its store is left out:
 * the cosigner makes one at its first start.
 *
 * @param now - the first start has to follow within some days
 * @throws Problem `USAGE`; KeystoreError
 */
export async function turnIntoSecrets(folder: string, name: string, now: Date): Promise<void> {
  const home = join(folder, name);
  const { tls, shares, admission } = homePaths(home);
  const isNewcomer = (await readdir(home)).includes('admission.json');
  const until = new Date(now.getTime() + FIRST_START_MS).toISOString();
  const beside = isNewcomer
    ? { 'admission.json': await readFile(admission, 'base64') }
    : {
        [FIRST_START_FILE]: Buffer.from(`${JSON.stringify({ version: FORMATS.firstStart.version, until })}\n`).toString(
          'base64',
        ),
      };
  await writeSecrets(folder, name, {
    [`${name}-tls`]: await contentOf(tls),
    [`${name}-shares`]: { ...(await contentOf(shares)), ...beside },
  });
}

/**
 * Turns the shares of an added chain into the file `NAME.yaml`, and removes the folder that they
 * are in.
 *
 * @param directory - below `folder`/`name`
 * @throws Problem `USAGE`; KeystoreError
 */
export async function turnSharesIntoSecret(folder: string, name: string, directory: string): Promise<void> {
  await writeSecrets(folder, name, { [`${name}-shares`]: await contentOf(directory) });
}

/** @param secrets - by name, and then by key, in base64 */
async function writeSecrets(
  folder: string,
  name: string,
  secrets: Readonly<Record<string, Readonly<Record<string, string>>>>,
): Promise<void> {
  for (const [secret, data] of Object.entries(secrets)) {
    const bytes = Object.values(data).reduce((sum, content) => sum + Buffer.byteLength(content, 'base64'), 0);
    if (bytes > SECRET_BYTES_MAX)
      throw usageError(
        `--helm: a Secret holds at most ${SECRET_BYTES_MAX} bytes, and ${secret} would have ${bytes}. Use fewer chains or cosigners in this cluster`,
      );
  }
  const labels = { 'app.kubernetes.io/name': 'quorumsign', 'quorumsign/cosigner': name };
  const documents = Object.entries(secrets).map(([secret, data]) =>
    helmYaml(
      helmDocument({ apiVersion: 'v1', kind: 'Secret', metadata: { name: secret, labels }, type: 'Opaque', data }),
    ),
  );
  const text = `# Secrets of cosigner ${name}. Only the operator of ${name} may see this file. Apply it once, then delete it or lock it away:
#   kubectl apply --server-side --force-conflicts -n NAMESPACE -f ${name}.yaml
${documents.join('---\n')}`;
  await writePrivateFile(join(folder, `${name}.yaml`), text);
  await rm(join(folder, name), { recursive: true });
}

async function contentOf(folder: string): Promise<Record<string, string>> {
  const content: Record<string, string> = {};
  for (const name of (await readdir(folder)).sort()) {
    // The file of a chain has the chain's id in its name.
    if (!SECRET_KEY.test(secretKeyOf(name)))
      throw usageError(`--helm: expected a chain id of letters, digits, dots, dashes and underscores, found ${name}`);
    content[secretKeyOf(name)] = await readFile(join(folder, name), 'base64');
  }
  return content;
}
