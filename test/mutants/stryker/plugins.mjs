// Runs Vitest's tests for Stryker, in one process that keeps the sources loaded. Stryker's own plugin
// has Vitest load them anew for each mutant, and that takes much longer than these tests do.

import { resolve } from 'node:path';
import { createServer, createServerModuleRunner } from 'vite';
import { startTests } from 'vitest/internal/browser';

const RECENT_MAX = 4;

/** Instrumented code reads the active mutant here, and counts what each test reaches. */
globalThis.__stryker__ ??= {};
const shared = globalThis.__stryker__;

class WarmRunner {
  static inject = ['options'];
  #files;
  #server;
  #modules;
  #tests = [];
  /** Mutants that are neighbours often fail the same test, so those tests run first. */
  #recent = [];

  constructor(options) {
    this.#files = options.warm.tests;
  }

  capabilities() {
    return { reloadEnvironment: true };
  }

  async init() {
    const server = { middlewareMode: true, watch: null, ws: false };
    this.#server = await createServer({ configFile: 'vitest.config.ts', server, optimizeDeps: { noDiscovery: true } });
    this.#modules = createServerModuleRunner(this.#server.environments.ssr, {
      hmr: false,
      sourcemapInterceptor: false,
    });
    // The check for open files is a hook of vitest's own runner, and a leak must not count as a found mutant.
    for (const file of this.#server.config.test.setupFiles.filter((path) => !path.endsWith('open-files.ts')))
      await this.#modules.import(resolve(file));
  }

  async dispose() {
    await this.#server?.close();
  }

  async dryRun() {
    return { status: 'complete', tests: await this.#run(), mutantCoverage: shared.mutantCoverage };
  }

  async mutantRun({ activeMutant, testFilter, hitLimit, reloadEnvironment }) {
    if (reloadEnvironment) this.#modules.clearCache();
    Object.assign(shared, { activeMutant: activeMutant.id, hitCount: 0, hitLimit });
    const likely = this.#recent.filter((id) => testFilter?.includes(id) ?? true);
    const failed = (await this.#run(likely)).find(isFailed) ?? (await this.#run(testFilter)).find(isFailed);
    shared.activeMutant = undefined;
    const nrOfTests = this.#tests.length;
    if (failed === undefined) return { status: 'survived', nrOfTests };

    // What an earlier mutant has left behind must not count. After an error, Stryker tries in a new process.
    if (!reloadEnvironment && (await this.#run([failed.id])).some(isFailed))
      throw new Error(`${failed.id} also fails without a mutant`);
    this.#recent = [...new Set([failed.id, ...this.#recent])].slice(0, RECENT_MAX);
    return { status: 'killed', killedBy: [failed.id], failureMessage: failed.failureMessage, nrOfTests };
  }

  /** Stops at the first failure. @param ids - undefined: all tests */
  async #run(ids) {
    this.#tests = [];
    for (const file of this.#files.filter((each) => ids?.some((id) => id.startsWith(each)) ?? true)) {
      const [{ result }] = await startTests([resolve(file)], this.#hooks(file, ids));
      if (result?.state !== 'fail') continue;
      if (!this.#tests.some(isFailed)) this.#tests.push(resultOf(file, result));
      break;
    }
    return this.#tests;
  }

  #hooks(file, ids) {
    const idOf = (test) => `${file}: ${test.fullTestName}`;
    const sequence = { hooks: 'stack' };
    return {
      config: { ...this.#server.config.test, root: process.cwd(), setupFiles: [], sequence, maxConcurrency: 1 },
      importFile: (path) => {
        const { evaluatedModules } = this.#modules;
        for (const each of evaluatedModules.getModulesByFile(path) ?? []) evaluatedModules.invalidateModule(each);
        return this.#modules.import(path);
      },
      onCollected: (files) => {
        for (const test of getTests(files)) if (ids?.includes(idOf(test)) === false) test.mode = 'skip';
      },
      onBeforeRunTask: (test) => {
        if (this.#tests.some(isFailed)) test.mode = 'skip';
        if (test.mode !== 'skip') shared.currentTestId = idOf(test);
      },
      onAfterRunTask: (test) => {
        shared.currentTestId = undefined;
        this.#tests.push(resultOf(idOf(test), test.result));
      },
    };
  }
}

const [PASSED, FAILED] = [0, 1];
const getTests = (tasks) => tasks.flatMap((task) => (task.tasks ? getTests(task.tasks) : task));
const isFailed = ({ status }) => status === FAILED;

function resultOf(id, { state, duration = 0, errors }) {
  const status = state === 'fail' ? FAILED : PASSED;
  return { id, name: id, status, timeSpentMs: duration, failureMessage: errors?.[0]?.message };
}

class Unwanted {
  static inject = ['options'];
  #methods;

  constructor(options) {
    this.#methods = options.warm.exceptMethods;
  }

  shouldIgnore({ node }) {
    if (node.kind === 'method' && this.#methods.includes((node.key.id ?? node.key).name)) return 'not in the target';
    // A message has a word beside a space. Codes and keys have none, and are mutated.
    const texts = node.type === 'StringLiteral' ? [node.value] : (node.quasis ?? []).map(({ value }) => value.raw);
    return texts.some((text) => /\w[,:;]? | \w|^[,;] $/.test(text)) ? 'a message' : undefined;
  }
}

export const strykerPlugins = [
  { kind: 'TestRunner', name: 'warm', injectableClass: WarmRunner },
  { kind: 'Ignore', name: 'unwanted', injectableClass: Unwanted },
];
export const strykerValidationSchema = { properties: { warm: { type: 'object' } } };
