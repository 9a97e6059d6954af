/**
 * The shape of quorumsign.yaml. It is strict: unknown keys are errors, numbers
 * have limits, and durations have units. `check-config.ts` has the rules that concern several
 * values.
 */

import { FORMATS } from '@quorumsign/base';
import { DEFAULT_LIMITS } from '@quorumsign/core';
import { parseListenAddress } from '@quorumsign/net/http';
import { NAME_BYTES_MAX } from '@quorumsign/net/pki';
import { CHAIN_ID_BYTES_MAX, isNextKeyId } from '@quorumsign/sign-state';
import { MEMBERS_MAX } from 'raft-ts';
import { z } from 'zod';
import { backupKeyProblem } from '../keystore/backup-keys.js';
import { RETIRED_LIMITS } from '../migrate/old-fields.js';
import { dialProblem } from './addresses.js';
import { formatDuration, parseDurationMs } from './duration.js';
import { nodeEntry } from './node-entry.js';
import { notifyEntry } from './notify-entry.js';
import { passphraseCommandEntry } from './passphrase-command-entry.js';
import { CHAINS_MAX, HEIGHT_MAX, LOG_FORMATS, LOG_LEVELS } from './ranges.js';
import { rawBytesEntry } from './raw-bytes-entry.js';
import { redisEntry } from './redis-entry.js';
import { rpcEntry } from './rpc-entry.js';

const SIGN_EXTENSIONS = ['when-wanted', 'never'] as const;
export const COSIGNERS_MAX = MEMBERS_MAX;
export const NODES_MAX = 16;
const BACKUP_KEYS_MAX = 16;

/** A name is used as a folder name, as a label, and in a certificate. */
const NAME_PATTERN = /^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,62})$/;

export const cosignerName = z
  .string()
  .regex(NAME_PATTERN, 'expected a name of 1 to 63 letters, digits, dots, dashes and underscores');
const clusterName = z
  .string()
  .min(1, 'expected a name')
  .refine((name) => Buffer.byteLength(name) <= NAME_BYTES_MAX, `expected at most ${NAME_BYTES_MAX} bytes`);
export const chainIdText = z
  .string()
  .min(1, 'expected a chain id')
  .refine((id) => Buffer.byteLength(id) <= CHAIN_ID_BYTES_MAX, `expected at most ${CHAIN_ID_BYTES_MAX} bytes`)
  // An unpaired surrogate has no UTF-8, so neither sign bytes nor a file's name can have it.
  .refine((id) => !/\p{Cs}/u.test(id), 'expected valid Unicode')
  .refine((id) => !isNextKeyId(id), 'this is the name of a next key; give the id of its chain');

/**
 * For a chain id or a cluster's name that is typed for the first time. Homes may have any, so the
 * schema does not ask this.
 */
