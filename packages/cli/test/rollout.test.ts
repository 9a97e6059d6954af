/** Pods are replaced one after the other, after an upgrade in Kubernetes. */

import { describe, expect, it } from 'vitest';
import type { CosignerStatus, KubernetesApi, Pod } from '../src/kubernetes/api.js';
import { rollout } from '../src/kubernetes/rollout.js';

const NAMES = ['alpha', 'beta', 'gamma'];
const WAIT_MS = 60_000;

/** A Kubernetes in which a pod is ready again two seconds after it was evicted. */
class FakeCluster implements KubernetesApi {
  nowMs = 0;
  leader = 'alpha';
  readonly told: string[] = [];
  readonly evicted: string[] = [];
  /** Cosigners that never get ready, and in which version. */
  broken: { name: string; revision: string }[] = [];
  threshold = 2;
  /** Cosigners in another Kubernetes cluster, and those that are down. */
  far: string[] = [];
  away: string[] = [];
  refusedEvictions = 0;
  /** Its node is lost, so its pod leaves for ever. */
  stuck: string | undefined;
  newcomer: string | undefined;
  silent: string | undefined;
  /** So many questions fail first. */
  failures = 0;
  readonly #pods = new Map<string, { uid: number; revision: string; readyMs: number }>();

  constructor(revision = 'old') {
    for (const name of NAMES) this.#pods.set(name, { uid: 0, revision, readyMs: 0 });
  }

  async sets() {
    if (this.failures-- > 0) throw new Error('connection refused');
    return NAMES.map((name) => ({ name, revision: 'new' }));
  }

