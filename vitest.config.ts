import { configDefaults, mergeConfig, type ViteUserConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { COMPILED, compiled } from './test/support/compiled.js';
import { skipReporter } from './test/support/skip-reporter.js';
import { smallSegments } from './test/support/small-segments.mjs';
import { type Files, filesOf, LONGEST } from './test/support/test-groups.js';
import './test/support/temporary-on-disk.mjs';

// biome-ignore lint/suspicious/noUndeclaredEnvVars: turbo does not run the tests.
const { sources, build, workers = 2 } = filesOf(process.env.TEST_GROUP);
const conditions = ['quorumsign-source', 'node', 'import', 'module', 'default'];
const setupFiles = ['test/support/fixed-seed.ts', 'test/support/match-patterns.ts', 'test/support/open-files.ts'];
const test = {
  setupFiles,
  // Much longer than any test takes alone, because the machine may be busy.
  testTimeout: 120_000,
  hookTimeout: 120_000,
  maxWorkers: workers,
  // To load all modules again for each file takes a quarter of the time.
  isolate: false,
};

/** Workspace packages are resolved to their sources, so that tests never run against a stale build. */
function onSources(files: Files): ViteUserConfig {
  return {
    plugins: [smallSegments],
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    test: { ...test, ...files },
  };
}

function onBuild(files: Files): ViteUserConfig {
  return {
    plugins: [compiled],
    test: {
      ...test,
      ...files,
      setupFiles: ['test/support/load-hooks.ts', ...setupFiles],
      server: { deps: { external: [COMPILED] } },
    },
  };
}

class LongestFirst extends BaseSequencer {
  override async sort(all: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => (LONGEST.some((file) => moduleId.endsWith(file)) ? 0 : 1);
    return (await super.sort(all)).toSorted((a, b) => rank(a) - rank(b));
  }
}

const config: ViteUserConfig =
  build === undefined
    ? onSources(sources)
    : { test: { projects: [onBuild({ name: 'build', ...build }), onSources({ name: 'sources', ...sources })] } };
export default mergeConfig(config, {
  test: { reporters: [...configDefaults.reporters, skipReporter], sequence: { sequencer: LongestFirst } },
});
