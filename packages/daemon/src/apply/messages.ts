/**
 * What `cluster apply` asks of one home, and what the home reports. Both travel as JSON through the
 * standard input and output of `quorumsign cluster part`. The reader of a report does not trust it.
 */

import { KEYS_MAX } from '@quorumsign/core';
import {
  CHAINS_MAX,
  CONFIG_BYTES_MAX,
  COSIGNERS_MAX,
  cosignerName,
  passphraseCommandEntry,
  SECRET_BYTES_MAX,
  SERVICES,
} from '@quorumsign/home';
import { givenActSchema } from '@quorumsign/home/history';
import { z } from 'zod';
import { height, statusSchema } from '../status/status-schema.js';
import { revisionSchema, revisionsSchema } from './edits.js';
import { horcruxStepSchema } from './horcrux-step.js';

const word = z.string().max(300);
const pem = z.string().max(64 * 1024);
const configText = z.string().max(CONFIG_BYTES_MAX);
const changeText = z.string().max(8 * CONFIG_BYTES_MAX);
/** It names a file. */
const runId = z.string().regex(/^\w[\w.-]{0,120}$/);
const epochName = z.object({ number: z.int().min(1), name: z.string().regex(/^[0-9a-f]{0,64}$/) });
const fewOf = <Item extends z.ZodType>(item: Item) => z.array(item).max(2 * COSIGNERS_MAX);

/** `dealing` tells apart two splits of one key, whose shares do not fit together. */
const key = z.object({ keyId: word, address: z.string().regex(/^[0-9A-F]{40}$/), dealing: word });

export const deliverySchema = z.object({
  epoch: epochName,
  /** The two files of each key share, and the key's sealed seed, in base64. */
  keys: z
    .array(
      key.extend({
        publicPart: z.base64(),
        share: z.base64(),
        isEncrypted: z.boolean(),
        sealedSeed: z.base64().optional(),
      }),
    )
    .max(KEYS_MAX),
  /** Only for a machine without a home. Where Helm has the settings and certificates, `files` is missing. */
  home: z
    .object({
      files: z.object({ config: configText, ca: pem, certificatePem: pem, keyPem: pem }).optional(),
      admission: changeText.optional(),
    })
    .optional(),
});

const token = z.object({ service: z.enum(SERVICES), secret: z.string().max(SECRET_BYTES_MAX).optional() });

/** A home may have key shares of several epochs. */
const shareFiles = <Item extends z.ZodType>(item: Item) => z.array(item).max(8 * KEYS_MAX);
const shareFile = z.base64().max(64 * 1024);

/** The answer to `locked-shares`: the public part of the home's next key, and the files that need it. */
export const lockedSharesSchema = z.object({
  homeKey: word,
  shares: shareFiles(z.object({ file: z.string().max(4096), content: shareFile })),
});

export const requestSchema = z.discriminatedUnion('do', [
  z.object({ do: z.literal('report'), run: runId.optional() }),
  z.object({ do: z.literal('lock'), run: runId, replaces: runId.optional() }),
  z.object({ do: z.literal('unlock'), run: runId }),
  z.object({ do: z.literal('deliver'), run: runId, delivery: deliverySchema }),
  z.object({ do: z.literal('accept'), run: runId }),
  // Nothing reads `needs`, but release 0.4.0 refuses a request without it.
  z.object({ do: z.literal('settings'), run: runId, text: configText, needs: z.enum(['reload', 'restart']) }),
  z.object({ do: z.literal('certificate'), run: runId, certificatePem: pem, keyPem: pem }),
  z.object({ do: z.literal('trust'), run: runId, ca: pem }),
  z.object({ do: z.literal('locked-shares'), run: runId }),
  z.object({
    do: z.literal('relock'),
    run: runId,
    homeKey: word,
    shares: shareFiles(z.object({ before: shareFile, after: shareFile })),
  }),
  z.object({ do: z.literal('tokens'), run: runId, tokens: z.array(token).max(SERVICES.length) }),
  z.object({ do: z.literal('revision'), run: runId, revision: revisionSchema }),
  z.object({ do: z.literal('horcrux'), run: runId, step: horcruxStepSchema }),
  z.object({ do: z.literal('backup') }),
  z.object({ do: z.literal('knowledge') }),
  z.object({ do: z.literal('restore'), run: runId, homeKey: word, archive: z.base64() }),
  z.object({ do: z.literal('make-secret'), run: runId, command: passphraseCommandEntry.unwrap() }),
  z.object({ do: z.literal('try-secret'), command: passphraseCommandEntry }),
]);

