// Runs each case on twin clusters: by the commands in the homes of one, and with the file through the
// sshd of the other. Both must end with the same exit code, and with stores that mean the same.

import { deepEqual, equal, match, notEqual, ok } from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TABLE } from '../../packages/cli/dist/command-table/table.js';
import { sleep } from '../support/cluster.mjs';
import { MockChain, MockEndpoint } from '../support/mock-rpc.mjs';
import { closeLogins, refuseLogins, silenceLogins } from './firewall.mjs';
import { childOf, OWN_ADDRESS, until } from './hosts.mjs';
import { CASES } from './operation-cases.mjs';
import { NAMES, Twin } from './twin.mjs';

const OPERATIONS = TABLE.filter(({ where }) => where !== undefined).map(({ name }) => name);
const FILE = ['-f', 'cluster.yaml', '--yes'];
/** sshd hands each command line to bash, so no start of the program escapes this log. */
const BASHRC = 'printf "%s\\n" "$BASH_EXECUTION_STRING" >>/var/log/commands\n';
/** Long enough for a command that still waits to read the endpoint again. */
const READ_MS = 3000;

export async function operations({ hosts, state, archive }) {
  const { privateKey } = generateKeyPairSync('ed25519');
  const keyFile = join(state, 'main.key');
  writeFileSync(keyFile, Buffer.from(privateKey.export({ format: 'jwk' }).d, 'base64url').toString('base64'), {
    mode: 0o600,
  });
  const chain = new MockChain({ chainId: 'main-1', privateKey });
  chain.addPast(60, 2000);
  chain.add('missed');
  // The chain stands still, so that commands wait. Its tip stays fresh, or `recover` would not begin.
  const redating = setInterval(() => {
    chain.height--;
    chain.add('missed');
  }, 500);
  const endpoint = await new MockEndpoint(chain).listen({ host: OWN_ADDRESS });
  const twins = ['hand', 'file'].map((label) => new Twin(hosts, label));
  await Promise.all(twins.map((twin) => twin.create(archive, [{ chainId: 'main-1', keyFile, rpc: [endpoint.url] }])));
  for (const machine of twins[1].machines) writeFileSync(hosts.path(machine, 'root/.bashrc'), BASHRC);
  let stores = await sameStores(twins, { leaves: { epoch: 1 } });
  for (const each of CASES) stores = await play(each, { twins, chain, stores });
  console.log(`    ${CASES.length} cases of ${OPERATIONS.length} operations`);
  await timePause(twins[1]);
  for (const { node, machines } of twins) {
    await node.stop();
    for (const machine of machines) hosts.cutPower(machine);
  }
  clearInterval(redating);
  await endpoint.close();
}

/** @param {import('./operation-cases.mjs').Case} given @returns what the stores mean afterwards */
async function play(given, { twins, chain, stores }) {
  const { run, mishap, waits } = given;
  const [hand, file] = twins;
  const startMs = performance.now();
  const noted = await Promise.all(twins.map((twin) => given.before?.(twin)));
  const countUse = watchUse(file);
  const runs = await Promise.all([begin(given, hand, inHomes), begin(given, file, withFile)]);
  try {
    if (waits && !given.stall) await addBlocks(chain);
    const ends = await Promise.all(runs.map(({ commands }) => Promise.all(commands.map(({ ended }) => ended))));
    for (const repair of runs[1].repairs) repair();
    const codes = ends.map((each) => each.map(({ code, signal }) => code ?? signal).find((code) => code !== 0) ?? 0);
    if (mishap === undefined) deepEqual(codes, Array(2).fill(given.code ?? 0));
    // In a home, the signal itself ends the command. With the file, it goes on to say what was done.
    if (given.isCancelled) for (const code of codes) notEqual(code, 0);
    if (given.says) for (const { commands } of runs) match(printedBy(commands), given.says);
    if (given.warns) match(printedBy(runs[1].commands), given.warns);
    const use = countUse();
    const allowed = mishap === undefined ? [1] : [1, 2];
    for (const [what, counts] of Object.entries(use))
      ok(
        counts.every((count) => allowed.includes(count)),
        `${what} for each machine: ${counts}`,
      );
    for (const machine of file.machines)
      await until(
        `nothing to be left on ${machine}`,
        async () => (await processes(file.hosts, machine, /cluster.serve|^sshd: root/)).length === 0,
      );
    await given.thenByHand?.(hand);
    await Promise.all(twins.map((twin, at) => given.after?.(twin, noted[at])));
    if (given.homes === undefined) for (const twin of twins) await twin.untilWhole();
    const after = await sameStores(twins, given, stores);
    const what = `${run.slice(0, 46)}${mishap ? `: ${mishap}` : ''}`.padEnd(56);
    const seconds = Math.round((performance.now() - startMs) / 1000);
    console.log(
      `    ${what}exit ${codes.join(' and ')}, logins ${use.logins}, processes ${use.processes}, ${seconds} s`,
    );
    return after;
  } catch (error) {
    for (const { commands } of runs) console.log(`--- ${run}, ${mishap ?? 'undisturbed'}\n${printedBy(commands)}`);
    throw error;
  }
}

const printedBy = (commands) => commands.map(({ printed }) => printed.all).join('');
const isRunning = ({ child }) => child.exitCode === null && child.signalCode === null;

