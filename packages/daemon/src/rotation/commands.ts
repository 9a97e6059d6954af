/** What the admin socket answers to `keys next`, `keys switch` and `keys remove`. */

import { type Logger, messageOf, refused, shellWord, systemClock } from '@quorumsign/base';
import { type HomeShares, loadUsableConfig } from '@quorumsign/home';
import { addressOf } from '@quorumsign/home/keystore';
import { z } from 'zod';
import type { ChainWatch } from '../chain-watch/chain-watch.js';
import type { DaemonContext } from '../context.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import type { Rotation, Rotations } from '../cosigner/rotations.js';
import { askEachEndpoint, askForSets } from './ask-endpoints.js';
import { checkRemoval } from './check-removal.js';
import type { SwitchHeights } from './switch-heights.js';
import { judgeTrials, tryEndpoint } from './try-endpoints.js';

const chainSchema = z.strictObject({ chainId: z.string() });
const switchSchema = chainSchema.extend({
  height: z
    .string()
    .regex(/^[1-9][0-9]{0,18}$/)
    .nullable(),
});
const removeSchema = chainSchema.extend({
  address: z.string(),
  withoutVotes: z.boolean(),
  evenIfActive: z.string().optional(),
  onlyCheck: z.boolean(),
});

export interface RotationCommandsDeps {
  readonly home: string;
  readonly cosigner: Pick<Cosigner, 'rotations' | 'status'>;
  readonly heights: SwitchHeights;
  readonly watch: Pick<ChainWatch, 'view'>;
  readonly shares: Pick<HomeShares, 'removeKey'>;
  readonly context: Pick<DaemonContext, 'environment' | 'now'>;
  readonly logger: Pick<Logger, 'info'>;
}

export function rotationCommands(deps: RotationCommandsDeps): Record<string, (body: unknown) => Promise<object>> {
  return {
    '/keys/next': async (body) => {
      const { chainId } = chainSchema.parse(body);
      const publicKey = Buffer.from(await generateNext(chainId, deps)).toString('base64');
      // The key exists now, so the operator must hear of it whatever else fails.
      const warnings = await tryEndpoints(chainId, deps).catch((error: unknown) => [
        `the RPC endpoints were not tried: ${messageOf(error)}`,
      ]);
      return { publicKey, warnings };
    },
    '/keys/switch': async (body) => {
      const { chainId, height } = switchSchema.parse(body);
      const { nextKey } = rotationOf(chainId, deps);
      const unconfirmed = await deps.heights.give(chainId, height === null ? undefined : BigInt(height));
      return { address: addressOf(nextKey), unconfirmed, isNeeded: deps.watch.view(chainId)?.isNeeded };
    },
    '/keys/remove': (body) => remove(removeSchema.parse(body), deps),
  };
}

async function generateNext(chainId: string, deps: RotationCommandsDeps): Promise<Uint8Array> {
  const rotations = rotationsOf(chainId, deps);
  const own = rotations.of(chainId);
  if (own?.isSwitched)
    throw refused(
      `${chainId} has switched, and still has its old key. First run on every cosigner: ${removeCommand(chainId, own.oldKey)}`,
    );
  const peers = await deps.heights.exchange();
  const has = peers.filter(({ told }) => told?.nextKeys.some((each) => each.chainId === chainId));
  const isOwn = ({ key }: { readonly key: string }) =>
    own !== undefined && Buffer.from(key, 'base64').equals(own.nextKey);
  if (own !== undefined && peers.every(({ told }) => told?.nextKeys.some(isOwn))) return own.nextKey;
  const mute = peers.filter(({ isConnected, told }) => isConnected && told === undefined).map(({ name }) => name);
  if (mute.length > 0)
    throw refused(`${mute.join(', ')} did not answer. See quorumsign status, and then run this again`);
  const inUse = deps.cosigner.status().chains.find((each) => each.chainId === chainId)?.publicKey ?? new Uint8Array();
  const behind = has.filter(({ told }) =>
    told?.nextKeys.some((each) => each.chainId === chainId && Buffer.from(each.key, 'base64').equals(inUse)),
  );
  if (behind.length > 0)
    throw refused(
      `${behind.map(({ name }) => name).join(', ')} still has the key from before the last rotation. Run quorumsign keys remove there first`,
    );
  return await rotations.generate(chainId);
}

