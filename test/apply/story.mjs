// Plays the rows, and reads from the chain what each has cost. `apply.mjs` starts this in its namespaces.

import { deepEqual } from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Net, SENTRIES } from '../support/chain/net.mjs';
import { faultsOf, judge } from '../support/chain/outcome.mjs';
import { configure } from '../support/chain/settings.mjs';
import { LoginLimit } from './firewall.mjs';
import { Hosts, until } from './hosts.mjs';
import { Operator } from './operator.mjs';
import { chooseRows, MOVE } from './rows.mjs';
import { withExtensions } from './whole-life.mjs';

/** Heights that are checked after each row. */
const AFTER = 3;

const given = JSON.parse(process.argv[2]);
const hosts = new Hosts(given);
const operator = new Operator(join(given.state, 'desk'));
const isWholeLife = given.story === 'whole life';
const genesis = isWholeLife ? withExtensions : undefined;
const net = Net.create({ program: given.cometbft, commit: '2s', genesis, ports: await Net.freePorts() });
/** The validator's keys, each with its first height. */
const keys = [{ address: net.address, from: 1 }];
const table = [['job', 'commands', 'logins', 'machines', 'edits', 'files carried', 'heights', 'votes missed', 'time']];
const problems = [];
const limit = isWholeLife ? new LoginLimit(hosts) : undefined;
/** Of the commands that the row's job needs, on all machines together. */
let logins = 0;

operator.around = async (command) => {
  const before = new Map([...hosts.all.keys()].map((name) => [name, hosts.logins(name)]));
  const printed = await (limit ? limit.during(command) : command());
  for (const [name, count] of before) {
    const added = hosts.logins(name) - count;
    logins += added;
    if (limit && added > 1) problems.push(`one command has logged in to ${name} ${added} times`);
  }
  return printed;
};

async function play({ what, play: steps, goal = undefined, mayMiss = false, hasNoChain = false }) {
  console.log(`\n${what}\n`);
  Object.assign(operator, { commands: 0, edits: 0 });
  logins = 0;
  const [first, startMs] = [hasNoChain ? 0 : (await net.height()) + 1, performance.now()];
  await steps({ ...given, net, hosts, operator, keys });
  const time = `${Math.round((performance.now() - startMs) / 1000)} s`;
  if (hasNoChain) return void table.push([what, ...Array(7).fill('-'), time]);
  const last = (await net.height()) + AFTER;
  deepEqual((await operator.looks('cluster', 'apply', '-o', 'json')).steps, [], 'a second run does nothing');
  await until('further blocks', async () => (await net.height()) > last);
  const missed = [];
  for (const [at, { address, from }] of keys.entries()) {
    const outcome = await judge(net, Math.max(first, from), (keys[at + 1]?.from ?? last + 1) - 1, address);
    missed.push(...outcome.missed);
    problems.push(
      ...faultsOf(mayMiss ? { ...outcome, failedByOurs: [] } : outcome, net).map((each) => `${what}: ${each}`),
    );
  }
  if (!mayMiss && missed.length > 0) problems.push(`${what}: missed heights ${missed}`);
  const { commands, edits } = operator;
  if (goal && (commands > goal[0] || edits > goal[1])) problems.push(`${what}: too many commands or edits`);
  // The operator has no way to log in to a host, or to copy a file.
  const counts = goal ? [commands, logins, 1, edits, 0] : Array(5).fill('-');
  table.push([what, ...counts, last - first + 1, missed.length, time].map(String));
}

try {
  configure(join(net.home(1), 'config/config.toml'), {
    'rpc.laddr': net.rpcUrl().replace('http://127.0.0.1', 'tcp://0.0.0.0'),
  });
  const rows = chooseRows(given.only)[given.story];
  if (rows.some(({ hasNoChain }) => !hasNoChain) || given.only?.some((text) => MOVE.what.includes(text))) {
    await net.start(net.nodes.filter((at) => at !== SENTRIES[1]));
    await until('the first blocks', async () => (await net.height()) >= 2);
    await play(MOVE);
    console.log(`\nThe hosts run ${hosts.shell('alpha', '/proc/1/exe --version | head -1')} as their first process.`);
  }
  for (const row of rows) await play(row);
  limit?.assertLocksOut('alpha');
} catch (error) {
  const logs = [...hosts.all.keys()].flatMap((name) =>
    ['console', 'quorumsign.log'].map((log) => hosts.path(name, `var/log/${log}`)),
  );
  for (const file of logs.filter(existsSync)) console.log(`--- ${file}\n${readFileSync(file, 'utf8').slice(-1500)}`);
  problems.push(error.stack);
} finally {
  await net.stop({ keep: given.keep });
}
for (const [what, ...cells] of table)
  console.log([what.padEnd(42), ...cells.map((cell, at) => cell.padEnd(table[0][at + 1].length))].join('  '));
for (const problem of problems) console.log(`!! ${problem}`);
console.log(`\n${given.story}: ${table.length - 1} rows, ${problems.length} problems`);
process.exit(problems.length === 0 ? 0 : 1);
