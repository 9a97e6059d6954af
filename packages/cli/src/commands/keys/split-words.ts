/** What `keys split` tells the operator: the entries for quorumsign.yaml, and the steps. */

import { shellWord } from '@quorumsign/base';
import type { Floor } from '@quorumsign/home';
import { IF_CHAIN_HALTS } from '../../create/floor.js';

/**
 * The entry has only a height. If the state is in the middle of a height, the floor covers the
 * whole height.
 */
export function renderEntry(
  chainId: string,
  { mark, standBy }: Floor,
  rpc: readonly string[],
  nodes: readonly string[],
): string {
  const floor =
    mark === undefined
      ? '    floor: "0"   # this key has never signed\n'
      : `    floor: "${mark.height}"   # nothing at or below is ever signed\n`;
  const endpoints = rpc.length === 0 ? '' : `    rpc: ${JSON.stringify(rpc)}\n`;
  const known = nodes.map((address) => `      - { address: ${JSON.stringify(address)} }\n`).join('');
  return `  - chainId: ${JSON.stringify(chainId)}\n${standBy ? '    standBy: true   # signs nothing until quorumsign resume\n' : floor}${endpoints}    nodes:\n${known || `      - { address: "tcp://HOST:PORT" }   # the node's priv_validator_laddr\n`}`;
}

export function splitReadme(
  keys: readonly { readonly keyId: string; readonly entry: string; readonly floor: Floor }[],
  keyWasImported: boolean,
  helm: boolean,
): string {
  const entry = keys.map((key) => key.entry).join('');
  const standing = keys.filter(({ floor }) => floor.standBy);
  const atOnce = keys.filter(({ floor }) => !floor.standBy);
  const stopOldSigner = `Stop the old signer of ${namesOf(atOnce)}, and make sure that it never starts again. If it has signed since --state or --floor was taken from it,
   set floor in its entry below to a height above all that any node shows.`;
  const destroyOldKey =
    "When new blocks have your validator's votes from the cluster, destroy the old key and every copy of it: a person who holds one can still sign twice.";
  const steps = [
    ...(keyWasImported && atOnce.length > 0 ? [stopOldSigner] : []),
    ...(helm
      ? [
          'Apply the Secret of each cosigner: kubectl apply --server-side --force-conflicts -n NAMESPACE -f NAME.yaml',
          `Add to the values of the chart, under config.chains:\n\n${entry}`,
          'helm upgrade. The chain signs as soon as enough cosigners have it.',
        ]
      : [
          'Copy NAME/shares/* into shares/ of the home of cosigner NAME, with the directory in it if there is one. The share files are secret.',
          `Add to quorumsign.yaml of every cosigner, under chains:\n\n${entry}`,
          'On every cosigner: quorumsign config check',
          'On every cosigner, one after the other: quorumsign config reload (or SIGHUP). The chain signs as soon as enough have it.',
        ]),
    ...(atOnce.length > 0
      ? [
          `If this cluster was ever recovered, quorumsign status shows ${namesOf(atOnce)} as paused. Then run quorumsign resume for each, with the same --state, --floor or --never-signed.`,
        ]
      : []),
    ...(standing.length > 0
      ? [
          `Until now the cluster only stands by for ${namesOf(standing)}. Stop the old signer of each for good, then on one cosigner: ${standing.map(({ keyId }) => `quorumsign resume ${shellWord(keyId)}`).join('\n   ')}\n   ${IF_CHAIN_HALTS}`,
        ]
      : []),
    'Back up every home with quorumsign backup, each in a place of its own: t of the backups are the key. Never back up store/.',
    ...(keyWasImported ? [destroyOldKey] : []),
    'Delete this directory when quorumsign keys show names each of these keys on every cosigner.',
  ];
  return `Shares of chain ${namesOf(keys)}, one directory for each cosigner.

${steps.map((step, at) => `${at + 1}. ${step}\n`).join('')}`;
}

function namesOf(keys: readonly { readonly keyId: string }[]): string {
  return keys.map(({ keyId }) => keyId).join(', ');
}
