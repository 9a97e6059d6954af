/** The rows of the commands that run a cosigner and look after it, and of those that need no cosigner. */

import { argument, flag, optionalArgument, passphraseFile, required, text } from './fields.js';
import { command, operation } from './row.js';

export const COSIGNER_ROWS = [
  command({
    name: 'start',
    about: 'run this cosigner in the foreground',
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
    about: 'this cosigner and what it sees of the cluster',
    input: { chain: text('id', 'only this chain, in full') },
    local: { watch: flag('redraw every second') },
    usedWithFile: ['watch'],
    handler: async () => (await import('../commands/status.js')).status,
    where: 'one',
    onlyReads: true,
    isUrgent: true,
  }),
  command({
    name: 'may-stop',
    about: 'whether the others sign on without a cosigner; exit 0 only for yes',
    input: { name: optionalArgument('the cosigner; default: this one'), json: flag('the same as -o json') },
    handler: async () => (await import('../commands/may-stop.js')).mayStopHere,
    withFile: {
      about: 'ask the machines of this cluster.yaml',
      handler: async () => (await import('../commands/with-file/cluster.js')).mayStopInCluster,
    },
  }),
  command({ name: 'leader', about: 'who leads' }),
  operation({
    name: 'leader show',
    about: 'who leads',
    handler: async () => (await import('../commands/running.js')).leaderShow,
    where: 'one',
    onlyReads: true,
    isUrgent: true,
  }),
  operation({
    name: 'leader transfer',
    about: 'hand leadership over',
    input: { name: optionalArgument('to this cosigner') },
    handler: async () => (await import('../commands/running.js')).leaderTransfer,
    where: 'leader',
  }),
  operation({
    name: 'explain',
    about: 'what happened at a height, from all cosigners that answer',
    input: {
      height: argument('height of the chain'),
      chain: text('id', 'needed if this cosigner signs for several chains'),
    },
    handler: async () => (await import('../commands/history.js')).explain,
    where: 'one',
    onlyReads: true,
    isUrgent: true,
  }),
  operation({
    name: 'history',
    about: 'what this cosigner has seen',
    input: { since: text('duration', 'how far back', { default: '1h' }) },
    local: { follow: flag('show new events too') },
    handler: async () => (await import('../commands/history.js')).history,
    where: 'each',
    onlyReads: true,
  }),
  command({ name: 'audit', about: 'the history on disk' }),
  operation({
    name: 'audit verify',
    about: 'find entries that were changed or removed',
    handler: async () => (await import('../commands/history.js')).auditVerify,
    where: 'each',
    onlyReads: true,
  }),
  operation({
    name: 'doctor',
    about: 'what around this cosigner makes it slow or may stop it, and what to do',
    handler: async () => (await import('../commands/doctor.js')).doctor,
    where: 'own',
    onlyReads: true,
    looksAt: ['fitness', 'offline'],
  }),
  command({ name: 'notify', about: 'messages about incidents' }),
  operation({
    name: 'notify test',
    about: 'have the running cosigner send a test to each receiver',
    handler: async () => (await import('../commands/running.js')).notifyTest,
    where: 'each',
  }),
  command({ name: 'config', about: 'configuration' }),
  operation({
    name: 'config check',
    about: 'check a home without starting it',
    handler: async () => (await import('../commands/config-check.js')).configCheck,
    where: 'each',
    onlyReads: true,
  }),
  operation({
    name: 'config reload',
    about: 'have the running cosigner read it again: chains, nodes, limits, certificates',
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
    about: 'in Kubernetes: have every pod run the new version, one after the other',
    input: {
      selector: required('labels', 'labels of the stateful sets and pods'),
      wait: text('duration', 'longest wait for each cosigner', { default: '5m' }),
    },
    handler: async () => (await import('../commands/rollout.js')).rollout,
  }),
  command({
    name: 'relay',
    about: 'beside a node: pass its requests to whichever cosigner answers',
    input: RELAY_FILES,
    handler: async () => (await import('../commands/relay.js')).relay,
  }),
  command({
    name: 'relay id',
    about: "print the relay's id; makes its identity if there is none",
    input: RELAY_FILES,
    handler: async () => (await import('../commands/relay.js')).relayId,
  }),
  command({
    name: 'relay check',
    about: "check the relay's files without starting it",
    input: RELAY_FILES,
    handler: async () => (await import('../commands/relay.js')).relayCheck,
  }),
  command({
    name: 'demo',
    about: 'a whole cluster and a node on this machine, with a leader killed',
    input: {
      plain: flag('print lines instead of a live view'),
      blockTime: text('duration', 'time from one height to the next', { default: '1s' }),
    },
    handler: async () => (await import('../commands/demo.js')).demo,
  }),
  command({
    name: 'version',
    about: 'version of this program',
    input: { long: flag('platform and dependencies too') },
    handler: async () => (await import('../commands/version.js')).version,
  }),
  command({
    name: 'completion',
    about: 'a script that completes commands and flags: source <(quorumsign completion bash)',
    input: { shell: argument('your shell', { choices: ['bash', 'zsh'] }) },
    handler: async () => (await import('../commands/completion.js')).completion,
  }),
] as const;
