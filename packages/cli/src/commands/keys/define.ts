/** The flags of `quorumsign keys …`. */

import { usageError } from '@quorumsign/base';
import { type Command, Option } from 'commander';
import type { CommandContext } from '../../context.js';
import { onDemand } from '../../on-demand.js';
import { type CommandMaker, listOption } from '../command-maker.js';
import { withVariable } from '../variables.js';
import type { AddSeedFlags } from './add-seed.js';
import type { ExportFlags } from './export.js';
import type { InitFlags } from './home-key.js';
import type { RescueFlags } from './rescue.js';
import type { RotateFlags } from './rotate-passphrase.js';
import type { RemoveFlags } from './rotation.js';
import type { SplitFlags } from './split.js';

const { planRpc } = onDemand(() => import('../../create/plan-rpc.js'));
const { keysRefresh } = onDemand(() => import('../members/ask.js'));
const { keysAddSeed } = onDemand(() => import('./add-seed.js'));
const { keysExport } = onDemand(() => import('./export.js'));
const { isMadeTogether, keysGenerate } = onDemand(() => import('./generate.js'));
const { keysInit, showHomeKey } = onDemand(() => import('./home-key.js'));
const { importPublic } = onDemand(() => import('./import-public.js'));
const { importShare } = onDemand(() => import('./import-share.js'));
const { keysNextFromFile } = onDemand(() => import('./next-from-file.js'));
const { keysNodeId } = onDemand(() => import('./node-id.js'));
const { keysRescue } = onDemand(() => import('./rescue.js'));
const { keysRotatePassphrase } = onDemand(() => import('./rotate-passphrase.js'));
const { keysNext, keysRemove, keysSwitch } = onDemand(() => import('./rotation.js'));
const { keysPubkey, keysShow } = onDemand(() => import('./show.js'));
const { keysSplit } = onDemand(() => import('./split.js'));

