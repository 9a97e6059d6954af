/** Names each skipped test in the words that `.ci/run` looks for. Vitest would only count it, and end with 0. */

import type { Reporter, TestModule, TestRunEndReason } from 'vitest/node';

/** Nobody publishes that collection, so no machine is expected to have it (CONTRIBUTING.md). */
const OPTIONAL = '(published vectors)';

export const skipReporter: Reporter = {
  onTestRunEnd(modules: readonly TestModule[], _errors: unknown, reason: TestRunEndReason): void {
    if (reason !== 'passed') return;
    for (const { children, project, relativeModuleId } of modules) {
      // With `-t`, the caller has left the others out.
      if (project.globalConfig.testNamePattern !== undefined) continue;
      for (const { fullName } of children.allTests('skipped'))
        if (!fullName.includes(OPTIONAL)) console.log(`!! SKIPPED ${relativeModuleId}: ${fullName}`);
    }
  },
};
