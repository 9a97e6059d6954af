/**
 * The API of the Kubernetes cluster that this process runs in, as far as a rollout needs it. The
 * pod's service account says what it may do there. `NODE_EXTRA_CA_CERTS` has to name the account's
 * `ca.crt`.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { usageError } from '@quorumsign/base';
import { clusterSchema } from '@quorumsign/daemon';
import type { AskedStatus } from '@quorumsign/daemon/status';
import { z } from 'zod';

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const ANSWER_MS_MAX = 10_000;
/** The port where each cosigner of the chart tells its status. */
const HTTP_PORT = 7080;
const TOO_MANY_REQUESTS = 429;
const NOT_FOUND = 404;
const CONFLICT = 409;

const statefulSets = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string(), generation: z.number() }),
      status: z.object({ observedGeneration: z.number().optional(), updateRevision: z.string().optional() }),
    }),
  ),
});
const pods = z.object({
  items: z.array(
    z.object({
      metadata: z.object({
        name: z.string(),
        uid: z.string(),
        deletionTimestamp: z.string().optional(),
        labels: z.record(z.string(), z.string()).default({}),
      }),
      status: z.object({
        podIP: z.string().optional(),
        conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
      }),
    }),
  ),
});
const cosignerStatus = clusterSchema.partial({ others: true });

export interface SetOfPods {
  readonly name: string;
  /** What its pod should run. Undefined until Kubernetes has looked at the newest change. */
  readonly revision: string | undefined;
}

export interface Pod {
  readonly name: string;
  readonly uid: string;
  readonly cosigner: string;
  /** What it runs. */
  readonly revision: string | undefined;
  readonly isReady: boolean;
  /** It is being deleted. */
  readonly isLeaving: boolean;
  readonly address: string | undefined;
}

export type CosignerStatus = AskedStatus & { readonly unready: string | null };

export interface KubernetesApi {
  sets(): Promise<SetOfPods[]>;
  pods(): Promise<Pod[]>;
  /** Ends a pod if the disruption budget allows it. @returns false if it does not allow it now */
  evict(pod: Pod): Promise<boolean>;
  /** What a cosigner says about itself and the others; undefined if it does not answer. */
  status(pod: Pod): Promise<CosignerStatus | undefined>;
}

/**
 * @param selector - labels of the stateful sets and pods of the cosigners
 * @throws Problem `USAGE` outside of Kubernetes
 */
export async function connectToApi(
  selector: string,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<KubernetesApi> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = environment;
  if (host === undefined || port === undefined)
    throw usageError('this command runs only in a pod of Kubernetes; the Helm chart starts this command by itself');
  const namespace = (await readFile(join(ACCOUNT, 'namespace'), 'utf8')).trim();
  const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  const core = `${server}/api/v1/namespaces/${namespace}/pods`;
  const query = `?labelSelector=${encodeURIComponent(selector)}`;

  async function ask(url: string, init: RequestInit = {}): Promise<Response> {
    // The token is renewed now and then.
    const authorization = `Bearer ${(await readFile(join(ACCOUNT, 'token'), 'utf8')).trim()}`;
    const headers = { authorization, 'content-type': 'application/json' };
    return await fetch(url, { ...init, headers, signal: AbortSignal.timeout(ANSWER_MS_MAX) });
  }
  async function get<T>(url: string, schema: z.ZodType<T>): Promise<T> {
    const response = await ask(url);
    if (!response.ok) throw new Error(`GET ${url}: ${response.status} ${await response.text()}`);
    return schema.parse(await response.json());
  }

  return {
    async sets() {
      const { items } = await get(`${server}/apis/apps/v1/namespaces/${namespace}/statefulsets${query}`, statefulSets);
      return items.map(({ metadata: { name, generation }, status }) => ({
        name,
        revision: status.observedGeneration === generation ? status.updateRevision : undefined,
      }));
    },
    async pods() {
      const { items } = await get(`${core}${query}`, pods);
      return items.map(({ metadata, status }) => ({
        name: metadata.name,
        uid: metadata.uid,
        cosigner: metadata.labels['quorumsign/cosigner'] ?? '',
        revision: metadata.labels['controller-revision-hash'],
        isReady:
          metadata.deletionTimestamp === undefined &&
          status.conditions.some((each) => each.type === 'Ready' && each.status === 'True'),
        isLeaving: metadata.deletionTimestamp !== undefined,
        address: status.podIP,
      }));
    },
    async evict({ name, uid }) {
      const body = JSON.stringify({
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name, namespace },
        deleteOptions: { preconditions: { uid } },
      });
      const response = await ask(`${core}/${name}/eviction`, { method: 'POST', body });
      // Conflict: there is another pod of this name already.
      if (response.ok || response.status === NOT_FOUND || response.status === CONFLICT) return true;
      if (response.status === TOO_MANY_REQUESTS) return false;
      throw new Error(`could not evict ${name}: ${response.status} ${await response.text()}`);
    },
    async status({ address }) {
      if (address === undefined) return undefined;
      try {
        const host = address.includes(':') ? `[${address}]` : address;
        const response = await fetch(`http://${host}:${HTTP_PORT}/status?others`, {
          signal: AbortSignal.timeout(ANSWER_MS_MAX),
        });
        return cosignerStatus.parse(await response.json());
      } catch {
        return undefined; // It is starting or gone. The caller asks again.
      }
    },
  };
}
