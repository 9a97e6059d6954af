/** Delivers a new cluster into a directory: its CA, and for each cosigner a home, or Secrets for the Helm chart. */

import { join } from 'node:path';
import type { GroupPublic } from '@quorumsign/frost';
import { createClusterAuthority } from '@quorumsign/net/pki';
import { renderSettings, type Settings } from '../config/settings-text.js';
import type { HomeContext } from '../context.js';
import { writePrivateFile } from '../files/private-file.js';
import { homePaths } from '../home-paths.js';
import type { ShareLocks } from '../key-commands/home-key.js';
import type { PreparedHomeKey } from '../keystore/prepared-home-key.js';
import { writeGroup } from '../keystore/share-files.js';
import { type DealtKey, destroyShares } from './deal-key.js';
import { writeFreshFolder } from './fresh-folder.js';
import { renderValues, turnIntoSecrets } from './helm.js';
import { type Beginning, makeHomeForCopying } from './new-home.js';

/** With neither `dealt` nor `shards`, the cosigners make the key together. */
export interface NewChain extends Beginning {
  readonly dealt?: DealtKey;
  /** The public part of the shards of Horcrux. Each home imports its own shard later. */
  readonly shards?: GroupPublic;
}

export interface NewCluster extends Partial<ShareLocks<PreparedHomeKey>> {
  readonly cluster: string;
  /** In the order of their share identifiers. */
  readonly homes: readonly Settings[];
  readonly chains: readonly NewChain[];
  /** More files for each home, by their paths in it. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  readonly readme: string;
  readonly out: string;
  readonly isHelm: boolean;
}

/** Destroys the shares in memory. @throws Problem `WOULD_OVERWRITE`, `FILE`, `key`, `certificate`, `store` */
export async function writeCluster(context: HomeContext, request: NewCluster): Promise<void> {
  const { cluster, homes, chains, files = {}, isHelm } = request;
  const keys = chains.flatMap(({ chainId, dealt }) => (dealt ? { ...dealt, keyId: chainId } : []));
  await writeFreshFolder(request.out, context, async (building) => {
    const authority = await createClusterAuthority({ cluster, now: context.now() });
    await writePrivateFile(join(building, 'ca', 'ca.pem'), authority.certificatePem);
    await writePrivateFile(join(building, 'ca', 'ca-key.pem'), authority.keyPem);
    for (const [at, settings] of homes.entries()) {
      const { cosigner } = settings;
      const home = join(building, cosigner);
      for (const [path, text] of Object.entries(files)) await writePrivateFile(join(home, path), text);
      for (const { chainId, shards } of chains)
        if (shards) await writeGroup({ directory: homePaths(home).shares, chainId }, shards, { dealtBy: 'horcrux' });
      await makeHomeForCopying(context, home, {
        cluster,
        cosigner,
        authority,
        config: renderSettings(settings, headOf(cosigner)),
        lock: request.homeKeys?.get(cosigner) ?? request.passphrase,
        dealt: { keys, identifier: at + 1 },
        beginnings: chains,
      });
      if (isHelm) await turnIntoSecrets(building, cosigner, context.now());
      context.stderr.write(`${cosigner}: ${isHelm ? 'Secrets' : 'home'} written\n`);
    }
    if (isHelm) await writePrivateFile(join(building, 'values.yaml'), renderValues(homes, chains));
    await writePrivateFile(join(building, 'README.txt'), request.readme);
  }).finally(() => destroyShares(keys));
}

function headOf(cosigner: string): string {
  return `Configuration of cosigner ${cosigner}. Unknown keys are errors; durations carry units (ms, s, m, h).
After a change: quorumsign config check, then config reload for chains, nodes, limits and certificates; for anything else restart
this cosigner alone, and the others one by one.`;
}
