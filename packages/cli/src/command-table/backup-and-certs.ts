/** The rows of `quorumsign backup …` and `quorumsign certs …`. */

import { argument, list, optionalArgument, passphraseFile, required, restArguments, text } from './fields.js';
import { command, operation } from './row.js';

const OPENING = {
  file: argument('the backup, or - for standard input'),
  identity: text('file', 'private part of a backup key, as age-keygen writes it'),
  passphraseFile: passphraseFile('passphrase of the backup or its shares'),
};

export const BACKUP_ROWS = [
  command({ name: 'backup', about: "encrypted copies of the cosigners' key shares and settings", job: 'backups' }),
  operation({
    name: 'backup create',
    about: 'fetch a backup of each cosigner; in a home, write one. This is the default',
    isDefault: true,
    local: {
      out: text('dir', 'where it is written, or - for standard output; default backup.directory'),
      passphraseFile: passphraseFile('encrypts it, if keys.backup has no key'),
    },
    handler: async () => (await import('../commands/backup.js')).backupCreate,
    act: 'silent',
    where: 'own',
    looksAt: ['offline'],
  }),
  command({
    name: 'backup list',
    about: 'list the backups in a directory, and say whether each is whole',
    input: { dir: optionalArgument("default: the cluster's backups, or backup.directory of a home") },
    handler: async () => (await import('../commands/backup.js')).backupList,
    withFile: {
      about: 'list the backups beside this cluster.yaml',
      handler: async () => (await import('../commands/with-file/cluster.js')).backupsOfCluster,
    },
  }),
  command({
    name: 'backup verify',
    about: 'open a backup, and check every key share in it',
    input: OPENING,
    handler: async () => (await import('../commands/backup.js')).backupVerify,
  }),
  command({
    name: 'backup restore',
    about: 'make a home without a store from a backup, for a recovery',
    job: 'steps',
    input: { ...OPENING, newPassphraseFile: passphraseFile('with --identity: replaces a lost passphrase') },
    handler: async () => (await import('../commands/backup.js')).backupRestore,
    act: 'message',
  }),
] as const;

const DAYS = text('days', 'how long it is valid; default 730, at most 3650');

export const CERTS_ROWS = [
  command({ name: 'certs', about: 'certificates between cosigners, and for nodes that speak gRPC', job: 'backups' }),
  command({
    name: 'certs node-ca',
    about: 'make a CA for nodes that speak gRPC',
    input: {
      out: required('dir', 'where ca.pem and ca-key.pem are written'),
      name: text('name', 'goes into its subject; default "nodes"'),
      years: text('years', 'how long it is valid; default 10, at most 30'),
    },
    handler: async () => (await import('../commands/certs/issue.js')).certsNodeCa,
  }),
  command({
    name: 'certs issue',
    about: 'make a certificate and key for such a node, or for the cosigners that it dials',
    input: {
      for: text('side', 'signer: shown by cosigners; node: shown by a node'),
      ca: text('dir', 'directory of the CA, made with certs node-ca'),
      san: list('name', 'DNS:…, IP:…, URI:… or a bare host or address; for a signer all that nodes dial; repeatable'),
      out: text('dir', 'where NAME.pem and NAME-key.pem are written'),
      name: text('name', 'of the files (default signer or node), and the common name (default the first --san)'),
      days: DAYS,
    },
    handler: async () => (await import('../commands/certs/issue.js')).certsIssue,
  }),
  command({
    name: 'certs renew',
    about: 'renew the certificate that one cosigner shows the others',
    job: 'alone',
    input: {
      ca: text('dir', "directory of the cluster's CA; default the ca/ beside the home"),
      certificate: text('file', 'away from the home: the old cert.pem, whose cosigner is renewed'),
      out: text('dir', 'away from the home: where cert.pem and key.pem are written'),
      from: text('dir', 'put cert.pem and key.pem, renewed elsewhere, into the home'),
      days: DAYS,
    },
    handler: async () => (await import('../commands/certs/renew.js')).certsRenew,
    act: 'message',
    leftToApply: { first: 'Bring the CA back', flag: '--renew-certificates', unless: 'certificate' },
  }),
  operation({
    name: 'certs show',
    about: 'show what certificates and keys contain, and when they expire',
    local: {
      files: restArguments('PEM; default those in tls/ of the home'),
      passphraseFile: passphraseFile('passphrase of a key'),
    },
    handler: async () => (await import('../commands/certs/show.js')).certsShow,
    isForOnCall: true,
    where: 'each',
    onlyReads: true,
  }),
  command({
    name: 'certs check',
    about: 'check whether a gRPC node and one cosigner would accept each other',
    input: {
      file: optionalArgument('certificate of a node, with its intermediates'),
      listen: text('url', 'only this address of quorumsign.yaml; default every grpc:// one'),
      key: text('file', 'key of that certificate: does it fit'),
      passphraseFile: passphraseFile('passphrase of that key'),
      host: text('host', 'would a node that dials this host (without a port) accept our certificate'),
      rootCa: text('file', 'root-ca-file of that node; default clientCa'),
    },
    handler: async () => (await import('../commands/certs/check.js')).certsCheck,
  }),
] as const;