  async pods() {
    return [...this.#pods].map(([cosigner, { uid, revision, readyMs }]) => ({
      name: `${cosigner}-0`,
      uid: String(uid),
      cosigner,
      revision,
      isReady: this.nowMs >= readyMs && !this.broken.some((it) => it.name === cosigner && it.revision === revision),
      isLeaving: this.stuck === cosigner && uid === 0 && this.evicted.includes(cosigner),
      address: '10.0.0.1',
    }));
  }

  async evict({ cosigner, uid }: Pod) {
    if (this.refusedEvictions > 0) {
      this.refusedEvictions--;
      return false;
    }
    this.evicted.push(cosigner);
    if (cosigner === this.stuck) return true;
    this.#pods.set(cosigner, { uid: Number(uid) + 1, revision: 'new', readyMs: this.nowMs + 2000 });
    return true;
  }

  async status({ cosigner, isReady }: Pod): Promise<CosignerStatus | undefined> {
    if (cosigner === this.silent) return undefined;
    const others = this.far
      .filter((name) => !this.away.includes(name))
      .map((name) => ({ name, status: this.#statusOf(name, true) }));
    return { ...this.#statusOf(cosigner, isReady), others };
  }

  #statusOf(cosigner: string, isReady: boolean): CosignerStatus {
    return {
      cosigner,
      ready: isReady,
      threshold: this.threshold,
      chains: [],
      signers: { healthy: [...NAMES, ...this.far], groups: [] },
      role: cosigner === this.leader ? 'leader' : 'follower',
      unready: isReady ? null : 'waits for others',
      epoch: cosigner === this.newcomer ? 0 : 1,
      peers: [...NAMES, ...this.far]
        .filter((name) => name !== cosigner)
        .map((name) => ({ name, connected: !this.away.includes(name) })),
    };
  }

  async rollout(): Promise<void> {
    await rollout({
      api: this,
      waitMsMax: WAIT_MS,
      nowMs: () => this.nowMs,
      sleep: async (ms) => {
        this.nowMs += ms;
        const ready = (await this.pods()).filter(({ isReady }) => isReady).length;
        if (this.broken.length === 0) expect(ready, 'cosigners that are up').toBeGreaterThanOrEqual(2);
      },
      tell: (line) => this.told.push(line),
    });
  }
}

describe('after an upgrade', () => {
  it('each pod is replaced when the one before is ready, and the leader last', async () => {
    const cluster = new FakeCluster();
    await cluster.rollout();
    expect(cluster.evicted).toEqual(['beta', 'gamma', 'alpha']);
    expect((await cluster.pods()).every(({ isReady, revision }) => isReady && revision === 'new')).toBe(true);
    expect(cluster.told.at(-1)).toBe('every cosigner here runs the new version; replaced: 3');
  });

  it('a needed pod that only Kubernetes cannot reach is left alone', async () => {
    const cluster = new FakeCluster();
    cluster.broken = ['old', 'new'].flatMap((revision) => ['alpha', 'gamma'].map((name) => ({ name, revision })));
    cluster.silent = 'alpha';
    await expect(cluster.rollout()).rejects.toThrow('No other cosigner was touched');
    expect(cluster.evicted).not.toContain('alpha');
  });

  it('the pod that is not ready is replaced first', async () => {
    const cluster = new FakeCluster();
    cluster.broken = [{ name: 'gamma', revision: 'old' }];
    await cluster.rollout();
    expect(cluster.evicted).toEqual(['gamma', 'beta', 'alpha']);
  });

  it('all pods that cannot start are replaced, though none gets ready before the others', async () => {
    const cluster = new FakeCluster();
    cluster.broken = NAMES.map((name) => ({ name, revision: 'old' }));
    await cluster.rollout();
    expect(cluster.evicted).toHaveLength(3);
  });

  it('a pod that leaves for ever does not keep the others from being replaced', async () => {
    const cluster = new FakeCluster();
    cluster.broken = NAMES.map((name) => ({ name, revision: 'old' }));
    cluster.stuck = 'alpha';
    await expect(cluster.rollout()).rejects.toThrow(/every cosigner to be up; missing: alpha/);
    expect(cluster.evicted).toEqual(['alpha', 'beta', 'gamma']);
  });

  it('no pod is replaced while a newcomer waits for a change of the members: it may stand for a lost cosigner', async () => {
    const cluster = new FakeCluster();
    cluster.newcomer = 'gamma';
    cluster.broken = ['old', 'new'].map((revision) => ({ name: 'gamma', revision }));
    await expect(cluster.rollout()).rejects.toThrow(/missing: gamma \(new, it waits for quorumsign members apply/);
    expect(cluster.evicted).toEqual(['gamma']);
  });

  it('the end does not wait for a newcomer, because its change begins after the upgrade', async () => {
    const cluster = new FakeCluster('new');
    cluster.newcomer = 'gamma';
    cluster.broken = [{ name: 'gamma', revision: 'new' }];
    await cluster.rollout();
    expect(cluster.told).toEqual(['every cosigner here runs the new version; replaced: 0']);
  });

  it('a pod that does not say how it is is the only one to be replaced', async () => {
    const cluster = new FakeCluster();
    cluster.silent = 'gamma';
    await expect(cluster.rollout()).rejects.toThrow(/missing: gamma \(no answer/);
    expect(cluster.evicted).toEqual(['gamma']);
  });

  it('a question that Kubernetes does not answer is asked again', async () => {
    const cluster = new FakeCluster();
    cluster.failures = 5;
    await cluster.rollout();
    expect(cluster.evicted).toHaveLength(3);
  });

  it('one pod is lost to a version that does not start, and the others run on', async () => {
    const cluster = new FakeCluster();
    cluster.broken = NAMES.map((name) => ({ name, revision: 'new' }));
    await expect(cluster.rollout()).rejects.toThrow(/waited 60 s for the others.*missing: beta \(waits for others\)/);
    expect(cluster.evicted).toEqual(['beta']);
  });

  it('no pod is replaced while a cosigner of another Kubernetes cluster is down', async () => {
    const cluster = new FakeCluster();
    Object.assign(cluster, { threshold: 3, far: ['delta'], away: ['delta'] });
    await expect(cluster.rollout()).rejects.toThrow('delta does not answer');
    expect(cluster.evicted).toEqual([]);
    cluster.away = [];
    await cluster.rollout();
    expect(cluster.evicted).toHaveLength(3);
  });

  it('a version that does not start costs one pod, also where two could be spared', async () => {
    const cluster = Object.assign(new FakeCluster(), { threshold: 3, far: ['delta', 'epsilon'] });
    cluster.broken = NAMES.map((name) => ({ name, revision: 'new' }));
    await expect(cluster.rollout()).rejects.toThrow('missing: beta');
    expect(cluster.evicted).toEqual(['beta']);
  });

  it('a cluster that needs every member is upgraded, and the log says so', async () => {
    const cluster = Object.assign(new FakeCluster(), { threshold: 3 });
    await cluster.rollout();
    expect(cluster.told[0]).toBe('beta: no wait would help, because a 3-of-3 cluster needs every member');
  });

  it('a yes does not outlast the wait for the disruption budget', async () => {
    const cluster = new FakeCluster();
    cluster.evict = async () => {
      if (cluster.away.length > 0) cluster.evicted.push('too late');
      cluster.away = ['delta'];
      return false;
    };
    Object.assign(cluster, { threshold: 3, far: ['delta'] });
    await expect(cluster.rollout()).rejects.toThrow('delta does not answer');
    expect(cluster.evicted).toEqual([]);
  });

  it('a pod is asked again to go, until the disruption budget allows it', async () => {
    const cluster = new FakeCluster();
    cluster.refusedEvictions = 3;
    await cluster.rollout();
    expect(cluster.evicted).toHaveLength(3);
  });
});