async function tryEndpoints(chainId: string, deps: RotationCommandsDeps): Promise<string[]> {
  const { home, watch, context } = deps;
  const { config } = await loadUsableConfig(home);
  const signedHeight = deps.heights.rotationOf(chainId)?.signedHeight ?? 0n;
  const trials = await askEachEndpoint({ home, config, chainId }, context, (one) =>
    tryEndpoint(one, chainId, systemClock),
  );
  return judgeTrials(trials, watch.view(chainId), signedHeight);
}

async function remove(asked: z.output<typeof removeSchema>, deps: RotationCommandsDeps): Promise<object> {
  const { chainId, address, withoutVotes, evenIfActive, onlyCheck } = asked;
  const { config, bad } = await loadUsableConfig(deps.home);
  // An invalid entry would look like one without rpc.
  if (bad.has(chainId))
    throw refused(`the entry of ${chainId} is invalid. First fix what quorumsign config check names`);
  const rotation = rotationOf(chainId, deps);
  const [next, old] = [addressOf(rotation.nextKey), addressOf(rotation.oldKey)];
  if (address !== next && address !== old)
    throw refused(`${address} is no key of ${chainId}. Its old key is ${old}, and its next one ${next}`);
  const which = address === next ? 'next' : 'old';
  const { signedHeight } = rotation;
  const answers = await askForSets({ home: deps.home, config, chainId, old, next, signedHeight }, deps.context);
  // The cluster may have switched while the endpoints were asked.
  const latest = { ...rotationOf(chainId, deps), signedHeight };
  const verdict = checkRemoval({ key: which, address, withoutVotes, evenIfActive, rotation: latest, answers });
  if ('problem' in verdict) throw refused(`${verdict.problem}. Nothing was changed`);
  // A start compares the keys of the two ids.
  const tied = config.chains.find((each) => each.keyOf !== undefined && [each.chainId, each.keyOf].includes(chainId));
  if (which === 'old' && tied !== undefined)
    throw refused(
      `${tied.chainId} has keyOf: ${tied.keyOf}, and their keys would differ. Take keyOf out of quorumsign.yaml first; the chain keeps its share`,
    );
  if (onlyCheck) return { removed: which, warnings: verdict.warnings };
  rotationsOf(chainId, deps).remove(chainId, which === 'next' ? rotation.nextKey : rotation.oldKey);
  await deps.shares.removeKey(chainId, address).catch((error: unknown) => {
    throw refused(
      `the key is not used any more, but its files are not all removed. Fix the cause, restart this cosigner, and see quorumsign keys show. ${messageOf(error)}`,
    );
  });
  await deps.heights.forget(chainId);
  deps.logger.info({ chainId, address }, 'key share destroyed');
  return { removed: which };
}

function rotationsOf(chainId: string, { cosigner }: RotationCommandsDeps): Rotations {
  const known = cosigner.status().chains.map((each) => each.chainId);
  if (known.includes(chainId)) return cosigner.rotations;
  throw refused(`${chainId} is no chain of this cosigner, which has ${known.join(', ')}`);
}

function rotationOf(chainId: string, deps: RotationCommandsDeps): Rotation {
  const rotation = rotationsOf(chainId, deps).of(chainId);
  if (rotation !== undefined) return rotation;
  throw refused(`${chainId} has only one key on this cosigner; quorumsign keys next makes another`);
}

function removeCommand(chainId: string, key: Uint8Array): string {
  return `quorumsign keys remove --chain-id ${shellWord(chainId)} --address ${addressOf(key)}`;
}