export function typedNameProblem(name: string): string | undefined {
  if (name === name.trim() && !/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|[^\S ]/u.test(name)) return undefined;
  const shown = JSON.stringify(name).replace(
    /[^ -~]/g,
    (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return `${shown} has an invisible character, or a space at one end. Type it again without`;
}

/** `HOST:PORT` with a port that can be dialled. */
export const hostPort = z.string().refine((text) => portOf(text) >= 1, 'expected HOST:PORT, a port from 1 to 65535');
/** The address at which the others dial a cosigner. */
export const peerAddress = hostPort.superRefine((text, context) => {
  if (portOf(text) < 1) return; // `hostPort` has already reported this.
  const message = dialProblem(parseListenAddress(text).host, "this cosigner's");
  if (message !== undefined) context.addIssue({ code: 'custom', message });
});
const listenAddress = z.string().refine((text) => portOf(text) >= 0, 'expected HOST:PORT, a port from 0 to 65535');

function duration(minMs: number, maxMs: number) {
  const range = `from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`;
  return z
    .string(`expected a duration with its unit, such as "${formatDuration(minMs)}"`)
    .transform((text, context) => {
      const ms = parseDurationMs(text);
      if (ms !== undefined && ms >= minMs && ms <= maxMs) return ms;
      const found = JSON.stringify(text);
      const message = `expected a duration ${range} with its unit (ms, s, m, h, d), found ${found}`;
      context.addIssue({ code: 'custom', message });
      return z.NEVER;
    });
}

function integer(min: number, max: number) {
  const message = `expected a whole number from ${min} to ${max}`;
  return z.number(message).int(message).min(min, message).max(max, message);
}

const limits = z
  .strictObject({
    heightJump: integer(1, 1_000_000)
      .default(DEFAULT_LIMITS.heightJump)
      .describe('How many heights a node may be ahead of where the chain can be'),
    ...RETIRED_LIMITS,
    roundMax: integer(0, 2_147_483_647).default(DEFAULT_LIMITS.roundMax).describe('The highest round that is signed'),
  })
  .prefault({});

/** A height as a string, as in CometBFT's files, or as a number if it is exact. 0: never signed. */
const floor = z
  .union([z.string(), z.number().int().nonnegative()], 'expected a height, such as "1234567"')
  .transform((value, context) => {
    const height = /^[0-9]{1,19}$/.test(String(value)) ? BigInt(value) : -1n;
    if (height >= 0n && height <= HEIGHT_MAX) return height;
    context.addIssue({
      code: 'custom',
      message: `expected a height from 0 to ${HEIGHT_MAX}, found ${JSON.stringify(value)}`,
    });
    return z.NEVER;
  })
  .optional();

const chain = z.strictObject({
  chainId: chainIdText.describe("The chain_id of the chain's genesis file"),
  keyOf: chainIdText.optional().describe('The former id of a chain that was upgraded. This one gets the same key'),
  nodes: z.array(nodeEntry).max(NODES_MAX, `a chain can have at most ${NODES_MAX} nodes`).default([]),
  rpc: rpcEntry,
  limits,
  extensions: z
    .enum(SIGN_EXTENSIONS, `expected one of ${SIGN_EXTENSIONS.join(', ')}`)
    .default('when-wanted')
    .describe(
      'never saves a signature at each height. CometBFT 0.38.0 to 0.38.10, and chains with vote extensions, panic with it',
    ),
  rawBytes: rawBytesEntry,
  priority: z
    .enum(['high', 'normal', 'low'], 'expected high, normal or low')
    .optional()
    .describe('Whose votes an overloaded leader signs first; default normal'),
  floor: floor.describe('Nothing up to this height is signed. 0 says that the key has never signed'),
  standBy: z
    .boolean('expected true or false')
    .optional()
    .describe('An entry that appears with it waits for resume. Removing the line releases nothing'),
  silenceAfter: duration(10_000, 365 * 86_400_000)
    .optional()
    .describe('How long the nodes may ask for no vote, as with blocks on demand; default by the block time'),
  key: z
    .literal('generate', 'expected generate')
    .optional()
    .describe('The cosigners make a new key together, if the chain has none'),
  nextKey: z
    .literal('generate', 'expected generate')
    .optional()
    .describe("The cosigners may make the chain's next key together"),
});

const backupKey = z.string().superRefine((text, context) => {
  const message = backupKeyProblem(text);
  if (message !== undefined) context.addIssue({ code: 'custom', message });
});

const cosigner = z.strictObject({
  name: cosignerName,
  id: integer(1, 65_535).describe('The identifier of its key share'),
  address: peerAddress,
});

export const configSchema = z.strictObject({
  version: z
    .literal(FORMATS.configuration.version, `expected ${FORMATS.configuration.version}`)
    .optional()
    .describe("The version of the file's format"),
  cluster: clusterName.describe("The cluster's name, which is in every certificate"),
  cosigner: cosignerName.describe("This cosigner's name"),
  threshold: integer(1, COSIGNERS_MAX).describe('How many cosigners a signature needs: more than half'),
  cosigners: z
    .array(cosigner)
    .min(2, 'expected at least 2 cosigners')
    .max(COSIGNERS_MAX, `a cluster has at most ${COSIGNERS_MAX} cosigners`),
  peer: z.strictObject({ listen: hostPort.describe('Where the other cosigners connect') }),
  peers: z
    .record(cosignerName, peerAddress)
    .default({})
    .describe('Dials a cosigner at another address than its own: { beta: "HOST:PORT" }'),
  chains: z
    .array(chain)
    .min(1, 'expected at least one chain')
    .max(CHAINS_MAX, `a cluster signs for at most ${CHAINS_MAX} chains`),
  keys: z
    .strictObject({
      refresh: duration(10_000, 3650 * 86_400_000)
        .optional()
        .describe('How often the cosigners make new key shares by themselves, such as 30d'),
      backup: z
        .array(backupKey, 'expected a list of public age keys: [age1…]')
        .max(BACKUP_KEYS_MAX)
        .default([])
        .describe('Public X25519 keys of age, whose private keys open the backups and the key shares'),
      passphraseCommand: passphraseCommandEntry.describe(
        "A program with its absolute path and its arguments, which prints the home's passphrase",
      ),
    })
    .prefault({}),
  backup: z
    .strictObject({
      directory: z
        .string()
        .regex(/^\//, 'expected an absolute path, on another disk than the home')
        .optional()
        .describe('Where the cosigner writes its own backups. It needs keys.backup'),
      required: z
        .boolean()
        .optional()
        .describe('A missing backup is a warning, and a scheduled refresh waits for it; default true with a directory'),
    })
    .optional(),
  notify: notifyEntry,
  raft: z
    .strictObject({
      heartbeat: duration(10, 10_000)
        .prefault('100ms')
        .describe('How often a follower with a waiting vote probes the leader. Heartbeats are five times rarer'),
      election: duration(50, 60_000)
        .prefault('300ms')
        .describe(
          'At least three times `heartbeat`, and ten round trips. A probe waits a sixth of it, and an idle follower five times it',
        ),
    })
    .prefault({}),
  signing: z
    .strictObject({
      deadline: duration(100, 60_000)
        .prefault('2500ms')
        .describe("How long a request may wait. Then the node's connection is closed without an answer"),
    })
    .prefault({}),
  http: z
    .strictObject({
      listen: listenAddress
        .default('127.0.0.1:7080')
        .describe('Where the status page, the metrics and the health checks are, without authentication'),
    })
    .prefault({}),
  audit: z
    .strictObject({
      megabytes: z
        .int()
        .min(10, 'expected at least 10')
        .max(1_000_000)
        .default(256)
        .describe('The size of the history'),
      megabytesPerChain: z
        .int()
        .min(0)
        .max(100_000)
        .optional()
        .describe('Compresses the history, and raises its size to this for each chain; default 40 above 32 chains'),
      redis: redisEntry.nullable().default(null),
    })
    .prefault({}),
  log: z
    .strictObject({
      level: z.enum(LOG_LEVELS).default('info').describe('The least severe level that is logged'),
      format: z.enum(LOG_FORMATS).default('json').describe('The form of the log'),
    })
    .prefault({}),
});

/** A checked configuration. Durations are in milliseconds. */
export type Config = z.output<typeof configSchema>;

function portOf(text: string): number {
  try {
    return parseListenAddress(text).port;
  } catch {
    return -1; // Not an address at all. The schema's message says what was expected.
  }
}
