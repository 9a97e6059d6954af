// The rule reads statuses that real views have made. Its three callers then meet real cosigners.

import { type AskedStatus, FLOOR_ROUND, mayStop, restartRank } from '@quorumsign/daemon/status';
import { loadConfig } from '@quorumsign/home';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ClusterView } from '../../../core/src/signing/cluster/cluster-view.js';
import { ownResets } from '../../../core/src/signing/resets/chain-resets.js';
import { reportHome } from '../../../daemon/src/apply/report.js';
import type { KubernetesApi } from '../../src/kubernetes/api.js';
import { rollout } from '../../src/kubernetes/rollout.js';
import { ALL, PATIENCE, RunningCluster } from '../running-cluster.js';
import { planned } from './planned.js';

/** `lacks`, `holds` and `resetNumber` are of the chain y. */
interface State {
  away?: boolean;
  lacks?: boolean;
  holds?: boolean;
  resetNumber?: number;
  diskMs?: number;
  linkMs?: number;
}

const YES = { may: true };
const HUNG = { diskMs: 60_000 };
const OUT_OF_Y: [State, string][] = [
  [{ lacks: true }, 'c lacks its entry or key share'],
  [{ holds: true }, 'c holds it'],
  [{ resetNumber: 1 }, 'c has another reset number'],
];

/** Each letter is a member, and a leads. */
function cluster(states: Record<string, State> = {}, letters = 'abc'): AskedStatus[] {
  const names = [...letters];
  const threshold = Math.floor(names.length / 2) + 1;
  const of = (name: string): State => states[name] ?? {};
  const served = (name: string) => (of(name).lacks ? ['x'] : ['x', 'y']);
  const running = names.filter((name) => !of(name).away);
  return running.map((name) => {
    const view = new ClusterView({
      options: { name, threshold, members: names.map((each, at) => ({ name: each, identifier: at + 1 })) },
      chains: new Map(served(name).map((chainId) => [chainId, {}])),
      resets: ownResets(undefined),
      nowMs: () => 0,
      isHeld: () => false,
      isConnected: (peer) => !of(peer).away,
      isAdmitted: () => true,
      delays: (each) => ({ diskMs: 1, cpuMs: 0, linkMs: 1, latestMs: 1, ...of(each) }),
    });
    for (const each of running) {
      const { resetNumber = 0, holds: holdsBack = false } = of(each);
      const notes = [{ pause: { version: 1, chainId: 'y', life: resetNumber }, suspects: [], holdsBack }];
      view.heard(each, { served: { chainIds: served(each) }, pauses: { notes } });
      view.heardResets(each, { chains: [{ chainId: 'y', life: resetNumber, resets: resetNumber }] });
    }
    view.judge({ slowMs: 200, isLoaded: false });
    const { lacks, holds, resetNumber } = of(name);
    return {
      cosigner: name,
      ready: running.length >= threshold,
      role: name === 'a' ? 'leader' : 'follower',
      epoch: 1,
      threshold,
      sick: view.sick(),
      signers: view.signers(),
      peers: names.filter((each) => each !== name).map((each) => ({ name: each, connected: !of(each).away })),
      chains: [
        { chainId: 'x', address: 'A' },
        { chainId: 'y', address: lacks ? null : 'B', resetNumber, pause: holds ? {} : undefined },
      ],
    };
  });
}

function order(statuses: readonly AskedStatus[]): string {
  return [...'abc'].sort((a, b) => restartRank(a, statuses) - restartRank(b, statuses)).join('');
}

it('a member may stop while t healthy others sign each of its chains', () => {
  expect(cluster()[0].signers?.groups).toEqual([{ members: [...'abc'], chainIds: ['x', 'y'] }]);
  for (const name of 'abc') expect(mayStop(name, cluster())).toEqual(YES);
  expect(mayStop('a', cluster({ e: { away: true } }, 'abcde'))).toEqual(YES);
  expect(mayStop('c', cluster({ c: { away: true } }))).toEqual(YES);
  expect(mayStop('a', cluster({ c: { away: true } }))).toMatchObject({ code: 'TOO_FEW', waitsFor: ['c'] });
  expect(mayStop('a', cluster({}, 'ab'))).toMatchObject({ code: 'NO_SPARE' });
  expect(mayStop('a', cluster({}, 'a'))).toMatchObject({ code: 'NO_SPARE' });
  expect(mayStop('z', cluster())).toMatchObject({ code: 'NO_MEMBER' });
});

