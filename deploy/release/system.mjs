// What a release takes from the machine that makes it: the files of Debian that the image needs.

import { execFileSync, spawnSync } from 'node:child_process';
import { lstatSync } from 'node:fs';
import { machine } from 'node:os';
import { basename } from 'node:path';

/** The platform that this runs on, as releases call it. */
export const PLATFORM = `${process.platform}-${process.arch}`;

/** The shared libraries that a program is loaded with, and the loader itself. Absolute paths. */
export function libraries(program) {
  // A newer compiler on this machine may bring copies of its own, which the loader would prefer to Debian's.
  const env = { ...process.env, LD_LIBRARY_PATH: `/lib/${machine()}-linux-gnu` };
  return execFileSync('ldd', [program], { env, encoding: 'utf8' }).match(/(?<=\s)\/\S+/g) ?? [];
}

/**
 * The Debian package that a file came with.
 *
 * @returns name, version, the file with its license, and the `original` to copy
 */
export function debianPackageOf(file) {
  // Some Debian packages have their files below /usr, and some not. Links lead there from the other
  // path.
  const places = [file, `/usr${file}`, file.replace(/^\/usr/, '')];
  const { stdout } = spawnSync('dpkg-query', ['-S', ...places], { encoding: 'utf8' });
  const name = /^(\S+): /m.exec(stdout)?.[1];
  if (name === undefined)
    throw new Error(`expected a Debian package with ${file}, found none: make the release on Debian`);
  const [, version] = /^Version: (.*)$/m.exec(execFileSync('dpkg-query', ['-s', name], { encoding: 'utf8' }));
  // The link of a library may lead to a newer copy, which no package has brought.
  const isVersion = (path) => basename(path).startsWith(basename(file)) && lstatSync(path).isFile();
  const listed = execFileSync('dpkg-query', ['-L', name], { encoding: 'utf8' }).split('\n');
  const original = listed.find((path) => /\.so[.\d]*$/.test(path) && isVersion(path)) ?? file;
  const short = name.replace(/:.*/, '');
  return { name: short, version, license: `/usr/share/doc/${short}/copyright`, original };
}
