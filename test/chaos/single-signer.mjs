// The signer that comes with CometBFT, with the whole key in one process: what a cluster is
// compared with.

import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { install } from '../support/chain/nodes.mjs';
import { sleep } from '../support/patience.mjs';

const NAME = 'signer';
/** As systemd restarts a service by default. */
const RESTART_MS = 100;

export class SingleSigner {
  names = [NAME];
  threshold = 1;
  #child;
  #isStopped = false;
  #home = mkdtempSync(join(tmpdir(), 'quorumsign-single-'));
  #args;
  #program;

  /** @returns the signer, or the reason why there is none */
  static start(asker, address) {
    const [signer, node] = [install('priv_val_server 0.38.25'), install('CometBFT 0.38.25')];
    if (signer.program === undefined || node.program === undefined) return { reason: signer.reason ?? node.reason };
    return { signer: new SingleSigner({ signer: signer.program, node: node.program, asker, address }) };
  }

  constructor({ signer, node, asker, address }) {
    this.asker = asker;
    this.#program = signer;
    spawnSync(node, ['init', '--home', this.#home]);
    const key = join(this.#home, 'config', 'priv_validator_key.json');
    const state = join(this.#home, 'data', 'priv_validator_state.json');
    this.#args = ['-addr', address, '-chain-id', asker.chainId, '-priv-key', key, '-priv-state', state];
    this.#run();
  }

  /** A supervisor starts it again. */
  #run() {
    this.#child = spawn(this.#program, this.#args, { stdio: 'ignore' });
    this.#child.once('exit', () => setTimeout(() => this.#isStopped || this.#run(), RESTART_MS));
  }

  async leader() {
    return NAME;
  }

  async strike(fault) {
    this.#child.kill(fault === 'hang' ? 'SIGSTOP' : 'SIGKILL');
  }

  async heal(fault) {
    if (fault === 'hang') this.#child.kill('SIGCONT');
  }

  async untilWhole() {
    await sleep(RESTART_MS);
    await this.asker.longestGapMs();
  }

  async stop() {
    this.#isStopped = true;
    const ended = new Promise((resolve) => this.#child.once('exit', resolve));
    // Ctrl-C may have ended it already.
    if (this.#child.kill('SIGKILL')) await ended;
    rmSync(this.#home, { recursive: true, force: true });
  }
}
