/**
 * Values of the Helm chart, made from the configuration of new homes. They contain no secret.
 *
 * `config` is the quorumsign.yaml of all cosigners. The chart itself adds what it decides: the name
 * of each cosigner, and where it listens.
 */

import { Problem } from '@quorumsign/base';
import { type Document, parse, parseDocument } from 'yaml';
import { isPlainEndpoint } from '../config/rpc-entry.js';
import { isRetiredSetting } from '../migrate/settings.js';
import type { ClusterPlan, PlannedCosigner } from './cluster-plan.js';
import { helmDocument, helmYaml } from './helm-yaml.js';
import { renderConfig } from './render-config.js';

/** What the chart adds to each configuration. */
const OF_CHART = ['cosigner', 'peer', 'http'];
/** Helm reads YAML 1.1. There some of these end a line, and what follows would be a value of the whole chart. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;

interface ChainValues {
  readonly plan: ClusterPlan;
  readonly floor: bigint;
}

/** @param floor - nothing at or below it is ever signed; 0n: the key has never signed */
export function renderValues(plan: ClusterPlan, floor: bigint, more: readonly ChainValues[] = []): string {
  const chains = [{ plan, floor }, ...more];
  const [first] = plan.cosigners;
  if (first === undefined) throw new Error('expected at least one cosigner');
  const isSame = chains.every(
    ({ plan: { cosigners } }) => new Set(cosigners.map(({ nodes }) => JSON.stringify(nodes))).size === 1,
  );
  // No cosigner has the empty name, so it has no nodes of any chain.
  const common = configOf(plan, isSame ? first : { ...first, name: '', nodes: [] }, chains);
  const members = plan.cosigners.map((own) => [own.name, isSame ? {} : { config: chainsOf(plan, own, chains) }]);
  const values = helmDocument({
    config: common.contents,
    cosigners: { only: [], members: Object.fromEntries(members) },
  });
  const unless = chains.flatMap((chain) => chain.plan.rpc ?? []).every((url) => isPlainEndpoint({ url }))
    ? ''
    : ', unless a URL of rpc has one';
  values.commentBefore = ` Values of the Helm chart. There is no secret in them${unless}.
 helm upgrade brings changes to all cosigners. They take new nodes, limits and certificates over while they run, within a
 minute or two. For anything else, the chart replaces one pod after the other.

 config: quorumsign.yaml of every cosigner (docs/reference/configuration.md).
 cosigners.only: such as [alpha], if this release has only alpha, and the others are in other clusters.
 cosigners.members: for one alone: zone, nodeSelector, config.`;
  return helmYaml(values);
}

/**
 * The values for a newcomer, to be given to Helm after the others.
 *
 * @param config - its quorumsign.yaml. The cosigner that proposed the change has written it, and may
 *   lie. So only its data is used, and never its text
 * @throws Problem `CONFIG`
 */
export function renderNewcomerValues(name: string, config: string): string {
  const settings = Object.entries(parse(config) as object).filter(([key]) => !OF_CHART.includes(key));
  const json = JSON.stringify(Object.fromEntries(settings), (key, value: unknown) => {
    // It is ignored, so nothing has checked what it holds.
    if (isRetiredSetting(key)) return undefined;
    if (![key, value].some((each) => typeof each === 'string' && INVISIBLE.test(each))) return value;
    const problem = `${name}/quorumsign.yaml: the settings of the change have an invisible character. The cosigner that proposed it may be compromised. Nothing was written`;
    throw new Problem({ code: 'CONFIG', problems: [problem] });
  });
  const values = helmDocument({ cosigners: { members: { [name]: { config: JSON.parse(json) } } } });
  values.commentBefore = ' A new member of the cluster. Put this into your values, beside the other members.';
  return helmYaml(values);
}

function configOf(plan: ClusterPlan, own: PlannedCosigner, chains: readonly ChainValues[]): Document {
  const more = chains.slice(1).map((chain) => chain.plan);
  const document = parseDocument(renderConfig(plan, own, more));
  for (const key of OF_CHART) document.delete(key);
  document.commentBefore = null;
  for (const [at, chain] of chains.entries())
    if (chain.plan.standBy !== true) document.setIn(['chains', at, 'floor'], chain.floor.toString());
  return document;
}

/** Nodes are in the list of chains, and Helm replaces a list as a whole. */
function chainsOf(plan: ClusterPlan, own: PlannedCosigner, all: readonly ChainValues[]): { chains: unknown } {
  const { chains } = configOf(plan, own, all).toJS() as { chains: unknown };
  return { chains };
}
