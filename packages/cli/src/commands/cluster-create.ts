/**
 * `cluster create`: makes the authority, the certificates, the shares and a home for each cosigner
 * in one step.
 */

import { join, resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import { noKeyYet } from '@quorumsign/daemon/status';
import {
  assertNothingThere,
  assertPlaceForHomes,
  type ClusterPlan,
  checkObjectName,
  createCluster,
  publicKeyForms,
  readNodeTlsFiles,
  safetyMarginWarning,
} from '@quorumsign/home';
import type { MarkRecord, Step } from '@quorumsign/sign-state';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import type { CreateFlags } from '../create/create-options.js';
import { floorText } from '../create/floor.js';
import { type PlannedChain, planChain, planListedChains } from '../create/plan-chains.js';
import { planCluster } from '../create/plan-cluster.js';
import { assertFitsHelm } from '../create/plan-rpc.js';
import { readmeText } from '../create/readme-text.js';
import { locksForNewHomes } from '../create/share-locks.js';

/** @throws Problem, KeystoreError, PkiError, StoreError */
export async function clusterCreate(
  flags: CreateFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  // The mistakes that need no key come first. A key may come through a pipe, and only once.
  const planned = flags.chains === undefined ? planCluster(flags) : undefined;
  const out = resolve(flags.helm ?? flags.out);
  await assertNothingThere(out);
  const nodeTls = planned?.nodeTls && (await readNodeTlsFiles(planned.nodeTls, context.now()));
  const chains =
    flags.chains === undefined
      ? [await planChain(flags, context)]
      : await planListedChains(flags.chains, flags, context);
  const [first, ...more] = chains.map(describe);
  if (first === undefined) throw new Error('expected a chain');
  const { plan, kind } = first;
  const helm = flags.helm !== undefined;
  const names = plan.cosigners.map(({ name }) => name);
  if (helm) for (const name of names) checkObjectName(name);
  else await assertPlaceForHomes(out, { hasNewKey: kind === 'new' });
  if (helm) assertFitsHelm(chains.flatMap((chain) => chain.plan.rpc ?? []));
  if (kind === 'shards' && flags.homeKey?.length)
    throw usageError('Leave out --home-key: with --shards, each machine chooses its passphrase at keys import');
  const warnings = [
    ...(nodeTls?.warnings ?? []),
    ...chains.map(({ floor }) => floor.warning),
    safetyMarginWarning(plan.threshold, plan.cosigners.length),
  ];
  const { passphrase, homeKeys } = kind === 'shards' ? {} : await locksForNewHomes(flags, names, context);
  for (const warning of warnings) if (warning !== undefined) context.stderr.write(`warning: ${warning}\n`);
  const sharesEncrypted = (homeKeys ?? passphrase) !== undefined;
  const readme = readmeText({ ...first, more, source: kind, sharesEncrypted, helm });
  await createCluster(context, { ...first, more, out, passphrase, homeKeys, nodeTls, readme, helm });
  const shards =
    kind === 'shards' ? { shards: plan.cosigners.map(({ id, name }) => ({ shard: id, cosigner: name })) } : {};
  const keyLines = flags.chains === undefined ? linesOfOne(first) : [first, ...more].map(lineOfMany);
  printAnswer(context, options, {
    json: {
      out,
      cluster: plan.cluster,
      threshold: plan.threshold,
      ...(flags.chains === undefined ? chainJson(first) : { chains: [first, ...more].map(chainJson) }),
      ...shards,
    },
    text: [
      `${plan.threshold}-of-${plan.cosigners.length} cluster ${plan.cluster} written to ${out}`,
      ...keyLines,
      ...(kind === 'shards'
        ? [
            shardsText(
              plan,
              [first, ...more].every((chain) => chain.plan.standBy),
            ),
          ]
        : []),
      `read ${join(out, 'README.txt')} for what to copy where`,
    ].join('\n'),
  });
}

interface NewChain extends Omit<PlannedChain, 'floor'> {
  readonly floor: MarkRecord | undefined;
  readonly neverSigned: boolean;
  /** Undefined, like the key in base64, if there is no key yet. */
  readonly address: string | undefined;
  readonly publicKey: string | undefined;
}

function describe({ floor, ...chain }: PlannedChain): NewChain {
  const key = chain.dealt?.group.groupKey;
  // Horcrux's state is read later.
  const neverSigned = floor.mark === undefined && chain.kind !== 'shards' && !floor.standBy;
  const forms = key && publicKeyForms(key);
  return { ...chain, floor: floor.mark, neverSigned, address: forms?.address, publicKey: forms?.publicKey };
}

interface ChainJson {
  readonly chainId: string;
  readonly address: string | null;
  readonly publicKey: string | null;
  readonly floor: ReturnType<typeof floorJson>;
  readonly standBy?: boolean;
}

function chainJson({ plan, address, publicKey, floor }: NewChain): ChainJson {
  return {
    chainId: plan.chainId,
    address: address ?? null,
    publicKey: publicKey ?? null,
    floor: floorJson(floor),
    ...(plan.standBy ? { standBy: true } : {}),
  };
}

function linesOfOne({ plan, kind, address, publicKey, floor }: NewChain): string[] {
  return [
    address === undefined ? noKeyYet(plan.chainId) : `address    ${address}\npublic key ${publicKey}`,
    ...(kind === 'shards' ? [] : [`floor      ${floorText(floor, plan.standBy)}`]),
  ];
}

function lineOfMany({ plan, kind, address, floor }: NewChain): string {
  return `${address}  ${plan.chainId}${kind === 'shards' ? '' : `, floor ${floorText(floor, plan.standBy)}`}`;
}

/** Which machine of Horcrux gets which home. */
function shardsText({ cosigners }: ClusterPlan, standBy: boolean): string {
  const pairs = cosigners.map(({ id, name }) => `shard ${id} → ${name}`).join(', ');
  return `shares     none yet: ${pairs}; quorumsign keys import on each machine${standBy ? '. Horcrux may go on' : ', when Horcrux is stopped everywhere'}`;
}

/** Heights are decimal strings, as in CometBFT's files. null: no floor. */
function floorJson(mark: MarkRecord | undefined): { height: string; round: number; step: Step } | null {
  return mark === undefined ? null : { height: mark.height.toString(), round: mark.round, step: mark.step };
}
