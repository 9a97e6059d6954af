/**
 * The quorumsign.yaml of a newcomer. It comes from the cosigner that proposed the change, and that
 * one may be compromised. So what could give a secret away is left out, and the operator is shown
 * what lets others ask for signatures.
 */

import { isDeepStrictEqual } from 'node:util';
import { Problem } from '@quorumsign/base';
import type { EpochMember } from '@quorumsign/core';
import { parseListenAddress } from '@quorumsign/net/http';
import { isLoopback } from '@quorumsign/privval';
import { type Document, isMap, parseDocument } from 'yaml';
import { peerListenOf } from '../config/addresses.js';
import type { NodeConfig } from '../config/node-entry.js';
import { parseConfig } from '../config/parse-config.js';
import { isPlainEndpoint } from '../config/rpc-entry.js';
import type { Config } from '../config/schema.js';
import { withoutPassphraseCommand } from '../config/without-command.js';
import type { ChangeFile } from './change-file.js';

/**
 * The proposer's text, with its comments, and with what is different for a newcomer.
 *
 * @throws Problem `CONFIG`
 */
export function renderNewcomerConfig(
  { change, configuration: given }: ChangeFile,
  { name, address }: EpochMember,
  httpListen: string | undefined,
): string {
  const file = `${name}/quorumsign.yaml`;
  // A Byzantine proposer could run any program on the newcomer's machine.
  const configuration = withoutPassphraseCommand(given, file);
  // A lying proposer could have a file sent to its own server, as a token.
  const { notify: _notify, ...proposed } = parseConfig(configuration, file);
  const document = parseDocument(configuration);
  const wanted: Config = {
    ...proposed,
    chains: keepPlainEndpoints(document, proposed.chains),
    cosigner: name,
    threshold: change.threshold,
    cosigners: change.members.map((member) => ({ name: member.name, id: member.identifier, address: member.address })),
    peer: { listen: peerListenOf(address) },
    peers: {},
    // A backup key is for one machine.
    keys: { ...proposed.keys, backup: [] },
    // A lying proposer could have any private file sent to its own Redis, as a password.
    audit: { ...proposed.audit, redis: null },
    http: { listen: httpListen ?? proposed.http.listen },
  };
  for (const key of ['cosigner', 'threshold', 'cosigners'] as const) document.set(key, wanted[key]);
  document.setIn(['peer', 'listen'], wanted.peer.listen);
  document.delete('peers');
  document.delete('notify');
  document.setIn(['keys', 'backup'], []);
  if (isMap(document.getIn(['audit', 'redis']))) document.deleteIn(['audit', 'redis']);
  if (httpListen !== undefined) document.setIn(['http', 'listen'], httpListen);
  const text = document
    .toString({ lineWidth: 0 })
    .replace(/^# Configuration of cosigner \S+\./, `# Configuration of cosigner ${name}.`);
  // YAML has many ways to spell a key, and the lines above know only one. So the result decides.
  if (isDeepStrictEqual(parseConfig(text, file), wanted)) return text;
  const problem = `${file}: a YAML tag or merge hides a key in the settings of the change. The cosigner that proposed it may be compromised: look at its quorumsign.yaml. Nothing was written`;
  throw new Problem('CONFIG', problem);
}

/** Lines for the operator. @param file - the name of the change's file, for messages */
export function settingsToCheck({ configuration }: ChangeFile, file: string): string[] {
  const { chains, audit, backup, http, keys, notify } = parseConfig(configuration, file);
  const lines: string[] = [];
  for (const { chainId, nodes, rpc, rawBytes } of chains) {
    lines.push(`check that the nodes of ${chainId} are yours: ${nodes.map(describeNode).join(', ') || 'none'}`);
    const endpoints = rpc?.filter(isPlainEndpoint).map(({ url }) => new URL(url).origin);
    if (endpoints !== undefined)
      lines.push(
        `check the RPC endpoints of ${chainId}: ${endpoints.join(', ') || 'none'}. Any with a user, a path or a file was left out: add it in each new home yourself`,
      );
    const prefixes = Object.values(rawBytes).flat();
    if (prefixes.length > 0) lines.push(`check that ${chainId} may sign raw bytes: ${prefixes.join(', ')}`);
  }
  if (!isLoopback(parseListenAddress(http.listen).host))
    lines.push(`check that other machines may read the status: http.listen is ${http.listen}, unless you gave --http`);
  if (audit.redis !== null) lines.push('audit.redis was left out: set it in each new home yourself');
  if (notify !== undefined) lines.push('notify was left out: set it in each new home yourself, with its files');
  if (keys.backup.length > 0) lines.push('keys.backup was left out: give each new home a backup key of its own');
  if (backup?.directory !== undefined)
    lines.push(`check backup.directory in each new home: ${JSON.stringify(backup.directory)} is the proposer's`);
  if (keys.passphraseCommand !== undefined)
    lines.push(
      '!! keys.passphraseCommand was left out. members change never passes it on, so the proposer may be compromised',
    );
  return lines;
}

function describeNode(node: NodeConfig): string {
  if (node.kind === 'dial') return node.address;
  return `${node.listen} (${node.tls.mode === 'mutual' ? `with a certificate by ${node.tls.clientCa}` : 'ANYBODY who reaches it'})`;
}

/**
 * Which RPC endpoints go from the proposer of a change to a newcomer: only those that are no more
 * than a host and a port. A path may be a token, and the file of a change is passed around. And a
 * lying proposer could have any private file sent to its own endpoint, as a password.
 *
 * Takes the other endpoints out of the document. @returns the chains that it then has
 */
function keepPlainEndpoints(document: Document, chains: Config['chains']): Config['chains'] {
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
