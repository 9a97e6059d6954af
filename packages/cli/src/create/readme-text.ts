/**
 * The README.txt beside the new homes. It says what to copy where, and what the operator still has
 * to do.
 */

import { type ClusterPlan, isWildcardHost, type PlannedCosigner, shellWord } from '@quorumsign/home';
import { formatListenAddress, parseListenAddress } from '@quorumsign/net/http';
import type { MarkRecord } from '@quorumsign/sign-state';
import { floorText } from './floor.js';
import { IF_CHAIN_HALTS } from './halted-text.js';
import type { KeySource } from './key-source.js';

export interface ReadmeOptions {
  readonly plan: ClusterPlan;
  /** Undefined: there is no key yet. */
  readonly address: string | undefined;
  readonly floor: MarkRecord | undefined;
  readonly neverSigned: boolean;
  /** The other chains, if there are several. */
  readonly more?: readonly Pick<ReadmeOptions, 'plan' | 'address' | 'floor'>[];
  readonly source: KeySource['kind'];
  readonly sharesEncrypted: boolean;
  /** For the Helm chart: there are Secrets instead of homes. */
  readonly helm: boolean;
}

/** Where the key comes from decides when there are shares to back up. */
const WHEN_TO_BACK_UP: Readonly<Record<KeySource['kind'], string>> = {
  new: 'Back',
  split: 'Back',
  shards: 'When the shares are there (step 4), back',
  none: 'After step 4, back',
};

export function readmeText(options: ReadmeOptions): string {
  const { plan, source, helm, more = [] } = options;
  const { cluster, threshold, cosigners } = plan;
  const plans = [options, ...more].map((chain) => chain.plan);
  const standing = plans.filter((each) => each.standBy);
  // The steps for an old signer that must stop first are safe for the chains that stand by, too.
  const standBy = standing.length === plans.length;
  const nodes = nodesText(plans.flatMap((each) => each.cosigners));
  const keys = [options, ...more].map(
    (chain) => `${more.length === 0 ? '' : `\nChain ${chain.plan.chainId}\n`}${keyText(chain, source)}`,
  );
  const place = helm ? 'values.yaml (config.chains[].floor)' : 'each quorumsign.yaml (chains[].floor)';
  const oldSigner = `Before the first start: stop the validator and whatever signed for it, and make sure that none of them starts again.
   If it has signed since the floor above was taken from it, add a higher one to ${place}: a height above all
   that any node shows.`;
  const oldKey = `When the cluster signs, DESTROY the old key: priv_validator_key.json and every copy of it, backups included. As long as a copy
   exists, it can sign on its own, and two signers of one key are a double signature waiting to happen.`;
  const steps = [
    ...(source === 'split' && !standBy ? [oldSigner] : []),
    ...(source === 'shards' ? [importText({ ...plan, standBy })] : []),
    `${helm ? HELM_INSTALL : startText(options)}${source === 'none' ? generateText(plan) : ''}
   ${beginningText({ ...options, plan: { ...plan, standBy } })}`,
    standing.length > 0 ? switchText(standing, nodes) : nodes,
    ...(source === 'split' ? [oldKey] : []),
    ...(source === 'shards' ? [oldShardsText(plan)] : []),
  ];
  return `Cluster ${cluster}, ${more.length === 0 ? `chain ${plan.chainId}` : `${plans.length} chains`}: any ${threshold} of ${cosigners.length} cosigners sign.
${keys.join('\n')}

1. ${helm ? secretsText(options) : homesText(plan)}

2. ${WHEN_TO_BACK_UP[source]} up ${helm ? 'NAME-shares of each cosigner' : 'each home with quorumsign backup'}, encrypted, each in a place of its own. The key exists nowhere else: with fewer than ${threshold} shares it is
   gone for good. Any ${threshold} of the backups are the key, so nobody may get at ${threshold} of them. With keys.backup in quorumsign.yaml, an
   offline key opens every copy, also if the passphrase is lost.
   After the first start, delete the copies of the homes here, and never deploy them again: they do not know what was signed.
   NEVER restore store/ or copy it back. An old store has forgotten what was signed since. A cosigner that lost its store gets a new
   one while the others sign: quorumsign members change --renew.

3. Keep ca/ offline, and keep it: a person who has it can speak as any cosigner, and every certificate is renewed with it within two
   years (quorumsign certs renew).

${steps.map((step, at) => `${at + 4}. ${step}\n`).join('\n')}`;
}

function keyText(
  { plan: { standBy }, address, floor }: Pick<ReadmeOptions, 'plan' | 'address' | 'floor'>,
  source: KeySource['kind'],
): string {
  return `${address === undefined ? 'No key yet: the cosigners make it together (step 4)' : `Validator address ${address}`}
Floor ${source === 'shards' && !standBy ? 'comes with each share, out of the state of Horcrux' : floorText(floor, standBy)}`;
}

function beginningText({ plan: { cosigners, threshold, standBy }, neverSigned, helm }: ReadmeOptions): string {
  if (standBy)
    return `The cluster stands by, and the old signer goes on. Wait until quorumsign status shows all ${cosigners.length} cosigners, live
   RPC endpoints, and the old signer's votes in the blocks.`;
  const first =
    neverSigned && !helm
      ? 'Within three days, the first height is signed too.\n   Later it may be refused, and the next one is signed.'
      : 'The first height that a node asks for may be refused:\n   it could have been signed before. The next one is signed.';
  return `Signing begins when all ${cosigners.length} have been started once; from then on any ${threshold} are enough. ${first}`;
}

