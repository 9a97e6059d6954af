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
    /** `quorumsign.yaml` has a mistake. A running cosigner keeps its settings. */
    code: 'config',
    severity: 'critical',
    also: ['watch'],
    kind: 'config',
    what: 'quorumsign.yaml',
    next: 'Correct quorumsign.yaml before the next start, and run quorumsign config reload',
    run: async ({ badEntries }) => (await badEntries()).map(({ chainId, error }) => failure(error, chainId)),
  },
  {
    /** The key was exported, so this home no longer starts. */
    code: 'retired',
    severity: 'critical',
    also: [],
    what: 'home',
    next: 'Start the signer that has the key now, and never both',
    run: ({ home }) => attempt(assertNotRetired(home)),
  },
  {
    /** The files that name the members cannot be used, or this cosigner was removed. */
    code: 'epoch',
    severity: 'critical',
    also: ['config check'],
    what: 'keys',
    next: 'Look up the code of the error in docs/problems.md#errors',
    run: async ({ home, epoch }) =>
      // Only a newcomer reads its admission at a start.
      attempt((await epoch()) === undefined ? readAdmission(home) : readSwitchRecords(home)),
  },
  {
    /** The home has key files of an earlier epoch, or of a removed key: docs/keys.md#a-key-was-left-behind */
    code: 'old-keys',
    severity: 'warning',
    also: ['config check'],
    what: 'keys',
    next: 'Settle this before the next change of the members',
    run: oldKeys,
  },
  {
    /** A key share is missing, damaged or open to other users. */
    code: 'key-shares',
    severity: 'critical',
    also: ['config check'],
    what: 'keys',
    next: 'Look up the code of the error in docs/problems.md#errors',
    run: keyShares,
  },
  {
    /** The key that encrypts the key shares is missing or unusable. */
    code: 'home-key',
    severity: 'critical',
    also: ['config check'],
    what: 'keys',
    next: 'Do what the finding says, and see docs/backups.md#the-passphrase-of-a-home',
    run: async (facts) => warnings([await checkListedHomeKey(facts, await knownEpoch(facts))]),
  },
  {
    /** A backup key cannot be used. */
    code: 'backup-keys',
    severity: 'critical',
    also: ['config check'],
    what: 'keys',
    next: 'Correct keys.backup in quorumsign.yaml',
    run: (facts) => attempt(countSharesWithoutBackup(facts)),
  },
  {
    /** A certificate expires within 30 days, or a start would refuse it. */
    code: 'certificate',
    severity: 'critical',
    also: ['config check', 'watch'],
    kind: 'certificate',
    what: 'certificates',
    next: 'Renew it: docs/members.md#certificates',
    run: certificates,
  },
  {
    /** A file that `rpc` names cannot be read. */
    code: 'rpc-files',
    severity: 'critical',
    also: ['config check'],
    what: 'rpc',
    next: 'Correct the file, or rpc in quorumsign.yaml',
    run: async ({ home, config }) =>
      (await Promise.all(config.chains.map((chain) => attempt(readEndpoints(home, chain), chain.chainId)))).flat(),
  },
  {
    /** The key by which nodes know this cosigner cannot be read. */
    code: 'node-identity',
    severity: 'critical',
    also: ['config check'],
    what: 'node identity',
    next: 'Look up the code of the error in docs/problems.md#errors',
    run: ({ home }) => attempt(readNodeIdentity(homePaths(home).nodeIdentity)),
  },
  {
    /** The store is missing, damaged, fenced or another cosigner's. */
    code: 'store',
    severity: 'critical',
    also: ['config check'],
    what: 'store',
    next: 'Never put a copy back. Look up the code of the error in docs/problems.md#errors',
    run: ({ home, config: { cluster, cosigner } }) => attempt(checkStore(homePaths(home).store, { cluster, cosigner })),
  },
  {
    /** Other users can write to the home. */
    code: 'permissions',
    severity: 'warning',
    also: ['config check'],
    what: 'permissions',
    next: 'Let only the owner write to this home',
    run: async ({ home }) => warnings(await writableWarnings(home)),
  },
  {
    /** A password or certificate file for Redis cannot be used. */
    code: 'redis-files',
    severity: 'warning',
    also: ['config check'],
    what: 'Redis',
    next: 'Correct the file, or audit.redis',
    run: redisFiles,
  },
  {
    /** A file of `notify` is missing, or holds no URL or token. */
    code: 'notify-files',
    severity: 'warning',
    also: ['config check'],
    what: 'notify',
    next: 'Correct the file: docs/monitoring.md#alerts-to-your-phone',
    run: async ({ home, config }) =>
      (await readReceivers(home, config.notify)).flatMap((each) =>
        'problem' in each ? { cause: `notify.${each.service}: ${each.problem}` } : [],
      ),
  },
  {
    /** One cloned or compromised cosigner could cause a double sign, as in every 2-of-3 cluster. */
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
