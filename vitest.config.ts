import { defineConfig } from 'vitest/config';
import { smallSegments } from './test/support/small-segments.js';
import { filesOf } from './test/support/test-groups.js';

// Workspace packages are resolved to their sources, so that tests never run against a stale build.
const conditions = ['quorumsign-source', 'node', 'import', 'module', 'default'];

export default defineConfig({
  plugins: [smallSegments],
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // biome-ignore lint/suspicious/noUndeclaredEnvVars: turbo does not run the tests.
    ...filesOf(process.env.TEST_GROUP),
    setupFiles: ['test/support/match-patterns.ts', 'test/support/open-files.ts'],
    // Much longer than any test takes alone, because the machine may be busy.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    maxWorkers: 2,
    // To load all modules again for each file takes a quarter of the time.
    isolate: false,
  },
});
