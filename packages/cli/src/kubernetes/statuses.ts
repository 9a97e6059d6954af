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
  const passesOn = answers.some((status) => status?.others !== undefined);
  return answers.flatMap((status) => {
    if (status === undefined || isLeaving(status.cosigner)) return [];
    const others = passesOn ? status.others : assumedOthers(status);
    return { ...status, others: others?.filter(({ name }) => !here.includes(name)) };
  });
}

/**
 * Releases up to 0.3.0 pass on no other status over HTTP. So a connected cosigner in another Kubernetes
 * cluster is taken to be like this one. Otherwise such a cluster could never be upgraded.
 */
function assumedOthers(own: CosignerStatus): CosignerStatus['others'] {
  return own.peers
    .filter(({ connected, fenced }) => connected && !fenced)
    .map(({ name }) => {
      const peers = own.peers.map((peer) => (peer.name === name ? { ...peer, name: own.cosigner } : peer));
      return { name, status: { ...own, cosigner: name, peers } };
    });
}
