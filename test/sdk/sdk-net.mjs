// Three validators of a real Cosmos SDK chain on loopback. The node `ours` has a remote signer.

import assert from 'node:assert/strict';
import { execFile, execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { closeSync, copyFileSync, mkdirSync, mkdtempSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { freePorts } from '../support/cluster.mjs';
import { patiently } from '../support/patience.mjs';
import { installOnce } from '../support/programs.mjs';

export const CHAIN_ID = 'sdk-1';
export const MONIKER = '<b>Süd</b> & "co"';
export const WINDOW = 80;
/** An alert needs up to a minute. There must be room for that, and for a restart of the node. */
export const MISSED_MAX = 40;
export const VOTING_SECONDS = 15;
/** Beside a single validator with 90, half of our votes would be nil with any signer. */
const POWERS = { first: 45, ours: 10, second: 45 };
/** The chain waits for the last one. So if they start in this order, it does not begin without us. */
export const NODES = Object.keys(POWERS);
export const OTHERS = ['first', 'second'];
const WAIT_BLOCKS_MAX = 200;
const KEYRING = ['--keyring-backend', 'test'];
const BUILD_MS_MAX = 1_800_000;
const ANSWER_MS_MAX = 60_000;

/** Builds `node/`, once for each state of its source. */
export function installNode() {
  const cwd = fileURLToPath(new URL('node', import.meta.url));
  const hash = createHash('sha256');
  for (const file of ['main.go', 'go.mod', 'no-getter/getter.go']) hash.update(readFileSync(join(cwd, file)));
  return installOnce(`sdkd-${hash.digest('hex').slice(0, 12)}`, (folder) => {
    console.log('building the Cosmos SDK node');
    const args = [
      'build',
      '-mod=readonly',
      '-buildvcs=false',
      '-trimpath',
      '-ldflags',
      '-s -w',
      '-o',
      join(folder, 'sdkd'),
    ];
    execFileSync('go', args, { cwd, env: { ...process.env, CGO_ENABLED: '0' }, stdio: 'pipe', timeout: BUILD_MS_MAX });
  });
}

export function edit(file, change) {
  writeFileSync(file, change(readFileSync(file, 'utf8')));
}

export class SdkNet {
  directory = mkdtempSync(join(tmpdir(), 'quorumsign-sdk-'));
  /** The upgrade that a node knows if it is started now. */
  upgrade = '';
  #program;
  #ports = new Map();
  #processes = new Map();

  constructor(program) {
    this.#program = program;
  }

  config(name, file) {
    return join(this.directory, name, 'config', file);
  }

  url(name) {
    return `http://127.0.0.1:${this.#ports.get(name).rpc}`;
  }

  log(name) {
    return readFileSync(join(this.directory, `${name}.log`), 'utf8');
  }

  async run(name, ...args) {
    const options = { cwd: this.directory, timeout: ANSWER_MS_MAX };
    return (
      await promisify(execFile)(this.#program, [...args, '--home', join(this.directory, name)], options)
    ).stdout.trim();
  }

  async init() {
    for (const name of NODES) {
      const [p2p, rpc] = await freePorts(2);
      this.#ports.set(name, { p2p, rpc });
      await this.run(name, 'init', name, '--chain-id', CHAIN_ID);
      const { address } = JSON.parse(await this.run(name, 'keys', 'add', 'me', ...KEYRING, '--output', 'json'));
      await this.run('first', 'genesis', 'add-genesis-account', address, '1000000000stake');
    }
    edit(this.config('first', 'genesis.json'), (text) => {
      const genesis = JSON.parse(text);
      const { slashing, gov } = genesis.app_state;
      Object.assign(slashing.params, {
        signed_blocks_window: `${WINDOW}`,
        min_signed_per_window: `${(WINDOW - MISSED_MAX) / WINDOW}`,
        downtime_jail_duration: '60s',
      });
      Object.assign(gov.params, { voting_period: `${VOTING_SECONDS}s`, expedited_voting_period: '1s' });
      genesis.consensus.params.abci.vote_extensions_enable_height = '1';
      return JSON.stringify(genesis);
    });
  }

  /** @param {{ pubkey: string, laddr: string }} signer - of the node `ours` */
  async makeGenesis({ pubkey, laddr }) {
    const handOut = () => {
      for (const name of NODES.slice(1))
        copyFileSync(this.config('first', 'genesis.json'), this.config(name, 'genesis.json'));
    };
    handOut();
    mkdirSync(this.config('first', 'gentx'));
    for (const name of NODES) {
      const flags = ['--chain-id', CHAIN_ID, '--ip', '127.0.0.1', ...KEYRING];
      flags.push('--output-document', this.config('first', `gentx/${name}.json`));
      if (name === 'ours') flags.push('--pubkey', pubkey, '--moniker', MONIKER);
      await this.run(name, 'genesis', 'gentx', 'me', `${POWERS[name]}000000stake`, ...flags);
    }
    await this.run('first', 'genesis', 'collect-gentxs');
    handOut();
    const peers = [];
    for (const name of NODES)
      peers.push(`${await this.run(name, 'comet', 'show-node-id')}@127.0.0.1:${this.#ports.get(name).p2p}`);
    for (const [at, name] of NODES.entries()) {
      const others = peers.filter((_, each) => each !== at).join();
      this.#configure(name, { persistent_peers: others, priv_validator_laddr: name === 'ours' ? laddr : '' });
    }
  }

  #configure(name, more) {
    const { p2p, rpc } = this.#ports.get(name);
    const settings = {
      pex: false,
      pprof_laddr: '',
      addr_book_strict: false,
      allow_duplicate_ip: true,
      // The others wait for our vote, so a busy machine makes blocks slow, and not missed.
      timeout_commit: '3s',
      skip_timeout_commit: true,
      ...more,
    };
    edit(this.config(name, 'config.toml'), (text) =>
      text
        .replace('tcp://0.0.0.0:26656', `tcp://127.0.0.1:${p2p}`)
        .replace('tcp://127.0.0.1:26657', `tcp://127.0.0.1:${rpc}`)
        .replace(/^(\w+) = .*/gm, (line, key) =>
          key in settings ? `${key} = ${JSON.stringify(settings[key])}` : line,
        ),
    );
    edit(this.config(name, 'app.toml'), (text) => text.replace(/^enable = true/gm, 'enable = false'));
  }

  /** Starts one after the other, so that the first dial of each finds its peers. */
  async start(...names) {
    for (const name of names) {
      const log = openSync(join(this.directory, `${name}.log`), 'a');
      const args = ['start', '--home', join(this.directory, name), '--log_no_color', '--minimum-gas-prices', '0stake'];
      const env = { ...process.env, UPGRADE_NAME: this.upgrade };
      const child = spawn(this.#program, args, { cwd: this.directory, env, stdio: ['ignore', log, log] });
      closeSync(log);
      this.#processes.set(name, child);
      await this.until(`the node ${name} to answer`, () => {
        assert.equal(child.exitCode, null, `the node ${name} has ended: ${this.log(name).slice(-500)}`);
        return this.call('status', {}, name).catch(() => undefined);
      });
    }
  }

  async stop(...names) {
    const running = names
      .map((name) => this.#processes.get(name))
      .filter((child) => child?.exitCode === null && child.signalCode === null);
    await Promise.all(running.map((child) => new Promise((resolve) => child.once('exit', resolve).kill('SIGKILL'))));
  }

  async call(method, params = {}, name = 'first') {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
    const answer = await fetch(this.url(name), { method: 'POST', body, signal: AbortSignal.timeout(ANSWER_MS_MAX) });
    const { result, error } = JSON.parse(await answer.text());
    if (error !== undefined) throw new Error(`${method}: ${JSON.stringify(error)}`);
    return result;
  }

  async tip() {
    const { latest_block_height, latest_block_time } = (await this.call('status')).sync_info;
    return { height: Number(latest_block_height), timeMs: Date.parse(latest_block_time) };
  }

  /**
   * The limit of this wait is in blocks, however slowly the machine makes them.
   *
   * @returns {Promise<any>} what `find` has found
   */
  async until(what, find) {
    let [found, height, first] = [];
    const holds = async () => {
      height = (await this.tip().catch(() => undefined))?.height;
      first ??= height;
      assert(!(height > first + WAIT_BLOCKS_MAX), `waited ${height - first} blocks for ${what}`);
      found = await find(height);
      return found;
    };
    await patiently(holds, { what: () => what, progress: () => height, pauseMs: 500 });
    return found;
  }

  /** Sends a transaction from a node's account, and waits until it has succeeded. */
  async send(name, ...args) {
    const flags = ['--from', 'me', ...KEYRING, '--chain-id', CHAIN_ID, '--node', this.url('first'), '--gas', '500000'];
    const sent = JSON.parse(await this.run(name, 'tx', ...args, ...flags, '--yes', '--output', 'json'));
    assert.equal(sent.code, 0, sent.raw_log);
    const hash = Buffer.from(sent.txhash, 'hex').toString('base64');
    const { tx_result } = await this.until(`tx ${args[0]}`, () => this.call('tx', { hash }).catch(() => undefined));
    assert.equal(tx_result.code, 0, tx_result.log);
    return tx_result;
  }

  /** What the SDK's own client shows. */
  async signingInfo(valcons, height) {
    const flags = ['--node', this.url('first'), '--height', `${height}`, '--output', 'json'];
    return JSON.parse(await this.run('first', 'signing-infos', ...flags)).info.find(
      ({ address }) => address === valcons,
    );
  }
}
