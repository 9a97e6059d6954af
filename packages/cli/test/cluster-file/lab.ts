/**
 * Machines in this process. Their homes, commands and cosigners are real. Only what root does is
 * played: `node test/apply/apply.mjs` runs those scripts.
 */

import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { addressOf, readOfflineKey } from '@quorumsign/home/keystore';
import { stringify } from 'yaml';
import { parseRequest } from '../../src/channel/messages.js';
import { perform } from '../../src/channel/perform.js';
import { applyFile, type PlanRequest, planFile } from '../../src/cluster-file/apply/apply.js';
import type { ClusterContext } from '../../src/cluster-file/context.js';
import type { ClusterFile, CosignerEntry } from '../../src/cluster-file/file/schema.js';
import { commandOf, replyOf } from '../../src/cluster-file/machines/as-command.js';
import type { Outcome } from '../../src/cluster-file/machines/machine.js';
import type { Answer } from '../../src/cluster-file/operations/request.js';
import { runOperation } from '../../src/cluster-file/operations/run.js';
import type { Plan } from '../../src/cluster-file/plan/types.js';
import { fieldsOf } from '../../src/command-table/row.js';
import { rowOf } from '../../src/command-table/table.js';
import { operationOf } from '../../src/commands/with-file/operation.js';
import { readFields } from '../../src/flags.js';
import { build, run } from '../../src/program.js';
import { testContext } from '../context.js';
import { freePort } from '../ports.js';
import { ALL, RunningCluster } from '../running-cluster.js';

export const VERSION: string = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')).version;
export const OFFLINE_PASSPHRASE = 'the offline passphrase of the lab';
const RELEASE = `quorumsign-${VERSION}-linux-x64.tar.gz`;
export const GONE: Outcome = { code: 255, stdout: '', stderr: 'no route' };
/** Above the highest id that Linux or macOS gives a process. */
const DEAD_PID = 2 ** 23;

export interface Call {
  readonly machine: string;
  readonly argv: readonly string[];
  readonly stdin: string;
  /** The script, the request of `cluster part`, or the command. */
  readonly what: string;
}

export function changes({ what }: Call): boolean {
  return ![
    'probe',
    'relay-probe',
    'keys show',
    'report',
    'knowledge',
    'leader show',
    'config check',
    'as-service',
    'is-failed quorumsign',
  ].includes(what);
}

function contextThere(passphrase?: string) {
  return testContext(undefined, {
    ...(passphrase && { environment: { QUORUMSIGN_PASSPHRASE_FILE: passphrase } }),
    every: (ms, look) => {
      const timer = setInterval(look, ms);
      return () => clearInterval(timer);
    },
  });
}

