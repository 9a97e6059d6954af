// Runs each recipe of docs/backups.md#secret-stores from the page, with the programs in PATH.
// Only two paths differ from the page: the home, and the place of the program.
//
// alpha has its passphrase in the store, and 2 of 2 sign. So each signature needs alpha's share.

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { root } from '../support/cluster.mjs';
import { startInVain } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { blocksOf } from '../support/pages.mjs';
import { pass, skip, suite, temporaryDirectory, test } from '../support/suite.mjs';
import { run, STORES } from './stores.mjs';

const page = readFileSync(join(root, 'docs', 'backups.md'), 'utf8');
const sections = new Map(page.split(/^#+ /m).map((text) => [text.slice(0, text.indexOf('\n')), text]));
const block = (heading, kind) => new RegExp(`^\`\`\`${kind}\n(.*?)^\`\`\``, 'ms').exec(sections.get(heading))[1];
const makeSecret = blocksOf('docs/separate-administrators.md').find(({ text }) => text.includes('keys init')).text;
const PATH = [join(root, 'node_modules', '.bin'), process.env.PATH].join(delimiter);
const find = (program) =>
  PATH.split(delimiter)
    .map((folder) => resolve(folder, program))
    .find((file) => existsSync(file));
const shell = (script, cwd, env) => run('bash', ['-euo', 'pipefail', '-c', script], { cwd, env });

suite();
const recipes = [...page.matchAll(/^### (.*)/gm)].map(([, heading]) => heading);
assert.deepEqual(recipes, Object.keys(STORES), 'every recipe of the page is run');

for (const [heading, { programs, open }] of Object.entries(STORES))
  await test(heading, async () => {
    const missing = programs.filter((program) => find(program) === undefined);
    if (missing.length > 0)
      return skip(heading, `${missing.join(', ')} not found: see What the suites need in test/README.md`);
    const folder = temporaryDirectory('secrets');
    // Nothing else is inherited, so no program finds a real store or real credentials.
    const lab = { folder, env: { PATH, HOME: folder, AWS_EC2_METADATA_DISABLED: 'true' } };
    const store = await open(lab);
    if (store.skipped === undefined) await follow(heading, store, lab);
    else skip(heading, store.skipped);
  });

async function follow(heading, store, { folder, env }) {
  const names = ['alpha', 'beta'];
  for (const name of names) {
    mkdirSync(join(folder, name));
    await shell(makeSecret.replaceAll('alpha', name), join(folder, name), env);
  }
  const keyFlags = names.flatMap((name) => ['--home-key', `${name}=${join(folder, name, `${name}.json`)}`]);
  const made = { chainId: 'secret-1', names, keyFlags, start: false };
  const { cluster, chain, vote, contest } = await signingCluster(made);
  const home = cluster.home('alpha');
  const setUp = block(heading, 'sh').replaceAll('/var/lib/quorumsign', home);
  await shell(setUp, join(folder, 'alpha'), { ...env, ...(store.operator ?? store.service) });
  const line = block(heading, 'yaml').replace(/\/usr\/bin\/([\w-]+)/, (_, program) => find(program));
  cluster.configure(/^keys:.*\n/m, `keys:\n${line.replace(/^(?=.)/gm, '  ')}`, ['alpha']);
  const secret = readFileSync(join(folder, 'alpha', 'pass'), 'utf8').trim();
  rmSync(join(folder, 'alpha'), { recursive: true });

  const service = Object.entries({ ...env, ...store.service, HOME: home }).map((pair) => pair.join('='));
  cluster.programs.set('alpha', ['env', '-i', ...service, cluster.program]);
  cluster.startFlags = ['--passphrase-file', join(folder, 'beta', 'pass')];
  cluster.start('beta');
  cluster.startFlags = [];
  const signs = async () => {
    await cluster.untilReady(...names);
    await vote();
    assert.equal((await cluster.status('alpha')).chains[0].height, String(chain.height));
  };
  cluster.start('alpha');
  await signs();
  await store.away();
  await signs();
  await cluster.kill('alpha');
  assert.match(await startInVain(cluster, 'alpha', 1), /PASSPHRASE_COMMAND: .* ended with exit code/);
  await store.back();
  cluster.start('alpha');
  await signs();
  await contest('the restart');
  assert.ok(!cluster.log('alpha').includes(secret), 'the log has no secret');
  pass('signed; signed with the store away; exit 1 at a restart; signed when it was back');
}
