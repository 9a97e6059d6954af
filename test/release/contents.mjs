// Reads what is in a release: its list of packages, its compiled files, and the settings of the
// image.

import { lstatSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const PACKAGE = /(^packages|(^|\/)node_modules(\/@[^/]+)?)\/[^/@]+$/;
/** Bytes 18 and 19 of an ELF file, for the processors of the releases. */
const MACHINES = { 62: 'x64', 183: 'arm64' };

/** The packages of an unpacked program that the list does not name as they are. */
export function unlisted(program, { components }) {
  const listed = new Map(components.map((component) => [component['bom-ref'], component]));
  const isTold = (path) => {
    const { name, version } = JSON.parse(readFileSync(join(program, path, 'package.json'), 'utf8'));
    const found = listed.get(path);
    const isOurs = path.startsWith('packages/');
    return found?.name === name && found.version === version && found.licenses && (isOurs || found.hashes);
  };
  const folders = pathsIn(program).filter((path) => PACKAGE.test(path) && lstatSync(join(program, path)).isDirectory());
  if (folders.length === 0) throw new Error(`expected packages in ${program}, found none`);
  return folders.filter((path) => !isTold(path));
}

/** The processors that the compiled files of an unpacked program are for. */
export function processorsOf(program) {
  const compiled = pathsIn(program).filter((path) => path.endsWith('.node'));
  return [...new Set(compiled.map((path) => MACHINES[readFileSync(join(program, path)).readUInt16LE(18)]))];
}

/** The settings in the last part of a Dockerfile, as an image has them. */
export function dockerfileConfig(text) {
  const last = text.slice(text.lastIndexOf('\nFROM '));
  const of = (instruction) => new RegExp(`^${instruction} (.*)$`, 'm').exec(last)?.[1];
  return {
    User: of('USER'),
    Env: of('ENV').split(' '),
    Entrypoint: JSON.parse(of('ENTRYPOINT')),
    Cmd: JSON.parse(of('CMD')),
    WorkingDir: of('WORKDIR'),
  };
}

function pathsIn(folder) {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' });
}
