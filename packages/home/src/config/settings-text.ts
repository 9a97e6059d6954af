/**
 * The only writer of a whole quorumsign.yaml. People and their scripts edit the file, so its layout is
 * steady: one line for each setting, cosigner and node, and names and addresses in quotes.
 */

import { Document, isCollection, isScalar, isSeq, type Node, visit } from 'yaml';
import type { z } from 'zod';
import { configSchema } from './schema.js';

/** A quorumsign.yaml as it is written, without defaults. */
export type Settings = z.input<typeof configSchema>;

const QUOTED = ['cluster', 'cosigner', 'name', 'address', 'listen', 'chainId', 'rpc'];
const LISTS = ['cosigners', 'chains', 'nodes'];
const BEGINS_A_PARAGRAPH = ['cosigners', 'peer', 'chains', 'keys', 'raft', 'http'];

/** Each comment stands once, at the first setting of its name. */
const ABOVE: Readonly<Record<string, string>> = {
  cosigners: 'The same on every cosigner. The id is the one of the share.',
  nodes:
    'address: a node that this cosigner dials, its priv_validator_laddr. listen: where a node dials this cosigner (grpc://).',
  limits:
    'heightJump: heights that a node may ask for ahead of where the chain can be by now, so that a bad node cannot use them up.',
};
const BESIDE: Readonly<Record<string, string>> = {
  cluster: 'in every certificate and handshake',
  cosigner: 'which of the list below this is',
  threshold: 'of the first epoch, as the list below; for others see quorumsign members show',
  peer: 'where the other cosigners reach this one',
  key: 'all cosigners make the key together: quorumsign keys generate',
  rpc: 'shows missed blocks and a second signer; no endpoint is trusted',
  standBy: 'a new store signs nothing until quorumsign resume',
  extensions: 'or never, on a chain without vote extensions: saves a signature a height',
  keys: 'age1…: public keys whose offline private keys open backups (docs/backups.md)',
  raft: 'longer where the cosigners are far apart: election at least 10 round trips',
  signing: 'after this no answer is given and the node turns to another cosigner',
  http: '/healthz /readyz /metrics /status, and the page at /',
  audit: 'the history of what was asked and signed: quorumsign explain HEIGHT',
};

/** @param head - the comment at the top. It holds no text of a user but a checked name */
export function renderSettings(settings: Settings, head: string): string {
  const document = settingsDocument(settings);
  document.commentBefore = head.replace(/^/gm, ' ');
  return document.toString({ lineWidth: 0, doubleQuotedAsJSON: true });
}

export function settingsDocument(settings: Partial<Settings>): Document {
  const { shape } = configSchema;
  const chains = settings.chains?.map((chain) => inOrderOf(shape.chains.element.shape, chain));
  const document = new Document(inOrderOf(shape, { ...settings, chains }), { aliasDuplicateObjects: false });
  const commented = new Set<string>();
  visit(document, {
    Pair(_at, pair) {
      // A new document has a node for every key and value.
      const { key, value } = pair as { key: Node; value: Node };
      const name = String(key);
      layOut(name, value);
      if (!commented.has(name)) {
        key.spaceBefore = BEGINS_A_PARAGRAPH.includes(name);
        if (name in ABOVE) key.commentBefore = ` ${ABOVE[name]}`;
        if (name in BESIDE) value.comment = ` ${BESIDE[name]}`;
        commented.add(name);
      }
      return name === 'chains' ? undefined : visit.SKIP;
    },
  });
  return document;
}

function layOut(name: string, value: Node): void {
  if (name === 'chains') return;
  const lines = LISTS.includes(name) && isSeq(value) && value.items.length > 0 ? value.items : [value];
  for (const line of lines) if (isCollection(line)) line.flow = true;
  visit(value, {
    Scalar(role, scalar, path) {
      const pair = path.at(-1);
      const owner = role === 'value' && pair && 'key' in pair && isScalar(pair.key) ? String(pair.key) : name;
      if (role !== 'key' && QUOTED.includes(owner)) scalar.type = 'QUOTE_DOUBLE';
    },
  });
}

function inOrderOf(shape: object, value: object): object {
  const names = Object.keys(shape);
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => names.indexOf(a) - names.indexOf(b)));
}
