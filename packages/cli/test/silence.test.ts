/** The commands, the page and the metrics name a silence and its reason. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAdminServer } from '@quorumsign/daemon';
import { createHttpServer, createMetrics } from '@quorumsign/daemon/status';
import { afterAll, describe, expect, it } from 'vitest';
import { judged } from '../../../test/support/judged-status.mjs';
import { CHAIN, NAMES, NODES, SECONDS_MAX, voting, type WatchedCluster } from '../../daemon/test/watched-cluster.js';
import { writeHistory } from '../../daemon/test/write-history.js';
import { run } from '../src/program.js';
import { testContext } from './context.js';
import { freePort } from './ports.js';

const [FIRST, SECOND] = NODES;
const all = (cause: string | undefined) => [cause, cause, cause];

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-silence-'));
afterAll(() => rm(folder, { recursive: true }));

async function createHome(name: string): Promise<string> {
  const args = `cluster create --chain-id ${CHAIN} --threshold 2 --plaintext-shares --never-signed`.split(' ');
  for (const each of NAMES) args.push('--cosigner', `${each}=127.0.0.1:${await freePort()}`);
  const context = testContext(folder);
  expect(await run([...args, '--out', join(folder, name)], context), context.err).toBe(0);
  return join(folder, name, 'alpha');
}

const home = await createHome('running');

/** Each running cosigner must say it in `status`, on its page, in `doctor` and in its metrics. */
async function expectShown(cluster: WatchedCluster, cause: string, reason: RegExp): Promise<void> {
  for (const name of cluster.running.keys()) {
    const answers = await cluster.others(name);
    const status = () => judged(cluster.status(name), { others: answers, nowMs: cluster.nowMs });
    const others = () => cluster.others(name);
    const metrics = createMetrics({ processMetrics: false });
    const http = await createHttpServer({ listen: '127.0.0.1:0', status, others, metrics });
    const admin = await createAdminServer({
      socketPath: join(home, 'admin.sock'),
      status,
      routes: { '/cluster': async () => ({ ...status(), others: await others() }) },
    });
    try {
      const [text, json, doctor] = [testContext(folder), testContext(folder), testContext(folder)];
      expect(await run(['status', '--home', home], text)).toBe(0);
      expect(await run(['status', '--home', home, '-o', 'json'], json)).toBe(0);
      expect(await run(['doctor', '--home', home], doctor)).toBe(2);
      const page = await (await fetch(`http://${http.address}/`)).text();
      for (const shown of [text.out, page, doctor.out]) expect(shown, name).toMatch(reason);
      expect(text.out).toMatch(/^Cluster my-validator {2}(NO VOTES for one|CANNOT SIGN)/);
      expect(text.out).toMatch(
        /^one {2}.*\n {2}blocks {2}NOT WATCHED.*\n {2}NO VOTES {2}No new signature for \d+ s\./m,
      );
      expect(page).toMatch(/<h2>one<\/h2>.*<b>NO VOTES<\/b><span class="bad">/);
      expect(doctor.out).toMatch(/^ERROR +one +NO VOTES for one: .*No new signature/m);
      expect(JSON.parse(json.out).chains[0].silence).toMatchObject({ chainId: CHAIN, cause });
      const raised = (await metrics.render(status())).match(/^quorumsign_silence\{.* 1$/gm);
      expect(raised).toEqual([expect.stringMatching(`chain="one",validator="[0-9A-F]{40}",cause="${cause}"`)]);
    } finally {
      await Promise.all([http.stop(), admin.stop()]);
    }
  }
}

describe('status, the page and doctor name the chain and the reason', () => {
  it.each([
    { name: 'far above the chain', first: 100_000n },
    { name: 'after a reset of the chain', first: 1n },
  ])('when every vote is refused: $name', async ({ first }) => {
    const cluster = await voting();
    let height = first;
    await cluster.pass(SECONDS_MAX, () => cluster.refuse(height++));
    await expectShown(cluster, 'refused', /first:1, for height \d+ round 0 precommit, was refused: the rule says no/);
  });

  it('when only prevotes are signed, and not while another node gets its precommits', async () => {
    const cluster = await voting();
    const lose = () => [cluster.prevote(), cluster.refuse(cluster.height)];
    await cluster.pass(SECONDS_MAX, () => cluster.prevote());
    cluster.served.set(SECOND, 'beta');
    await cluster.pass(SECONDS_MAX, () => [lose(), cluster.replay(cluster.height, SECOND)]);
    expect([...cluster.alarms]).toEqual([]);
    await cluster.pass(SECONDS_MAX, lose);
    expect(cluster.causes()).toEqual(all('refused'));
    expect(cluster.status('gamma').chains[0]?.silence?.text).toMatch(
      /Prevotes do not count: they are signed, but no precommit is.*the rule says no/,
    );
    await cluster.pass(6, () => cluster.vote());
    expect(cluster.causes()).toEqual(all(undefined));
  });

  it('when fewer than t cosigners run', async () => {
    const cluster = await voting();
    cluster.running.delete('alpha');
    cluster.running.delete('beta');
    await cluster.pass(SECONDS_MAX);
    await expectShown(cluster, 'no-quorum', /1 of 2 needed cosigners reachable; not connected: alpha, beta/);
  });

  it('when no node is connected', async () => {
    const cluster = await voting();
    cluster.served.clear();
    cluster.lastFailure = { cause: 'refused', error: 'nothing accepts a connection', ageMs: 100 };
    await cluster.pass(SECONDS_MAX);
    await expectShown(cluster, 'no-node', /No node is connected\. tcp:\/\/first:1: nothing accepts a connection/);
  });

  it('when a connected node stops asking', async () => {
    const cluster = await voting(6);
    await cluster.pass(SECONDS_MAX - 6);
    await expectShown(cluster, 'not-asked', /it may be stuck or catching up.*the validator is jailed/);
  });

  it('when the node asks for another chain, and its words stay text', async () => {
    const cluster = await voting();
    const reason = 'the request is for "<i>two</i>"';
    await cluster.pass(SECONDS_MAX, () =>
      cluster.observerOf(FIRST).unanswerable?.({ chainId: CHAIN, node: FIRST, reason }),
    );
    await expectShown(cluster, 'refused', /the request is for ("<i>two|&#34;&#60;i&#62;two)/);
  });

  it('when a request is too large to be read', async () => {
    const cluster = await voting();
    cluster.lastFailure = { cause: 'protocol', error: 'MESSAGE_TOO_LARGE: 5 MB', ageMs: 100 };
    await cluster.pass(SECONDS_MAX);
    await expectShown(cluster, 'refused', /could not be read: MESSAGE_TOO_LARGE/);
  });

  it('when marks rise, but no signature comes of it', async () => {
    const cluster = await voting();
    await cluster.pass(SECONDS_MAX, () => {
      cluster.mark(['alpha']);
      cluster.giveUp(cluster.height);
    });
    await expectShown(cluster, 'no-quorum', /was not signed in time: beta sent no share/);
  });
});

it('doctor fails if a cluster that has run is stopped, and not before its first start', async () => {
  const stopped = await createHome('stopped');
  const grades = async () => {
    const context = testContext(folder);
    await run(['doctor', '--home', stopped], context);
    return context.out;
  };
  expect(await grades()).not.toContain('NO VOTES');
  await writeHistory(join(stopped, 'audit'), [[Date.now(), { kind: 'process', what: 'started', text: '' }]]);
  expect(await grades()).toMatch(/^ERROR +cluster +NO VOTES for one: 0 of 2 needed cosigners accept connections/m);
});
