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
    heightJump: integer(1, 1_000_000).default(DEFAULT_LIMITS.heightJump),
    ...RETIRED_LIMITS,
    roundMax: integer(0, 2_147_483_647).default(DEFAULT_LIMITS.roundMax),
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
  chainId: chainIdText,
  /**
   * This chain has the key of that one: it was upgraded, and has a new id. Ignored once it has a
   * share.
   */
  keyOf: chainIdText.optional(),
  nodes: z.array(nodeEntry).max(NODES_MAX, `a chain can have at most ${NODES_MAX} nodes`).default([]),
  rpc: rpcEntry,
  limits,
  extensions: z.enum(SIGN_EXTENSIONS, `expected one of ${SIGN_EXTENSIONS.join(', ')}`).default('when-wanted'),
  rawBytes: rawBytesEntry,
  /** Whose votes an overloaded leader signs first. Without it: normal. */
  priority: z.enum(['high', 'normal', 'low'], 'expected high, normal or low').optional(),
  floor,
  /** Another signer has the key. A store without a mark signs nothing until `quorumsign resume`. */
  standBy: z.boolean('expected true or false').optional(),
  /** How long the nodes may ask for no vote. Without it, that follows from the chain's blocks. */
  silenceAfter: duration(10_000, 365 * 86_400_000).optional(),
  /**
   * The cosigners make the key together: `quorumsign keys generate`. Without it, the home must have
   * a share.
   */
  key: z.literal('generate', 'expected generate').optional(),
  /** They may make its next key together: `quorumsign keys next`. */
  nextKey: z.literal('generate', 'expected generate').optional(),
});

const backupKey = z.string().superRefine((text, context) => {
  const message = backupKeyProblem(text);
  if (message !== undefined) context.addIssue({ code: 'custom', message });
});

const cosigner = z.strictObject({ name: cosignerName, id: integer(1, 65_535), address: peerAddress });

export const configSchema = z.strictObject({
  /** Of this file's format. A file without it has version 1, which is never written out. */
  version: z.literal(FORMATS.configuration.version, `expected ${FORMATS.configuration.version}`).optional(),
  cluster: clusterName,
  cosigner: cosignerName,
  threshold: integer(1, COSIGNERS_MAX),
  cosigners: z
    .array(cosigner)
    .min(2, 'expected at least 2 cosigners')
    .max(COSIGNERS_MAX, `a cluster has at most ${COSIGNERS_MAX} cosigners`),
  peer: z.strictObject({ listen: hostPort }),
  /** By cosigner: the address at which this one dials it, instead of the one that its epoch has. */
  peers: z.record(cosignerName, peerAddress).default({}),
  chains: z
    .array(chain)
    .min(1, 'expected at least one chain')
    .max(CHAINS_MAX, `a cluster signs for at most ${CHAINS_MAX} chains`),
  keys: z
    .strictObject({
      /** How often the cosigners make new shares by themselves. */
      refresh: duration(10_000, 3650 * 86_400_000).optional(),
      /** Recipients of age. Their private keys are offline, and open every share file too. */
      backup: z.array(backupKey, 'expected a list of public age keys: [age1…]').max(BACKUP_KEYS_MAX).default([]),
      /** A program and its arguments. It prints the passphrase of this home. */
      passphraseCommand: passphraseCommandEntry,
    })
    .prefault({}),
  backup: z
    .strictObject({
      /** The cosigner writes a backup there whenever its shares, configuration or certificates change. */
      directory: z.string().regex(/^\//, 'expected an absolute path, on another disk than the home').optional(),
      /** A missing backup is a warning, and a scheduled refresh waits. Default: whether there is a directory. */
      required: z.boolean().optional(),
    })
    .optional(),
  notify: notifyEntry,
  raft: z
    .strictObject({
      heartbeat: duration(10, 10_000).prefault('100ms'),
      election: duration(50, 60_000).prefault('300ms'),
    })
    .prefault({}),
  signing: z.strictObject({ deadline: duration(100, 60_000).prefault('2500ms') }).prefault({}),
  http: z.strictObject({ listen: listenAddress.default('127.0.0.1:7080') }).prefault({}),
  audit: z
    .strictObject({
      /** Largest size of the history. */
      megabytes: z.int().min(10, 'expected at least 10').max(1_000_000).default(256),
      /** The history may grow to this for each chain, and is compressed. */
      megabytesPerChain: z.int().min(0).max(100_000).optional(),
      redis: redisEntry.nullable().default(null),
    })
    .prefault({}),
  log: z
    .strictObject({ level: z.enum(LOG_LEVELS).default('info'), format: z.enum(LOG_FORMATS).default('json') })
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
