// Changes the members of a running cluster, with the commands that an operator types on every
// machine (docs/members.md).

import { mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { adminRequest } from '@quorumsign/net/http';
import { freePorts } from './cluster.mjs';

/** Exit code of a cosigner that a change has removed. */
const REMOVED = '3';
const ANSWER_MS_MAX = 30_000;

/**
 * Proposes a change, makes the homes of the newcomers and starts them, and applies the change
 * everywhere. Returns when every cosigner that stays signs in the next epoch.
 *
 * @param options `flags`: of `members change`, without newcomers; `added`: names of new cosigners;
 *   `renewed`: names of cosigners that get a new home; `lock`: the flags that lock their shares
 * @returns {Promise<number>} the number of the epoch
 */
export async function changeMembers(cluster, options) {
  const proposed = await proposeChange(cluster, options);
  for (const name of proposed.newcomers) cluster.start(name);
  return apply(cluster, proposed);
}

/**
 * The first half of `changeMembers`. The newcomers have their homes, and are not started.
 *
 * @returns the answer of `members change`, and `newcomers`
 */
export async function proposeChange(cluster, { flags = [], added = [], renewed = [], lock = ['--plaintext-shares'] }) {
  const [proposer] = cluster.names;
  const newcomers = [...added, ...renewed];
  const ports = await freePorts(added.length + newcomers.length);
  const names = [
    ...added.flatMap((name, at) => ['--add', `${name}=127.0.0.1:${ports[at]}`]),
    ...renewed.flatMap((name) => ['--renew', name]),
  ];
  const directory = mkdtempSync(join(cluster.directory, 'change-'));
  const file = join(directory, 'change.json');
  const answer = await cluster.must(proposer, 'members', 'change', ...flags, ...names, '--out', file, '-o', 'json');
  const proposed = JSON.parse(answer);
  if (newcomers.length > 0) {
    const homes = join(directory, 'new');
    const where = ['--sha256', proposed.sha256, '--ca', join(cluster.out, 'ca'), '--out', homes];
    const http = newcomers.flatMap((name, at) => ['--http', `${name}=127.0.0.1:${ports[added.length + at]}`]);
    await cluster.must(proposer, 'members', 'admit', file, ...where, ...lock, ...http);
    for (const name of newcomers) cluster.adopt(name, join(homes, name));
  }
  return { ...proposed, newcomers };
}

/**
 * Gives all cosigners new shares. Returns when every one signs with its own.
 *
 * @param applied called when the operators have typed everything, and the ceremony begins
 * @returns {Promise<number>} the number of the epoch
 */
export async function refreshShares(cluster, applied = async () => {}) {
  const finish = await prepareRefresh(cluster);
  return finish(applied);
}

/** Types all of a refresh but the last approval, without which no epoch ends. Returns the rest of `refreshShares`. */
export async function prepareRefresh(cluster) {
  const [proposer] = cluster.names;
  const proposed = JSON.parse(await cluster.must(proposer, 'keys', 'refresh', '-o', 'json'));
  await approve(cluster, proposed.id, proposed.apply.slice(0, -1));
  return (applied) => apply(cluster, { ...proposed, apply: proposed.apply.slice(-1) }, applied);
}

/**
 * Sends what `members COMMAND` sends, without the half second that the program needs to start.
 *
 * @returns {Promise<any>} the answer
 * @throws Error if the cosigner refuses; Problem `socket` if it does not answer
 */
export async function admin(cluster, name, command, body = {}) {
  const answer = await adminRequest(join(cluster.home(name), 'admin.sock'), {
    method: 'POST',
    path: `/members/${command}`,
    body,
    timeoutMs: ANSWER_MS_MAX,
  });
  if (answer.status !== 200) throw new Error(`${name}: members ${command}: ${JSON.stringify(answer.body)}`);
  return answer.body;
}

/** What `shares/` of a home has, without the home's own key. */
export function sharesOf(cluster, name) {
  return readdirSync(join(cluster.home(name), 'shares')).filter((each) => each !== 'home.key');
}

async function approve(cluster, id, members) {
  for (const name of members) await cluster.must(name, 'members', 'apply', id.slice(0, 8), '--detach', '--yes');
}

async function apply(cluster, { id, epoch, apply: members }, applied = async () => {}) {
  const children = new Map(cluster.names.map((name) => [name, cluster.processes.get(name)]));
  await approve(cluster, id, members);
  await applied();
  const isDone = async (name) => {
    if (children.get(name)?.ended === REMOVED) return true;
    const status = await cluster.status(name);
    return status?.epoch === epoch && status.ready;
  };
  // The status of hundreds of chains is work too, so one cosigner is watched at a time.
  for (const name of cluster.names) await cluster.until(() => isDone(name), `epoch ${epoch} on ${name}`, 250);
  // A cosigner that was removed has ended by itself.
  cluster.names = cluster.names.filter((name) => cluster.processes.has(name));
  return epoch;
}
