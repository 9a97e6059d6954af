/**
 * Defines the command line. Commands are a noun and then a verb. A flag overrides an environment
 * variable, which overrides the configuration file, which overrides the default.
 */

import { join } from 'node:path';
import { messageOf, usageError } from '@quorumsign/base';
import { LOG_FORMATS, LOG_LEVELS } from '@quorumsign/home';
import { Argument, Command, CommanderError, type CommandOptions } from 'commander';
import { addBackup } from './commands/backup/define.js';
import { addCerts } from './commands/certs/define.js';
import { addChainIdFlags } from './commands/chain-id-flag.js';
import { addClusterFile } from './commands/cluster/define.js';
import { listOption } from './commands/command-maker.js';
import { completionScript, SHELLS } from './commands/completion.js';
import { addKeys } from './commands/keys/define.js';
import type { MayStopFlags } from './commands/may-stop.js';
import { addMembers } from './commands/members/define.js';
import { addRecover } from './commands/recover/define.js';
import { addRelay } from './commands/relay.js';
import { watchRepeatedFlags } from './commands/repeated-flags.js';
import type { ResumeFlags } from './commands/resume.js';
import type { RolloutFlags } from './commands/rollout.js';
import type { StartFlags } from './commands/start.js';
import type { ResetFlags } from './commands/state-reset.js';
import { refuseUnreadVariables, withVariable } from './commands/variables.js';
import { type CommandContext, type GlobalOptions, warnOn, withoutControls } from './context.js';
import type { CreateFlags } from './create/create-options.js';
import { exitCodeOf } from './errors.js';
import { EXIT_OK, EXIT_USAGE, type ExitCode } from './exit-code.js';
import { onDemand } from './on-demand.js';
import { VERSION } from './version.js';

const { configReload, leaderShow, leaderTransfer, status } = onDemand(() => import('./commands/admin.js'));
const { clusterCreate } = onDemand(() => import('./commands/cluster-create.js'));
const { configCheck } = onDemand(() => import('./commands/config-check.js'));
const { demo } = onDemand(() => import('./commands/demo.js'));
const { doctor } = onDemand(() => import('./commands/doctor.js'));
const { auditVerify, explain, history } = onDemand(() => import('./commands/history.js'));
const { askMayStop } = onDemand(() => import('./commands/may-stop.js'));
const { notifyTest } = onDemand(() => import('./commands/notify-test.js'));
const { pause } = onDemand(() => import('./commands/pause.js'));
const { resume } = onDemand(() => import('./commands/resume.js'));
const { rollout } = onDemand(() => import('./commands/rollout.js'));
const { start } = onDemand(() => import('./commands/start.js'));
const { stateAllowJump } = onDemand(() => import('./commands/state-overrides.js'));
const { stateReset } = onDemand(() => import('./commands/state-reset.js'));
const { stateShow } = onDemand(() => import('./commands/state-show.js'));
const { storeInit } = onDemand(() => import('./commands/store-init.js'));
const { version } = onDemand(() => import('./commands/version.js'));

/**
 * Runs one command line, given without the program's own name. Never rejects: it prints errors and
 * returns the exit code.
 */