const status = z.object({
  cluster: word,
  cosigner: word,
  version: word,
  ready: z.boolean(),
  role: word,
  epoch: z.int(),
  peers: fewOf(z.object({ name: word, connected: z.boolean(), fenced: z.boolean().optional() })),
  threshold: z.int(),
  sick: statusSchema.shape.sick,
  signers: statusSchema.shape.signers,
  chains: z
    .array(
      z.object({
        chainId: word,
        address: word.nullable(),
        height: height.nullish(),
        round: z.int().nullish(),
        step: z.enum(['proposal', 'prevote', 'precommit']).nullish(),
        resetNumber: z.int().optional(),
        nodes: z.array(z.object({ address: z.string(), connected: z.boolean(), relay: word.optional() })).optional(),
        pause: z.object({ cause: word }).optional(),
        silence: z.object({ cause: word }).nullish(),
        onChain: z.object({ active: z.boolean().nullable() }).optional(),
      }),
    )
    .max(CHAINS_MAX),
  badChains: z
    .array(z.object({ chainId: word }))
    .max(CHAINS_MAX)
    .optional(),
});

export const reportSchema = z.object({
  /** The run that may change this home. */
  lease: z.object({ run: runId, idleMs: z.number() }).optional(),
  /** Without it, the command of release 0.4.0 would not try the passphrase before a restart. */
  hasChannel: z.boolean().optional(),
  /** The caller's ssh key may only look and pause, and has got only a part of the report. */
  isOnCall: z.boolean().optional(),
  /** Missing if the program there keeps none. */
  revisions: revisionsSchema.optional(),
  lastApply: givenActSchema.pick({ by: true, reason: true }).extend({ at: z.iso.datetime() }).optional(),
  config: configText.optional(),
  ca: pem.optional(),
  certificate: pem.optional(),
  /** By service: the digest of its file in `notify/`. */
  tokens: z.record(word, word).optional(),
  hasStore: z.boolean(),
  hasShares: z.boolean(),
  isEncrypted: z.boolean(),
  /** The public key to which this home's key shares are encrypted. */
  homeKey: word.optional(),
  /** Missing for a newcomer, which has `admission`. */
  epoch: epochName
    .extend({
      threshold: z.int().min(1),
      members: fewOf(z.object({ name: cosignerName, identifier: z.int().min(1).max(65_535), address: word })),
    })
    .optional(),
  admission: changeText.optional(),
  formerMembers: z.array(word).max(1000).default([]),
  keys: z.array(key).max(KEYS_MAX).default([]),
  /** The chains that this home would not sign after a start. */
  held: z.array(word).max(KEYS_MAX).default([]),
  /** The chains that have begun again. */
  resets: z
    .array(z.object({ chainId: word, resetNumber: z.int() }))
    .max(KEYS_MAX)
    .optional(),
  delivery: z
    .object({
      isAccepted: z.boolean(),
      epoch: epochName,
      keys: z.array(key).max(KEYS_MAX),
      /** Of the first home of a new cluster. */
      ca: pem.optional(),
    })
    .optional(),
  /** The running cosigner has not read its newest files yet. */
  needs: z.enum(['reload', 'restart']).optional(),
  /** What the running cosigner has read. */
  loaded: z.object({ config: configText, certificate: pem, keyIds: z.array(word).max(KEYS_MAX) }).optional(),
  /** Its store is a first one, and has not met all members yet. */
  awaitsAll: z.boolean().optional(),
  /** The part of a backup's name that changes with its content. */
  backup: word.optional(),
  /** Missing if the cosigner does not run. */
  status: status.extend({ others: fewOf(z.object({ name: word, status: status.optional() })) }).optional(),
  changes: z
    .object({
      change: z.object({ id: word, change: changeText, isWithdrawn: z.boolean() }).nullable(),
      proposals: fewOf(z.object({ id: word, change: changeText })),
      /** The old key shares are being destroyed. */
      isEnding: z.boolean().optional(),
      notDestroyed: z.string().optional(),
    })
    .optional(),
});

export type Delivery = z.infer<typeof deliverySchema>;
export type PartRequest = z.infer<typeof requestSchema>;
export type HomeReport = z.infer<typeof reportSchema>;
export type ReportedKey = z.infer<typeof key>;
export type ReportedStatus = z.infer<typeof status>;
