// Quorumsign and Horcrux on the hosts of a row. Each is set up by its own commands, with its default timers.

import { join } from 'node:path';
import { adminRequest } from '@quorumsign/net/http';
import { Cluster } from '../../support/cluster.mjs';
import { makeEciesKeys } from '../../support/horcrux.mjs';
import { execute, STATUS_PORT } from './hosts.mjs';

const PEER_PORT = 7000;
const REQUEST_MS_MAX = 1500;

const nodeFlags = (nodes) => nodes.flatMap((node) => ['--node', node]);

/**
 * @typedef {object} Look
 * @property {string | undefined} leader
 * @property {string[]} serving
 * @property {string[]} sick - as `name: cause`
 * @property {boolean} isWhole
 * @property {number} [term]
 */

class HostedCluster extends Cluster {
  constructor({ hosts, program, threshold }) {
    super({ names: hosts.names, command: [program] });
    this.hosts = hosts;
    this.threshold = threshold;
  }

  /** @override */
  home(name) {
    return join(this.hosts.disk(name), 'home');
  }

  /** What each cosigner answers, in the order of the names; undefined where one does not. */
  fetchAll(path) {
    return Promise.all(
      this.names.map((name) =>
        fetch(`http://${this.hosts.address(name)}:${STATUS_PORT}/${path}`, {
          signal: AbortSignal.timeout(REQUEST_MS_MAX),
        })
          .then((answer) => (answer.ok ? answer.text() : undefined))
          .catch(() => undefined),
      ),
    );
  }
}

class Quorumsign extends HostedCluster {
  async split({ chainId, keyFile }, nodes) {
    const members = this.names.flatMap((name) => {
      const host = `${name}=${this.hosts.address(name)}`;
      return ['--cosigner', `${host}:${PEER_PORT}`, '--http', `${host}:${STATUS_PORT}`];
    });
    const key = ['--chain-id', chainId, '--key', keyFile, '--never-signed', '--plaintext-shares'];
    const rest = ['--threshold', `${this.threshold}`, ...nodeFlags(nodes), '--out', this.out];
    await execute(this.program, 'cluster', 'create', ...members, ...key, ...rest);
    for (const name of this.names) await execute('mv', join(this.out, name), this.home(name));
  }

  /** @override */
  startCommand(name) {
    return [...this.hosts.on(name), ...super.startCommand(name)];
  }

  /** @returns {Promise<Look>} */
  async look() {
    const statuses = (await this.fetchAll('status')).flatMap((text) => (text === undefined ? [] : [JSON.parse(text)]));
    // A leader that is cut off may not know of its successor.
    const [leader] = statuses.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term);
    const sick = new Set(statuses.flatMap(({ sick = [] }) => sick.map(({ name, cause }) => `${name}: ${cause}`)));
    for (const { name, connected } of leader?.peers ?? []) if (!connected) sick.add(`${name}: not connected`);
    const isConnected = ({ connected }) => connected;
    const ready = statuses.filter(({ ready, peers }) => ready && peers.every(isConnected));
    return {
      leader: leader?.cosigner,
      term: leader && Number(leader.term),
      serving: statuses.filter(({ chains }) => chains[0]?.nodes.some(isConnected)).map(({ cosigner }) => cosigner),
      sick: [...sick],
      isWhole: ready.length === this.names.length && sick.size === 0,
    };
  }

  transfer(from, to) {
    return adminRequest(join(this.home(from), 'admin.sock'), {
      method: 'POST',
      path: '/leader/transfer',
      body: { to },
    });
  }
}

class Horcrux extends HostedCluster {
  /** By metric and cosigner: its last value. */
  #counts = new Map();

  async split({ chainId, keyFile }, nodes) {
    const { program, names, hosts, out } = this;
    const made = (at) => join(out, `cosigner_${at + 1}`);
    const threshold = ['--threshold', `${this.threshold}`];
    const key = ['--chain-id', chainId, '--key-file', keyFile, '--shards', `${names.length}`];
    await execute(program, 'create-ed25519-shards', ...key, ...threshold, '--out', out, '--home', made(0));
    makeEciesKeys(program, out, made(0), names.length);
    const members = names.flatMap((name) => ['--cosigner', `tcp://${hosts.address(name)}:${PEER_PORT}`]);
    for (const [at, name] of names.entries()) {
      await execute('mv', made(at), this.home(name));
      const own = ['--home', this.home(name), '--debug-addr', `${hosts.address(name)}:${STATUS_PORT}`];
      await execute(program, 'config', 'init', ...nodeFlags(nodes), ...members, ...threshold, ...own);
    }
  }

  /** Horcrux logs to standard output. @override */
  startCommand(name) {
    return [
      ...this.hosts.on(name),
      'sh',
      '-c',
      'exec "$@" >&2',
      'sh',
      this.program,
      'start',
      '--home',
      this.home(name),
    ];
  }

  /** Horcrux has no status. Its counters show who has led and served since the last look. @returns {Promise<Look>} */
  async look() {
    const pages = await this.fetchAll('metrics');
    const risen = (metric) =>
      this.names.filter((name, at) => {
        if (pages[at] === undefined) return false;
        const count = Number(new RegExp(`^${metric}(?:{.*})? (.+)$`, 'm').exec(pages[at])?.[1] ?? 0);
        const before = this.#counts.get(`${metric} ${name}`) ?? 0;
        this.#counts.set(`${metric} ${name}`, count);
        return count > before;
      });
    const leaders = risen('signer_total_raft_leader');
    const leader = leaders.length === 1 ? leaders[0] : undefined;
    return { leader, serving: risen('signer_total_precommits_signed'), sick: [], isWhole: !pages.includes(undefined) };
  }

  transfer(from, to) {
    return execute(this.program, 'elect', `${this.names.indexOf(to) + 1}`, '--home', this.home(from));
  }
}

export const SIGNERS = { quorumsign: Quorumsign, horcrux: Horcrux };
