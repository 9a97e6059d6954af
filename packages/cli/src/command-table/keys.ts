/** The rows of `quorumsign keys …`. */

import { argument, flag, list, passphraseFile, required, text } from './fields.js';
import { command, operation } from './row.js';

const CHAIN = required('id', 'the chain');
const NEW_CHAIN = required('id', 'chain to sign for');
/** For a key that is split on this machine. */
const SPLIT = {
  floor: text('height', 'sign nothing up to this height'),
  homeKey: list('name=key', 'from keys show --home-key; once for each cosigner'),
  passphraseFile: passphraseFile('one passphrase for all shares, in place of --home-key'),
  plaintextShares: flag('stores the shares in the clear'),
  helm: text('dir', 'writes Secrets for the Helm chart there, instead of homes'),
};

export const KEYS_ROWS = [
  command({ name: 'keys', about: "the validator's keys, and their shares", job: 'keys' }),
  command({
    name: 'keys init',
    about: "make the key that will encrypt a new cosigner's key shares",
    job: 'alone',
    input: {
      out: required('file', 'where to write it; give that file to --home-key'),
      passphraseFile: passphraseFile('encrypts the key'),
    },
    handler: async () => (await import('../commands/keys/home-key.js')).keysInit,
  }),
  operation({
    name: 'keys show',
    about: "show each chain's public key and address",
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
    isForOnCall: true,
    where: 'each',
    onlyReads: true,
  }),
  operation({
    name: 'keys pubkey',
    about: 'print the public key as gentx, create-validator and assign-consensus-key take it',
    input: {
      chainId: text('id', 'the chain, if the cluster signs for several'),
      next: flag('the next key of a rotation'),
    },
    handler: async () => (await import('../commands/keys/show.js')).keysPubkey,
    isForOnCall: true,
    where: 'one',
    onlyReads: true,
  }),
  command({
    name: 'keys node-id',
    about: "print a node's peer id, for noise://",
    input: { file: argument("the node's node_key.json") },
    handler: async () => (await import('../commands/keys/show.js')).keysNodeId,
  }),
  operation({
    name: 'keys refresh',
    about: "give all cosigners new shares of the same keys; in a cosigner's home, only propose that",
    handler: async () => (await import('../commands/members/change.js')).keysRefresh,
    where: 'own',
    risk: () => 'Every cosigner gets new key shares, and needs a new backup.',
    outdatesBackups: true,
  }),
  command({
    name: 'keys rotate-passphrase',
    about: "change the passphrase of one cosigner's key shares",
    job: 'alone',
    input: {
      passphraseFile: passphraseFile('the old passphrase'),
      newPassphraseFile: passphraseFile('the new passphrase'),
      identity: text('file', 'private key of a backup key, if the old passphrase is lost'),
    },
    handler: async () => (await import('../commands/keys/home-key.js')).keysRotatePassphrase,
    leftToApply: { first: 'For a stolen one, use cluster replace-secrets. For a lost one, bring its backup key' },
    act: 'message',
  }),
  command({
    name: 'keys import',
    about: 'make a Horcrux shard the key share of one cosigner',
    job: 'alone',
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
    act: 'message',
  }),
  command({
    name: 'keys export',
    about: 'stop signing a chain, and write its whole key for another signer',
    input: {
      to: required('signer', 'the other signer', ['cometbft', 'horcrux', 'tmkms']),
      out: required('dir', 'where the files are written'),
      chainId: text(
        'id',
        'the chain that leaves. In a home, all chains leave, and this picks one id of a key that has several',
      ),
      passphraseFile: passphraseFile('passphrase of the shares'),
      shards: text('n', 'for Horcrux: its cosigners; default 3'),
      threshold: text('t', 'for Horcrux: its threshold; default the smallest majority'),
      dryRun: flag('only check that it would work. The cluster signs on'),
    },
    handler: async () => (await import('../commands/keys/export.js')).keysExport,
    act: 'wakes',
    withFile: {
      about: 'pause one chain of this cluster.yaml, and write its key on this computer',
      handler: async () => (await import('../commands/with-file/keys-export.js')).exportFromCluster,
    },
  }),
  operation({
    name: 'keys add-seed',
    about: 'store the sealed seed of a key, so that keys export can give its key file back',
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
    about: 'have the cosigners make a new key together, for a chain with key: generate',
    job: 'alone',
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
    about: 'split existing keys, to add their chains to a cluster',
    job: 'alone',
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
    act: 'message',
    leftToApply: { first: 'Add the chain to the file, with keyFile' },
  }),
  operation({
    name: 'keys next',
    about: "make a chain's next consensus key, or split one from a file",
    input: { chainId: CHAIN },
    local: {
      key: text('file', 'split this key file instead'),
      neverSigned: flag('for --key: that key has never signed on this chain'),
      out: text('dir', 'for --key: where the shares are written; default shares'),
      homeKey: list('name=key', 'for --key: as for keys split'),
      passphraseFile: SPLIT.passphraseFile,
      plaintextShares: flag('for --key: stores the shares in the clear'),
      helm: text('dir', 'for --key: writes Secrets for the Helm chart there'),
      whileHeld: flag('for --key beside cluster.yaml: another signer has used that key, and the cluster is paused'),
    },
    handler: async () => (await import('../commands/keys/next.js')).keysNext,
    usedWithFile: ['key', 'neverSigned', 'whileHeld'],
    prepare: async () => (await import('../commands/with-file/prepare.js')).checkNextKey,
    where: 'own',
    outdatesBackups: true,
  }),
  operation({
    name: 'keys switch',
    about: 'set the height from which the next key signs',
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
    about: 'destroy the shares of the old key after a switch, or of an unused next key',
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
    about: 'use a key again that a refresh or a change of the members has left behind',
    job: 'alone',
    input: {
      chainId: NEW_CHAIN,
      ...SPLIT,
      from: list('dir', 'a copy of shares/ of a cosigner that had the key, if the members have changed; repeatable'),
      fromPassphraseFile: list('file', 'opens those shares; once, or once for each --from'),
      out: text('dir', 'for --from: where the new shares are written; default shares'),
      neverSigned: flag('for --from: the key has never signed anything'),
    },
    handler: async () => (await import('../commands/keys/rescue.js')).keysRescue,
    act: ({ from }) => (from === undefined ? 'message' : 'wakes'),
  }),
] as const;
