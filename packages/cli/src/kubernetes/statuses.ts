/** Asks the pods how their cosigners are, and through them those in other Kubernetes clusters. */

import type { CosignerStatus, KubernetesApi, Pod } from './api.js';

/** @param here - the cosigners of this Kubernetes cluster */
export async function askPods(
  api: KubernetesApi,
  pods: readonly Pod[],
  here: readonly string[],
): Promise<CosignerStatus[]> {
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
