/** Real cosigners with real homes, in this process and on loopback, driven by their commands. */

import { cp, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@quorumsign/base';
import { type Cosigner, type CosignerDeps, createCosigner } from '@quorumsign/daemon/cosigner';
import { listDiskShares } from '@quorumsign/home/keystore';
import { TestNode } from '@quorumsign/privval/test-node';
import { expect, vi } from 'vitest';
import { run } from '../src/program.js';
import { checked } from './checksum.js';
import { type TestContext, testContext } from './context.js';
import { makeOnce } from './make-once.js';
import { freePort } from './ports.js';
import { recoverTogether } from './recover-together.js';

export const ALL = ['alpha', 'beta', 'gamma'];
export const PATIENCE = { timeout: 60_000, interval: 50 };
const ADDRESS = /127\.0\.0\.1:\d+/g;

interface Running {
  readonly context: TestContext;
  readonly ended: Promise<number>;
  cosigner(): Cosigner | undefined;
  stop(): void;
}

function every(ms: number, look: () => void): () => void {
  const timer = setInterval(look, ms);
  return () => clearInterval(timer);
}

/** 2 of 3 for the chain `main-1`. */
export class RunningCluster {
  readonly folder: string;
  /** The flags that lock new shares. */
  readonly lock: readonly string[];
  readonly #running = new Map<string, Running>();
  /** The validator of `side-1`. */
  address = '';
  /** Lets a test make one cosigner faulty. */
  depsOf = (_name: string, deps: CosignerDeps): CosignerDeps => deps;
  readonly #sideNode: string;

  private constructor(folder: string, isEncrypted: boolean, sidePort: number) {
    this.folder = folder;
    this.lock = isEncrypted ? ['--passphrase-file', join(folder, 'pass')] : ['--plaintext-shares'];
    this.#sideNode = `tcp://127.0.0.1:${sidePort}`;
  }

  /** Without homes: the caller puts them there. */
  static async empty(isEncrypted: boolean): Promise<RunningCluster> {
    const folder = await mkdtemp(join(tmpdir(), 'quorumsign-run-'));
    const cluster = new RunningCluster(folder, isEncrypted, await freePort());
    await writeFile(join(folder, 'pass'), 'correct horse battery\n', { mode: 0o600 });
    return cluster;
  }

  /** @param more - further flags of `cluster create` */
  static async create(isEncrypted = false, more: readonly string[] = []): Promise<RunningCluster> {
    const cluster = await RunningCluster.empty(isEncrypted);
    await cluster.#createHomes(more);
    return cluster;
  }

  /**
   * As {@link create}, but much faster: all copies in a test file have the same keys and certificates.
   * Each has a folder and ports of its own.
   */
  static async copy(isEncrypted = false): Promise<RunningCluster> {
    const cluster = await RunningCluster.empty(isEncrypted);
    await makeOnce(`running ${isEncrypted}`, join(cluster.folder, 'c'), () => cluster.#createHomes([]));
    const moved = new Map<string, string>();
    for (const name of ALL) {
      const text = await readFile(join(cluster.home(name), 'quorumsign.yaml'), 'utf8');
      for (const old of text.match(ADDRESS) ?? []) if (!moved.has(old)) moved.set(old, `127.0.0.1:${await freePort()}`);
      await cluster.configure(name, () => text.replace(ADDRESS, (old) => moved.get(old) ?? old));
    }
    return cluster;
  }

  async #createHomes(more: readonly string[]): Promise<void> {
    const flags = ['--chain-id', 'main-1', '--threshold', '2', '--out', join(this.folder, 'c'), ...this.lock];
    for (const name of ALL)
      flags.push(
        '--cosigner',
        `${name}=127.0.0.1:${await freePort()}`,
        '--http',
        `${name}=127.0.0.1:${await freePort()}`,
      );
    await this.must('alpha', 'cluster', 'create', ...flags, ...more);
  }

  home(name: string): string {
    return join(this.folder, 'c', name);
  }

  shares(name: string): string {
    return join(this.home(name), 'shares');
  }

  /** Each share of a home, as the number of its epoch and its chain. */
  async onDisk(name: string): Promise<string[]> {
    return (await listDiskShares(this.shares(name))).map(({ epoch, chainId }) => `${epoch.number} ${chainId}`);
  }

  async command(name: string, ...args: string[]): Promise<{ code: number; out: string; err: string }> {
    const context = testContext(this.folder, { every });
    const code = await run([...args, '--home', this.home(name)], context);
    return { code, out: context.out, err: context.err };
  }

  /** @returns the output of a command that succeeds */
  async must(name: string, ...args: string[]): Promise<string> {
    const { code, out, err } = await this.command(name, ...args);
    expect(code, `${args.join(' ')} on ${name}: ${err}`).toBe(0);
    return out;
  }

  /** Runs `recover` in these homes at once. The first one gets the flags. */
  recover(names: readonly string[], ...flags: string[]): Promise<{ code: number; out: string; err: string }> {
    const homes = names.map((name) => this.home(name));
    return recoverTogether(homes, ['--yes', ...flags], testContext(this.folder, { every }));
  }

  async configure(name: string, change: (text: string) => string): Promise<void> {
    const file = join(this.home(name), 'quorumsign.yaml');
    await writeFile(file, change(await readFile(file, 'utf8')));
  }

  /** Copies shares of a new key for `side-1` into these homes. */
  async addSide(names = ALL): Promise<void> {
    const out = join(this.folder, 'side');
    const made = await this.must(
      'alpha',
      'keys',
      'generate',
      '--chain-id',
      'side-1',
      '--out',
      out,
      ...this.lock,
      '-o',
      'json',
    );
    this.address = JSON.parse(made).address;
    await this.copyShares(out, names);
  }

  /** @param out - as `keys split` has written it */
  async copyShares(out: string, names: readonly string[]): Promise<void> {
    for (const name of names) await cp(join(out, name, 'shares'), this.shares(name), { recursive: true });
  }

  /** @param more - further settings of the entry, each with a comma behind it */
  async listSide(names: readonly string[], more = ''): Promise<void> {
    const entry = `  - { chainId: side-1, ${more} nodes: [{ address: "${this.#sideNode}" }] }\n`;
    await this.unlistSide(names);
    for (const name of names) await this.configure(name, (text) => text.replace(/^chains:\n/m, `chains:\n${entry}`));
  }

  async unlistSide(names: readonly string[]): Promise<void> {
    for (const name of names) await this.configure(name, (text) => text.replace(/^.*chainId: side-1.*\n/m, ''));
  }

  /** @param flags - of `start` */
  launch(name: string, flags = this.lock.length > 1 ? this.lock : []): void {
    let stop = () => {};
    let cosigner: Cosigner | undefined;
    const stopped = new Promise<string>((resolve) => {
      stop = () => resolve('SIGTERM');
    });
    const context = testContext(this.folder, {
      every,
      stopRequested: () => stopped,
      createCosigner: async (config, deps) => {
        cosigner = await createCosigner(config, this.depsOf(name, deps));
        return cosigner;
      },
    });
    const ended = run(['start', '--home', this.home(name), ...flags], context).then(async (code) => {
      // A real process ends here, with everything that it has open.
      await cosigner?.stop();
      return code;
    });
    this.#running.set(name, { context, ended, stop, cosigner: () => cosigner });
  }

  async start(names = ALL): Promise<void> {
    for (const name of names) this.launch(name);
    for (const name of names) await this.logs(name, '"msg":"ready"');
  }

  async stopOne(name: string): Promise<void> {
    this.#running.get(name)?.stop();
    await this.ended(name);
    this.#running.delete(name);
  }

  cosigner(name: string): Cosigner | undefined {
    return this.#running.get(name)?.cosigner();
  }

  async stop(): Promise<void> {
    for (const { stop } of this.#running.values()) stop();
    for (const { ended } of this.#running.values()) await ended;
    this.#running.clear();
  }

  async end(): Promise<void> {
    await this.stop();
    await rm(this.folder, { recursive: true });
  }

  log(name: string): string {
    return this.#running.get(name)?.context.err ?? '';
  }

  async logs(name: string, text: string): Promise<void> {
    await vi.waitFor(() => expect(this.log(name)).toContain(text), PATIENCE);
  }

  async ended(name: string): Promise<number | undefined> {
    return await this.#running.get(name)?.ended;
  }

  /** Waits until alpha leads, and is connected with these. */
  async lead(others: readonly string[]): Promise<void> {
    await vi.waitFor(() => {
      for (const name of others) this.#running.get(name)?.cosigner()?.transferLeadership('alpha');
      const status = this.#running.get('alpha')?.cosigner()?.epochStatus();
      expect(status).toMatchObject({ role: 'leader', connected: expect.arrayContaining([...others]) });
    }, PATIENCE);
  }

  /** Proposes on alpha. @returns the id of the change */
  async propose(...args: string[]): Promise<string> {
    return await vi.waitFor(async () => JSON.parse(await this.must('alpha', ...args, '-o', 'json')).id, PATIENCE);
  }

  /** @param names - the first one applies last, so that no other has left the cluster before its turn */
  async apply(id: string, names: readonly string[]): Promise<void> {
    for (const name of names.toReversed()) {
      await vi.waitFor(
        async () => expect(await this.must(name, 'members', 'show', '-o', 'json')).toContain(id),
        PATIENCE,
      );
      await this.must(name, 'members', 'apply', id, '--yes', '--detach');
    }
  }

  /** Waits until these have exactly these shares, and know of no change. */
  async have(names: readonly string[], shares: readonly string[]): Promise<void> {
    for (const name of names)
      await vi.waitFor(async () => {
        expect(await this.onDisk(name), name).toEqual(shares);
        expect(this.#running.get(name)?.cosigner()?.epochStatus().change).toBeUndefined();
      }, PATIENCE);
  }

  /** Makes the home of a newcomer from `change.json`, and starts it. */
  async admit(name: string): Promise<void> {
    const flags = ['--ca', join(this.folder, 'c', 'ca'), '--out', join(this.folder, 'new'), ...this.lock];
    const http = ['--http', `127.0.0.1:${await freePort()}`];
    await this.must('alpha', 'members', 'admit', ...checked(join(this.folder, 'change.json')), ...flags, ...http);
    await rename(join(this.folder, 'new', name), this.home(name));
    this.launch(name);
  }

  /**
   * A node of `side-1` asks for prevotes, each for a block of its own.
   *
   * @returns for each height whether it was signed, and the validator's public key
   */
  async sideVotes(...heights: bigint[]): Promise<{ readonly signed: boolean[]; readonly publicKey: Uint8Array }> {
    const { randomBytes } = testContext(undefined);
    const node = new TestNode({ listen: this.#sideNode, chainId: 'side-1' }, { clock: systemClock, randomBytes });
    await node.start();
    try {
      const publicKey = await node.getPublicKey();
      const signed: boolean[] = [];
      for (const height of heights) {
        const blockId = { hash: randomBytes(32), partSetTotal: 1, partSetHash: randomBytes(32) };
        const vote = { type: 'prevote', height, round: 0, blockId, timestamp: { seconds: 1n, nanos: 0 } } as const;
        signed.push((await node.signVote(vote)).kind === 'signed');
      }
      return { signed, publicKey };
    } finally {
      await node.stop();
    }
  }
}
