/** The rows of `quorumsign keys …`. */

import { argument, flag, list, passphraseFile, required, text } from './fields.js';
import { command, operation } from './row.js';

const CHAIN = required('id', 'the chain');
const NEW_CHAIN = required('id', 'chain to sign for');
/** For a key that is split on this machine. */
const SPLIT = {
  floor: text('height', 'nothing at or below is ever signed'),
  homeKey: list('name=key', 'from keys show --home-key; once for each cosigner'),
  passphraseFile: passphraseFile('instead: one passphrase for all'),
  plaintextShares: flag('stores the shares in the clear'),
  helm: text('dir', 'writes Secrets for the Helm chart there, instead of homes'),
};

export const KEYS_ROWS = [
  command({ name: 'keys', about: 'key shares' }),
  command({
    name: 'keys init',
    about: "the key of a future home, under this machine's own passphrase",
    input: { out: required('file', 'for --home-key'), passphraseFile: passphraseFile('encrypts the key') },
    handler: async () => (await import('../commands/keys/home-key.js')).keysInit,
  }),
  operation({
    name: 'keys show',
    about: 'public key, address, share fingerprint',
    input: {
      prefix: text('prefix', 'also the address and key in bech32, such as cosmosvalcons'),
      chainId: text('id', 'only this chain'),
      nodeIdentity: flag("print this cosigner's peer id (for noise://) and its id over tcp instead"),
    },
    local: {
      homeKey: flag("print this home's public key instead", { conflicts: 'nodeIdentity' }),
      passphraseFile: passphraseFile('for --home-key, if the cosigner is stopped'),
    },
    handler: async () => (await import('../commands/keys/show.js')).keysShow,
    where: 'each',
    onlyReads: true,
  }),
  operation({
    name: 'keys pubkey',
    about: 'the key as gentx, create-validator and assign-consensus-key take it',
    input: {
      chainId: text('id', 'needed if this cosigner signs for several chains'),
      next: flag('the next key of a rotation'),
    },
    handler: async () => (await import('../commands/keys/show.js')).keysPubkey,
    where: 'one',
    onlyReads: true,
  }),
  command({
    name: 'keys node-id',
    about: "a node's peer id, for noise://",
    input: { file: argument("the node's node_key.json") },
    handler: async () => (await import('../commands/keys/show.js')).keysNodeId,
  }),
  operation({
    name: 'keys refresh',
    about: 'propose new shares for the same cosigners',
    handler: async () => (await import('../commands/members/change.js')).keysRefresh,
    where: 'own',
    risk: () => 'Every cosigner gets new key shares, and needs a new backup.',
    outdatesBackups: true,
  }),
  command({
    name: 'keys rotate-passphrase',
    about: 'another passphrase for the shares of this home',
    input: {
      passphraseFile: passphraseFile('the old passphrase'),
      newPassphraseFile: passphraseFile('the new passphrase'),
      identity: text('file', 'private key of a backup key, if the old passphrase is lost'),
    },
    handler: async () => (await import('../commands/keys/home-key.js')).keysRotatePassphrase,
  }),
  command({
    name: 'keys import',
    about: 'the shard of another threshold signer becomes the share of this home',
    input: {
      dir: argument('the home of Horcrux'),
      from: required('signer', 'the old signer', ['horcrux']),
      chainId: text('id', 'only this chain'),
      keyDir: text('dir', 'where the shards are, if not where config.yaml says'),
      public: flag('only write what others may know of the shard; Horcrux may go on'),
      out: text('file', 'for --public; default shardN.json, or a directory for all chains'),
      floor: text(
        'height',
        'nothing at or below is ever signed; one above the state of Horcrux counts if that is higher',
      ),
      neverSigned: flag('needed without --floor if Horcrux has no state, or one of height 0'),
      passphraseFile: passphraseFile('encrypts the share'),
      plaintextShares: flag('stores the share in the clear'),
    },
    handler: async () => (await import('../commands/keys/import.js')).keysImport,
  }),
  command({
    name: 'keys export',
    about: 'the whole key for another signer. Without --file: on the last cosigner, stopped, which never signs again',
    input: {
      to: required('signer', 'the other signer', ['cometbft', 'horcrux', 'tmkms']),
      out: required('dir', 'where the files are written'),
      chainId: text('id', 'the chain that leaves; without --file: only this id of a key, if its other ids are over'),
      passphraseFile: passphraseFile('passphrase of the shares'),
      shards: text('n', 'for Horcrux: its cosigners; default 3'),
      threshold: text('t', 'for Horcrux: its threshold; default the smallest majority'),
      dryRun: flag('only check; on any cosigner, while it signs'),
    },
    handler: async () => (await import('../commands/keys/export.js')).keysExport,
    withFile: {
      about: 'pause one chain of this cluster.yaml, and write its key on this computer',
      handler: async () => (await import('../commands/with-file/keys-export.js')).exportFromCluster,
    },
  }),
  operation({
    name: 'keys add-seed',
    about: 'keep the sealed seed of a key, so that keys export can give its key file back',
    input: {
      sealed: text('file', 'instead of --key: what --out has written, or the file in shares/ of another home', {
        isSentAsText: true,
      }),
    },
    local: {
      key: text('file', 'the key file that was split'),
      out: text('file', 'write the sealed seed there, and change no home'),
    },
    handler: async () => (await import('../commands/keys/export.js')).keysAddSeed,
    usedWithFile: ['key'],
    prepare: async () => (await import('../commands/with-file/prepare.js')).sealSeed,
    where: 'each',
    outdatesBackups: true,
  }),
  operation({
    name: 'keys generate',
    about: 'a new key for a chain; all running cosigners make it together if the chain has key: generate',
    input: { chainId: NEW_CHAIN },
    local: {
      ...SPLIT,
      out: text('dir', 'where the shares of a key that is made here are written', { shownDefault: 'shares' }),
    },
    handler: async () => (await import('../commands/keys/generate.js')).keysGenerate,
    where: 'own',
    outdatesBackups: true,
  }),
  command({
    name: 'keys split',
    about: 'shares of existing keys, for more chains of this cluster',
    input: {
      chainId: text('id', 'chain to sign for'),
      ...SPLIT,
      chains: list('file', 'many chains, as a list in YAML, a tmkms.toml or a kms.yaml; repeatable'),
      tmkmsDir: text('dir', 'the working directory of tmkms, where relative paths in a tmkms.toml start'),
      out: text('dir', 'where the shares are written', { default: 'shares' }),
      key: text('file', 'priv_validator_key.json, or a softsign key of tmkms'),
      state: text('file', 'priv_validator_state.json of that key'),
      neverSigned: flag('the key has never signed anything'),
      rpc: list('url', 'RPC endpoint; without a state or floor the chain stands by; repeatable'),
    },
    handler: async () => (await import('../commands/keys/split.js')).keysSplit,
    leftToApply: { first: 'Add the chain to the file, with keyFile' },
  }),
  operation({
    name: 'keys next',
    about: "a chain's next consensus key; all running cosigners make it together, unless you give --key",
    input: { chainId: CHAIN },
    local: {
      key: text('file', 'split this key file instead'),
      neverSigned: flag('with --key, this or --while-held: it has never signed on this chain'),
      out: text('dir', 'for --key: where the shares are written; default shares'),
      homeKey: list('name=key', 'for --key: as for keys split'),
      passphraseFile: SPLIT.passphraseFile,
      plaintextShares: flag('for --key: stores the shares in the clear'),
      helm: text('dir', 'for --key: writes Secrets for the Helm chart there'),
      whileHeld: flag('with --key and --file: the key has signed elsewhere, and the cluster holds the chain'),
    },
    handler: async () => (await import('../commands/keys/next.js')).keysNext,
    usedWithFile: ['key', 'neverSigned', 'whileHeld'],
    prepare: async () => (await import('../commands/with-file/prepare.js')).checkNextKey,
    where: 'own',
    outdatesBackups: true,
  }),
  operation({
    name: 'keys switch',
    about: 'tell all cosigners from which height the next key signs',
    input: {
      chainId: CHAIN,
      height: required('height', 'first height of the next key; now; or auto, which leaves it to rpc'),
    },
    handler: async () => (await import('../commands/keys/switch.js')).keysSwitch,
    where: 'one',
    outdatesBackups: true,
    isUrgent: true,
  }),
  operation({
    name: 'keys remove',
    about: "destroy this cosigner's share of the old key after a switch, or of an unused next key",
    input: {
      chainId: CHAIN,
      address: required('hex', 'address of the key that goes'),
      withoutVotes: flag('remove the old key although the next one has signed nothing'),
      evenIfActive: text('address', 'remove this key although the validator set has it, or cannot be read'),
      stopped: flag('remove the old key from a home whose cosigner cannot run, as recover advises'),
    },
    handler: async () => (await import('../commands/keys/remove.js')).keysRemove,
    where: 'own',
    risk: () =>
      "Every cosigner's share of this key is destroyed. Check first that the chain has your votes with the other key, and that no transaction waits.",
    outdatesBackups: true,
  }),
  command({
    name: 'keys rescue',
    about: 'use a key again that a refresh or a change of the members left behind',
    input: {
      chainId: NEW_CHAIN,
      ...SPLIT,
      from: list('dir', 'a copy of shares/ of a cosigner that had the key, if the members have changed; repeatable'),
      fromPassphraseFile: list('file', 'opens those shares; once, or once for each --from'),
      out: text('dir', 'for --from: where the new shares are written; default shares'),
      neverSigned: flag('for --from: the key has never signed anything'),
    },
    handler: async () => (await import('../commands/keys/rescue.js')).keysRescue,
  }),
] as const;
