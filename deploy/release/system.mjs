// What a release takes from the machine that makes it: its Node, and for the image the files of
// Debian that Node needs.

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The platform that this runs on, as releases call it. */
export const PLATFORM = `${process.platform}-${process.arch}`;
/** Every system with glibc has these. Ours would be too new for an older glibc. */
const EVERYWHERE = /\/(ld-linux-[^/]+|lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+))\.so\.\d+$/;

/**
 * The Node that runs this script, with its license.
 *
 * @returns `isPortable`: whether other machines can run it as it is. Debian's own Node cannot: it
 *   consists of many libraries.
 */
export function ownNode() {
  const prefix = dirname(dirname(process.execPath));
  const places = [prefix, join(prefix, 'share/doc/nodejs'), join(prefix, 'share/doc/node')];
  const license = places.map((place) => join(place, 'LICENSE')).find((file) => existsSync(file));
  if (license === undefined)
    throw new Error(
      `expected the LICENSE of Node in one of ${places.join(', ')}, found none: Node may not go without it`,
    );
  const isPortable = libraries(process.execPath).every((file) => EVERYWHERE.test(file));
  return { program: process.execPath, license, isPortable };
}

/** The shared libraries that a program is loaded with, and the loader itself. Absolute paths. */
export function libraries(program) {
  return execFileSync('ldd', [program], { encoding: 'utf8' }).match(/(?<=\s)\/\S+/g) ?? [];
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
