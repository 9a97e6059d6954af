/** The README.txt beside the new homes: what to copy where, and the steps that are left, in their order. */

import { shellWord } from '@quorumsign/base';
import { isWildcardHost, type NewChain, type Settings } from '@quorumsign/home';
import { formatListenAddress, parseListenAddress } from '@quorumsign/net/http';
import type { ClusterFile } from '../cluster-file/file/schema.js';
import { floorText, IF_CHAIN_HALTS } from './floor.js';

/** A new key, a whole key that is split, the shards of Horcrux, or none until the cosigners make it together. */
export type KeySource = 'new' | 'split' | 'shards' | 'none';

interface Made {
  readonly file: ClusterFile;
  readonly homes: readonly Settings[];
  readonly chains: readonly (NewChain & { readonly address: string | null })[];
  readonly source: KeySource;
  readonly isEncrypted: boolean;
  readonly isHelm: boolean;
}

export const NEW_KEY_AFTER_HORCRUX: string =
  'Horcrux 3.3.2 can expose a key, and no refresh mends that. If the chain can rotate keys, take a new one after the move, with quorumsign keys next: docs/keys.md';

export function readmeText(made: Made): string {
  const { file, homes, chains, source, isHelm } = made;
  const { cluster, threshold } = file;
  const standing = chains.filter(({ standBy }) => standBy);
  // The steps for an old signer that must stop first are safe for the chains that stand by, too.
  const isStanding = standing.length === chains.length;
  const keys = chains.map(({ chainId, address, floor, standBy }) => {
    const key =
      address === null ? 'No key yet: the cosigners make it together (step 4)' : `Validator address ${address}`;
    const from = source === 'shards' && !standBy ? 'comes with each share, out of the state of Horcrux' : undefined;
    return `\nChain ${chainId}\n${key}\nFloor ${from ?? floorText(floor, standBy)}\n`;
  });
  const steps = [
    isHelm ? secretsStep(made) : homesStep(made),

    `${source === 'shards' || source === 'none' ? 'After step 4, back' : 'Back'} up ${isHelm ? 'NAME-shares of each cosigner' : 'each home with quorumsign backup'}, encrypted, each in a place of its own.
   Any ${threshold} of the backups are the key, and with fewer than ${threshold} shares it is gone for good: docs/backups.md
   After the first start, delete the copies here, and never deploy them again: they do not know what was signed.
   NEVER restore store/ or copy it back. A cosigner that lost its store gets a new one: quorumsign members change --renew.`,

    `Keep ca/ offline, and keep it: a person who has it can speak as any cosigner, and every certificate is renewed with it within two
   years (quorumsign certs renew).`,

    source === 'split' &&
      !isStanding &&
      `Before the first start: stop the validator and whatever signed for it, and make sure that none of them starts again.
   If it has signed since the floor above was taken from it, add a higher one to ${isHelm ? 'values.yaml (config.chains[].floor)' : 'each quorumsign.yaml (chains[].floor)'}:
   a height above all that any node shows.`,

    source === 'shards' &&
      `${isStanding ? 'Horcrux may go on. On' : 'Stop Horcrux on EVERY machine, and make sure that it never starts again.\n   Only then, on'} each machine, as the user that will run the cosigner:
   quorumsign keys import --from horcrux HORCRUX_HOME --home HOME
${homes.map(({ cosigner }, at) => `   The machine of shard ${at + 1} has the home ${cosigner}/`).join('\n')}`,

    startStep(made, isStanding),

    standing.length === 0
      ? nodesStep(made)
      : `Stop the old signer EVERYWHERE, and make sure that it never starts again. Then at once, on one cosigner:
${standing.map(({ chainId }) => `   quorumsign resume ${shellWord(chainId)} --yes`).join('\n')}
   ${IF_CHAIN_HALTS}
   Without --state, resume waits for 2 to 20 blocks without the old signer's votes. Meanwhile, if the node does not wait for a signer yet:
   ${nodesStep(made)}`,

    source === 'split' &&
      `When the cluster signs, DESTROY the old key: priv_validator_key.json and every copy of it, backups included.
   Each copy can sign on its own, and so double sign.`,

    source === 'shards' &&
      `When the cluster signs: quorumsign keys refresh, and do what it says. Back up every home. Then DESTROY the shards of Horcrux
   (CHAIN_shard.json), and the priv_validator_key.json that they were made of, with every copy and backup. Any ${threshold} of them stay the key.
   ${NEW_KEY_AFTER_HORCRUX}`,
  ];
  const numbered = steps.filter((step) => step !== false).map((step, at) => `\n${at + 1}. ${step}\n`);
  return `Cluster ${cluster}: any ${threshold} of ${homes.length} cosigners sign.\n${keys.join('')}${numbered.join('')}`;
}

