/**
 * `certs node-ca` makes a CA for nodes. With `certs issue`, that CA issues a certificate for one side of a
 * connection between a node and this signer.
 */

import { usageError } from '@quorumsign/base';
import { createNodeCa, dialProblem, issueForNodes, isWildcardHost } from '@quorumsign/home';
import type { NodeCertificateRole } from '@quorumsign/net/pki';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext } from '../../context.js';
import { wholeNumber } from '../flag-values.js';

/** @throws Problem `USAGE`, `WOULD_OVERWRITE`, `FILE`, `key`, `certificate` */
export async function certsIssue(
  flags: Input<'certs issue'>,
  _options: unknown,
  context: CommandContext,
): Promise<CommandAnswer> {
  const role = roleOf(flags.for);
  const ca = need(flags.ca, '--ca DIR, made with quorumsign certs node-ca');
  const out = need(flags.out, '--out DIR');
  if (flags.san.length === 0) {
    const which = role === 'signer' ? 'each host or address that a node dials' : 'what the node is called';
    throw usageError(`--san is missing: give at least one name (${which}); nobody looks at a common name`);
  }
  const wildcard = flags.san.map((san) => san.replace(/^(?:DNS|IP):/i, '')).find(isWildcardHost);
  if (wildcard !== undefined) throw usageError(`--san: ${dialProblem(wildcard, `the ${role}'s`)}`);
  const days = wholeNumber('--days', flags.days);
  const { certificate, key, authority, fingerprint, notAfter } = await issueForNodes(context, {
    role,
    ca,
    out,
    san: flags.san,
    name: flags.name,
    days,
  });
  return {
    json: { for: role, certificate, key, authority, fingerprint, notAfter },
    text: `${certificate}  until ${notAfter}\n${key}\n\n${nextStep(role, { certificate, key, authority })}`,
  };
}

interface IssuedPaths {
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
}

function nextStep(role: NodeCertificateRole, { certificate, key, authority }: IssuedPaths): string {
  if (role === 'node')
    return `On the node, [priv-validator] of config.toml, all three or it speaks plain text:
  client-certificate-file = "${certificate}"
  client-key-file = "${key}"
  root-ca-file = "${authority}"`;
  return `In quorumsign.yaml, beside listen, once copied into tls/ of the home:
  tls: { mode: mutual, certificate: tls/node.pem, key: tls/node-key.pem, clientCa: tls/node-ca.pem }
or with cluster create:
  --tls mutual --tls-certificate ${certificate} --tls-key ${key} --tls-client-ca ${authority}`;
}

function roleOf(text: string | undefined): NodeCertificateRole {
  if (text === 'signer' || text === 'node') return text;
  const found = text === undefined ? 'none' : JSON.stringify(text);
  throw usageError(`--for: expected signer (what this side shows) or node (what a node shows), found ${found}`);
}

function need(value: string | undefined, flag: string): string {
  if (value !== undefined && value !== '') return value;
  throw usageError(`${flag} is missing; see quorumsign certs issue --help`);
}

/** @throws Problem `USAGE`, `WOULD_OVERWRITE`, `key`, `certificate` */
export async function certsNodeCa(
  flags: Input<'certs node-ca'>,
  _options: unknown,
  context: CommandContext,
): Promise<CommandAnswer> {
  const years = wholeNumber('--years', flags.years);
  const { certificate, key, subject, fingerprint, notAfter } = await createNodeCa(context, { ...flags, years });
  return {
    json: { certificate, key, subject, fingerprint, notAfter },
    text: `${certificate}  the CA, until ${notAfter}: root-ca-file of nodes, clientCa of cosigners
${key}  its key: keep it offline; a person who has it can make certificates for nodes`,
  };
}
