/** `@quorumsign/relay/config`: the schema of relay.yaml. `docs/nodes.md#the-relay` describes it. */

import { type HostPort, parseHostPort } from '@quorumsign/base';
import { isLoopback } from '@quorumsign/privval';
import { CHAIN_ID_BYTES_MAX } from '@quorumsign/sign-state';
import { z } from 'zod';

export { witnessesOf } from './core/cosigners.js';

/** The systemd service keeps a copy of the settings in effect. `cluster apply` plans from it. */
export const SERVICE_FILES = {
  config: '/var/lib/quorumsign-relay/relay.yaml',
  loaded: '/run/quorumsign-relay/relay.loaded.yaml',
} as const;
/** During a change of the members, the file lists the old and the new ones: twice the largest cluster. */
export const COSIGNERS_MAX = 30;
const CHAINS_MAX = 256;
const TCP = 'tcp://';
const ID = 'expected 40 hexadecimal digits in quotes: the tcp id of quorumsign keys show --node-identity';

const listenAddress = z
  .string()
  .refine((text) => partsOf(text) !== undefined, 'expected HOST:PORT, such as 10.0.1.9:26659');

const cosigner = z.strictObject({
  name: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/, "expected the cosigner's name"),
  /** `secretConnectionId` of `quorumsign keys show --node-identity -o json`. */
  id: z
    .string(ID)
    .regex(/^[0-9a-f]{40}$/i, ID)
    .toLowerCase(),
});

const chain = z.strictObject({
  chainId: z
    .string()
    .min(1, 'expected a chain id')
    .refine((id) => Buffer.byteLength(id) <= CHAIN_ID_BYTES_MAX, `expected at most ${CHAIN_ID_BYTES_MAX} bytes`),
  /** Where the cosigners dial. */
  listen: listenAddress,
  /** The node's `priv_validator_laddr`. */
  node: z
    .string()
    .refine(
      (text) => text.startsWith(TCP) && isLoopback(partsOf(text.slice(TCP.length))?.host ?? ''),
      'expected tcp://127.0.0.1:PORT. The node must listen on loopback, because it takes any client as its signer. For a container or a unix socket, see docs/nodes.md#a-node-in-a-container',
    ),
});

export const relayConfigSchema = z
  .strictObject({
    version: z.literal(1).optional(),
    threshold: z.int().min(1),
    /** A name may stand twice while its machine is replaced. It counts once. */
    cosigners: z.array(cosigner).min(1).max(COSIGNERS_MAX),
    chains: z.array(chain).min(1).max(CHAINS_MAX),
    http: listenAddress.optional(),
  })
  .superRefine(({ threshold, cosigners, chains, http }, context) => {
    const refuse = (key: string, message: string): void => context.addIssue({ code: 'custom', path: [key], message });
    const { size } = new Set(cosigners.map(({ name }) => name));
    if (threshold > size) refuse('threshold', `only ${size} cosigners are listed. List all of the cluster`);
    for (const id of repeated(cosigners.map((each) => each.id))) refuse('cosigners', `the id ${id} stands twice`);
    for (const chainId of repeated(chains.map((each) => each.chainId)))
      refuse('chains', `${chainId} stands twice. A second node of a chain needs a relay of its own`);
    const listeners = [...chains.map(({ listen }) => listen), ...(http === undefined ? [] : [http])];
    const addresses = [...listeners, ...chains.map(({ node }) => node.slice(TCP.length))];
    for (const address of listeners)
      if (addresses.filter((other) => covers(address, other)).length > 1)
        refuse('chains', `the port of ${address} is used twice. Give each listener and each node its own`);
    for (const node of repeated(chains.map((each) => each.node))) refuse('chains', `the node ${node} stands twice`);
  });

export type RelayConfig = z.infer<typeof relayConfigSchema>;

function partsOf(address: string): HostPort | undefined {
  const parsed = parseHostPort(address);
  return 'problem' in parsed || parsed.port === 0 ? undefined : parsed;
}

/** A listener on all addresses takes the port on loopback too, and the node could not start. */
function covers(listener: string, other: string): boolean {
  const isWide = ['0.0.0.0', '::'].includes(partsOf(listener)?.host ?? '');
  return isWide ? partsOf(other)?.port === partsOf(listener)?.port : other === listener;
}

function repeated(values: readonly string[]): string[] {
  return values.filter((value, at) => values.indexOf(value) !== at);
}
