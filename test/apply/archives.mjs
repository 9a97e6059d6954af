// Archives with the layout of a release, from a tree that is built already. That takes seconds, and
// can give the program another version.

import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isNeeded } from '../../deploy/release/program.mjs';
import { PLATFORM } from '../../deploy/release/system.mjs';
import { entriesIn } from '../../deploy/release/tar.mjs';
import { run } from '../support/programs.mjs';

/** @returns the archive, in a new directory below `state` */
export function packTree(state, tree, version) {
  const name = `quorumsign-${version}-${PLATFORM}`;
  const work = mkdtempSync(join(state, 'archive-'));
  const place = (file) => {
    mkdirSync(dirname(join(work, name, file)), { recursive: true });
    return join(work, name, file);
  };
  const installed = JSON.parse(readFileSync(join(tree, 'package-lock.json'), 'utf8')).packages;
  const forTests = Object.keys(installed).filter((path) => installed[path].dev);
  const isWanted = (path) =>
    isNeeded(path, { installed, platform: PLATFORM }) && !forTests.some((each) => path.startsWith(`${each}/`));
  writeFileSync(join(work, 'list'), entriesIn(tree, isWanted).join('\n'));
  run(work, 'tar', '-C', tree, '--no-recursion', '-T', join(work, 'list'), '-cf', 'program.tar');
  run(work, 'tar', '-xf', 'program.tar', '-C', dirname(place('program/packages')));
  writeFileSync(place('program/packages/cli/dist/version.js'), `export const VERSION = '${version}';\n`);
  // Release 0.3.0 is not linked. The launcher refuses a file that has become shorter.
  const linked = join(work, name, 'program/packages/cli/dist/linked/bin.cjs');
  if (existsSync(linked))
    writeFileSync(
      linked,
      readFileSync(linked, 'utf8').replace(/^const VERSION = .*/m, (line) =>
        `const VERSION = '${version}';`.padEnd(line.length),
      ),
    );
  copyFileSync(join(tree, 'deploy/release/quorumsign.sh'), place('bin/quorumsign'));
  cpSync(join(tree, 'deploy/systemd'), join(work, name), { recursive: true });
  copyFileSync(process.execPath, place('node/node'));
  run(work, 'tar', '--mode=u=rwX,go=rX', '-I', 'gzip -1', '-cf', `${name}.tar.gz`, name);
  return join(work, `${name}.tar.gz`);
}
