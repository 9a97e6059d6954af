// Checks certificates for nodes and signers in both directions, with the openssl command line.
// OpenSSL must verify ours, and so must Go if it is installed. `certs check` must accept those of
// OpenSSL, or refuse them for the right reason. The commands of the documents must work as written.

import { globSync } from 'node:fs';
import { root } from '../support/cluster.mjs';
import { blocksOf } from '../support/pages.mjs';
import { check, skipAllIf, suite, temporaryDirectory, test } from '../support/suite.mjs';
import { forms } from './forms.mjs';
import { isInstalled, Lab } from './lab.mjs';
import { ours } from './ours.mjs';
import { theirs } from './theirs.mjs';

const PARTS = { ours, theirs, forms, documents };
const { chosen } = suite({ parts: Object.keys(PARTS) });
await skipAllIf('everything', isInstalled('openssl', 'version') ? undefined : 'no openssl on this machine');
for (const name of chosen) await test(name, () => PARTS[name](new Lab()));

/** The blocks of a page that are marked `sh tested` run in order, in one empty folder. */
function documents(lab) {
  for (const page of globSync('docs/*.md', { cwd: root })) {
    const cwd = temporaryDirectory('page');
    for (const { text: block } of blocksOf(page).filter(({ language }) => language === 'sh tested')) {
      const { code, text } = lab.run('bash -euo pipefail', { cwd, input: `{\n${block}\n} </dev/null` });
      check(`${page}: ${block.split('\n').at(-1)}`, code === 0, `${block}\n${text}`);
    }
  }
}
