/**
 * What the Helm chart takes in place of homes.
 *
 * Each cosigner has two Secrets: `NAME-tls` with its certificates, and `NAME-shares` with what its first
 * start needs. The chart mounts both as a home without a store.
 *
 * The values contain no secret. Their `config` is the quorumsign.yaml of all cosigners. The chart itself
 * adds what it decides: the name of each cosigner, and where it listens.
 */

import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { FORMATS, Problem, usageError } from '@quorumsign/base';
import { Document, parse } from 'yaml';
import { type Settings, settingsDocument } from '../config/settings-text.js';
import { writePrivateFile } from '../files/private-file.js';
import { homePaths } from '../home-paths.js';
import { isRetiredSetting } from '../migrate/old-fields.js';
import { FIRST_START_FILE, secretKeyOf } from '../mounted/files.js';
import type { Beginning } from './new-home.js';

/** Longest name: Kubernetes adds a dash and a hash to it, and has 63 characters for all of that. */
const NAME = /^[a-z](?:[a-z0-9-]{0,50}[a-z0-9])?$/;
const SECRET_KEY = /^[A-Za-z0-9._-]+$/;
/** What Kubernetes allows the files of one Secret. */
const SECRET_BYTES_MAX = 1024 * 1024;
/** Made on a Friday, installed on a Monday. */
const FIRST_START_MS = 3 * 86_400_000;
/** What the chart adds to each configuration. */
const OF_CHART = ['cosigner', 'peer', 'http'];
/** Helm reads YAML 1.1. There some of these end a line, and what follows would be a value of the whole chart. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;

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
 * @throws Problem `USAGE`, `key`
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
 * @throws Problem `USAGE`, `key`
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

/** A pod makes its own first store, so the values have each floor. That of a key which has never signed is 0. */
export function renderValues(homes: readonly Settings[], beginnings: readonly Beginning[]): string {
  const chainsOf = ({ chains }: Settings): Settings['chains'] =>
    chains.map((chain) => {
      const beginning = beginnings.find(({ chainId }) => chainId === chain.chainId);
      if (beginning === undefined) throw new Error(`expected the beginning of ${chain.chainId}`);
      return beginning.standBy ? chain : { ...chain, floor: String(beginning.floor?.height ?? 0n) };
    });
  const [first] = homes;
  if (first === undefined) throw new Error('expected at least one cosigner');
  const isSame = homes.every(({ chains }) => isDeepStrictEqual(chains, first.chains));
  const chains = chainsOf(first).map((chain) => (isSame ? chain : { ...chain, nodes: [] }));
  const common = settingsDocument({ ...first, chains });
  for (const key of OF_CHART) common.delete(key);
  // Nodes are in the list of chains, and Helm replaces a list as a whole.
  const members = homes.map((own) => [own.cosigner, isSame ? {} : { config: { chains: chainsOf(own) } }]);
  const values = helmDocument({
    config: common.contents,
    cosigners: { only: [], members: Object.fromEntries(members) },
  });
  values.commentBefore = ` Values of the Helm chart. There is no secret in them.
 helm upgrade brings changes to all cosigners. They take new nodes, limits and certificates over while they run, within a
 minute or two. For anything else, the chart replaces one pod after the other.

 config: quorumsign.yaml of every cosigner (docs/settings.md).
 cosigners.only: such as [alpha], if this release has only alpha, and the others are in other clusters.
 cosigners.members: for one alone: zone, nodeSelector, config.`;
  return helmYaml(values);
}

/**
 * The values for a newcomer, to be given to Helm after the others.
 *
 * @param config - its quorumsign.yaml. The cosigner that proposed the change has written it, and may
 *   lie. So only its data is used, and never its text
 * @throws Problem `CONFIG`
 */
export function renderNewcomerValues(name: string, config: string): string {
  const settings = Object.entries(parse(config) as object).filter(([key]) => !OF_CHART.includes(key));
  const json = JSON.stringify(Object.fromEntries(settings), (key, value: unknown) => {
    // It is ignored, so nothing has checked what it holds.
    if (isRetiredSetting(key)) return undefined;
    if (![key, value].some((each) => typeof each === 'string' && INVISIBLE.test(each))) return value;
    const problem = `${name}/quorumsign.yaml: the settings of the change have an invisible character. The cosigner that proposed it may be compromised. Nothing was written`;
    throw new Problem('CONFIG', problem);
  });
  const values = helmDocument({ cosigners: { members: { [name]: { config: JSON.parse(json) } } } });
  values.commentBefore = ' A new member of the cluster. Put this into your values, beside the other members.';
  return helmYaml(values);
}

/** Helm and kubectl read YAML 1.1, where `no` is false, and where some characters end a line that do not in 1.2. */
function helmDocument(value: unknown): Document {
  return new Document(value, { compat: 'yaml-1.1', aliasDuplicateObjects: false });
}

/** Comments must not hold a user's text. */
function helmYaml(document: Document): string {
  // The library quotes a text with one of these, but leaves the character as it is.
  return document
    .toString({ lineWidth: 0, defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN', doubleQuotedAsJSON: true })
    .replace(/[\u0085\u2028\u2029]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
