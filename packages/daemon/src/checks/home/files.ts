/** Checks the files of a home as a start would, but without the passphrase and the store's lock. */

import {
  assertNotRetired,
  checkChain,
  checkListedHomeKey,
  checkNodeTls,
  checkRoom,
  checkStore,
  countSharesWithoutBackup,
  findFurtherChains,
  findLeftBehind,
  homePaths,
  leftBehindText,
  readAdmission,
  readEndpoints,
  readNodeIdentity,
  readReceivers,
  readSwitchRecords,
  safetyMarginWarning,
  splitByKey,
  staleFileWarnings,
  writableWarnings,
} from '@quorumsign/home';
import { EXPIRY_WARNING_DAYS, loadTlsIdentity } from '@quorumsign/net/pki';
import { noKeyYet } from '../../status/cluster-view.js';
import { attempt, type Found, failure, fine, type HomeCheck, warnings } from '../check.js';
import { type HomeFacts, knownEpoch } from './facts.js';

export const FILE_CHECKS: readonly HomeCheck[] = [
  {
    code: 'config',
    severity: 'critical',
    also: ['watch'],
    kind: 'config',
    what: 'quorumsign.yaml',
    next: 'Correct quorumsign.yaml before the next start, and run quorumsign config reload',
    run: async ({ badEntries }) => (await badEntries()).map(({ chainId, error }) => failure(error, chainId)),
  },
  {
    code: 'retired',
    severity: 'critical',
    also: [],
    what: 'home',
    next: 'See docs/operation/back-to-one-signer.md',
    run: ({ home }) => attempt(assertNotRetired(home)),
  },
  {
    code: 'epoch',
    severity: 'critical',
    also: ['config check'],
    what: 'keys',
    next: 'See docs/operation/when-it-refuses-to-start.md',
    run: async ({ home, epoch }) =>
      // Only a newcomer reads its admission at a start.
      attempt((await epoch()) === undefined ? readAdmission(home) : readSwitchRecords(home)),
  },
  {
    code: 'old-keys',
    severity: 'warning',
    also: ['config check'],
    what: 'keys',
    next: 'Settle this before the next change of the members',
    run: oldKeys,
  },
  {
    code: 'key-shares',
    severity: 'critical',
    also: ['config check'],
    what: 'keys',
    next: 'See docs/operation/when-it-refuses-to-start.md',
    run: keyShares,
  },
  {
    code: 'home-key',
    severity: 'critical',
    also: ['config check'],
    what: 'keys',
    next: 'See docs/operation/secret-stores.md',
    run: async (facts) => warnings([await checkListedHomeKey(facts, await knownEpoch(facts))]),
  },
  {
    code: 'backup-keys',
    severity: 'critical',
    also: ['config check'],
    what: 'keys',
    next: 'Correct keys.backup in quorumsign.yaml',
    run: (facts) => attempt(countSharesWithoutBackup(facts)),
  },
  {
    code: 'certificate',
    severity: 'critical',
    also: ['config check', 'watch'],
    kind: 'certificate',
    what: 'certificates',
    next: 'See docs/operation/renewing-certificates.md',
    run: certificates,
  },
  {
    code: 'rpc-files',
    severity: 'critical',
    also: ['config check'],
    what: 'rpc',
    next: 'Correct the file, or rpc in quorumsign.yaml',
    run: async ({ home, config }) =>
      (await Promise.all(config.chains.map((chain) => attempt(readEndpoints(home, chain), chain.chainId)))).flat(),
  },
  {
    code: 'node-identity',
    severity: 'critical',
    also: ['config check'],
    what: 'node identity',
    next: 'See docs/operation/when-it-refuses-to-start.md',
    run: ({ home }) => attempt(readNodeIdentity(homePaths(home).nodeIdentity)),
  },
  {
    code: 'store',
    severity: 'critical',
    also: ['config check'],
    what: 'store',
    next: 'See docs/operation/when-it-refuses-to-start.md',
    run: ({ home, config: { cluster, cosigner } }) => attempt(checkStore(homePaths(home).store, { cluster, cosigner })),
  },
  {
    code: 'permissions',
    severity: 'warning',
    also: ['config check'],
    what: 'permissions',
    next: 'Let only the owner write to this home',
    run: async ({ home }) => warnings(await writableWarnings(home)),
  },
  {
    code: 'redis-files',
    severity: 'warning',
    also: ['config check'],
    what: 'Redis',
    next: 'See docs/operation/redis.md',
    run: redisFiles,
  },
  {
    code: 'notify-files',
    severity: 'warning',
    also: ['config check'],
    what: 'notify',
    next: 'See docs/operation/alerts.md',
    run: async ({ home, config }) =>
      (await readReceivers(home, config.notify)).flatMap((each) =>
        'problem' in each ? { cause: `notify.${each.service}: ${each.problem}` } : [],
      ),
  },
  {
    code: 'safety-margin',
    severity: 'warning',
    also: ['config check'],
    what: 'threshold',
    next: 'Never copy a home, and never restore a snapshot of its disk',
    run: async (facts) => {
      const { threshold, members } = (await knownEpoch(facts)) ?? { ...facts.config, members: facts.config.cosigners };
      return warnings([safetyMarginWarning(threshold, members.length)]);
    },
  },
];

/** A key that was left behind blocks every change of the members. */
async function oldKeys(facts: HomeFacts): Promise<Found[]> {
  const current = await knownEpoch(facts);
  if (current === undefined) return [];
  const { shares } = homePaths(facts.home);
  const left = await findLeftBehind(shares, current.epoch);
  return warnings([...left.map(leftBehindText), ...(await staleFileWarnings(shares))]);
}

async function keyShares(facts: HomeFacts): Promise<Found[]> {
  const { home, config } = facts;
  const current = await knownEpoch(facts);
  if (current === undefined) return [];
  await checkRoom(current.directory, config);
  const further = await findFurtherChains(current.directory, config);
  const { keyed, keyless } = await splitByKey(current.directory, config);
  const found = warnings(keyless.map(({ chainId }) => noKeyYet(chainId)));
  for (const { chainId } of keyed)
    if (!further.some((each) => each.chainId === chainId))
      found.push(...(await attempt(checkChain(current, config, chainId, home), chainId)));
  return found;
}

async function certificates({ home, config, now }: HomeFacts): Promise<Found[]> {
  const { cluster, cosigner, chains } = config;
  const found = await loadTlsIdentity(homePaths(home).tls, { cluster, cosigner, now }).then(
    ({ expiryWarning }) => warnings([expiryWarning]),
    (error: unknown) => [failure(error)],
  );
  for (const { chainId, nodes } of chains)
    for (const node of nodes) {
      if (node.kind === 'dial') continue;
      const ofNode = await checkNodeTls(home, node, now).then(warnings, (error: unknown) => [failure(error)]);
      found.push(...ofNode.map((each) => ({ ...each, chainId, subject: node.listen })));
    }
  return found.length > 0 ? found : [fine(`valid for more than ${EXPIRY_WARNING_DAYS} days`)];
}

async function redisFiles({ home, config, now }: HomeFacts): Promise<Found[]> {
  if (config.audit.redis === null) return [];
  // The client takes memory that most clusters need not spend.
  const { redisFileWarnings } = await import('../../history/redis-files.js');
  return warnings(await redisFileWarnings(home, config.cosigner, config.audit.redis, now));
}
