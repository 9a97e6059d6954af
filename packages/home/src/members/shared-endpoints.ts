/**
 * Which RPC endpoints go from the proposer of a change to a newcomer: only those that are no more
 * than a host and a port. A path may be a token, and the file of a change is passed around. And a
 * lying proposer could have any private file sent to its own endpoint, as a password.
 */

import { type Document, parseDocument } from 'yaml';
import { parseConfig } from '../config/parse-config.js';
import { isPlainEndpoint } from '../config/rpc-entry.js';
import type { Config } from '../config/schema.js';

/** Takes the other endpoints out of the document. @returns the chains that it then has */
export function keepPlainEndpoints(document: Document, chains: Config['chains']): Config['chains'] {
  return chains.map((chain, index) => {
    if (chain.rpc === undefined || chain.rpc.every(isPlainEndpoint)) return chain;
    const rpc = chain.rpc.filter(isPlainEndpoint);
    document.setIn(['chains', index, 'rpc'], document.createNode(rpc.map(({ url }) => url)));
    return { ...chain, rpc };
  });
}

/** The text of a quorumsign.yaml for the file of a change. @throws Problem `CONFIG` */
export function withPlainEndpoints(configuration: string, file: string): string {
  const { chains } = parseConfig(configuration, file);
  const document = parseDocument(configuration);
  const isSame = keepPlainEndpoints(document, chains).every((chain, index) => chain === chains[index]);
  return isSame ? configuration : document.toString({ lineWidth: 0 });
}
