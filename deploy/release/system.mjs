// What a release takes from the machine that makes it: the files of Debian that the image needs.

import { execFileSync, spawnSync } from 'node:child_process';
import { machine } from 'node:os';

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
 * @returns name, version, and the file with its license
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
  return { name: name.replace(/:.*/, ''), version, license: `/usr/share/doc/${name.replace(/:.*/, '')}/copyright` };
}
