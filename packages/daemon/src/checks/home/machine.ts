/** Checks the machine around a home: its platform, its disk and its backups. */

import { statfs } from 'node:fs/promises';
import { resolve } from 'node:path';
import {
  backupDirectoryWarnings,
  checkSocketPath,
  fileProblem,
  fileSystemFault,
  hasBackupOf,
  homePaths,
  lastBackupNeedsPassphrase,
  ONLY_PASSPHRASE,
  openFilesWarnings,
  platformProblem,
} from '@quorumsign/home';
import { historyWarnings } from '../../history/history-limits.js';
import { type Found, failure, fine, type HomeCheck, warnings } from '../check.js';
import { type HomeFacts, knownEpoch } from './facts.js';
import { measureSync } from './measurements.js';

/** Each signature waits for a sync, mostly on two machines one after the other. */
const SYNC_MS_FINE = 10;
const SYNC_MS_BEARABLE = 50;
const FREE_MB_MIN = 200;

export const MACHINE_CHECKS: readonly HomeCheck[] = [
  {
    /** The store cannot be locked on this system. */
    code: 'platform',
    severity: 'critical',
    also: ['config check'],
    what: 'platform',
    next: 'Use a supported one: docs/install.md#platforms',
    run: async () => {
      const problem = await platformProblem();
      return problem === undefined ? [] : [failure(problem)];
    },
  },
  {
    /** The home's path is too long for the admin socket. */
    code: 'socket-path',
    severity: 'critical',
    also: ['config check'],
    what: 'home',
    next: 'Give the home a shorter path',
    run: async ({ home }) => {
      // A service uses the absolute path.
      checkSocketPath(resolve(home));
      return [];
    },
  },
  {
    /** Half of the syncs take over 10 ms. */
    code: 'disk-sync',
    severity: 'warning',
    also: [],
    what: 'disk sync',
    next: 'Use a local SSD, and nothing else that writes a lot',
    run: diskSync,
  },
  {
    /** Less than 200 MB are free, and a cosigner stops when its disk is full. */
    code: 'disk-space',
    severity: 'warning',
    also: ['watch'],
    kind: 'disk',
    what: 'disk space',
    next: 'Make room',
    run: diskSpace,
  },
  {
    /** The home is in memory, or on a network file system. */
    code: 'file-system',
    severity: 'warning',
    also: ['config check', 'watch'],
    kind: 'disk',
    failsDoctor: true,
    what: 'file system',
    next: 'Stop this cosigner, and move its home to a local disk. Keep no copy',
    run: async ({ home }) => warnings([await fileSystemFault(home)]),
  },
  {
    /** The limit of open files is too low for so many nodes. */
    code: 'open-files',
    severity: 'warning',
    also: ['config check'],
    what: 'open files',
    next: 'Raise the limit of the service',
    run: async ({ config }) => warnings(await openFilesWarnings(config)),
  },
  {
    /** The history goes back less than a day. */
    code: 'history',
    severity: 'warning',
    also: [],
    what: 'history',
    next: 'Raise audit.megabytesPerChain',
    run: async ({ home, now }) => warnings(await historyWarnings(homePaths(home).history, now)),
  },
  {
    /** No backup of this epoch is known, or only a passphrase opens it. */
    code: 'last-backup',
    severity: 'warning',
    also: [],
    what: 'backup',
    next: 'Make one: docs/backups.md',
    run: lastBackup,
  },
  {
    /** The cosigner cannot write its own backups as they are set up. */
    code: 'backup-directory',
    severity: 'warning',
    also: ['config check'],
    what: 'backup',
    next: 'Correct backup.directory and keys.backup',
    run: async ({ home, config }) => warnings(await backupDirectoryWarnings(home, config)),
  },
];

async function diskSync({ home }: HomeFacts): Promise<Found[]> {
  const took = await measureSync(home).catch((error: unknown) => fileProblem(error));
  if (typeof took === 'string')
    return [
      { severity: 'critical', cause: `${home} cannot be written: ${took}`, next: 'Check its owner and its disk' },
    ];
  const half = took[Math.floor(took.length / 2)] ?? 0;
  const words = `half of the syncs take up to ${half.toFixed(1)} ms, the slowest of ${took.length} took ${took.at(-1)?.toFixed(0)} ms`;
  if (half <= SYNC_MS_FINE) return [fine(words)];
  return [
    { severity: half <= SYNC_MS_BEARABLE ? 'warning' : 'critical', cause: `${words}; each signature waits for one` },
  ];
}

async function diskSpace({ home }: HomeFacts): Promise<Found[]> {
  const { bavail, bsize } = await statfs(home);
  const freeMb = Math.floor((bavail * bsize) / 1e6);
  if (freeMb >= FREE_MB_MIN) return [fine('enough')];
  return [{ cause: `${home} has ${freeMb} MB left; a cosigner stops when its disk is full` }];
}

async function lastBackup(facts: HomeFacts): Promise<Found[]> {
  const { home, config } = facts;
  const epoch = (await knownEpoch(facts))?.epoch;
  const isDone = epoch && (await hasBackupOf(home, config, epoch).catch(() => false));
  if (epoch === undefined || isDone === undefined) return [];
  if (!isDone) return [{ cause: `no backup of epoch ${epoch.number} is known. Run quorumsign backup` }];
  const needsPassphrase = await lastBackupNeedsPassphrase(home);
  return [fine(`epoch ${epoch.number} has a backup`), ...warnings(needsPassphrase ? [ONLY_PASSPHRASE] : [])];
}