function switchText(plans: readonly ClusterPlan[], nodes: string): string {
  return `Stop the old signer EVERYWHERE, and make sure that it never starts again. Then at once, on one cosigner:
${plans.map(({ chainId }) => `   quorumsign resume ${shellWord(chainId)} --yes`).join('\n')}
   ${IF_CHAIN_HALTS}
   Without --state, resume waits for 2 to 20 blocks without the old signer's votes. Meanwhile, if the node does not wait for a signer yet:
   ${nodes}`;
}

function importText({ cosigners, standBy }: ClusterPlan): string {
  const stopped = `Stop Horcrux on EVERY machine, and make sure that it never starts again. Horcrux and Quorumsign must never run at the
   same time. Only then, on`;
  return `${standBy ? 'Horcrux may go on. On' : stopped} each machine, as the user that will run the cosigner:
   quorumsign keys import --from horcrux HORCRUX_HOME --home HOME
${cosigners.map(({ id, name }) => `   The machine of shard ${id} has the home ${name}/`).join('\n')}`;
}

export const NEW_KEY_AFTER_HORCRUX: string =
  'Horcrux 3.3.2 can expose a key, and no refresh mends that. If the chain can rotate keys, take a new one after the move, with quorumsign keys next: docs/operation/a-new-consensus-key.md';

function oldShardsText({ threshold }: ClusterPlan): string {
  return `When the cluster signs: quorumsign keys refresh, and do what it says. Back up every home. Then DESTROY the shards of Horcrux (CHAIN_shard.json), and
   the priv_validator_key.json that they were made of, with every copy and backup. New shares do not change that any ${threshold} of
   the old shards are the key.
   ${NEW_KEY_AFTER_HORCRUX}`;
}

const HELM_INSTALL = `In each Kubernetes cluster, with the chart of the release:
   helm install signer quorumsign-chart-VERSION.tgz -n signer -f values.yaml
   When all are ready, delete the Secrets NAME-shares. Never apply these files again: a cluster that begins anew with them
   has forgotten what it signed. Within three days of now all cosigners must have been started.`;

function startText({ sharesEncrypted, source }: ReadmeOptions): string {
  const passphrase = sharesEncrypted || source === 'shards' ? ' --passphrase-file FILE' : '';
  return `On each machine:
   quorumsign config check --home HOME
   quorumsign start --home HOME${passphrase}`;
}

function generateText({ chainId, cosigners }: ClusterPlan): string {
  return `
   When all ${cosigners.length} run, once on any of them:
   quorumsign keys generate --chain-id ${shellWord(chainId)} --home HOME
   It prints the validator's address and public key.`;
}

function homesText({ cosigners }: ClusterPlan): string {
  const homes = cosigners.map(
    (own) =>
      `   ${own.name}/   to the machine of ${own.address}   (status page: http://${reachable(own, own.httpListen)})`,
  );
  return `Copy each directory to its own machine, to nobody else, as ~/.quorumsign or any other place (--home), keeping the modes
   (directories 0700, files 0600):
${homes.join('\n')}
   Then delete the copies here. No two directories belong on one machine.`;
}

function secretsText({ plan: { cosigners, threshold }, sharesEncrypted }: ReadmeOptions): string {
  const passphrases = sharesEncrypted
    ? `
   Each needs its passphrase too, as a Secret of its own:
   kubectl create secret generic NAME-passphrase -n signer --from-file=passphrase=FILE`
    : '';
  return `Apply the Secrets of each cosigner. A person who can read ${threshold} of them has the key. So the cosigners are safest in clusters with
   different administrators:
${cosigners.map(({ name }) => `   kubectl apply --server-side -n signer -f ${name}.yaml`).join('\n')}
   Step 2 says where these files go then.${passphrases}`;
}

function nodesText(cosigners: readonly PlannedCosigner[]): string {
  const dialled = [
    ...new Set(cosigners.flatMap(({ nodes }) => nodes.flatMap((n) => (n.kind === 'dial' ? [n.address] : [])))),
  ];
  const listening = cosigners.flatMap((own) =>
    own.nodes.flatMap((node) =>
      node.kind === 'listen'
        ? [
            `   ${own.name}: laddr = "grpc://${reachable(own, node.listen.slice('grpc://'.length))}", TLS ${node.tls.mode}`,
          ]
        : [],
    ),
  );
  const parts: string[] = [];
  if (dialled.length + listening.length === 0)
    parts.push('Nodes: none yet; add them in quorumsign.yaml, chains[].nodes.');
  if (dialled.length > 0)
    parts.push(`On the node (config.toml): set priv_validator_laddr to an address that the cosigners can reach, and remove or rename its
   priv_validator_key_file. The cosigners dial:
${dialled.map((address) => `   ${address}`).join('\n')}`);
  if (listening.length > 0)
    parts.push(`On a node that dials over gRPC (Tendermint 0.35: config.toml, section [priv-validator]), one of these; with TLS, all three of
   client-certificate-file, client-key-file and root-ca-file must be set, or the node speaks plain text:
${listening.join('\n')}`);
  parts.push(`With a remote signer, the node's comet show-validator prints a dummy key. For gentx and create-validator, use
   quorumsign keys pubkey.`);
  return parts.join('\n\n   ');
}

/**
 * The address at which others reach a server of a cosigner. If it listens on a wildcard address,
 * the host comes from the address for its peers.
 */
function reachable({ address }: PlannedCosigner, listen: string): string {
  const { host, port } = parseListenAddress(listen);
  return isWildcardHost(host) ? formatListenAddress({ host: parseListenAddress(address).host, port }) : listen;
}
