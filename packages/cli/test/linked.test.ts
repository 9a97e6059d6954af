import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const LINKED = fileURLToPath(new URL('../dist/linked/', import.meta.url));

/** The packages, and directories in them, whose code a command line loads. The linker names the source above each module. */
function loadedBy(line) {
  const script = `process.on('exit', () => console.error('\\n' + JSON.stringify(Object.keys(require.cache))));
    require(process.argv[1]);`;
  const args = ['-e', script, '--', `${LINKED}bin.cjs`, ...line.split(' '), '--home', `${LINKED}no-home`];
  const files = JSON.parse(spawnSync(process.execPath, args, { encoding: 'utf8' }).stderr.trim().split('\n').at(-1));
  const code = files.flatMap((file) => (file.startsWith(LINKED) ? readFileSync(file, 'utf8') : [])).join('\n');
  const below = (folder) => [...new Set(code.match(new RegExp(`(?<=^// ${folder}/)[^/]+`, 'gm')))].sort();
  return { ours: [...below('packages'), ...below('packages/[^/]+/dist')], libraries: below('node_modules') };
}

it.each([
  ['version', ['commander']],
  ['status', ['commander', 'zod']],
  ['pause main-1', ['commander', 'zod']],
  ['cluster serve', ['commander', 'zod']],
])('%s loads only %j', (line, libraries) => {
  expect(loadedBy(line).libraries).toEqual(libraries);
});

it.each([
  ['start', 'frost', ['cluster-file', 'relay', 'redis', 'smol-toml', '@peculiar', 'reflect-metadata', 'protobufjs']],
  ['relay', 'relay', ['frost', 'keystore', 'signing', 'cosigner', '@grpc']],
])('%s loads %s, and none of %j', (line, needed, foreign) => {
  const { ours, libraries } = loadedBy(line);
  expect(ours).toContain(needed);
  expect([...ours, ...libraries].filter((name) => foreign.includes(name))).toEqual([]);
});

it('each file that the linked code names from its own place exists', () => {
  const files = readdirSync(LINKED);
  const named = files.flatMap(
    (file) => readFileSync(LINKED + file, 'utf8').match(/(?<=new URL\(")[^"]+(?=", require\("url"\))/g) ?? [],
  );
  expect(named).toContain('chain-watch-thread-thread-main.cjs');
  expect(named.filter((name) => !files.includes(name)).sort()).toEqual(['../..', '../../bin/quorumsign.js']);
});
