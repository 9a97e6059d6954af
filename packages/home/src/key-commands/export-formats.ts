/** All that differs between the signers to which a key can go: which files it gets, and what is in them. */

import { join } from 'node:path';
import { refusedUnchanged, usageError } from '@quorumsign/base';
import { clampedFromSecret, type ForeignShares, type Frost, type RandomBytes } from '@quorumsign/frost';
import { COSIGNERS_MAX } from '../config/schema.js';
import { addressOfKeyFile } from '../create/deal-key.js';
import { addressOf } from '../keystore/ed25519.js';
import { openSeed } from '../keystore/sealed-seed.js';
import type { FoundSeed } from '../keystore/seed-files.js';
import { chainFileName } from '../keystore/share-files.js';
import { readHorcruxShard } from '../other-signers/horcrux-files.js';
import { renderCometbftKey, renderHorcruxShard, renderTmkmsKey } from '../other-signers/render-keys.js';
import type { StateForm } from '../other-signers/render-state.js';
import { noSeedText } from './seeds.js';

const PREFIX_BYTES = 32;

export interface FormatTools {
  readonly frost: Frost & ForeignShares;
  readonly randomBytes: RandomBytes;
}

/** What every cosigner knows of a key. */
export interface KnownKey {
  readonly chainId: string;
  readonly groupKey: Uint8Array;
  readonly seed: FoundSeed;
}

export interface ExportFormat {
  readonly signer: StateForm;
  /** Paths below the directory of the export. All state files have the same content. */
  paths(chainId: string): { readonly keys: readonly string[]; readonly states: readonly string[] };
  /** @returns what only the whole key can tell. @throws Problem `REFUSED` */
  check(key: KnownKey): string[];
  /** @returns the contents of the key files, in their order. @throws Problem `REFUSED`, `key` */
  render(key: KnownKey, secret: Uint8Array, tools: FormatTools): string[];
  /** The address that the secrets in these key files give, if any. @throws Problem `key`, FrostError */
  addressIn(files: readonly string[], tools: FormatTools): Promise<string | undefined>;
}

export interface FormatRequest {
  /** Default: tmkms. */
  readonly to?: StateForm | undefined;
  /** For Horcrux. Default: 3. */
  readonly shards?: number | undefined;
  /** For Horcrux. Default: the smallest majority. */
  readonly threshold?: number | undefined;
}

/** @throws Problem `USAGE` */
export function chooseFormat({ to = 'tmkms', ...size }: FormatRequest): ExportFormat {
  if (to !== 'horcrux') {
    if ((size.shards ?? size.threshold) !== undefined) throw usageError('--shards and --threshold need --to horcrux');
    return to === 'tmkms' ? TMKMS : COMETBFT;
  }
  const { shards, threshold } = horcruxSize(size);
  return horcrux(shards, threshold);
}

/** @throws Problem `USAGE` */
export function horcruxSize({ shards = 3, threshold = majorityOf(shards) }: FormatRequest): {
  shards: number;
  threshold: number;
} {
  if (shards < 2 || shards > COSIGNERS_MAX)
    throw usageError(`--shards: expected 2 to ${COSIGNERS_MAX}, found ${shards}`);
  if (threshold >= majorityOf(shards) && threshold <= shards) return { shards, threshold };
  throw usageError(
    `--threshold: Horcrux needs ${majorityOf(shards)} to ${shards} of ${shards} shards, not ${threshold}`,
  );
}

const COMETBFT: ExportFormat = {
  signer: 'cometbft',
  paths: (chainId) => ({
    keys: [join(chainFileName(chainId), 'priv_validator_key.json')],
    states: [join(chainFileName(chainId), 'priv_validator_state.json')],
  }),
  check: (key) => {
    sealedSeedOf(key);
    return [];
  },
  render: (key, secret) => {
    const seed = openSeed(sealedSeedOf(key), secret, key.groupKey);
    const text = renderCometbftKey(seed);
    seed.fill(0);
    return [text];
  },
  addressIn: addressInKeyFile,
};

const TMKMS: ExportFormat = {
  signer: 'tmkms',
  paths: (chainId) => ({
    keys: [`${chainFileName(chainId)}-consensus.key`],
    states: [`${chainFileName(chainId)}-state.json`],
  }),
  check: ({ chainId, seed }) => (seed.kind === 'good' ? [] : [`whether tmkms can load the key of ${chainId}`]),
  render: ({ chainId }, secret, { randomBytes }) => {
    const scalar = clampedFromSecret(secret);
    if (scalar === undefined)
      throw refusedUnchanged(
        `tmkms cannot use the key of ${chainId}, and would load it as another key: tmkms sets four bits of every key, and here they are different. ` +
          'All cosigners have made this key together (keys generate), or an early version made it. It can leave with --to horcrux. Or keep signing with this cosigner, or take others in again: quorumsign members change --add. To export the other keys without this one, back up shares/ and move its files out of it',
      );
    const prefix = randomBytes(PREFIX_BYTES);
    const text = renderTmkmsKey(scalar, prefix);
    for (const each of [scalar, prefix]) each.fill(0);
    return [text];
  },
  addressIn: addressInKeyFile,
};

/** The directories are those of `horcrux create-ed25519-shards`, each with `state/` as in a home. */
function horcrux(shards: number, threshold: number): ExportFormat {
  const identifiers = upTo(shards);
  const inEach = (path: string): string[] => identifiers.map((id) => join(horcruxHome(id), path));
  return {
    signer: 'horcrux',
    paths: (chainId) => ({
      keys: inEach(`${chainId}_shard.json`),
      states: ['priv_validator', 'share_sign'].flatMap((kind) => inEach(`state/${chainId}_${kind}_state.json`)),
    }),
    check: ({ chainId }) => {
      if (chainId.includes('/'))
        throw refusedUnchanged(`Horcrux names its files by the chain id, and ${chainId} has a slash`);
      return [];
    },
    render: ({ groupKey }, secret, { frost, randomBytes: random }) =>
      frost.deal({ secret, threshold, identifiers, epoch: 1, random }).shares.map((each) => {
        const text = each.reveal((share) => renderHorcruxShard({ identifier: each.identifier, groupKey, share }));
        each.destroy();
        return text;
      }),
    addressIn: async (files, { frost }) => {
      const points = new Map<number, Uint8Array>();
      let groupKey: Uint8Array | undefined;
      for (const file of files) {
        const { identifier, share: bytes, groupKey: named } = await readHorcruxShard(file);
        const share = frost.importShare({ identifier, epoch: 1, bytes });
        points.set(identifier, frost.pointOf(share));
        share.destroy();
        bytes.fill(0);
        groupKey = named;
      }
      return groupKey && addressOf(frost.groupOfPoints({ epoch: 1, threshold, groupKey, points }).groupKey);
    },
  };
}

function sealedSeedOf({ chainId, groupKey, seed }: KnownKey): Uint8Array {
  if (seed.kind === 'good') return seed.sealed;
  throw refusedUnchanged(
    `A priv_validator_key.json holds the seed of its key. ${noSeedText(seed, chainId, addressOf(groupKey))}. Without a seed, the key can leave with --to horcrux, and perhaps with --to tmkms`,
  );
}

async function addressInKeyFile([keyFile = '']: readonly string[], tools: FormatTools): Promise<string> {
  return await addressOfKeyFile(tools, keyFile);
}

function horcruxHome(id: number): string {
  return `cosigner_${id}`;
}

function majorityOf(shards: number): number {
  return Math.floor(shards / 2) + 1;
}

function upTo(last: number): number[] {
  return Array.from({ length: last }, (_, at) => at + 1);
}
