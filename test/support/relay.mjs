// A relay as a real process, set up by its own commands, and started again whenever it ends, as by a supervisor.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { homePaths, readNodeIdentity } from '@quorumsign/home';
import { secretConnectionIdOf } from '@quorumsign/privval';
import { freePorts, program } from './cluster.mjs';

const REQUEST_MS_MAX = 3000;

export class RelayProcess {
  /** @type {import('node:child_process').ChildProcess | undefined} */
  child;
  starts = 0;
  #isStopped = false;
  #kill = () => this.child?.kill('SIGKILL');

  /** Its log is `HOME.log`. `host`: where the cosigners reach it. */
  static async create({ home, chainId, node, host = '127.0.0.1' }) {
    const { stdout } = await promisify(execFile)(program, ['relay', 'id', '--home', home, '-o', 'json']);
    const [port, http] = await freePorts(2);
    return new RelayProcess(
      home,
      JSON.parse(stdout).id,
      { chainId, listen: `${host}:${port}`, node },
      `127.0.0.1:${http}`,
    );
  }

  constructor(home, id, chain, http) {
    this.home = home;
    this.chain = chain;
    this.http = http;
    /** What the cosigners dial. */
    this.address = `tcp://${id}@${chain.listen}`;
  }

  /** Starts for the cosigners of a cluster. */
  async serve(cluster, threshold = 2) {
    const cosigners = await Promise.all(
      cluster.names.map(async (name) => ({ name, id: secretConnectionIdOf(await identityOf(cluster, name)) })),
    );
    this.admit(cosigners, threshold);
  }

  /** Writes relay.yaml, and starts. */
  admit(cosigners, threshold = 2) {
    const config = { threshold, cosigners, chains: [this.chain], http: this.http };
    writeFileSync(join(this.home, 'relay.yaml'), JSON.stringify(config));
    process.once('exit', this.#kill);
    this.#start();
  }

  /** Of its chain. Undefined while it does not answer. */
  status() {
    return fetch(`http://${this.http}/status`, { signal: AbortSignal.timeout(REQUEST_MS_MAX) })
      .then(async (answer) => JSON.parse(await answer.text()).chains[0])
      .catch(() => undefined);
  }

  log() {
    return readFileSync(`${this.home}.log`, 'utf8');
  }

  async stop() {
    this.#isStopped = true;
    process.off('exit', this.#kill);
    if (this.#kill()) await once(this.child, 'exit');
  }

  #start() {
    const log = openSync(`${this.home}.log`, 'a');
    this.starts++;
    this.child = spawn(program, ['relay', '--home', this.home], { stdio: ['ignore', log, log] });
    closeSync(log);
    this.child.once('exit', (code) => {
      this.child = undefined;
      if (code) console.log(`the relay has ended with ${code}:\n${this.log().slice(-2000)}`);
      else if (!this.#isStopped) this.#start();
    });
  }
}

/** The seed with which a cosigner dials. */
function identityOf(cluster, name) {
  return readNodeIdentity(homePaths(cluster.home(name)).nodeIdentity);
}