export function addKeys(keys: Command, { verb, globals }: CommandMaker, context: CommandContext): void {
  verb(keys, 'init', "the key of a future home, under this machine's own passphrase")
    .requiredOption('--out <file>', 'for --home-key')
    .addOption(withVariable('--passphrase-file <file>', 'encrypts the key'))
    .action(async (flags: InitFlags, command: Command) => keysInit(flags, globals(command), context));
  verb(keys, 'show', 'public key, address, share fingerprint')
    .option('--prefix <prefix>', 'also the address and key in bech32, such as cosmosvalcons')
    .option('--chain-id <id>', 'only this chain')
    .option('--node-identity', "print this cosigner's peer id (for noise://) and its id over tcp instead")
    .addOption(new Option('--home-key', "print this home's public key instead").conflicts('nodeIdentity'))
    .addOption(withVariable('--passphrase-file <file>', 'for --home-key, if the cosigner is stopped'))
    .action(async (flags: GivenShowFlags, command: Command) => {
      const { prefix, chainId, nodeIdentity = false } = flags;
      if (flags.homeKey === true) await showHomeKey(flags.passphraseFile, globals(command), context);
      else await keysShow({ prefix, chainId, nodeIdentity }, globals(command), context);
    });
  verb(keys, 'pubkey', 'the key as gentx, create-validator and assign-consensus-key take it')
    .option('--chain-id <id>', 'needed if this cosigner signs for several chains')
    .option('--next', 'the next key of a rotation')
    .action(async (flags: { chainId?: string; next?: boolean }, command: Command) =>
      keysPubkey(flags, globals(command), context),
    );
  verb(keys, 'node-id', "a node's peer id, for noise://")
    .argument('<file>', "the node's node_key.json")
    .action(async (file: string, _flags: object, command: Command) => keysNodeId(file, globals(command), context));
  verb(keys, 'refresh', 'propose new shares for the same cosigners').action(async (_flags: object, command: Command) =>
    keysRefresh(globals(command), context),
  );
  verb(keys, 'rotate-passphrase', 'another passphrase for the shares of this home')
    .addOption(withVariable('--passphrase-file <file>', 'the old passphrase'))
    .addOption(withVariable('--new-passphrase-file <file>', 'the new passphrase'))
    .option('--identity <file>', 'private key of a backup key, if the old passphrase is lost')
    .action(async (flags: Partial<RotateFlags>, command: Command) => {
      const { passphraseFile, newPassphraseFile, identity } = flags;
      await keysRotatePassphrase({ passphraseFile, newPassphraseFile, identity }, globals(command), context);
    });
  addImport(verb(keys, 'import', 'the shard of another threshold signer becomes the share of this home')).action(
    async (folder: string, flags: GivenImportFlags, command: Command) => {
      const { keyDir, chainId, out, floor, neverSigned = false, passphraseFile, plaintextShares = false } = flags;
      const source = { folder, keyDir, chainId };
      if (flags.public === true) await importPublic({ ...source, out }, globals(command), context);
      else
        await importShare(
          { ...source, floor, neverSigned, passphraseFile, plaintextShares },
          globals(command),
          context,
        );
    },
  );
  addLeaving(keys, { verb, globals }, context);
  addSplit(
    verb(
      keys,
      'generate',
      'a new key for a chain; all running cosigners make it together if the chain has key: generate',
    ),
  )
    .option('--out <dir>', 'where the shares of a key that is made here are written', 'shares')
    .action(async (flags: GivenSplitFlags, command: Command) => {
      const { chainId, helm, floor, plaintextShares } = flags;
      const isHere = command.getOptionValueSource('out') !== 'default' || helm !== undefined;
      if (isHere || !(await isMadeTogether(chainId, globals(command), context))) {
        await keysSplit(await splitFlags(flags), globals(command), context);
        return;
      }
      if (flags.homeKey?.length)
        throw usageError(`The cosigners make the key of ${chainId} together, so leave out --home-key.`);
      if (floor !== undefined || plaintextShares === true)
        throw usageError(
          `The cosigners make the key of ${chainId} together, so leave out --floor and --plaintext-shares.`,
        );
      await keysGenerate(chainId, globals(command), context);
    });
  addSplit(verb(keys, 'split', 'shares of existing keys, for more chains of this cluster'), false)
    .addOption(listOption('--chains <file>', 'many chains, as a list in YAML, a tmkms.toml or a kms.yaml; repeatable'))
    .option('--tmkms-dir <dir>', 'the working directory of tmkms, where relative paths in a tmkms.toml start')
    .option('--out <dir>', 'where the shares are written', 'shares')
    .option('--key <file>', 'priv_validator_key.json, or a softsign key of tmkms')
    .option('--state <file>', 'priv_validator_state.json of that key')
    .option('--never-signed', 'the key has never signed anything')
    .addOption(listOption('--rpc <url>', 'RPC endpoint; without a state or floor the chain stands by; repeatable'))
    .action(async (flags: Partial<SplitFlags>, command: Command) => {
      if (!flags.chains?.length && (flags.chainId === undefined || flags.key === undefined))
        throw usageError('Give --chain-id ID and --key FILE, or --chains FILE');
      await keysSplit(await splitFlags(flags), globals(command), context);
    });
  addRotation(keys, { verb, globals }, context);
  addSplit(verb(keys, 'rescue', 'use a key again that a refresh or a change of the members left behind'))
    .addOption(
      listOption(
        '--from <dir>',
        'a copy of shares/ of a cosigner that had the key, if the members have changed; repeatable',
      ),
    )
    .addOption(listOption('--from-passphrase-file <file>', 'opens those shares; once, or once for each --from'))
    .option('--out <dir>', 'for --from: where the new shares are written; default shares')
    .option('--never-signed', 'for --from: the key has never signed anything')
    .action(async (flags: GivenSplitFlags & Pick<RescueFlags, 'from' | 'fromPassphraseFile'>, command: Command) => {
      const { chainId, from, fromPassphraseFile, out } = flags;
      await keysRescue(
        { ...(await splitFlags(flags)), chainId, from, fromPassphraseFile, out },
        globals(command),
        context,
      );
    });
}

function addLeaving(keys: Command, { verb, globals }: CommandMaker, context: CommandContext): void {
  verb(
    keys,
    'export',
    'the whole key for another signer. Without --file: on the last cosigner, stopped, which never signs again',
  )
    .addOption(
      new Option('--to <signer>', 'the other signer').choices(['cometbft', 'horcrux', 'tmkms']).makeOptionMandatory(),
    )
    .requiredOption('--out <dir>', 'where the files are written')
    .option(
      '--chain-id <id>',
      'the chain that leaves; without --file: only this id of a key, if its other ids are over',
    )
    .addOption(withVariable('--passphrase-file <file>', 'passphrase of the shares'))
    .option('--shards <n>', 'for Horcrux: its cosigners; default 3')
    .option('--threshold <t>', 'for Horcrux: its threshold; default the smallest majority')
    .option('--dry-run', 'only check; on any cosigner, while it signs')
    .action(async (flags: ExportFlags, command: Command) => keysExport(flags, globals(command), context));
  verb(keys, 'add-seed', 'keep the sealed seed of a key, so that keys export can give its key file back')
    .option('--key <file>', 'the key file that was split')
    .option('--out <file>', 'write the sealed seed there, and change no home')
    .option('--sealed <file>', 'instead of --key: what --out has written, or the file in shares/ of another home')
    .action(async (flags: AddSeedFlags, command: Command) => keysAddSeed(flags, globals(command), context));
}