it('not while another lacks a key share, holds the chain, or has another reset number', () => {
  for (const [c, cause] of OUT_OF_Y) {
    const reason = `y needs 2 healthy others; ${cause}`;
    expect(mayStop('a', cluster({ c }))).toEqual({
      may: false,
      code: 'CHAIN_NEEDS_IT',
      chainId: 'y',
      waitsFor: ['c'],
      reason,
    });
    expect([mayStop('c', cluster({ c })), order(cluster({ c }))]).toEqual([YES, 'cba']);
  }
});

it("not while another's floor is above the votes", () => {
  const floor = (height) => ({ height, round: FLOOR_ROUND });
  const vote = { height: '70', round: 0 };
  const marked = (...marks) =>
    cluster().map((each, at) => ({ ...each, chains: each.chains.with(1, { ...each.chains[1], ...marks[at] }) }));
  const typo = marked(vote, vote, floor('5000'));
  for (const statuses of [typo, typo.slice(1)])
    expect(mayStop('a', statuses).reason).toBe('y needs 2 healthy others; c signs only above its floor of 5000');
  expect([mayStop('c', typo), order(typo)]).toEqual([YES, 'cba']);
  const silent = { ...vote, silence: {} };
  const harmless = [
    [vote, vote, floor('70')],
    [vote, { ...vote, height: '5' }, floor('9')],
    [vote, vote, { ...vote, height: '71' }],
    [vote, floor('5000'), floor('5000')],
    [floor('70'), floor('70'), floor('71')],
    [silent, silent, floor('5000')],
  ];
  for (const marks of harmless) expect(mayStop('a', marked(...marks)), JSON.stringify(marks)).toEqual(YES);
});

it("not while another's disk hangs", () => {
  for (const c of [HUNG, { diskMs: 700 }])
    expect(mayStop('a', cluster({ c }))).toMatchObject({ reason: expect.stringContaining('c is sick (disk)') });
  expect(mayStop('a', cluster({ c: HUNG }, 'abcde'))).toEqual(YES);
  expect(mayStop('a', cluster({ c: HUNG, d: { lacks: true } }, 'abcde'))).toMatchObject({ waitsFor: ['c', 'd'] });
});

it('a sick member itself may stop, and goes first', () => {
  for (const b of [{}, HUNG, { away: true }]) expect(mayStop('a', cluster({ a: HUNG, b }))).toEqual(YES);
  expect([order(cluster()), order(cluster({ a: HUNG })), order(cluster({ a: HUNG }, 'abcde'))]).toEqual([
    'bca',
    'abc',
    'abc',
  ]);
});

it('a hung member may stop although nobody is ready', () => {
  const statuses = cluster({ a: HUNG, b: HUNG }).map((each) => ({ ...each, ready: false }));
  expect([mayStop('a', statuses).may, mayStop('c', statuses).may]).toEqual([true, false]);
});

it('a slow member stays for a chain that is signed only with its help', () => {
  expect(mayStop('a', cluster({ a: { diskMs: 700 } }))).toEqual(YES);
  expect(mayStop('a', cluster({ a: { diskMs: 700 }, c: { lacks: true } }))).toMatchObject({ chainId: 'y' });
});

it('a member that is merely far away does not block a rollout for ever', () => {
  const far = cluster({ c: { linkMs: 300 } });
  expect([far[0].sick, mayStop('a', far)]).toMatchObject([[{ name: 'c', cause: 'link' }], YES]);
  expect(mayStop('a', far)).toHaveProperty('warnings', [expect.stringContaining('c is 300 ms away')]);
  expect(mayStop('a', cluster({ c: { linkMs: 1001 } }))).toMatchObject({ waitsFor: ['c'] });
});