export class Lab {
  readonly cluster: RunningCluster;
  readonly desk: string;
  readonly file: ClusterFile = {
    cluster: 'lab',
    threshold: 2,
    release: RELEASE,
    cosigners: [],
    chains: [],
  };
  readonly calls: Call[] = [];
  /** The machines without a cosigner. */
  readonly others = new Map<string, (call: Call) => Promise<Outcome>>();
  /** All that the machines have answered, and all that the operator was told. */
  heard = '';
  told = '';
  questions = 0;
  /** For tests that share a cluster, and so take back each other's settings. */
  goBack = false;
  /** The time that the machines tell root. It stands still. */
  clockSeconds = 0;
  /** The operator of a command with `--file`. */
  approve = async (_risk: string | undefined): Promise<void> => {};
  /** What a login that cannot carry a channel answers. */
  noChannel = undefined;
  /** Stands between the operator and the machines. */
  between = (_call: Call, pass: () => Promise<Outcome>): Promise<Outcome> => pass();
  readonly context: { -readonly [Key in keyof ClusterContext]: ClusterContext[Key] } = {
    ...testContext(undefined),
    sleep: (ms) => sleep(ms / 10),
    tell: (text) => {
      this.told += `${text}\n`;
    },
    connect: ({ name, ssh: machine = name }) => ({
      name,
      run: (line, options) =>
        this.#pass(machine, line[3] === 'run' ? line.slice(4) : line, options.stdin, (call) => this.#answer(call)),
      open: async () => ({
        close: () => {},
        call: async (request, { onSays = () => {} }) => {
          if (this.noChannel) return this.noChannel;
          // `between` sees a request and its reply in the form of a command, so that one hook serves for all.
          const { args, stdin } = commandOf(request);
          let [reply, shown] = [];
          const outcome = await this.#pass(machine, ['quorumsign', ...args], stdin, async () => {
            const sent = parseRequest(JSON.parse(JSON.stringify(request)));
            reply = JSON.parse(JSON.stringify(await perform(sent, onSays, this.cluster.home(machine), contextThere())));
            const stdout = (request.output !== 'text' && JSON.stringify(reply.result, null, 2)) || reply.text;
            shown = { code: reply.code, stdout, stderr: reply.refusal?.message ?? '' };
            return shown;
          });
          if (outcome.code === GONE.code) return { ...outcome, stage: 'begun' };
          return outcome === shown ? reply : replyOf(outcome);
        },
      }),
    }),
  };

  private constructor(cluster: RunningCluster) {
    this.cluster = cluster;
    this.desk = join(cluster.folder, 'desk');
    mkdirSync(this.desk);
    this.context.offlinePassphraseFile = this.passphraseFile('offline');
    writeFileSync(this.passphraseFile('offline'), `${OFFLINE_PASSPHRASE}\n`);
    writeFileSync(join(this.desk, RELEASE), 'an archive');
  }

  static async create(): Promise<Lab> {
    const lab = new Lab(await RunningCluster.empty(true));
    for (const name of ALL) lab.file.cosigners.push(await lab.entry(name));
    return lab;
  }

  async entry(name: string): Promise<CosignerEntry> {
    return { name, ssh: name, address: `127.0.0.1:${await freePort()}`, settings: { http: { listen: '127.0.0.1:0' } } };
  }

  /** Writes a key file as CometBFT does, and adds its chain. */
  addChain(chainId: string): { address: string; seed: Buffer; keyFile: string } {
    const { d = '', x = '' } = generateKeyPairSync('ed25519').privateKey.export({ format: 'jwk' });
    const [seed, publicKey] = [Buffer.from(d, 'base64url'), Buffer.from(x, 'base64url')];
    const address = addressOf(publicKey);
    const keyFile = join(this.desk, `${address}.json`);
    const pub_key = { type: 'tendermint/PubKeyEd25519', value: publicKey.toString('base64') };
    const priv_key = { type: 'tendermint/PrivKeyEd25519', value: Buffer.concat([seed, publicKey]).toString('base64') };
    writeFileSync(keyFile, JSON.stringify({ address, pub_key, priv_key }), { mode: 0o600 });
    this.file.chains.push({ chainId, keyFile, rpc: 'none' });
    return { address, seed, keyFile };
  }

  save(file = this.file): string {
    const path = join(this.desk, 'cluster.yaml');
    writeFileSync(path, stringify(file, { aliasDuplicateObjects: false }));
    return path;
  }

  plan(edits: Partial<ClusterFile> = {}): Promise<Plan> {
    return planFile(this.context, { file: this.save({ ...this.file, ...edits }), goBack: this.goBack });
  }

  apply(more: Partial<PlanRequest> = {}): Promise<Plan> {
    return applyFile(this.context, {
      file: this.save(),
      goBack: this.goBack,
      approve: async () => void this.questions++,
      ...more,
    });
  }

  async forward(command: string, ...flags: string[]): Promise<Answer[]> {
    const answers: Answer[] = [];
    const program = build(testContext(undefined), () => {});
    const parsed = command
      .split(' ')
      .reduce((parent, word) => parent.commands.find((each) => each.name() === word), program);
    parsed.args = parsed.parseOptions(flags).operands;
    parsed.processedArgs = [parsed.args[0] ?? parsed.opts().chainId];
    const row = rowOf({ do: command });
    await runOperation(this.context, {
      ...(await operationOf(row, readFields(parsed, fieldsOf(row)))),
      file: this.save(),
      only: [],
      output: 'json',
      approve: (_cluster, risk) => this.approve(risk),
      show: (all) => answers.push(...all),
    });
    return answers;
  }

  /** Kills a run after each change that it makes for the first time, until one finishes. @returns those changes */
  async applyWithKills(): Promise<string[]> {
    const kills: string[] = [];
    for (let isKilled = true; isKilled;) {
      isKilled = false;
      this.between = async (call, pass) => {
        if (isKilled) return GONE;
        const outcome = await pass();
        const step = `${call.what} ${call.machine}`;
        if (!changes(call) || call.what === 'unlock' || outcome.code !== 0 || kills.includes(step)) return outcome;
        kills.push(step);
        isKilled = true;
        return GONE;
      };
      const left = await this.apply().catch((error: unknown) => (isKilled ? undefined : Promise.reject(error)));
      if (left?.refusals.length || left?.later.length)
        throw new Error(`after ${kills.at(-1)}: ${left.refusals}${left.later}`);
      this.endProcess();
    }
    this.between = (_call, pass) => pass();
    return kills;
  }

  /** All runs are in this process. This makes the leases that are left those of one that has ended. */
  endProcess(): void {
    for (const { name } of this.file.cosigners) {
      const lease = join(this.cluster.home(name), 'apply.lock');
      for (const held of existsSync(lease) ? readdirSync(lease) : [])
        renameSync(join(lease, held), join(lease, held.replace(`.${process.pid}.`, `.${DEAD_PID}.`)));
    }
  }

  passphraseFile(machine: string): string {
    return join(this.cluster.folder, `${machine}.pass`);
  }

  get offlineFlag(): string[] {
    return ['--offline-passphrase-file', this.passphraseFile('offline')];
  }

  async caKey(): Promise<string> {
    return String(await readOfflineKey(join(this.desk, 'offline/ca/ca-key.pem'), async () => OFFLINE_PASSPHRASE));
  }

  async empty(machine: string): Promise<void> {
    await this.cluster.stopOne(machine);
    rmSync(this.cluster.home(machine), { recursive: true });
  }

  async #pass(machine, argv, input, answer): Promise<Outcome> {
    const stdin = String(Buffer.from(input ?? ''));
    const words = argv.slice(argv[0] === 'runuser' ? 5 : 1).filter((each) => !each.startsWith('-'));
    const what =
      argv[0] === 'sh' ? argv[3] : argv.includes('part') ? JSON.parse(stdin).do : words.slice(0, 2).join(' ');
    const call = { machine, argv, stdin, what };
    this.calls.push(call);
    const outcome = await this.between(call, () => (this.others.get(machine) ?? answer)(call));
    this.heard += outcome.stdout + outcome.stderr;
    return outcome;
  }

  async #answer({ machine, argv, stdin, what }: Call): Promise<Outcome> {
    const { cluster } = this;
    const home = cluster.home(machine);
    const done = { code: 0, stdout: '', stderr: '' };
    const passphrase = this.passphraseFile(machine);
    switch (what) {
      case 'probe': {
        const is = existsSync(home);
        const has = { program: is, release: is, user: is, files: existsSync(join(home, 'shares')) };
        return {
          ...done,
          stdout: JSON.stringify({ id: machine, linked: '', seconds: this.clockSeconds, has }),
        };
      }
      case 'install':
        mkdirSync(home, { recursive: true, mode: 0o700 });
        return done;
      case 'secret':
        writeFileSync(passphrase, randomBytes(24).toString('hex'));
        return await this.#command(home, argv, readFileSync(passphrase, 'utf8'));
      case 'as-service':
        return await this.#command(home, [`--home=${home}`, 'cluster', 'part', '/dev/stdin'], stdin, passphrase);
      case 'activate':
        await cluster.stopOne(machine);
        cluster.launch(machine, ['--passphrase-file', passphrase]);
        await cluster.logs(machine, '"msg":"started"');
        return done;
      case 'stop quorumsign':
        await cluster.stopOne(machine);
        return done;
      case 'is-failed quorumsign':
        return { ...done, code: 1 };
      default:
        return await this.#command(home, argv, stdin);
    }
  }

  async #command(home: string, argv: readonly string[], stdin: string, passphrase?: string): Promise<Outcome> {
    const input = join(this.cluster.folder, `input-${randomBytes(6).toString('hex')}`);
    writeFileSync(input, stdin);
    const args = argv.slice(argv.findIndex((each) => each.startsWith('--home=')));
    const context = contextThere(passphrase);
    const code = await run(
      args.map((each) => each.replace('/dev/stdin', input).replace('/var/lib/quorumsign', home)),
      context,
    );
    rmSync(input);
    return { code, stdout: context.out, stderr: context.err };
  }
}
