/** A relay's machine in the lab. The relay and its files are real. `node test/apply/apply.mjs` runs root's scripts. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { silentLogger, systemClock } from '@quorumsign/base';
import { ensureIdentity, loadFiles, type RelayFiles, relayFiles } from '@quorumsign/relay';
import { Relay } from '../../../relay/src/shell/relay.js';
import type { Outcome } from '../../src/cluster-file/machines/machine.js';
import type { Call } from './lab.js';

export class RelayMachine {
  readonly files: RelayFiles;
  relay: Relay | undefined;
  #loaded = '';
  readonly #releases = new Set<string>();

  constructor(home: string) {
    this.files = relayFiles({}, () => home);
  }

  async answer({ what, argv, stdin, machine }: Call): Promise<Outcome> {
    const [release = '', verb] = argv.slice(4);
    const json = (value: object): Outcome => ({ code: 0, stdout: JSON.stringify(value), stderr: '' });
    const { files } = this;
    if (what === 'probe') {
      const has = { program: false, release: this.#releases.has(release), user: false, files: false };
      return json({ id: machine, linked: '', seconds: 0, has });
    }
    if (what === 'relay-probe') {
      const id = existsSync(files.identity) ? await ensureIdentity(files.identity) : '';
      const { version = '', chains = [], id: used = id } = this.relay?.status() ?? {};
      const ports = chains.map(({ listen }) => Number(listen.split(':')[1]));
      const config = existsSync(files.config) ? readFileSync(files.config, 'base64') : '';
      return json({ id, running: version, linked: version, ports, stale: used !== id, config, loaded: this.#loaded });
    }
    if (what === 'relay-install') {
      this.#releases.add(release);
      return json({ id: await ensureIdentity(files.identity) });
    }
    if (what !== 'relay-activate') throw new Error(`expected no ${what} on a relay's machine`);
    writeFileSync(files.config, stdin);
    const { config, ...identity } = await loadFiles(files);
    if (verb === 'restart') {
      this.relay?.stop();
      this.relay = new Relay(identity, { clock: systemClock, logger: silentLogger, version: release });
    }
    await this.relay?.apply(config);
    this.#loaded = readFileSync(files.config, 'base64');
    return json({});
  }
}
