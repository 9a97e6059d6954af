// Keys come from other signers, go back, or are made by all cosigners, while a chain of real nodes
// goes on. The flags are in `run-rows.mjs`.

import { generated } from './generated-row.mjs';
import { isolated, noIsolation } from './isolated.mjs';
import { toKeyFile } from './leave-rows.mjs';
import { runRows } from './run-rows.mjs';
import { afterOutage, fromKeyFile, fromTmkms } from './standby-rows.mjs';
import { haltedKeyFile, haltedTmkms, rolledBack } from './state-rows.mjs';
import { throughTmkms } from './tmkms-row.mjs';

const TMKMS = { needs: { tmkms: 'tmkms 0.15.0' } };
const HORCRUX = { needs: { horcrux: 'Horcrux 3.3.2' }, lacking: noIsolation };
const FIVE = ['alpha', 'beta', 'gamma', 'delta', 'epsilon'];
const fromHorcrux = (row) => isolated('./horcrux-row.mjs', 'fromHorcrux', row);
const besideHorcrux = (row) => isolated('./horcrux-row.mjs', 'besideHorcrux', row);
const haltedHorcrux = (row) => besideHorcrux({ ...row, halts: true });
const toHorcrux = (row) => isolated('./leave-rows.mjs', 'toHorcrux', row);

const ROWS = [
  ['a cluster stands by for a key file, takes over, and pauses for a second signer', fromKeyFile],
  ['cosigners that return after an outage sign nothing beside the key file that has taken over', afterOutage],
  ['a cluster stands by for tmkms at the same node, and takes over', fromTmkms, TMKMS],
  ['a cluster stands by for Horcrux, and takes over', besideHorcrux, HORCRUX],
  [
    'tmkms, then a cluster, then one cosigner, then tmkms again sign on one chain without a conflict',
    throughTmkms,
    TMKMS,
  ],
  ['the shards of Horcrux sign for their validator on a live chain, before and after a refresh', fromHorcrux, HORCRUX],
  ['a chain that halts without the validator goes on after a move from a key file', haltedKeyFile],
  ['a chain that halts without the validator goes on after a move from tmkms', haltedTmkms, TMKMS],
  ['a chain that halts without the validator goes on after a move from Horcrux', haltedHorcrux, HORCRUX],
  ['a move is rolled back with pause, and made again', rolledBack, TMKMS],
  ['a validator with vote extensions leaves to a plain node', toKeyFile],
  ['a validator with vote extensions leaves to Horcrux', toHorcrux, HORCRUX],
  [
    'a key that 3 cosigners made together is registered and signs',
    generated,
    { threshold: 2, names: FIVE.slice(0, 3) },
  ],
  ['a key that 5 cosigners made together is registered and signs', generated, { threshold: 3, names: FIVE }],
];

await runRows(ROWS, () => ({ node: 'CometBFT 0.38.25', secondsMax: 480 }));