it('no yes comes from a partial or stale view', () => {
  const [a, b, c] = cluster();
  const others = [b, c].map((status) => ({ name: status.cosigner, status }));
  expect(mayStop('a', [{ ...a, others }])).toEqual(YES);
  const views: [string, AskedStatus[]][] = [
    ['NONE_READY', []],
    ['NONE_READY', [a, b, c].map((each) => ({ ...each, ready: false }))],
    ['PARTIAL_VIEW', [a]],
    ['TOO_FEW', [a, b]],
    ['TOO_FEW', [a, b, { ...c, ready: false }]],
    ['TOO_FEW', [a, { ...b, epoch: 2 }, c]],
    ['TOO_FEW', [a, { ...b, peers: b.peers.map((peer) => ({ ...peer, fenced: true })) }, c]],
    // In these, what c has said of itself is out of date.
    ['TOO_FEW', [{ ...cluster({ c: { away: true } })[0], others }]],
    ['TOO_FEW', [...cluster({ c: { away: true } }), c]],
    ['TOO_FEW', cluster({ c: { diskMs: 700 } }).with(2, c)],
    ['CHAIN_NEEDS_IT', cluster({ c: { holds: true } }).with(2, c)],
    // Here a itself is connected, and does not answer.
    ['CHAIN_NEEDS_IT', cluster({ c: { lacks: true } }).slice(1)],
  ];
  expect(views.map(([, statuses]) => mayStop('a', statuses))).toMatchObject(views.map(([code]) => ({ code })));
});

it('a chain that nobody can sign blocks no restart that could mend it', () => {
  for (const [c] of OUT_OF_Y)
    for (const name of 'abc') expect(mayStop(name, cluster({ b: { lacks: true }, c }))).toEqual(YES);
});

it('a cosigner of a release before 0.4.0 stands in for nobody', () => {
  const mixed = cluster().map((each) => (each.cosigner === 'b' ? { ...each, signers: undefined } : each));
  expect(mayStop('a', mixed)).toMatchObject({ may: false, reason: expect.stringContaining('b runs a release before') });
});

it('apply, rollout and may-stop agree', { timeout: 120_000 }, async () => {
  const running = await RunningCluster.create();
  onTestFinished(() => running.end());
  await running.addSide(['alpha', 'beta']);
  await running.listSide(['alpha', 'beta'], 'floor: "0",');
  expect((await running.command('alpha', 'may-stop')).code).toBe(4);
  await running.start();
  const ask = (...args: string[]) => running.command('alpha', 'may-stop', ...args);
  const byApply = async (name: string) => {
    const machines = await Promise.all(
      ALL.map(async (each) => {
        const { status, hasChannel } = await reportHome(running.home(each), new Date());
        expect(hasChannel).toBe(true);
        expect(status?.signers?.groups.length).toBeGreaterThan(0);
        return [each, { status, needs: each === name ? 'restart' : undefined }];
      }),
    );
    return planned(Object.fromEntries(machines)).steps[0];
  };
  // Each pod is alone in its Kubernetes cluster, so it has to pass on what the others say.
  const byRollout = async (name: string): Promise<string> => {
    const { http } = await loadConfig(running.home(name));
    const pod = { name, uid: name, cosigner: name, revision: 'old', isReady: true, isLeaving: false, address: '' };
    const api: KubernetesApi = {
      sets: async () => [{ name, revision: 'new' }],
      pods: async () => [pod],
      status: async () => (await fetch(`http://${http.listen}/status?others`)).json(),
      evict: async () => Boolean(Object.assign(pod, { revision: 'new' })),
    };
    return rollout({ api, waitMsMax: 0, nowMs: () => 0, sleep: async () => {}, tell: () => {} }).then(
      () => pod.revision,
      String,
    );
  };
  const reason = 'side-1 needs 2 healthy others; gamma lacks its entry or key share';
  await vi.waitFor(async () => {
    expect(await ask()).toMatchObject({ code: 3, out: `Do not stop alpha: ${reason}\n` });
    expect((await byApply('alpha'))?.waitsFor).toContain(reason);
    expect(await byRollout('alpha')).toContain(reason);
    const { code, out } = await ask('gamma', '--json');
    expect([code, JSON.parse(out)]).toEqual([0, { cosigner: 'gamma', may: true }]);
    expect(await byApply('gamma')).toMatchObject({ kind: 'restart', waitsFor: undefined });
    expect(await byRollout('gamma')).toBe('new');
  }, PATIENCE);
  for (const args of [['delta'], ['-f', 'cluster.yaml'], ['--only', 'beta']]) expect((await ask(...args)).code).toBe(2);
});
