/**
 * The only writer of a new home. `cluster apply` calls `makeHome` on the home's own machine.
 * `cluster create` and `members admit` call `makeHomeForCopying` on the operator's computer.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { firstStoreRecords, heightBudgetRecord, neverSignedBudget, newcomerRecords } from '@quorumsign/core';
import { type CertificateWithKey, issueCosignerCertificate } from '@quorumsign/net/pki';
import type { MarkRecord } from '@quorumsign/sign-state';
import { writeNodeIdentity } from '../certs/node-identity.js';
import { loadConfig } from '../config/load-config.js';
import type { HomeContext } from '../context.js';
import { makePrivateFolder, replacePrivateFile } from '../files/private-file.js';
import { homePaths } from '../home-paths.js';
import { listDiskShares } from '../keystore/disk-shares.js';
import { createHomeKey, type HomeKey } from '../keystore/home-key.js';
import { type PreparedHomeKey, placeHomeKey } from '../keystore/prepared-home-key.js';
import { createHomeStore } from '../state/offline-store.js';
import type { StoreIdentity } from '../store/durable-log.js';
import { type DealtShares, packShares, placeShares } from './deal-key.js';

/** What a chain's key has signed before the first store. */
export interface Beginning {
  readonly chainId: string;
  readonly floor: MarkRecord | undefined;
  /** Another signer may have the key, and goes on until the operator resumes the chain. */
  readonly standBy: boolean;
  /** The key is new, or the operator says that it has never signed. */
  readonly neverSigned: boolean;
}

export interface NewHome {
  /** Missing where Helm has the settings and the certificates. */
  readonly files?: (CertificateWithKey & { readonly config: string; readonly ca: string }) | undefined;
  /** The text of the change that takes a newcomer in. */
  readonly admission?: string | undefined;
}

interface Making {
  /** Those that the gate has granted. They never come through a channel. */
  readonly beginnings?: readonly Beginning[] | undefined;
  /** As for `createHomeStore`. */
  readonly isForCopying?: boolean;
}

/**
 * Completes a home that has its key shares, and no store. The store comes last, so no cosigner starts
 * in half a home, and an interrupted call can be repeated.
 *
 * @throws Problem `CONFIG`, `REFUSED`, `key`, `store`
 */
export async function makeHome(
  context: HomeContext,
  home: string,
  { files, admission }: NewHome,
  { beginnings = [], isForCopying = false }: Making = {},
): Promise<void> {
  const paths = homePaths(home);
  await makePrivateFolder(paths.shares);
  if (files !== undefined) {
    await replacePrivateFile(join(paths.tls, 'ca.pem'), files.ca);
    await replacePrivateFile(join(paths.tls, 'cert.pem'), files.certificatePem);
    await replacePrivateFile(join(paths.tls, 'key.pem'), files.keyPem);
    await replacePrivateFile(paths.config, files.config);
  }
  if (!existsSync(paths.nodeIdentity)) await writeNodeIdentity(context, paths.nodeIdentity);
  const config = await loadConfig(home);
  if (admission !== undefined) {
    await replacePrivateFile(paths.admission, admission);
    await createHomeStore(home, config, newcomerRecords(), { isForCopying });
    return;
  }
  const present = (await listDiskShares(paths.shares)).map(({ chainId }) => chainId);
  const chains = config.chains.map(({ chainId, key }): Beginning => {
    const granted = beginnings.find((each) => each.chainId === chainId);
    // Whatever the settings say, a key that exists already has a granted floor, or begins in standby.
    const isNew = key === 'generate' && !present.includes(chainId);
    return granted ?? { chainId, floor: undefined, standBy: !isNew, neverSigned: isNew };
  });
  const budget = neverSignedBudget(context.now().getTime());
  const budgets = chains.flatMap(({ chainId, neverSigned }) =>
    neverSigned ? heightBudgetRecord(chainId, budget) : [],
  );
  await createHomeStore(home, config, [...firstStoreRecords(chains), ...budgets], { isForCopying });
}

export interface HomeForCopying extends StoreIdentity, Pick<NewHome, 'admission'>, Pick<Making, 'beginnings'> {
  readonly authority: CertificateWithKey;
  /** The text of quorumsign.yaml. */
  readonly config: string;
  /** The key that was made on its machine, or a passphrase for a new one. Undefined: its shares are in the clear. */
  readonly lock: PreparedHomeKey | string | undefined;
  /** A newcomer gets its shares from the others. */
  readonly dealt?: { readonly keys: readonly DealtShares[]; readonly identifier: number };
}

/** @param home - in a fresh folder. @throws as `makeHome`; Problem `certificate` */
export async function makeHomeForCopying(context: HomeContext, home: string, made: HomeForCopying): Promise<void> {
  const { cluster, cosigner, authority, config, lock, dealt, admission, beginnings } = made;
  const { shares } = homePaths(home);
  if (typeof lock === 'object') await placeHomeKey(shares, lock);
  const { recipient } = (typeof lock === 'object' ? lock : await writeHomeKey(shares, lock, context)) ?? {};
  if (dealt !== undefined) await placeShares({ shares }, await packShares(dealt.keys, dealt.identifier, { recipient }));
  const certificate = await issueCosignerCertificate({ authority, cluster, cosigner, now: context.now() });
  const files = { ...certificate, ca: authority.certificatePem, config };
  await makeHome(context, home, { files, admission }, { beginnings, isForCopying: true });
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