function homesStep({ homes }: Made): string {
  return `Copy each directory to its own machine, to nobody else, as ~/.quorumsign or any other place (--home), keeping the modes
   (directories 0700, files 0600). No two belong on one machine:
${homes.map((own) => `   ${own.cosigner}/   to the machine of ${addressIn(own)}   (status page: http://${reachable(own, own.http?.listen)})`).join('\n')}`;
}

function secretsStep({ file, homes, isEncrypted }: Made): string {
  const passphrases = `
   Each needs its passphrase too, as a Secret of its own:
   kubectl create secret generic NAME-passphrase -n signer --from-file=passphrase=FILE`;
  return `Apply the Secrets of each cosigner. A person who can read ${file.threshold} of them has the key. So the cosigners are safest in clusters with
   different administrators:
${homes.map(({ cosigner }) => `   kubectl apply --server-side -n signer -f ${cosigner}.yaml`).join('\n')}${isEncrypted ? passphrases : ''}`;
}

function startStep({ file, homes, chains, source, isEncrypted, isHelm }: Made, isStanding: boolean): string {
  const byHelm = `In each Kubernetes cluster, with the chart of the release, and within three days:
   helm install signer quorumsign-chart-VERSION.tgz -n signer -f values.yaml
   When all are ready, delete the Secrets NAME-shares. Never apply these files again: the cluster would forget what it signed.`;
  const byHand = `On each machine:
   quorumsign config check --home HOME
   quorumsign start --home HOME${isEncrypted || source === 'shards' ? ' --passphrase-file FILE' : ''}`;
  const generate = `When all ${homes.length} run, make the key on any of them. That prints the validator's address and public key:
   quorumsign keys generate --chain-id ${shellWord(chains[0]?.chainId ?? '')} --home HOME`;
  const standsBy = `The cluster stands by, and the old signer goes on. Wait until quorumsign status shows all ${homes.length} cosigners, live
   RPC endpoints, and the old signer's votes in the blocks.`;
  const isOpen = !isHelm && chains.every(({ neverSigned }) => neverSigned);
  const signs = `Signing begins when all ${homes.length} have been started once; from then on any ${file.threshold} are enough.
   ${isOpen ? 'After three days, the' : 'The'} first height that a node asks for may be refused. The next one is signed.`;
  return [isHelm ? byHelm : byHand, ...(source === 'none' ? [generate] : []), isStanding ? standsBy : signs].join(
    '\n   ',
  );
}

function nodesStep({ homes }: Made): string {
  const entries = homes.flatMap((own) =>
    own.chains.flatMap(({ nodes = [] }) => nodes.map((node) => ({ own, ...node }))),
  );
  const dialled = new Set(entries.flatMap(({ address }) => address ?? []));
  const listening = entries.flatMap(({ own, listen, tls }) =>
    listen
      ? `${own.cosigner}: laddr = "grpc://${reachable(own, listen.slice('grpc://'.length))}", TLS ${tls?.mode}`
      : [],
  );
  const forDialled = `On the node (config.toml): set priv_validator_laddr to an address that the cosigners can reach, and remove or rename its
   priv_validator_key_file. Set double_sign_check_height to 0. The cosigners dial:`;
  const forListening = `On a node that dials over gRPC (Tendermint 0.35: config.toml, section [priv-validator]), one of these; with TLS, all three of
   client-certificate-file, client-key-file and root-ca-file must be set, or the node speaks plain text:`;
  return [
    ...(entries.length === 0 ? ['Nodes: none yet; add them in quorumsign.yaml, chains[].nodes.'] : []),
    ...(dialled.size > 0 ? [forDialled, ...dialled] : []),
    ...(listening.length > 0 ? [forListening, ...listening] : []),
    "With a remote signer, the node's comet show-validator prints a dummy key. For gentx and create-validator, use quorumsign keys pubkey.",
  ].join('\n   ');
}

/** Where the others dial the cosigner of these settings. */
function addressIn({ cosigner, cosigners }: Settings): string {
  return cosigners.find(({ name }) => name === cosigner)?.address ?? '';
}

/** Where others reach a server of a cosigner. For a wildcard address, the host is that of its peers. */
function reachable(own: Settings, listen = ''): string {
  const { host, port } = parseListenAddress(listen);
  return isWildcardHost(host) ? formatListenAddress({ host: parseListenAddress(addressIn(own)).host, port }) : listen;
}
