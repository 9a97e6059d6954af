/**
 * Divides vitest's files among suites, each of which a submission must pass. `npm test` has every file that
 * is not named here, so none can be left out.
 */

const ALL = ['packages/*/test/**/*.test.ts', 'test/unit/**/*.test.ts'];

const files = (inPackage: string, ...names: string[]): string[] =>
  names.map((name) => `packages/${inPackage}/test/${name}.test.ts`);

const SLOW: Record<string, string[]> = {
  clusters: files('cli', 'demo/command', 'released-homes', 'released-states', 'recover'),
  'cluster-file': [
    ...files('cluster-file', 'apply', 'approvals', 'commands', 'converges', 'halfway', 'interrupt', 'kills'),
    ...files('cluster-file', 'mishaps', 'old-shares', 'other-key', 'recover', 'recover-mishaps', 'relays', 'way-out'),
  ],
  scenarios: [
    // An operator's procedures, with a new running cluster for each.
    ...files('cli', 'backup', 'backup-running', 'keys-export', 'keys-rescue', 'keys-rotation', 'later-epochs'),
    ...files('cli', 'members-recover', 'migrate-home', 'pause-stopped', 'reset-and-recover', 'resume'),
    ...files('cli', 'unlisted-keys', 'way-out'),
    ...files('chaos', 'command'),
    // Many seeds, or hours of simulated time.
    ...files('cosigner', 'epochs/every-step', 'height-budget', 'heights-used-up'),
    ...files('daemon', 'silence'),
    ...files('raft-ts', 'random-schedules'),
    ...files('simulator', 'simulator'),
  ],
};

/** @param group - without one, vitest finds every file */
export function filesOf(group: string | undefined): { include: string[]; exclude?: string[] } {
  if (group === undefined) return { include: ALL };
  if (group === 'quick') return { include: ALL, exclude: Object.values(SLOW).flat() };
  const include = SLOW[group];
  if (include !== undefined) return { include };
  throw new Error(`expected TEST_GROUP to be one of quick, ${Object.keys(SLOW).join(', ')}; found "${group}"`);
}
