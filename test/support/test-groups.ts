/**
 * Divides vitest's files among suites. `npm test` has every file that
 * is not named here, so none can be left out.
 */

const ALL = ['packages/*/test/**/*.test.ts', 'test/unit/**/*.test.ts'];

/** @param where - a package, or `PACKAGE/DIRECTORY` for a directory of its tests */
const files = (where: string, ...names: string[]): string[] =>
  names.map((name) => `packages/${where.replace(/^[^/]+/, '$&/test')}/${name}.test.ts`);

const SLOW: Record<string, string[]> = {
  // One cluster's life, with kills and a recovery, and the keys that open its backups.
  'cluster-file': files('cli/cluster-file', 'apply', 'kills', 'offline', 'recover'),
  // Nearly each of these tests needs a cluster of its own.
  'cluster-file-cases': [
    ...files('cli/cluster-file', 'approvals', 'commands', 'converges', 'from-horcrux', 'halfway', 'interrupt'),
    ...files('cli/cluster-file', 'many-holds', 'mishaps', 'notify', 'old-shares', 'other-key', 'recover-mishaps'),
    ...files('cli/cluster-file', 'recover-pods', 'recover-testimony', 'relays', 'replace-secrets', 'team', 'way-out'),
  ],
  scenarios: [
    // An operator's procedures, with a new running cluster for each.
    ...files('cli', 'backup', 'backup-running', 'keys-export', 'keys-rescue', 'keys-rotation', 'later-epochs'),
    ...files('cli', 'recover-by-hand', 'migrate-home', 'pause-stopped', 'reset-and-recover', 'resume'),
    ...files('cli', 'demo/command', 'released-homes', 'released-states', 'recover'),
    ...files('cli', 'old-heights', 'recovered-marks', 'unlisted-keys', 'way-out'),
    ...files('testkit/chaos', 'command'),
    // Many seeds, or hours of simulated time.
    ...files('core', 'epochs/every-step', 'height-budget', 'heights-used-up', 'honest-nodes', 'after-a-pause'),
    ...files('daemon', 'silence'),
    ...files('raft-ts', 'random-schedules'),
    ...files('testkit/simulator', 'simulator', 'leader-policy', 'careless', 'recoveries', 'sickness'),
  ],
};

/** They begin first. Vitest would go by the size of a file, and one of these would run on alone at the end. */
export const LONGEST: readonly string[] = [
  ...files('cli/cluster-file', 'replace-secrets', 'apply', 'halfway', 'recover', 'recover-testimony'),
  ...files('cli/cluster-file', 'recover-mishaps', 'kills'),
  ...files('cli', 'released-homes', 'demo/command', 'recover', 'unlisted-keys'),
];

/** They replace a module with `vi.mock`, which only reaches code that Vitest loads. */
const MOCKING = [
  ...files('cli', 'no-home-directory'),
  ...files('cli/cluster-file', 'sealing'),
  ...files('frost', 'native-curve'),
  ...files('home', 'file-system'),
  ...files('home/keystore', 'interrupted', 'old-files', 'power-loss', 'read-only-disk'),
];

export interface Files {
  readonly name?: string;
  readonly include: string[];
  readonly exclude?: string[];
}

/**
 * `npm test` and `.ci/run` build first, so the files of a group can run on the build, which is quicker.
 *
 * @param group - without one, vitest finds every file, and runs it on the sources
 */
export function filesOf(group: string | undefined): { sources: Files; build?: Files; workers?: number } {
  if (group === undefined) return { sources: { include: ALL } };
  if (group === 'quick') {
    const exclude = [...Object.values(SLOW).flat(), ...MOCKING];
    return { sources: { include: MOCKING }, build: { include: ALL, exclude } };
  }
  const include = SLOW[group];
  // These files wait for their clusters about half of the time.
  if (include !== undefined) return { sources: { include: [] }, build: { include }, workers: 4 };
  throw new Error(`expected TEST_GROUP to be one of quick, ${Object.keys(SLOW).join(', ')}; found "${group}"`);
}