function addRotation(keys: Command, { verb, globals }: CommandMaker, context: CommandContext): void {
  const chain = () => new Option('--chain-id <id>', 'the chain').makeOptionMandatory();
  verb(keys, 'next', "a chain's next consensus key; all running cosigners make it together, unless you give --key")
    .addOption(chain())
    .option('--key <file>', 'split this key file instead')
    .option('--never-signed', 'with --key, this or --while-held: it has never signed on this chain')
    .option('--out <dir>', 'for --key: where the shares are written; default shares')
    .addOption(listOption('--home-key <name=key>', 'for --key: as for keys split'))
    .addOption(withVariable('--passphrase-file <file>', 'instead: one passphrase for all'))
    .option('--plaintext-shares', 'for --key: stores the shares in the clear')
    .option('--helm <dir>', 'for --key: writes Secrets for the Helm chart there')
    .action(async (flags: GivenSplitFlags, command: Command) => {
      if (flags.key !== undefined)
        await keysNextFromFile({ ...(await splitFlags(flags)), chainId: flags.chainId }, globals(command), context);
      else if ((flags.out ?? flags.helm ?? flags.homeKey?.[0] ?? flags.plaintextShares) === undefined)
        await keysNext(flags.chainId, globals(command), context);
      else
        throw usageError(
          '--home-key, --out, --helm and --plaintext-shares need --key. Without it, the cosigners make the key together.',
        );
    });
  verb(keys, 'switch', 'tell all cosigners from which height the next key signs')
    .addOption(chain())
    .requiredOption('--height <height>', 'first height of the next key; now; or auto, which leaves it to rpc')
    .action(async (flags: { chainId: string; height: string }, command: Command) =>
      keysSwitch(flags, globals(command), context),
    );
  verb(keys, 'remove', "destroy this cosigner's share of the old key after a switch, or of an unused next key")
    .addOption(chain())
    .requiredOption('--address <hex>', 'address of the key that goes')
    .option('--without-votes', 'remove the old key although the next one has signed nothing')
    .option('--even-if-active <address>', 'remove this key although the validator set has it, or cannot be read')
    .option('--stopped', 'remove the old key from a home whose cosigner cannot run, as recover advises')
    .action(async (flags: RemoveFlags, command: Command) => keysRemove(flags, globals(command), context));
}

interface GivenShowFlags {
  readonly prefix?: string;
  readonly chainId?: string;
  readonly nodeIdentity?: boolean;
  readonly homeKey?: boolean;
  readonly passphraseFile?: string;
}

/** What the flags of `keys import` can be. Those that were not given are missing. */
interface GivenImportFlags {
  readonly keyDir?: string;
  readonly chainId?: string;
  readonly public?: boolean;
  readonly out?: string;
  readonly floor?: string;
  readonly neverSigned?: boolean;
  readonly passphraseFile?: string;
  readonly plaintextShares?: boolean;
}

function addImport(command: Command): Command {
  return command
    .argument('<dir>', 'the home of Horcrux')
    .addOption(new Option('--from <signer>', 'the old signer').choices(['horcrux']).makeOptionMandatory())
    .option('--chain-id <id>', 'only this chain')
    .option('--key-dir <dir>', 'where the shards are, if not where config.yaml says')
    .option('--public', 'only write what others may know of the shard; Horcrux may go on')
    .option('--out <file>', 'for --public; default shardN.json, or a directory for all chains')
    .option(
      '--floor <height>',
      'nothing at or below is ever signed; one above the state of Horcrux counts if that is higher',
    )
    .option('--never-signed', 'needed without --floor if Horcrux has no state, or one of height 0')
    .addOption(withVariable('--passphrase-file <file>', 'encrypts the share'))
    .option('--plaintext-shares', 'stores the share in the clear');
}

/** Flags that were not given are missing. */
type GivenSplitFlags = Partial<SplitFlags> & { readonly chainId: string };

function addSplit(command: Command, needsId = true): Command {
  return command
    .addOption(new Option('--chain-id <id>', 'chain to sign for').makeOptionMandatory(needsId))
    .option('--floor <height>', 'nothing at or below is ever signed')
    .addOption(listOption('--home-key <name=key>', 'from keys show --home-key; once for each cosigner'))
    .addOption(withVariable('--passphrase-file <file>', 'instead: one passphrase for all'))
    .option('--plaintext-shares', 'stores the shares in the clear')
    .option('--helm <dir>', 'writes Secrets for the Helm chart there, instead of homes');
}

async function splitFlags(flags: Partial<SplitFlags>): Promise<SplitFlags> {
  const { chainId, key, state, floor, neverSigned = false, passphraseFile, plaintextShares = false, helm } = flags;
  const { out = 'shares', rpc = [], homeKey = [], tmkmsDir } = flags;
  const chains = flags.chains?.length ? flags.chains : undefined;
  return {
    chainId,
    chains,
    tmkmsDir,
    key,
    state,
    floor,
    neverSigned,
    homeKey,
    passphraseFile,
    plaintextShares,
    out,
    helm,
    rpc: chains === undefined ? await planRpc(rpc) : rpc,
  };
}
