/** A lab in which runs are cut off, machines are lost and starts fail, with an operator who does what `apply` says. */

import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { messageOf } from '@quorumsign/base';
import { listDiskShares } from '@quorumsign/home/keystore';
import { expect, vi } from 'vitest';
import type { CosignerEntry } from '../../src/cluster-file/file/schema.js';
import { freePort } from '../ports.js';
import { PATIENCE } from '../running-cluster.js';
import { type Call, changes, GONE, Lab, VERSION } from './lab.js';

const OK = { code: 0, stdout: '', stderr: '' };
const RUNS_MAX = 8;
/** As many as a real run takes before it gives up. */
const LOOKS_MAX = 120;

export class BadDay {
  readonly lab: Lab;
  /** Both are valid, and no cosigner can use them. */
  readonly takenPort: string;
  readonly badRpc: { url: string; caFile: string }[];
  /** These report an older release until their next start. */
  readonly outdated = new Set<string>();
  readonly #server = createServer((socket) => socket.destroy());
  readonly #first: readonly CosignerEntry[];
  readonly #machines = new Set<string>();
  readonly #renew: string[] = [];
  readonly #gone = new Set<string>();
  readonly #failed = new Set<string>();
  /** The keys that must keep t shares. */
  readonly #addresses = new Set<string>();
  #cutsAfter = (_call: Call): boolean => false;
  #isCut = false;
  #looks = 0;

