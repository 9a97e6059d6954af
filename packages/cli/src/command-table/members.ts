/** The rows of `quorumsign members …`. */

import { argument, flag, list, required, text } from './fields.js';
import { command, operation } from './row.js';

export const MEMBERS_ROWS = [
  command({ name: 'members', about: 'the cosigners of the cluster', job: 'alone' }),
  operation({
    name: 'members show',
    about: 'show the members, and how far a change of them has come',
    job: 'keys',
    handler: async () => (await import('../commands/members/change.js')).membersShow,
    isForOnCall: true,
    where: 'one',
    onlyReads: true,
  }),
  operation({
    name: 'members change',
    about: 'propose other members or another threshold',
    input: {
      remove: list('name', 'this cosigner leaves for good; repeatable'),
      add: list(
        'name=host:port',
        'a new cosigner, and where the others dial it; not the name of a former member; repeatable',
      ),
      renew: list('name', 'this cosigner has lost its disk, and gets a new home; repeatable'),
      threshold: text('t', 'cosigners needed for a signature; default as it is'),
      out: text('file', 'for quorumsign members admit; needed with --add and --renew; - prints it', { sentAs: '-' }),
    },
    handler: async () => (await import('../commands/members/change.js')).membersChange,
    leftToApply: { first: 'Edit the cosigners in the file, or for a lost disk add --renew NAME to the next command' },
  }),
  command({
    name: 'members admit',
    about: "make the homes of new cosigners, on the computer with the cluster's CA",
    input: {
      file: argument('written by quorumsign members change --out'),
      sha256: required('hex', 'the checksum that members change has printed'),
      ca: text('dir', "directory of the cluster's CA", { default: 'ca' }),
      out: text('dir', 'where the homes are written', { default: 'new' }),
      helm: text('dir', 'writes values and Secrets for the Helm chart there, instead of homes'),
      http: list('host:port', 'health, metrics, status; or NAME=HOST:PORT; default as where the change was proposed'),
      homeKey: list('name=file', 'from keys init; once for each new cosigner'),
      passphraseFile: text('file', 'one passphrase for all new homes, in place of --home-key'),
      plaintextShares: flag('stores their shares in the clear'),
    },
    handler: async () => (await import('../commands/members/admit.js')).membersAdmit,
  }),
  operation({
    name: 'members apply',
    about: 'approve a proposed change on one cosigner, and wait for its end',
    input: {
      change: argument('beginning of its id, or its file', { isSentAsText: true }),
      detach: flag('do not wait until it is over', { sentAs: true }),
    },
    handler: async () => (await import('../commands/members/change.js')).membersApply,
    leftToApply: { first: 'Get the file with the new members' },
  }),
  operation({
    name: 'members withdraw',
    about: 'give up a change of the members that has not finished',
    job: 'keys',
    handler: async () => (await import('../commands/members/change.js')).membersWithdraw,
    where: 'each',
  }),
] as const;
