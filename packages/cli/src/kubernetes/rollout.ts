/**
 * Replaces pods that run an older version, one after the other, each when `mayStop` allows it. A
 * disruption budget alone does not do this: it knows neither chains nor other Kubernetes clusters, and
 * Kubernetes ignores it when it updates a stateful set.
 */

import { refused } from '@quorumsign/base';
import { mayStop, restartRank } from '@quorumsign/daemon/status';
import type { CosignerStatus, KubernetesApi, Pod } from './api.js';

const LOOK_MS = 500;
/** Much longer than an election, or than a probe that fails once. */
const SETTLE_MS = 10_000;
/** A pod may be replaced again, if somebody upgrades once more meanwhile. */
const ROUNDS_MAX = 3;

export interface RolloutOptions {
  readonly api: KubernetesApi;
  /** The longest wait for each step, ms. */
  readonly waitMsMax: number;
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  tell(line: string): void;
}

/** The result of a search, or a text that names the missing thing. */
type Look<T> = { readonly found: T } | { readonly missing: string };

interface Scene {
  /** The cosigners of this Kubernetes cluster. */
  readonly names: readonly string[];
  readonly pods: readonly Pod[];
  /** The pods to replace, in their order. */
  readonly old: readonly Pod[];
  readonly statuses: readonly CosignerStatus[];
}

/** @throws Problem `REFUSED` if a step takes too long. The other cosigners run on as they are */
export async function rollout(options: RolloutOptions): Promise<void> {
  const { api, tell } = options;
  const sets = await until(options, 'the stateful sets', async () => ({ found: await api.sets() }));
  const replacedMax = ROUNDS_MAX * sets.length;
  for (let replaced = 0; replaced <= replacedMax; replaced++) {
    const next = await replaceNext(options);
    if (next === undefined) {
      await until(options, 'every cosigner to be up', () => allReturned(api));
      tell(`every cosigner here runs the new version; replaced: ${replaced}`);
      return;
    }
    tell(`${next}: replaced`);
  }
  throw refused('some pods still run an old version; something else changes the stateful sets');
}

/** Each try to evict follows a look of its own. @returns the cosigner; undefined if no pod is old */
function replaceNext(options: RolloutOptions): Promise<string | undefined> {
  const { api, nowMs, tell } = options;
  let down: { readonly pod: string; readonly sinceMs: number } | undefined;
  return until<string | undefined>(options, 'the others, before the next pod is replaced', async () => {
    const scene = await look(api);
    if ('missing' in scene) return scene;
    const [next] = scene.old;
    if (next === undefined) return { found: undefined };
    const verdict = mayStop(next.cosigner, scene.statuses);
    // Unless it is sick, a cosigner that stays unready signs nothing. Perhaps the new version lets it start.
    const own = scene.statuses.find(({ cosigner }) => cosigner === next.cosigner);
    // Kubernetes may have lost touch with a pod that still signs with its peers.
    const maySign = own
      ? own.ready || own.sick?.some(({ name }) => name === next.cosigner)
      : scene.statuses.some(
          ({ ready, peers }) => ready && peers.some(({ name, connected }) => name === next.cosigner && connected),
        );
    const isDown = !next.isReady && !maySign;
    down = !isDown ? undefined : down?.pod === next.name ? down : { pod: next.name, sinceMs: nowMs() };
    const staysDown = down !== undefined && nowMs() - down.sinceMs >= SETTLE_MS;
    // A version that does not start should cost one pod, also where the cluster could spare more.
    const renewed = scene.names.filter((name) => scene.old.every(({ cosigner }) => cosigner !== name));
    const missing = next.isReady ? notReturned(scene, renewed) : undefined;
    if (missing !== undefined) return { missing };
    if (!verdict.may && !staysDown && verdict.code !== 'NO_SPARE')
      return { missing: `a stand-in for ${next.cosigner} (${verdict.reason})` };
    if (!(await api.evict(next))) return { missing: `room in the disruption budget for ${next.cosigner}` };
    if (!verdict.may)
      tell(`${next.cosigner}: no wait would help, because ${staysDown ? 'it stays down' : verdict.reason}`);
    else for (const warning of verdict.warnings ?? []) tell(`!! ${warning}`);
    return { found: next.cosigner };
  });
}