export async function run(args: readonly string[], context: CommandContext): Promise<ExitCode> {
  let exitCode: ExitCode = EXIT_OK;
  const program = build(context, (code) => {
    exitCode = code;
  });
  watchRepeatedFlags(program, warnOn(context));
  try {
    context.assertUnexposed?.();
    await program.parseAsync([...args], { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCode : EXIT_USAGE;
    context.stderr.write(`quorumsign: ${withoutControls(messageOf(error))}\n`);
    return exitCodeOf(error);
  }
}

/** The whole tree of commands. `end` gets the exit code of a command that has one of its own. */
export function build(context: CommandContext, end: (code: ExitCode) => void): Command {
  const program = new Command('quorumsign')
    .description('Threshold remote signer for Tendermint and CometBFT validators')
    .version(VERSION, '--version', 'version of this program')
    .addOption(withVariable('--home <dir>', 'home of this cosigner').default(defaultHome(context)))
    .addOption(withVariable('-o, --output <form>', 'form of answers').choices(['text', 'json']).default('text'))
    .addOption(
      withVariable('--log-level <level>', 'lowest level that is logged; default as in quorumsign.yaml').choices(
        LOG_LEVELS,
      ),
    )
    .addOption(
      withVariable('--log-format <format>', 'form of log lines; default as in quorumsign.yaml').choices(LOG_FORMATS),
    )
    // It has no variable, because a leftover one would choose the passphrase of a new cluster.
    .option('--offline-passphrase-file <file>', 'passphrase of the backup keys and the CA; - asks for it')
    .option('-y, --yes', 'ask no questions; a passphrase is still needed');
  const configure = (command: Command): Command =>
    command
      .exitOverride()
      .configureHelp({ showGlobalOptions: true })
      .showHelpAfterError(`see ${nameOf(command)} --help`)
      .configureOutput({
        writeOut: (text) => context.stdout.write(text),
        writeErr: (text) => context.stderr.write(text),
      });
  configure(program);
  // The program's hook runs before those that send a command to the machines.
  program.hook('preAction', (_program, command) => refuseUnreadVariables(command, context.environment));
  const verb = (parent: Command, name: string, description: string, options?: CommandOptions): Command =>
    configure(parent.command(name, options).description(description));
  const globals = (command: Command): GlobalOptions => {
    const { home, output, yes, logLevel, logFormat, offlinePassphraseFile } =
      command.optsWithGlobals<Record<string, string | boolean | undefined>>();
    if (home === '') throw usageError('--home is empty; give a directory');
    return {
      get home() {
        if (typeof home === 'string') return home;
        throw usageError(
          'give --home DIR or set QUORUMSIGN_HOME: this user has no home directory in which to look for one',
        );
      },
      output: output === 'json' ? 'json' : 'text',
      place: command.getOptionValueSourceWithGlobals('home') === 'cli' ? { home: String(home) } : undefined,
      yes: yes === true,
      offlinePassphraseFile: typeof offlinePassphraseFile === 'string' ? offlinePassphraseFile : undefined,
      logLevel: typeof logLevel === 'string' ? logLevel : undefined,
      logFormat: typeof logFormat === 'string' ? logFormat : undefined,
    };
  };
  addClusterCreate(
    verb(
      verb(program, 'cluster', 'make a cluster, and run it from one file'),
      'create',
      'CA, certificates, key shares and homes for a new cluster',
    ),
  ).action(async (flags: Record<string, unknown>, command: Command) =>
    clusterCreate(createFlags(flags), globals(command), context),
  );
  verb(program, 'start', 'run this cosigner in the foreground')
    .addOption(withVariable('--passphrase-file <file>', 'passphrase of the shares'))
    .addOption(withVariable('--from <dir>', 'files of the home that are mounted here, as Kubernetes does with secrets'))
    .option('--paused', 'run no cosigner, only wait: for commands in a container that need it stopped')
    .addOption(withVariable('--raft-trace <file>', 'append what Raft does, without what is signed: for a bug report'))
    .action(async ({ passphraseFile, from, paused = false, raftTrace }: Partial<StartFlags>, command: Command) => {
      end(await start({ passphraseFile, from, paused, raftTrace }, globals(command), context));
    });
  verb(program, 'status', 'this cosigner and what it sees of the cluster')
    .option('--watch', 'redraw every second')
    .option('--chain <id>', 'only this chain, in full')
    .action(async (flags: { watch?: boolean; chain?: string }, command: Command) =>
      status({ watch: flags.watch === true, chain: flags.chain }, globals(command), context),
    );
  verb(program, 'may-stop', 'whether the others sign on without a cosigner; exit 0 only for yes')
    .argument('[name]', 'the cosigner; default: this one')
    .option('--json', 'the same as -o json')
    .action(async (name: string | undefined, flags: MayStopFlags, command: Command) =>
      end(await askMayStop({ ...flags, name }, globals(command), context)),
    );
  const leader = verb(program, 'leader', 'who leads');
  verb(leader, 'show', 'who leads').action(async (_flags: object, command: Command) =>
    leaderShow(globals(command), context),
  );
  verb(leader, 'transfer', 'hand leadership over')
    .argument('[name]', 'to this cosigner')
    .action(async (name: string | undefined, _flags: object, command: Command) =>
      leaderTransfer(name, globals(command), context),
    );
  addKeys(verb(program, 'keys', 'key shares'), { verb, globals }, context);
  addBackup(verb(program, 'backup', 'encrypted copies of this home'), { verb, globals }, context);
  addCerts(
    verb(program, 'certs', 'certificates between cosigners, and of connections with nodes'),
    { verb, globals },
    context,
  );
  const state = verb(program, 'state', 'what was signed');
  verb(state, 'show', 'highest height, round and step for each chain').action(
    async (_flags: object, command: Command) => stateShow(globals(command), context),
  );
  verb(state, 'allow-jump', 'tell the running cosigner how high a chain really is')
    .argument('<chain-id>', 'the chain')
    .requiredOption('--to <height>', 'where the chain is, read from a node that you trust')
    .action(async (chainId: string, flags: { to: string }, command: Command) =>
      stateAllowJump(chainId, flags.to, globals(command), context),
    );
  verb(state, 'reset', 'forget what was signed of a chain that begins again under the same id; this cosigner stopped')
    .argument('<chain-id>', 'the chain')
    .option('--floor <height>', 'nothing at or below is ever signed')
    .requiredOption('--reset-number <number>', '1 for the first reset, then 2, …; it makes the command safe to repeat')
    .option('--forget-up-to <height>', 'the height that a refusal names, if those votes are of a chain that has ended')
    .option('--accept-floor <height>', 'set this floor although the RPC endpoints speak against it')
    .action(async (chainId: string, flags: ResetFlags, command: Command) =>
      stateReset(chainId, flags, globals(command), context),
    );
  verb(
    verb(program, 'store', "this cosigner's store"),
    'init',
    'make the first store of a cosigner whose volume is empty',
  )
    .option('--never-signed', 'chains without a floor have never signed anything')
    .action(async (flags: { neverSigned?: boolean }, command: Command) =>
      storeInit({ neverSigned: flags.neverSigned === true }, globals(command), context),
    );
  verb(program, 'pause', 'stop signing a chain in the whole cluster, and print the state for another signer')
    .argument('<chain-id>', 'the chain')
    .action(async (chainId: string, _flags: unknown, command: Command) => pause(chainId, globals(command), context));
  verb(program, 'resume', 'sign after a standby or a pause; on one running cosigner, the other signer stopped')
    .argument('<chain-id>', 'the chain')
    .option('--state <file>', "the stopped signer's state; without it or --floor, the RPC endpoints give the floor")
    .option('--floor <height>', 'above all that the stopped signer has signed')
    .option('--stopped-cleanly', 'tmkms or Horcrux was stopped in order, so take the exact step of its --state')
    .option('--never-signed', 'the key has never signed on this chain')
    .option('--replaces <height>', 'the mistyped floor that this one corrects')
    .option('--accept-floor <height>', 'set this floor although the RPC endpoints speak against it')
    .option('--address <hex>', "the address of the key, if it has replaced the chain's key on purpose")
    .option('--given-at <time>', 'end no pause after this time, such as 2027-01-04T12:00:00Z; default: now')
    .action(async (chainId: string, flags: ResumeFlags, command: Command) =>
      resume(chainId, flags, globals(command), context),
    );
  addMembers(verb(program, 'members', 'the cosigners: who is in, and how that changes'), { verb, globals }, context);
  addRecover(program, { verb, globals }, context);
  verb(program, 'explain', 'what happened at a height, from all cosigners that answer')
    .argument('<height>', 'height of the chain')
    .option('--chain <id>', 'needed if this cosigner signs for several chains')
    .action(async (height: string, { chain }: { chain?: string }, command: Command) =>
      explain(height, { chain }, globals(command), context),
    );
  verb(program, 'history', 'what this cosigner has seen')
    .option('--since <duration>', 'how far back', '1h')
    .option('--follow', 'show new events too')
    .action(async ({ since, follow = false }: { since: string; follow?: boolean }, command: Command) =>
      history({ since, follow }, globals(command), context),
    );
  verb(verb(program, 'audit', 'the history on disk'), 'verify', 'find entries that were changed or removed').action(
    async (_flags: object, command: Command) => auditVerify(globals(command), context),
  );
  verb(program, 'doctor', 'what around this cosigner makes it slow or may stop it, and what to do').action(
    async (_flags: object, command: Command) => doctor(globals(command), context),
  );
  const notify = verb(program, 'notify', 'messages about incidents');
  verb(notify, 'test', 'have the running cosigner send a test to each receiver').action(
    async (_flags: object, command: Command) => notifyTest(globals(command), context),
  );
  const config = verb(program, 'config', 'configuration');
  verb(config, 'check', 'check a home without starting it').action(async (_flags: object, command: Command) =>
    configCheck(globals(command), context),
  );
  verb(config, 'reload', 'have the running cosigner read it again: chains, nodes, limits, certificates').action(
    async (_flags: object, command: Command) => configReload(globals(command), context),
  );
  verb(program, 'rollout', 'in Kubernetes: have every pod run the new version, one after the other')
    .requiredOption('--selector <labels>', 'labels of the stateful sets and pods')
    .option('--wait <duration>', 'longest wait for each cosigner', '5m')
    .action(async (flags: RolloutFlags) => rollout(flags, context));
  addRelay(program, { verb, globals }, context);
  verb(program, 'demo', 'a whole cluster and a node on this machine, with a leader killed')
    .option('--plain', 'print lines instead of a live view')
    .option('--block-time <duration>', 'time from one height to the next', '1s')
    .action(async ({ plain = false, blockTime }: { plain?: boolean; blockTime: string }, command: Command) => {
      end(await demo({ plain, blockTime }, globals(command), context));
    });
  verb(program, 'version', 'version of this program')
    .option('--long', 'platform and dependencies too')
    .action((flags: { long?: boolean }, command: Command) =>
      version({ long: flags.long === true }, globals(command), context),
    );
  verb(program, 'completion', 'a script that completes commands and flags: source <(quorumsign completion bash)')
    .addArgument(new Argument('<shell>', 'your shell').choices(SHELLS))
    .action((shell: (typeof SHELLS)[number]) => {
      context.stdout.write(completionScript(program, shell));
    });
  addChainIdFlags(program);
  addClusterFile(program, { verb, globals }, context, end);
  return program;
}

function defaultHome({ userDirectory }: CommandContext): string | undefined {
  return userDirectory === undefined ? undefined : join(userDirectory, '.quorumsign');
}

/** The name of a command, with the nouns before it. */
function nameOf(command: Command): string {
  const { parent } = command;
  return parent === null ? command.name() : `${nameOf(parent)} ${command.name()}`;
}

function addClusterCreate(command: Command): Command {
  return command
    .option('--chain-id <id>', 'chain to sign for')
    .addOption(
      listOption('--chains <file>', 'instead: many chains, as a list in YAML, a tmkms.toml or a kms.yaml; repeatable'),
    )
    .option('--tmkms-dir <dir>', 'the working directory of tmkms, where relative paths in a tmkms.toml start')
    .option('--cluster <name>', 'name in every certificate and handshake; default the chain id')
    .option('--threshold <t>', 'cosigners needed for a signature; above half')
    .addOption(
      listOption('--cosigner <name=host:port>', 'once for each cosigner; the order gives the share ids 1, 2, …'),
    )
    .addOption(
      listOption('--node <url>', 'node to dial: tcp://, unix:// or noise://; NAME=URL for one cosigner; repeatable'),
    )
    .addOption(listOption('--rpc <url>', 'RPC endpoint of the chain, http://, https:// or tcp://; repeatable'))
    .addOption(listOption('--listen <url>', 'grpc://HOST:PORT where nodes dial; NAME=URL for one cosigner; repeatable'))
    .option('--tls <mode>', 'for --listen: one-way or mutual; without it plain text, on loopback only')
    .option('--tls-certificate <file>', 'certificate shown to nodes that dial, with its intermediates')
    .option('--tls-key <file>', 'its key')
    .option('--tls-client-ca <file>', 'CA of the nodes, for --tls mutual')
    .addOption(
      listOption(
        '--http <host:port>',
        'health, metrics, status; or NAME=HOST:PORT; default 127.0.0.1:7080, and the next ports on the same host',
      ),
    )
    .option(
      '--key <file>',
      'priv_validator_key.json, output of gen-validator or a softsign key of tmkms; without it a new key is made',
    )
    .addOption(
      listOption(
        '--shards <file>',
        'instead of a key: the public part of a Horcrux shard, from keys import --public; repeatable',
      ),
    )
    .option('--no-key', 'no key yet: the running cosigners make it together; not with --helm')
    .option('--state <file>', 'priv_validator_state.json of that key, or the state file of tmkms')
    .option('--floor <height>', 'nothing at or below is ever signed')
    .option('--never-signed', 'the key has never signed anything')
    .addOption(listOption('--home-key <name=file>', 'from keys init; once for each cosigner'))
    .addOption(withVariable('--passphrase-file <file>', 'instead: one passphrase for all'))
    .option('--plaintext-shares', 'stores the shares in the clear')
    .option('--out <dir>', 'where the homes are written', 'cluster')
    .option('--helm <dir>', 'writes values and Secrets for the Helm chart there, instead of homes');
}

function createFlags(flags: Record<string, unknown>): CreateFlags {
  const text = (name: string): string | undefined => (typeof flags[name] === 'string' ? flags[name] : undefined);
  const list = (name: string): string[] => (Array.isArray(flags[name]) ? flags[name].map(String) : []);
  return {
    chainId: text('chainId'),
    chains: list('chains').length === 0 ? undefined : list('chains'),
    tmkmsDir: text('tmkmsDir'),
    cluster: text('cluster'),
    threshold: text('threshold'),
    cosigner: list('cosigner'),
    node: list('node'),
    rpc: list('rpc'),
    listen: list('listen'),
    tls: text('tls'),
    tlsCertificate: text('tlsCertificate'),
    tlsKey: text('tlsKey'),
    tlsClientCa: text('tlsClientCa'),
    http: list('http'),
    key: text('key'),
    shards: list('shards'),
    noKey: flags.key === false,
    state: text('state'),
    floor: text('floor'),
    neverSigned: flags.neverSigned === true,
    homeKey: list('homeKey'),
    passphraseFile: text('passphraseFile'),
    plaintextShares: flags.plaintextShares === true,
    out: text('out') ?? 'cluster',
    helm: text('helm'),
  };
}
