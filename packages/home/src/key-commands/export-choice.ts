/** Gives the rule of an export what the home knows of its chains, and puts the verdict into words. */

import { refused, usageError } from '@quorumsign/base';
import { type ChainOfHome, checkExport, type ExportRefusal, type LiveSign } from '@quorumsign/core';
import { chainOfKeyId, isNextKeyId } from '@quorumsign/sign-state';
import { readKnownRecords } from '../backup/known-records.js';
import { listShares, readGroup } from '../keystore/share-files.js';
import type { StateForm } from '../other-signers/render-state.js';
import type { CurrentEpoch } from '../shares-in-use/current-epoch.js';
import type { StoppedSigner } from '../state/last-signer.js';

const SIGNS: Readonly<Record<LiveSign, string>> = {
  'has-nodes': 'it has nodes in quorumsign.yaml',
  'is-newer': 'it is the newer id',
  'may-have-signed-last': 'it may have been signed for last',
};

/**
 * @param only - undefined: all chains of this home
 * @returns `warnings` say where the exported state may say less than the key has signed. `leftOut` get no files
 * @throws Problem `USAGE`, `REFUSED`, `key`
 */
export async function chooseChains(
  { home, config, restored, markOf }: StoppedSigner,
  { directory }: CurrentEpoch,
  only: string | undefined,
  to: StateForm,
): Promise<{ chainIds: readonly string[]; leftOut: string[]; warnings: string[] }> {
  const keys = new Map<string, string>();
  for (const { chainId } of await listShares(directory))
    keys.set(chainId, Buffer.from((await readGroup(directory, chainId)).groupKey).toString('hex'));
  const next = [...keys.keys()].find(isNextKeyId);
  if (next !== undefined) {
    const problem = `${chainOfKeyId(next)} has two keys, and ${to} takes one. While this cosigner runs, remove the key that is not in use: quorumsign keys remove. Nothing was changed`;
    throw refused(problem);
  }
  const listed = (chainId: string) => config.chains.find((each) => each.chainId === chainId);
  const ids = new Set([...keys.keys(), ...[...config.chains, ...restored.marks].map(({ chainId }) => chainId)]);
  const chains = [...ids].map((chainId) => ({
    chainId,
    key: keys.get(chainId),
    keyOf: listed(chainId)?.keyOf,
    hasNodes: (listed(chainId)?.nodes.length ?? 0) > 0,
    mark: markOf(chainId),
  }));
  const verdict = checkExport(chains, only);
  if ('refusal' in verdict) throw errorOf(verdict.refusal, to);
  const blank = verdict.exported.filter((chainId) => markOf(chainId) === undefined && listed(chainId) === undefined);
  const held = ((await readKnownRecords(home, config)) ?? []).filter(
    ({ chainId, hold }) => hold !== undefined && verdict.exported.includes(chainId),
  );
  const warnings = [
    ...held.map(
      ({ chainId }) =>
        `${chainId} is paused or stands by, and its state will have only what this cluster knows. If another signer has had the key meanwhile, stop that one, and use its state instead.`,
    ),
    ...verdict.leftOut.map(
      (chain) =>
        `${aboutChain(chain, chain.key === undefined ? 'has no key share here' : 'has the same key')}. Its state is not written, but shown when this home is retired. If that chain still runs, ${to} needs it.`,
    ),
    ...blank.map(
      (chainId) =>
        `${chainId} is not in quorumsign.yaml, and its state will say that nothing was signed. If its key has signed elsewhere, first add the chain with a floor.`,
    ),
  ];
  return { chainIds: verdict.exported, leftOut: verdict.leftOut.map(({ chainId }) => chainId), warnings };
}

function errorOf(refusal: ExportRefusal, to: StateForm): Error {
  switch (refusal.code) {
    case 'UNKNOWN_CHAIN':
      return usageError(`--chain-id: there is no chain ${refusal.chainId}; this home has ${refusal.known.join(', ')}`);
    case 'OTHER_KEY':
      return usageError(
        `--chain-id: this home also has the key of ${refusal.chainId}, which would stay behind; leave --chain-id out, and all keys are written`,
      );
    case 'MAY_BE_LIVE': {
      const reasons = refusal.chains.map(
        (chain) => `${aboutChain(chain, 'has the same key')}. That chain may still run: ${SIGNS[chain.sign]}`,
      );
      const shareless = refusal.chains.filter(({ key }) => key === undefined).map(({ chainId }) => chainId);
      const remedy =
        shareless.length === 0
          ? 'Leave --chain-id out, and every id is written'
          : `Start this cosigner once, so that ${shareless.join(', ')} gets its key share, or take that chain out of quorumsign.yaml`;
      const problem = `${reasons.join('. ')}. Without its state, ${to} could sign twice there. ${remedy}. Nothing was changed`;
      return refused(problem);
    }
  }
}

function aboutChain({ chainId, mark }: ChainOfHome, key: string): string {
  return `${chainId} ${key}, and ${mark === undefined ? 'has never signed' : `has signed up to height ${mark.height}`}`;
}
