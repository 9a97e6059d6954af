// Keys come from other signers, go back, or are made by all cosigners, while a chain of real nodes
// goes on. The flags are in `run-rows.mjs`.

import { install } from '../support/chain/nodes.mjs';
import { generated } from './generated-row.mjs';
import { isolated, noIsolation } from './isolated.mjs';
import { toKeyFile } from './leave-rows.mjs';
import { runRows } from './run-rows.mjs';
import { afterOutage, fromKeyFile, fromTmkms } from './standby-rows.mjs';
import { haltedKeyFile, haltedTmkms, rolledBack } from './state-rows.mjs';
import { throughTmkms } from './tmkms-row.mjs';

const [TMKMS, HORCRUX] = ['tmkms 0.15.0', 'Horcrux 3.3.2'];
const ON = { version: '0.38.25', program: 'CometBFT 0.38.25', limitMs: 480_000 };

function together(threshold, names) {
  return {
    ...ON,
    name: `a key that ${names.length} cosigners made together is registered and signs`,
    transport: `tcp, key of ${names.length}`,
    run: (each) => generated({ ...each, threshold, names }),
  };
}

await runRows([
  {
    ...ON,
    name: 'a cluster stands by for a key file, takes over, and pauses for a second signer',
    transport: 'tcp, standby',
    run: fromKeyFile,
  },
  {
    ...ON,
    name: 'cosigners that return after an outage sign nothing beside the key file that has taken over',
    transport: 'tcp, fallback',
    run: afterOutage,
  },
  {
    ...ON,
    name: 'a cluster stands by for tmkms at the same node, and takes over',
    transport: 'tcp, standby, tmkms',
    lacking: () => install(TMKMS).reason,
    run: (each) => fromTmkms({ ...each, tmkms: install(TMKMS).program }),
  },
  {
    ...ON,
    name: 'a cluster stands by for Horcrux, and takes over',
    transport: 'tcp, standby, Horcrux',
    lacking: () => noIsolation() ?? install(HORCRUX).reason,
    run: (each) => isolated('./horcrux-row.mjs', 'besideHorcrux', { ...each, horcrux: install(HORCRUX).program }),
  },
  {
    ...ON,
    name: 'tmkms, then a cluster, then one cosigner, then tmkms again sign on one chain without a conflict',
    transport: 'tcp, tmkms',
    lacking: () => install(TMKMS).reason,
    run: (each) => throughTmkms({ ...each, tmkms: install(TMKMS).program }),
  },
  {
    ...ON,
    name: 'the shards of Horcrux sign for their validator on a live chain, before and after a refresh',
    transport: 'tcp, Horcrux',
    lacking: () => noIsolation() ?? install(HORCRUX).reason,
    run: (each) => isolated('./horcrux-row.mjs', 'fromHorcrux', { ...each, horcrux: install(HORCRUX).program }),
  },
  {
    ...ON,
    name: 'a chain that halts without the validator goes on after a move from a key file',
    transport: 'tcp, halted',
    run: haltedKeyFile,
  },
  {
    ...ON,
    name: 'a chain that halts without the validator goes on after a move from tmkms',
    transport: 'tcp, halted, tmkms',
    lacking: () => install(TMKMS).reason,
    run: (each) => haltedTmkms({ ...each, tmkms: install(TMKMS).program }),
  },
  {
    ...ON,
    name: 'a chain that halts without the validator goes on after a move from Horcrux',
    transport: 'tcp, halted, Horcrux',
    lacking: () => noIsolation() ?? install(HORCRUX).reason,
    run: (each) =>
      isolated('./horcrux-row.mjs', 'besideHorcrux', { ...each, horcrux: install(HORCRUX).program, halts: true }),
  },
  {
    ...ON,
    name: 'a move is rolled back with pause, and made again',
    transport: 'tcp, pause, tmkms',
    lacking: () => install(TMKMS).reason,
    run: (each) => rolledBack({ ...each, tmkms: install(TMKMS).program }),
  },
  {
    ...ON,
    name: 'a validator with vote extensions leaves to a plain node',
    transport: 'tcp, to a key file',
    run: toKeyFile,
  },
  {
    ...ON,
    name: 'a validator with vote extensions leaves to Horcrux',
    transport: 'tcp, to Horcrux',
    lacking: () => noIsolation() ?? install(HORCRUX).reason,
    run: (each) => isolated('./leave-rows.mjs', 'toHorcrux', { ...each, horcrux: install(HORCRUX).program }),
  },
  together(2, ['alpha', 'beta', 'gamma']),
  together(3, ['alpha', 'beta', 'gamma', 'delta', 'epsilon']),
]);