  private constructor(lab: Lab, port: number) {
    this.lab = lab;
    this.takenPort = `127.0.0.1:${port}`;
    this.badRpc = [{ url: `https://${this.takenPort}`, caFile: 'missing.pem' }];
    this.#first = [...lab.file.cosigners];
    const { sleep } = lab.context;
    lab.context.sleep = (ms) => (this.#looks++ < LOOKS_MAX ? sleep(ms) : Promise.reject(new Error('it waits in vain')));
    lab.between = async (call, pass) => {
      if (this.#isCut) throw new Error('killed');
      if (this.#gone.has(call.machine)) return GONE;
      this.#machines.add(call.machine);
      const outcome = await this.#answer(call, pass);
      if (!changes(call) || call.what.endsWith('lock')) return outcome;
      this.#looks = 0;
      this.#isCut ||= this.#cutsAfter(call);
      await this.#expectShares();
      return outcome;
    };
  }

  /** With the chain `main-1` in the file, and empty machines. */
  static async create(): Promise<BadDay> {
    const [lab, port] = [await Lab.create(), await freePort()];
    lab.addChain('main-1');
    const day = new BadDay(lab, port);
    await once(day.#server.listen(port, '127.0.0.1'), 'listening');
    return day;
  }

  async end(): Promise<void> {
    await new Promise((resolve) => this.#server.close(resolve));
    await this.lab.cluster.end();
  }

  configOf(name: string): string {
    return readFileSync(join(this.lab.cluster.home(name), 'quorumsign.yaml'), 'utf8');
  }

  listenAt(listen: string): void {
    for (const entry of this.lab.file.cosigners) entry.settings = { http: { listen } };
  }

  /** Kills a run after a change, given by its number or as `what machine`. The run may also fail by itself. */
  async cut(after: number | string, run: () => Promise<unknown> = () => this.lab.apply()): Promise<void> {
    let count = 0;
    this.#cutsAfter = ({ what, machine }) => ++count === after || `${what} ${machine}` === after;
    await run().catch((error: unknown) => this.lab.context.tell(messageOf(error)));
    if (typeof after === 'string') expect(this.#isCut, this.lab.told).toBe(true);
    this.#cutsAfter = () => false;
    this.#isCut = false;
    this.lab.endProcess();
  }

  /** @param successor - its own name if it only loses its disk */
  async lose(name: string, successor: string): Promise<void> {
    await this.#empty(name);
    if (successor !== name) {
      this.#gone.add(name);
      await this.replace(name, successor);
    }
    await this.#expectShares();
    for (const address of await this.#heldKeys()) this.#addresses.add(address);
  }

  async replace(name: string, successor: string): Promise<void> {
    const { file } = this.lab;
    const entry = { ...(await this.lab.entry(successor)), replaces: name };
    file.cosigners = file.cosigners.map((each) => (each.name === name ? entry : each));
  }

  /** Applies and obeys until the cluster is as the file says. @returns what it had to obey */
  async converge(): Promise<string[]> {
    const obeyed: string[] = [];
    for (let run = 0; run < RUNS_MAX; run++) {
      const said = await this.lab
        .apply({ renew: this.#renew })
        .then(
          ({ refusals, later, away }) =>
            [...refusals, ...later, ...away.map(({ name }) => `${name} is away`)].join('\n'),
          messageOf,
        );
      if (said === '') {
        this.#renew.length = 0;
        await this.#expectAsWanted();
        return obeyed;
      }
      this.lab.context.tell(`> ${said}`);
      obeyed.push(said);
      await this.#obey(said);
      await this.#expectShares();
    }
    throw new Error(`The ways out lead nowhere:\n${this.lab.told}`);
  }

  async #obey(said: string): Promise<void> {
    const { file, cluster } = this.lab;
    const remove = (kind: 'chains' | 'cosigners', name: string): void => {
      file.remove = { ...file.remove, [kind]: [...(file.remove?.[kind] ?? []), name] };
    };
    const ways: [RegExp, (name: string) => unknown][] = [
      [/has the member (\w+), and the file does not/g, (name) => remove('cosigners', name)],
      [/"([\w-]+)".* name it in remove.chains/g, (id) => remove('chains', id)],
      [/put (?:one of )?([\w, ]+) back into the file/g, (names) => this.#putBack(names.split(', '))],
      [/(\w+) has approved another change.*members withdraw/g, (name) => cluster.must(name, 'members', 'withdraw')],
      [/(\w+) has lost its store. Stop it and move/g, (name) => this.#empty(name)],
      [/stop (\w+) and empty its home/g, (name) => this.#empty(name)],
      [/add --renew=(\w+)/g, (name) => this.#renew.push(name)],
      [/leave out --renew=(\w+)/g, (name) => this.#renew.splice(this.#renew.indexOf(name), 1)],
      [/(\w+) is stopped.*start its service yourself/g, (name) => this.#start(name)],
      [/begin again from the key files: stop (.*), move the content/g, (names) => this.#beginAgain(names.split(', '))],
      [/keep every home, and recover (.*): docs/g, (words) => this.#recover(words)],
      [/does not start|missing\.pem|cannot use its entry/g, () => this.#correctFile()],
    ];
    const [pattern, take] = ways.find(([each]) => said.search(each) >= 0) ?? [];
    if (!pattern || !take) throw new Error(`No way out is named:\n${this.lab.told}`);
    const [, refuser] = /^(\w+): .*missing\.pem/.exec(said) ?? [];
    if (refuser && !this.#startedBadly(refuser)) expect(this.configOf(refuser)).not.toContain('missing.pem');
    for (const name of new Set([...said.matchAll(pattern)].map((match) => match[1] ?? ''))) await take(name);
  }

  #correctFile(): void {
    this.listenAt('127.0.0.1:0');
    this.lab.file.chains[0].rpc = 'none';
  }

  async #beginAgain(names: readonly string[]): Promise<void> {
    // Only here may shares go, and only those of a key that is still whole.
    for (const address of this.#addresses)
      if (existsSync(join(this.lab.desk, `${address}.json`))) this.#addresses.delete(address);
    for (const name of names) await this.#empty(name);
    rmSync(join(this.lab.desk, 'lab.ca.pem'));
    rmSync(join(this.lab.desk, 'backups'), { recursive: true, force: true });
  }

  async #recover(words: string): Promise<void> {
    const { cluster } = this.lab;
    const [names, lost] = words.split(' with ').map((list) => list.split(/,? /));
    for (const name of names) await cluster.stopOne(name);
    const answers = [...lost, ...names.map((name) => `--destroyed=${name}`), '--floor=main-1=5'];
    await Promise.all(names.map((name, at) => cluster.must(name, 'recover', '--yes', ...(at === 0 ? answers : []))));
    for (const name of names) await this.#start(name);
    for (const name of names) await cluster.logs(name, '"msg":"ready"');
  }

  /** A start leaves a bad entry out, so there are no better settings to go back to. */
  #startedBadly(name: string): boolean {
    return this.lab.cluster.log(name).split('"msg":"started"')[0]?.includes('missing.pem') === true;
  }

  #putBack(names: readonly string[]): void {
    const { file } = this.lab;
    for (const entry of this.#first.filter(({ name }) => names.includes(name) && !this.#gone.has(name)))
      file.cosigners = file.cosigners.map((each) => (each.replaces === entry.name ? entry : each));
    this.lab.endProcess();
  }

  async #empty(name: string): Promise<void> {
    const { cluster } = this.lab;
    if (existsSync(cluster.home(name))) await this.lab.empty(name);
    const isLinked = (other: string) =>
      !this.#failed.has(other) && cluster.cosigner(other)?.epochStatus().connected.includes(name);
    await vi.waitUntil(() => ![...this.#machines].some(isLinked), PATIENCE);
  }

  async #start(name: string): Promise<void> {
    const { cluster } = this.lab;
    await cluster.stopOne(name);
    this.#failed.delete(name);
    this.outdated.delete(name);
    cluster.launch(name, ['--passphrase-file', this.lab.passphraseFile(name)]);
    void cluster.ended(name).then(() => this.#failed.add(name));
    await vi.waitUntil(() => this.#failed.has(name) || cluster.log(name).includes('"msg":"started"'), PATIENCE);
  }

  async #answer({ machine, what }: Call, pass: () => Promise<typeof GONE>): Promise<typeof GONE> {
    if (what === 'is-failed quorumsign' && this.#failed.has(machine)) return OK;
    if (what === 'activate') return await this.#start(machine).then(() => OK);
    const outcome = await pass();
    if (what !== 'report' || !this.outdated.has(machine)) return outcome;
    return { ...outcome, stdout: outcome.stdout.replace(`"${VERSION}"`, `"${VERSION}-rc.1"`) };
  }

  /** The addresses of which t homes have a share of one epoch. */
  async #heldKeys(): Promise<string[]> {
    const folders = [...this.#machines].map((name) => this.lab.cluster.shares(name)).filter(existsSync);
    const shares = (await vi.waitFor(() => Promise.all(folders.map((each) => listDiskShares(each))))).flat();
    return shares.flatMap(({ address = '', epoch }) => {
      const fitting = shares.filter((each) => each.address === address && each.epoch.name === epoch.name);
      return address && fitting.length >= 2 ? address : [];
    });
  }

  /** A change of epoch can move files during one reading. A share that is gone does not come back. */
  async #expectShares(): Promise<void> {
    const all = expect.arrayContaining([...this.#addresses]);
    await vi.waitFor(async () => expect(await this.#heldKeys()).toEqual(all), PATIENCE);
  }

  /** Asks the cosigners themselves, and not the planner. */
  async #expectAsWanted(): Promise<void> {
    const { cluster, file } = this.lab;
    const names = file.cosigners.map(({ name }) => name).sort();
    const keys = file.chains.map(({ chainId, keyFile = '' }) => [chainId, /\w{40}(?=\.json)/.exec(keyFile)?.[0]]);
    for (const name of names) {
      const { members = [], threshold } = cluster.cosigner(name)?.epochStatus() ?? {};
      expect([members.map((each) => each.name).sort(), threshold]).toEqual([names, file.threshold]);
      const { chains } = JSON.parse((await cluster.command(name, 'status', '-o', 'json')).out);
      expect(chains.map((each: Record<string, string>) => [each.chainId, each.address]).sort()).toEqual(keys.sort());
      expect(JSON.parse(await cluster.must(name, 'config', 'reload', '-o', 'json')).changes).toEqual([]);
      expect(this.outdated).not.toContain(name);
    }
    for (const address of await this.#heldKeys()) this.#addresses.add(address);
  }
}
