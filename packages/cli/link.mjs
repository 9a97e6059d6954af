// Links the compiled program and its libraries into dist/linked, which the launcher runs.
// `node link.mjs [CHECKOUT]`, after the compiler.

import { realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';

const root = realpathSync(process.argv[2] ?? fileURLToPath(new URL('../..', import.meta.url)));
const dist = join(root, 'packages/cli/dist');
/** How a module names the first file of a thread or of a child process. */
const MAIN = /new URL\('([./\w-]+-main\.js)', import\.meta\.url\)/;

/** @param {string} file @returns {string | undefined} */
const ourPackage = (file) => /^packages\/([^/]+)\/dist\//.exec(relative(root, file))?.[1];

/** @type {import('rolldown').Plugin} */
const threads = {
  name: 'threads',
  transform: {
    filter: { code: MAIN },
    handler(code, file) {
      return code.replace(new RegExp(MAIN, 'g'), (_, main) => {
        const id = join(dirname(file), main);
        const fileName = relative(root, id)
          .replace(/^.*?\/dist\/(.*)js$/, '$1cjs')
          .replaceAll('/', '-');
        this.emitFile({ type: 'chunk', id, fileName });
        return `new URL('${fileName}', import.meta.url)`;
      });
    },
  },
};

const { output } = await build({
  cwd: root,
  input: join(dist, 'bin.js'),
  platform: 'node',
  // They look for their compiled parts beside themselves. gRPC needs its loader only for channelz and load
  // reports, which are off.
  external: ['fs-native-extensions', 'sodium-native', '@grpc/proto-loader'],
  plugins: [threads],
  // A name from a package's index then brings only its own module.
  treeshake: { moduleSideEffects: (file) => (ourPackage(file) && !/(bin|-main)\.js$/.test(file) ? false : undefined) },
  // The linked code reads like its source, with each constant in one place.
  optimization: { inlineConst: false },
  checks: { ineffectiveChunkOptimization: false, ineffectiveDynamicImport: false, pluginTimings: false },
  onLog: (level, log, pass) => pass(level === 'warn' ? 'error' : level, log),
  output: {
    // As deep as dist/commands, whose modules find the package from their own place.
    dir: join(dist, 'linked'),
    cleanDir: true,
    // An `import` of one of Node's own modules loads all that it offers, and `require` only what is used.
    format: 'cjs',
    strict: true,
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name]-[hash].cjs',
    comments: { jsdoc: false },
    minify: false,
  },
});

// By these the launcher knows an installation that was only half copied.
const sizes = output.map(({ fileName }) => [fileName, statSync(join(dist, 'linked', fileName)).size]).sort();
writeFileSync(join(dist, 'linked', 'sizes.json'), JSON.stringify(sizes));
