/** Writes a planned cluster: its authority, and a home for each cosigner. */

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { firstStoreRecords, heightBudgetRecord, neverSignedBudget } from '@quorumsign/core';
import type { SigningShare } from '@quorumsign/frost';
import { type CertificateWithKey, createClusterAuthority, issueCosignerCertificate } from '@quorumsign/net/pki';
import type { MarkRecord } from '@quorumsign/sign-state';
import type { HomeContext } from '../context.js';
import { homePaths } from '../home-paths.js';
import { createHomeKey, type HomeKey } from '../keystore/home-key.js';
import { type PreparedHomeKey, placeHomeKey } from '../keystore/prepared-home-key.js';
import { writePrivateFile } from '../keystore/private-file.js';
import { keepSealedSeed } from '../keystore/seed-files.js';
import { writeGroup, writeShare } from '../keystore/share-files.js';
import { addressOf } from '../keystore/validator-key.js';
import { writeNodeIdentity } from '../node-identity.js';
import { createHomeStore } from '../state/offline-store.js';
import { type ClusterPlan, type Dealt, NODE_TLS_FILES, type PlannedCosigner } from './cluster-plan.js';
import { writeFreshFolder } from './fresh-folder.js';
import { turnIntoSecrets } from './helm-secrets.js';
import { renderValues } from './helm-values.js';
import type { NodeTlsContents } from './node-tls-files.js';
import { renderConfig } from './render-config.js';

const NODE_IDENTITY_BYTES = 32;

export interface WriteClusterOptions {
  readonly plan: ClusterPlan;
  readonly out: string;
  readonly dealt: Dealt | undefined;
  readonly floor: MarkRecord | undefined;
  /** The key is new, or the operator says that it has never signed. */
  readonly neverSigned: boolean;
  /** Further chains. Their plans differ only in what concerns the chain. */
  readonly more?: readonly Pick<WriteClusterOptions, 'plan' | 'dealt' | 'floor' | 'neverSigned'>[];
  /** For each cosigner that is not in `homeKeys`. Undefined: its share is written unencrypted. */
  readonly passphrase: string | undefined;
  /** By cosigner: the key that was made on its machine. */
  readonly homeKeys?: ReadonlyMap<string, PreparedHomeKey> | undefined;
  /** Undefined if no node dials, or if nodes dial in plain text. */
  readonly nodeTls: NodeTlsContents | undefined;
  readonly readme: string;
  /** Write values and Secrets for the Helm chart, instead of homes. */
  readonly helm: boolean;
}

/** @throws Problem `WOULD_OVERWRITE`, `FILE`; KeystoreError, PkiError, StoreError */
export async function writeCluster(options: WriteClusterOptions, context: HomeContext): Promise<void> {
  await writeFreshFolder(options.out, context, async (building) => {
    const authority = await writeAuthority(building, options.plan, context);
    for (const cosigner of options.plan.cosigners) await writeHome(options, building, cosigner, authority, context);
    if (options.helm) {
      const more = options.more?.map(({ plan, floor }) => ({ plan, floor: floor?.height ?? 0n }));
      for (const { name } of options.plan.cosigners) await turnIntoSecrets(building, name, context.now());
      await writePrivateFile(
        join(building, 'values.yaml'),
        renderValues(options.plan, options.floor?.height ?? 0n, more),
      );
    }
    await writePrivateFile(join(building, 'README.txt'), options.readme);
  });
}

async function writeAuthority(root: string, plan: ClusterPlan, context: HomeContext): Promise<CertificateWithKey> {
  const authority = await createClusterAuthority({ cluster: plan.cluster, now: context.now() });
  await writePrivateFile(join(root, 'ca', 'ca.pem'), authority.certificatePem);
  await writePrivateFile(join(root, 'ca', 'ca-key.pem'), authority.keyPem);
  return authority;
}

