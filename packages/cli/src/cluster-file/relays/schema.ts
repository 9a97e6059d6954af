/** The shape of a relay in cluster.yaml. */

import { chainIdText, cosignerName, peerAddress } from '@quorumsign/home';
import { z } from 'zod';
import { argument, destination, release, sudo } from '../file/login.js';

const chain = z.strictObject({
  chainId: chainIdText.describe('A relay serves one node of each chain'),
  address: peerAddress
    .optional()
    .describe('Where the cosigners dial the relay; default host, and a port from 26670 on'),
  listen: argument
    .optional()
    .describe('Where it listens; default the port of address on every interface, unless address is loopback'),
  node: argument.optional().describe("The node's priv_validator_laddr; default tcp://127.0.0.1, and the port below"),
});

export const relay = z.strictObject({
  sudo,
  release: release.optional().describe('Its own archive'),
  name: cosignerName.describe('Its name in plans and for --only'),
  ssh: destination.describe("The login to the node's machine, which has one relay"),
  host: argument.optional().describe('Where the cosigners dial that machine; default the host of ssh'),
  http: argument.optional().describe('Where it serves its health and metrics, without authentication'),
  chains: z.array(chain).optional().describe('Default each chain that names no nodes, or a tcp node on this host'),
});

export type WrittenRelay = z.input<typeof relay>;

/** With its defaults. */
export interface Relay extends WrittenRelay {
  chains: (z.input<typeof chain> & { address: string; node: string })[];
}