/** The ids of a machine's processes with such a command line. */
async function processes(hosts, machine, pattern) {
  const proc = hosts.seenInside(machine, '/proc');
  const ids = readdirSync(proc).filter(Number);
  // A process may end meanwhile.
  const lines = await Promise.all(ids.map((id) => readFile(join(proc, id, 'cmdline'), 'utf8').catch(() => '')));
  return ids.filter((_id, at) => pattern.test(lines[at]));
}

const inHomes = {
  start: ({ byHand, on = ['alpha'] }, twin, line) => byHand?.(twin, line) ?? on.map((name) => twin.start(name, line)),
  /** A terminal whose connection is lost hangs up. */
  async disturb({ mishap }, _twin, commands) {
    for (const { child } of commands) process.kill(childOf(child.pid), mishap === 'Ctrl-C' ? 'SIGINT' : 'SIGHUP');
    await Promise.all(commands.map(({ ended }) => ended));
    return [];
  },
};

const withFile = {
  start: (_given, twin, line) => [twin.operator.start([...line.split(' '), ...FILE])],
  async disturb({ mishap, isCancelled, staysAway }, twin, [{ child }]) {
    const { hosts, machines } = twin;
    const serving = () => processes(hosts, machines[0], /^node.*cluster.serve/);
    const [first] = await serving();
    ok(first, 'a process serves the run');
    // A terminal sends Ctrl-C to the whole group, and so to ssh too.
    if (mishap === 'Ctrl-C') process.kill(-child.pid, 'SIGINT');
    // The first machine is last, or the cuts would follow a pause from one to the next.
    if (mishap === 'closed') for (const machine of machines.toReversed()) closeLogins(hosts, machine);
    const cuts = [...(staysAway ? [refuseLogins] : []), ...(mishap === 'silent' ? [silenceLogins] : [])];
    const repairs = cuts.flatMap((cut) => machines.map((machine) => cut(hosts, machine)));
    if (isCancelled) await until('the machine to cancel', async () => !(await serving()).includes(first));
    return repairs;
  },
};

/** Starts the commands of one twin, and lets the mishap meet them. */
async function begin(given, twin, way) {
  const stalls = given.stall?.(twin) ?? [];
  try {
    const commands = await way.start(given, twin, given.run.replace('KEY0', twin.addressOf(0)));
    if (given.waits)
      await until(`${given.run} to wait`, () => {
        ok(commands.every(isRunning), `${given.run} has ended before its wait: ${printedBy(commands)}`);
        return given.waits(twin, printedBy(commands));
      });
    const repairs = given.mishap ? await way.disturb(given, twin, commands) : [];
    return { commands, repairs };
  } finally {
    for (const repair of stalls) repair();
  }
}

/** More than a command waits for. They come at once, so that both twins take the same floor from them. */
async function addBlocks(chain) {
  // Only blocks that are dated after the request count.
  await sleep(READ_MS);
  chain.addPast(4, 200, 'missed');
  await sleep(READ_MS);
}

/** @returns a function that counts, for each machine, the logins and the starts of the program since now */
function watchUse({ hosts, machines }) {
  const logs = machines.map((machine) => hosts.path(machine, 'var/log/commands'));
  for (const log of logs) writeFileSync(log, '');
  const before = machines.map((machine) => hosts.logins(machine));
  return () => ({
    logins: machines.map((machine, at) => hosts.logins(machine) - before[at]),
    processes: logs.map((log) => readFileSync(log, 'utf8').split("'cluster' 'serve'").length - 1),
  });
}

/** A follower stores a little later than the command ends, so this waits for the expected stores. */
async function sameStores(twins, { leaves = undefined, homes = NAMES }, before = []) {
  let [found, problem] = [[], undefined];
  const compare = async () => {
    found = await twins[0].stores(homes);
    deepEqual(await twins[1].stores(homes), found);
    if (leaves === undefined) deepEqual(found, before.slice(0, homes.length));
    else for (const store of found) deepEqual(partOf(store, leaves), leaves);
  };
  await until('the same stores', async () => {
    problem = await compare().catch((error) => error);
    return problem === undefined;
  }).catch(() => Promise.reject(problem));
  return found;
}

function partOf(whole, shape) {
  if (typeof shape !== 'object' || shape === null) return whole;
  return Object.fromEntries(Object.keys(shape).map((key) => [key, partOf(whole[key], shape[key])]));
}

async function timePause(twin) {
  const { hosts, operator } = twin;
  for (const [chainId, role] of [['side-1'], ['main-1', 'follower'], ['new-1', 'leader']]) {
    await twin.untilWhole();
    const hung = role && twin.machine((await twin.statuses()).find((status) => status.role === role).cosigner);
    if (hung) hosts.setHung(hung, true);
    const startMs = performance.now();
    const seconds = () => ((performance.now() - startMs) / 1000).toFixed(1);
    const { child, ended } = operator.start(['pause', chainId, ...FILE]);
    const answered = new Promise((resolve) => child.stdout.once('data', () => resolve(seconds())));
    const { code, all, stdout } = await ended;
    if (hung) hosts.setHung(hung, false);
    equal(code, 0, all);
    match(stdout, /is paused/);
    const beside = role ? `a hung ${role}` : 'no hung machine';
    console.log(`    pause -f beside ${beside}: its answer after ${await answered} s, its end after ${seconds()} s`);
  }
}