async function writeHome(
  options: WriteClusterOptions,
  root: string,
  own: PlannedCosigner,
  authority: CertificateWithKey,
  context: HomeContext,
): Promise<void> {
  const { plan, passphrase, more = [] } = options;
  const chains = [options, ...more];
  const paths = homePaths(join(root, own.name));
  await mkdir(paths.root, { mode: 0o700 });
  const leaf = await issueCosignerCertificate({
    authority,
    cluster: plan.cluster,
    cosigner: own.name,
    now: context.now(),
  });
  await writePrivateFile(join(paths.tls, 'ca.pem'), authority.certificatePem);
  await writePrivateFile(join(paths.tls, 'cert.pem'), leaf.certificatePem);
  await writePrivateFile(join(paths.tls, 'key.pem'), leaf.keyPem);
  if (options.nodeTls !== undefined) await writeNodeTls(paths.tls, options.nodeTls);
  await writeNodeIdentity(paths.nodeIdentity, context.randomBytes(NODE_IDENTITY_BYTES));
  await mkdir(paths.shares, { mode: 0o700 });
  const recipient = await lockHome(paths.shares, options.homeKeys?.get(own.name) ?? passphrase, context);
  for (const {
    plan: { chainId },
    dealt,
  } of chains) {
    if (dealt === undefined) continue;
    await keepSealedSeed(paths.shares, addressOf(dealt.group.groupKey), [dealt.sealedSeed]);
    const place = { directory: paths.shares, chainId };
    if (dealt.shares !== undefined)
      await writeShare({ ...place, recipient }, dealt.group, shareOf(dealt.shares, own.id));
    else await writeGroup(place, dealt.group, { dealtBy: 'horcrux' });
  }
  const budget = neverSignedBudget(context.now().getTime());
  const records = [
    ...firstStoreRecords(chains.map(({ plan: { chainId, standBy }, floor }) => ({ chainId, floor, standBy }))),
    ...chains.flatMap((chain) => (chain.neverSigned ? [heightBudgetRecord(chain.plan.chainId, budget)] : [])),
  ];
  await createHomeStore(paths.root, { cluster: plan.cluster, cosigner: own.name }, records, { isForCopying: true });
  await writePrivateFile(
    paths.config,
    renderConfig(
      plan,
      own,
      more.map((chain) => chain.plan),
    ),
  );
  context.stderr.write(`${own.name}: ${options.helm ? 'Secrets' : 'home'} written\n`);
}

/**
 * Gives a new home the key that was prepared for it, or a new one under a passphrase.
 *
 * @returns the public key; undefined if the shares are to be in the clear
 */
export async function lockHome(
  directory: string,
  lock: PreparedHomeKey | string | undefined,
  context: Pick<HomeContext, 'shareWorkFactor'>,
): Promise<string | undefined> {
  if (typeof lock !== 'object') return (await writeHomeKey(directory, lock, context))?.recipient;
  await placeHomeKey(directory, lock);
  return lock.recipient;
}

/** @returns undefined if the shares are to be in the clear */
export async function writeHomeKey(
  directory: string,
  passphrase: string | undefined,
  { shareWorkFactor: workFactor }: Pick<HomeContext, 'shareWorkFactor'>,
): Promise<HomeKey | undefined> {
  if (passphrase === undefined) return undefined;
  return await createHomeKey({ directory, passphrase, ...(workFactor === undefined ? {} : { workFactor }) });
}

async function writeNodeTls(folder: string, { certificate, key, clientCa }: NodeTlsContents): Promise<void> {
  await writePrivateFile(join(folder, NODE_TLS_FILES.certificate), certificate);
  await writePrivateFile(join(folder, NODE_TLS_FILES.key), key);
  if (clientCa !== undefined) await writePrivateFile(join(folder, NODE_TLS_FILES.clientCa), clientCa);
}

function shareOf(shares: readonly SigningShare[], id: number): SigningShare {
  const share = shares.find(({ identifier }) => identifier === id);
  if (share === undefined) throw new Error(`expected a dealt share ${id}`);
  return share;
}
