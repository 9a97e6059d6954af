// What npm runs around packing (`prepack`, `postpack`), for an install from a git URL (`prepare`),
// and before a build (`prebuild`), where a failed pack may have left its bundle.

import { realpathSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { makeBundle, removeBundle } from './bundle.mjs';

const root = realpathSync(fileURLToPath(new URL('../..', import.meta.url)));
const { env } = process;

try {
  if (env.npm_lifecycle_event === 'prepack') makeBundle();
  else if (env.npm_lifecycle_event === 'prepare') prepare();
  else removeBundle();
} catch (error) {
  removeBundle();
  console.error(`Quorumsign cannot be packaged: ${error.message}`);
  process.exitCode = 1;
}

/**
 * For a git URL, npm starts a second npm that installs in a temporary clone, and then packs the
 * clone. Both run `prepare`, and so does each install in a checkout. Only the packing needs a
 * bundle.
 */
function prepare() {
  const isGlobal = env.npm_config_global === 'true' || env.npm_config_location === 'global';
  const isRoot = (path = root) => realpathSync(path) === root;
  if (!isRoot(isGlobal ? env.INIT_CWD : env.npm_config_local_prefix)) {
    makeBundle();
    return;
  }
  // Without the flag, the second npm installs a link to the clone. The first one deletes the clone,
  // and reports success.
  if (isGlobal && env._PACOTE_NO_PREPARE_ !== undefined && env.npm_config_install_links !== 'true')
    throw new Error('from a git URL, npm needs one more flag. Run: npm install -g --install-links --allow-git=all URL');
}
