// What must be true of an installed npm package, beside that it signs.

import { equal, ok } from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../support/cluster.mjs';
import { checkNone, pass } from '../support/suite.mjs';
import { assertSays, mustTool } from './execute.mjs';

const MANIFEST = /(?:^|\/)node_modules\/((?:@[^/]+\/)?[^/@]+)\/package\.json$/;
const STEP_MS_MAX = 120_000;
/** Node can deadlock at its end, while a compiler thread waits for a collection (nodejs/node#54918). */
const NODE = [process.execPath, '--no-concurrent-recompilation'];
const CALLER = `
import { type CommandContext, run, VERSION } from 'quorumsign';

type Config = Parameters<CommandContext['createCosigner']>[0];
// @ts-expect-error: this would pass if the types of our other packages were not found
export const config: Config = 7;

const sink = { isTerminal: false, write: (text: string) => console.log(text.trim() === VERSION) };
const context = { environment: {}, stdout: sink, stderr: sink, assertUnexposed() {} };
console.log(await run(['--version'], context as unknown as CommandContext));
`;

/** @param {string} file */
const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));
const OUR_NAMES = readdirSync(join(root, 'packages')).map(
  (each) => readJson(join(root, 'packages', each, 'package.json')).name,
);

/** Compares every package below the directory of an installed package with the clone that it was made from. */
export function checkContents(installed, clone) {
  const locked = Object.entries(readJson(join(clone, 'package-lock.json')).packages)
    .filter(([, { dev, link }]) => !dev && !link)
    .map(([path, { name, version }]) => `${name ?? path.replace(/^(.*node_modules|packages)\//, '')}@${version}`);
  const found = readdirSync(installed, { recursive: true, encoding: 'utf8' })
    .filter((path) => MANIFEST.test(path))
    .map((path) => `${MANIFEST.exec(path)[1]}@${readJson(join(installed, path)).version}`);
  const isOurs = (each) => each.startsWith('raft-ts@');
  ok(found.some(isOurs), 'our packages are not in it');
  equal(readFileSync(join(installed, 'LICENSE'), 'utf8'), readFileSync(join(clone, 'LICENSE'), 'utf8'));
  const unknown = found.filter((each) => !locked.includes(each));
  checkNone('it has the license, and only packages of the lock file', unknown);
}

/** Reads in a directory with the logs of npm what it has asked for, of a registry or of its cache. */
export function checkAsked(logs) {
  const text = readdirSync(logs).map((name) => readFileSync(join(logs, name), 'utf8'));
  const lines = text.flatMap((log) => log.split('\n')).filter((line) => /^\d+ http /.test(line));
  const paths = lines
    .flatMap((line) => line.match(/https?:\/\/\S+/g) ?? [])
    .map((url) => `${decodeURIComponent(url)}/`);
  const isAsked = (name) => paths.some((path) => path.includes(`/${name}/`));
  ok(isAsked('commander'), 'the logs do not show what npm asks for');
  checkNone('npm asks for none of our names', OUR_NAMES.filter(isAsked));
}

/** Compiles and runs a program that imports the packed `file`, in the new directory `project`. */
export async function checkExports(file, project) {
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(project, 'caller.ts'), CALLER);
  const where = { cwd: project, limitMs: STEP_MS_MAX };
  await mustTool(['npm', 'install', '--offline', '--no-audit', file], where);
  const modules = join(root, 'node_modules');
  const flags = ['--strict', '--module', 'nodenext', '--types', 'node', '--typeRoots', join(modules, '@types')];
  equal(await mustTool([join(modules, '.bin', 'tsc'), ...flags, 'caller.ts'], where), '');
  await assertSays([...NODE, 'caller.js'], 0, /^true\n0\n$/, { ...where, env: { NO_COLOR: '1' } });
  pass("import { run } from 'quorumsign' works, with types");
}
