// Runs a row in a network namespace that has only loopback. Horcrux listens on all addresses of its
// machine, and has no setting against that.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';

const UNSHARE = ['--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

/** Why this machine cannot do it, if so. */
export function noIsolation() {
  if (spawnSync('unshare', [...UNSHARE, 'true']).status === 0) return undefined;
  return 'no network namespace: it needs Linux with user namespaces, unshare and ip';
}

/** Calls the function `name` of a module in this folder. Options and outcome travel as JSON. */
export async function isolated(module, name, options) {
  const args = [...UNSHARE, process.execPath, import.meta.filename, module, name, JSON.stringify(options)];
  const child = spawn('unshare', args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  let outcome;
  child.once('message', (message) => {
    outcome = message;
  });
  const [code, signal] = await once(child, 'close');
  if (outcome === undefined) throw new Error(`expected an outcome, the row ended with ${code ?? signal}`);
  return outcome;
}

if (process.argv[1] === import.meta.filename) {
  const [module, name, options] = process.argv.slice(2);
  const row = (await import(module))[name];
  process.send(await row(JSON.parse(options)));
}
