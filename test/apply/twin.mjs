// A cluster on three test hosts, without a real chain. The test can run commands in its homes, ask it
// for votes, and read what its stores mean.

import { equal } from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { foldRecords } from '@quorumsign/core';
import { listKeys, loadUsableConfig, publicKeyForms } from '@quorumsign/home';
import { readStore } from '@quorumsign/home/store';
import { parse, stringify } from 'yaml';
import { program } from '../support/cluster.mjs';
import { blockOf, testNode } from '../support/validator.mjs';
import { HOST_ENV, OWN_ADDRESS, until } from './hosts.mjs';
import { launch, Operator } from './operator.mjs';

export const NAMES = ['alpha', 'beta', 'gamma'];
export const HOME = '/var/lib/quorumsign';
const AS_USER = ['setpriv', '--reuid=quorumsign', '--regid=quorumsign', '--clear-groups'];

const stepOf = (mark) => mark && `${mark.height}/${mark.round}/${mark.step}`;

export class Twin {
  /** Keys that the cosigners make differ between twins, so a key counts by the order in which it appeared. */
  #addresses = [];
  node = testNode('side-1', { listen: `tcp://${OWN_ADDRESS}:0` });

  constructor(hosts, label) {
    this.hosts = hosts;
    this.label = label;
    this.machines = NAMES.map((name) => this.machine(name));
    this.operator = new Operator(join(hosts.state, `${label} desk`));
  }

  /** The cluster has `chains`, and side-1 with a test node. All stand by. */
  async create(release, chains = []) {
    const { hosts, operator } = this;
    const cosigners = [];
    for (const name of NAMES) cosigners.push({ ...(await hosts.start(this.machine(name))), name });
    await this.node.start();
    this.give('side.key', Buffer.alloc(32, 'side').toString('base64'));
    // Release 0.3.0 does not know `none`.
    const rpc = operator.program === program ? 'none' : undefined;
    const side = { chainId: 'side-1', keyFile: 'side.key', nodes: [{ address: this.node.address }], rpc };
    const file = { cluster: 'twin', threshold: 2, release, sshConfig: hosts.sshConfig, backups: 'backups', cosigners };
    writeFileSync(join(operator.desk, 'cluster.yaml'), stringify({ ...file, chains: [side, ...chains] }));
    const { code, all } = await operator.run(['cluster', 'apply', '--yes']);
    equal(code, 0, all);
  }

  machine(name) {
    return `${this.label}-${name}`;
  }

  home(name) {
    return this.hosts.path(this.machine(name), HOME);
  }

  /** Puts a file where the commands run: on the desk, and on each host. */
  give(file, text) {
    writeFileSync(join(this.operator.desk, file), text, { mode: 0o600 });
    for (const machine of this.machines) writeFileSync(this.hosts.path(machine, `tmp/${file}`), text);
  }

  shell(line, names = NAMES) {
    return names.map((name) => this.hosts.inside(this.machine(name), line));
  }

  /** Starts a command in a home. */
  start(name, line) {
    const command = ['env', '-C', '/tmp', 'quorumsign', `--home=${HOME}`, '--yes', ...line.split(' ')];
    return launch('nsenter', [...this.hosts.entrance(this.machine(name)), ...AS_USER, ...command], { env: HOST_ENV });
  }

  async ask(name, line) {
    const { code, stdout, all } = await this.start(name, `${line} -o json`).ended;
    equal(code, 0, `${line}: ${all}`);
    return JSON.parse(stdout);
  }

  editHomes(change) {
    for (const path of NAMES.map((name) => join(this.home(name), 'quorumsign.yaml'))) {
      const settings = parse(readFileSync(path, 'utf8'));
      change(settings);
      writeFileSync(path, stringify(settings));
    }
  }

  /** From the admin sockets, because the command would cost a start of Node for each look. Empty if none runs. */
  statuses() {
    const ask = async (machine) => {
      const socketPath = this.hosts.seenInside(machine, `${HOME}/admin.sock`);
      const [answer] = await once(get({ socketPath, path: '/status', agent: false }), 'response');
      return JSON.parse(await text(answer));
    };
    return Promise.all(this.machines.map((machine) => ask(machine).catch(() => ({}))));
  }

  untilWhole() {
    const isWhole = ({ ready, peers }) => ready && peers.every(({ connected }) => connected);
    return until(`all cosigners of ${this.label}`, async () => (await this.statuses()).every(isWhole));
  }

  /** Leaves a new one for the same address. */
  async stopNode() {
    const listen = this.node.address;
    await this.node.stop();
    this.node = testNode('side-1', { listen });
  }

  async vote(height) {
    const vote = { height: BigInt(height), round: 0, blockId: blockOf('one'), timestamp: { seconds: 1n, nanos: 0 } };
    await this.node.getPublicKey();
    return (await this.node.signVote({ type: 'prevote', ...vote })).kind;
  }

  signs(height) {
    return until(`a vote at height ${height}`, async () => (await this.vote(height)) === 'signed');
  }

  /** @param key - as in `stores` */
  addressOf(key) {
    return this.#addresses[key];
  }

  /** For each home. It has no times, ids or log entries, in which twins differ. */
  async stores(names = NAMES) {
    const all = [];
    for (const name of names) all.push(await this.#meaning(this.home(name)));
    // Only the two that gave shares store a vote, and chance picks them. Other marks count for each home.
    const marks = all.map((store) => store['side-1'].mark);
    const vote = marks.find((mark, at) => mark?.endsWith('prevote') && marks.indexOf(mark) < at);
    if (vote !== undefined) for (const store of all) store['side-1'].mark = vote;
    return all;
  }

  async #meaning(home) {
    const { epoch, marks, chainRecords, resets, changes } = foldRecords((await readStore(join(home, 'store'))).records);
    const { keys } = await listKeys({ home, ...(await loadUsableConfig(home)), onKeyless: () => {} });
    const meaning = {
      epoch: epoch.number,
      approved: changes.changes.map((each) => (each.authorised ? 'open' : 'withdrawn')).join(),
    };
    for (const { chainId, groupKey, next, waysOut, epoch: sharesOf } of keys) {
      const record = chainRecords?.get(chainId);
      meaning[chainId] = {
        mark: stepOf(marks.find((each) => each.chainId === chainId)),
        hold: record?.hold,
        floor: stepOf(record?.resumed),
        fileFloor: stepOf(record?.fileFloor),
        resetNumber: resets?.get(chainId)?.resetNumber ?? 0,
        key: this.#number(publicKeyForms(groupKey).address),
        sharesOf,
        hasSeed: waysOut.cometbft === 'yes',
        nextKey: next && this.#number(next.address),
        switchHeight: next?.fromHeight,
      };
    }
    return meaning;
  }

  #number(address) {
    if (!this.#addresses.includes(address)) this.#addresses.push(address);
    return this.#addresses.indexOf(address);
  }
}