async function look(api: KubernetesApi): Promise<Scene | { readonly missing: string }> {
  const [sets, pods] = await Promise.all([api.sets(), api.pods()]);
  const unseen = sets.find(({ revision }) => revision === undefined);
  if (unseen !== undefined) return { missing: `the new version of the stateful set ${unseen.name}` };
  const names = sets.map(({ name }) => name);
  const statuses = await askPods(api, pods, names);
  // A pod on a lost node may be leaving for a long time. The others do not wait for it.
  const old = pods
    .filter((pod) => !pod.isLeaving && sets.some((set) => set.name === pod.cosigner && set.revision !== pod.revision))
    .map((pod) => ({ pod, rank: restartRank(pod.cosigner, statuses) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ pod }) => pod);
  return { names, pods, old, statuses };
}

/** A newcomer is left out, because its change of the members begins after the upgrade. */
async function allReturned(api: KubernetesApi): Promise<Look<true>> {
  const scene = await look(api);
  if ('missing' in scene) return scene;
  const members = scene.names.filter((name) => scene.statuses.find(({ cosigner }) => cosigner === name)?.epoch !== 0);
  const missing = notReturned(scene, members);
  return missing === undefined ? { found: true } : { missing };
}

/** @returns the first of these cosigners whose pod is not ready, with the cause */
function notReturned({ pods, statuses }: Scene, names: readonly string[]): string | undefined {
  for (const name of names) {
    const pod = pods.find(({ cosigner }) => cosigner === name);
    if (pod === undefined) return `${name} (it has no pod)`;
    const status = statuses.find(({ cosigner }) => cosigner === name);
    if (status === undefined) return `${name} (no answer, see kubectl logs ${pod.name})`;
    if (status.epoch === 0) return `${name} (new, it waits for quorumsign members apply on the others)`;
    if (!pod.isReady) return `${name} (${status.unready ?? 'not ready yet'})`;
  }
  return undefined;
}

/** Looks until something is found. @param what - it waits for this */
async function until<T>(options: RolloutOptions, what: string, look: () => Promise<Look<T>>): Promise<T> {
  const endMs = options.nowMs() + options.waitMsMax;
  for (;;) {
    // The API of Kubernetes is away for a moment now and then.
    const seen = await look().catch((error: unknown) => ({ missing: `an answer of Kubernetes (${String(error)})` }));
    if ('found' in seen) return seen.found;
    if (options.nowMs() >= endMs) {
      const seconds = Math.round(options.waitMsMax / 1000);
      throw refused(`waited ${seconds} s for ${what}; missing: ${seen.missing}. No other cosigner was touched`);
    }
    await options.sleep(LOOK_MS);
  }
}

/**
 * Asks the pods how their cosigners are, and through them those in other Kubernetes clusters.
 *
 * @param here - the cosigners of this Kubernetes cluster
 */
async function askPods(api: KubernetesApi, pods: readonly Pod[], here: readonly string[]): Promise<CosignerStatus[]> {
  const ask = (some: readonly Pod[]) => Promise.all(some.map((pod) => api.status(pod)));
  const first = await ask(pods);
  // A silent pod may have taken until its timeout, and the other answers are old by then.
  const answers = first.includes(undefined) ? await ask(pods.filter((_, at) => first[at] !== undefined)) : first;
  const isLeaving = (name: string): boolean => pods.some((pod) => pod.cosigner === name && pod.isLeaving);
  return answers.flatMap((status) => {
    if (status === undefined || isLeaving(status.cosigner)) return [];
    return { ...status, others: status.others?.filter(({ name }) => !here.includes(name)) };
  });
}
