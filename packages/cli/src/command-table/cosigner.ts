/** The rows of the commands that run a cosigner and look after it, and of those that need no cosigner. */

import { argument, flag, optionalArgument, passphraseFile, required, text } from './fields.js';
import { command, operation } from './row.js';

export const COSIGNER_ROWS = [
  command({
    name: 'start',
    about: 'run a cosigner in the foreground',
    job: 'run',
    input: {
      passphraseFile: passphraseFile('passphrase of the shares'),
      from: text('dir', 'files of the home that are mounted here, as Kubernetes does with secrets', {
        hasVariable: true,
      }),
      paused: flag('run no cosigner, only wait: for commands in a container that need it stopped'),
      raftTrace: text('file', 'append what Raft does, without what is signed: for a bug report', { hasVariable: true }),
    },
    handler: async () => (await import('../commands/start.js')).start,
  }),
  operation({
    name: 'status',
    about: 'show whether the cluster signs, and what to do if not',
    job: 'daily',
    example: 'status --watch',
    input: { chain: text('id', 'show only this chain, in full') },
    local: { watch: flag('redraw every second') },
    usedWithFile: ['watch'],
    handler: async () => (await import('../commands/status.js')).status,
    isForOnCall: true,
    where: 'one',
    onlyReads: true,
    isUrgent: true,
  }),
  command({
    name: 'may-stop',
    about: 'ask whether the others can sign without a cosigner; exit 0 means yes',
    job: 'look',
    input: {
      name: optionalArgument('the cosigner; in a home, the default is its own'),
      json: flag('the same as -o json'),
    },
    handler: async () => (await import('../commands/may-stop.js')).mayStopHere,
    withFile: {
      about: 'ask the machines of this cluster.yaml',
      handler: async () => (await import('../commands/with-file/cluster.js')).mayStopInCluster,
    },
  }),
  command({ name: 'leader', about: 'the cosigner that coordinates the votes', job: 'look' }),
  operation({
    name: 'leader show',
    about: 'show which cosigner leads',
    handler: async () => (await import('../commands/running.js')).leaderShow,
    isForOnCall: true,
    where: 'one',
    onlyReads: true,
    isUrgent: true,
  }),
  operation({
    name: 'leader transfer',
    about: 'hand the leadership to another cosigner',
    input: { name: optionalArgument("the new leader; default: the leader's choice") },
    handler: async () => (await import('../commands/running.js')).leaderTransfer,
    where: 'leader',
  }),
  operation({
    name: 'explain',
    about: 'say why the vote at a height was missed',
    job: 'daily',
    example: 'explain 1204',
    input: {
      height: argument('height of the chain'),
      chain: text('id', 'the chain, if the cluster signs for several'),
    },
    handler: async () => (await import('../commands/history.js')).explain,
    isForOnCall: true,
    where: 'one',
    onlyReads: true,
    isUrgent: true,
  }),
  operation({
    name: 'history',
    about: 'list the requests, events and commands that each cosigner has recorded',
    job: 'look',
    input: {
      since: text('duration', 'how far back; with --acts, by default all', { shownDefault: '1h' }),
      acts: flag('only who has given which command'),
    },
    local: { follow: flag('show new events too') },
    handler: async () => (await import('../commands/history.js')).history,
    isForOnCall: true,
    where: 'own',
    onlyReads: true,
  }),
  command({ name: 'audit', about: 'the history that each cosigner records', job: 'look' }),
  operation({
    name: 'audit verify',
    about: 'find entries of the history that were changed or removed',
    handler: async () => (await import('../commands/history.js')).auditVerify,
    isForOnCall: true,
    where: 'each',
    onlyReads: true,
  }),
  operation({
    name: 'doctor',
    about: 'find problems, and say how to fix them',
    job: 'daily',
    handler: async () => (await import('../commands/doctor.js')).doctor,
    isForOnCall: true,
    where: 'own',
    onlyReads: true,
    looksAt: ['fitness', 'offline'],
  }),
  command({ name: 'notify', about: 'alerts to your phone or chat', job: 'look' }),
  operation({
    name: 'notify test',
    about: 'send a test alert to each receiver',
    handler: async () => (await import('../commands/running.js')).notifyTest,
    act: 'silent',
    where: 'each',
  }),
  command({ name: 'config', about: 'the settings of a cosigner, in quorumsign.yaml', job: 'steps' }),
  operation({
    name: 'config check',
    about: 'check that a cosigner could start, without starting it',
    handler: async () => (await import('../commands/config-check.js')).configCheck,
    where: 'each',
    onlyReads: true,
  }),
  operation({
    name: 'config reload',
    about: 'make a running cosigner read its settings and certificates again',
    handler: async () => (await import('../commands/running.js')).configReload,
    where: 'each',
  }),
] as const;

const RELAY_FILES = {
  config: text('file', 'in place of relay.yaml in the home'),
  identity: text('file', 'in place of identity in the home'),
};

export const OTHER_ROWS = [
  command({
    name: 'rollout',
    about: 'replace the outdated pods of a Helm release, one at a time',
    job: 'steps',
    input: {
      selector: required('labels', 'labels of the stateful sets and pods'),
      wait: text('duration', 'longest wait for each cosigner', { default: '5m' }),
    },
    handler: async () => (await import('../commands/rollout.js')).rollout,
  }),
  command({
    name: 'relay',
    about: "run a relay beside a node, which passes the node's requests to all cosigners",
    job: 'run',
    input: RELAY_FILES,
    handler: async () => (await import('../commands/relay.js')).relay,
  }),
  command({
    name: 'relay id',
    about: "print the relay's id, and make its identity if there is none",
    job: 'steps',
    input: RELAY_FILES,
    handler: async () => (await import('../commands/relay.js')).relayId,
  }),
  command({
    name: 'relay check',
    about: "check the relay's files, without starting it",
    job: 'steps',
    input: RELAY_FILES,
    handler: async () => (await import('../commands/relay.js')).relayCheck,
  }),
  command({
    name: 'demo',
    about: 'run a cluster and a validator on this machine, and kill the leader',
    job: 'run',
    input: {
      plain: flag('print lines instead of a live view'),
      blockTime: text('duration', 'time from one height to the next', { default: '1s' }),
    },
    handler: async () => (await import('../commands/demo.js')).demo,
  }),
  command({
    name: 'version',
    about: 'print the version of this program',
    job: 'run',
    input: { long: flag('platform and dependencies too') },
    handler: async () => (await import('../commands/version.js')).version,
  }),
  command({
    name: 'completion',
    about: 'print a script that completes commands: source <(quorumsign completion bash)',
    job: 'run',
    input: { shell: argument('your shell', { choices: ['bash', 'zsh'] }) },
    handler: async () => (await import('../commands/completion.js')).completion,
  }),
] as const;
