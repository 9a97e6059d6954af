/** The shape of a relay in cluster.yaml. */

import { chainIdText, cosignerName, peerAddress } from '@quorumsign/home';
import { z } from 'zod';
import { argument, destination, release, sudo } from '../file/login.js';

export const relay = z.strictObject({
  sudo,
  release: release.optional().describe('Its own archive'),
  name: cosignerName.describe('Its name in plans and for --only'),
  ssh: destination.describe("The login to the node's machine, which has one relay"),
  http: argument.optional().describe('Where it serves its health and metrics, without authentication'),
  chains: z.array(
    z.strictObject({
      chainId: chainIdText.describe('A relay serves one node of each chain'),
      address: peerAddress.describe('Where the cosigners dial the relay'),
      listen: argument
        .optional()
        .describe('Where it listens; default the port of address on every interface, unless address is loopback'),
      node: argument.describe("The node's priv_validator_laddr, such as tcp://127.0.0.1:26669"),
    }),
  ),
});
