// One cluster goes through these tests in their order.

import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '@quorumsign/base';
import { TestNode } from '@quorumsign/privval/test-node';
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { planJson, planText } from '../../src/cluster-file/plan/text.js';
import type { WrittenRelay } from '../../src/cluster-file/relays/schema.js';
import { freePort } from '../ports.js';
import { PATIENCE } from '../running-cluster.js';
import { type Call, changes, GONE, Lab } from './lab.js';
import { RelayMachine } from './relay-machine.js';

const DONE = { refusals: [], later: [], away: [] };
const sent: Call[] = [];
let lab: Lab;
let machine: RelayMachine;
let entry: WrittenRelay;
let served: WrittenRelay['chains'][number];
let height = 10n;

const names = () => lab.file.cosigners.map(({ name }) => name);
const nodesOf = (name: string) =>
  parse(readFileSync(join(lab.cluster.home(name), 'quorumsign.yaml'), 'utf8')).chains[0].nodes;
const pins = () => [{ address: `tcp://${machine.relay?.status().id}@${served.address}`, relay: entry.name }];
const listed = () => machine.relay?.status().chains[0]?.cosigners ?? [];
const logins = () => lab.calls.filter((call) => call.machine === 'sentry');

async function expectServed(meanwhile = async () => {}): Promise<void> {
  for (const name of names()) expect(nodesOf(name)).toEqual(pins());
  const connected = () => listed().map((each) => each.connected && each.name);
  await vi.waitFor(() => expect(connected().sort()).toEqual(names()), PATIENCE);
  const node = new TestNode({ listen: served.node, chainId: 'main-1' }, { clock: systemClock, randomBytes });
  await node.start();
  try {
    await vi.waitFor(async () => {
      await node.getPublicKey();
      const blockId = { hash: randomBytes(32), partSetTotal: 1, partSetHash: randomBytes(32) };
      const timestamp = { seconds: BigInt(Math.floor(Date.now() / 1000)), nanos: 0 };
      const vote = { type: 'prevote', height: height++, round: 0, blockId, timestamp } as const;
      expect(await node.signVote(vote)).toMatchObject({ kind: 'signed' });
    }, PATIENCE);
    await meanwhile();
  } finally {
    await node.stop();
  }
}

beforeAll(async () => {
  lab = await Lab.create();
  lab.addChain('main-1');
  machine = new RelayMachine(lab.cluster.home('sentry'));
  lab.others.set('sentry', (call) => {
    sent.push(call);
    return machine.answer(call);
  });
  served = { chainId: 'main-1', address: `127.0.0.1:${await freePort()}`, node: `tcp://127.0.0.1:${await freePort()}` };
  entry = { name: 'sentry', ssh: 'sentry', chains: [served] };
  lab.file.relays = [entry];
});
beforeEach(() => {
  Object.assign(lab, { questions: 0, told: '', goBack: false });
  lab.between = (_call, pass) => pass();
  lab.calls.length = 0;
});
afterAll(async () => {
  machine.relay?.stop();
  await lab.cluster.end();
});

it('one entry installs the relay, pins both ends and prints the config.toml line', async () => {
  expect(planJson(await lab.plan())).toHaveProperty('steps.0.relay', 'sentry');
  expect(lab.calls.filter(changes)).toEqual([]);
  const done = await lab.apply();
  expect([done, lab.questions]).toMatchObject([DONE, 1]);
  expect(planText(done)).toContain(`priv_validator_laddr = "${served.node}"`);
  await lab.forward('resume', '--floor=5', 'main-1');
  await expectServed(() =>
    vi.waitFor(async () => expect(planText(await lab.plan())).toBe('The cluster is as the file says.'), PATIENCE),
  );
});

it('a second run does nothing', async () => {
  expect(await lab.apply()).toMatchObject({ ...DONE, steps: [] });
  expect(await lab.apply({ only: ['sentry'] })).toMatchObject({ ...DONE, steps: [] });
  expect(await lab.apply({ only: ['sentry', 'beta'] })).toMatchObject({ ...DONE, steps: [] });
  expect(lab.calls.filter(changes)).toEqual([]);
});

it('an activation that dies halfway is done again by the next apply', async () => {
  const moved = { ...served, node: `tcp://127.0.0.1:${await freePort()}` };
  entry.chains = [moved];
  lab.between = async (call, pass) => {
    if (call.what !== 'relay-activate') return await pass();
    writeFileSync(machine.files.config, call.stdin);
    return GONE;
  };
  expect(await lab.apply()).toMatchObject({ away: [{ name: 'sentry' }] });
  lab.between = (_call, pass) => pass();
  [served, sent.length] = [moved, 0];
  expect(await lab.apply()).toMatchObject({ ...DONE, steps: [{ kind: 'relay-settings' }] });
  await expectServed();
});

it('a damaged relay.yaml is restored, also with the cosigners that this run does not reach', async () => {
  writeFileSync(machine.files.config, 'threshold: [');
  expect(planText(await lab.apply({ only: ['sentry', 'beta'] }))).toContain('restore its relay.yaml');
  expect(parse(readFileSync(machine.files.config, 'utf8')).cosigners).toHaveLength(3);
});

it('a replaced member is admitted and the old one dropped', async () => {
  lab.file.cosigners[2] = { ...(await lab.entry('delta')), replaces: 'gamma' };
  const admitted: string[][] = [];
  lab.between = (call, pass) => {
    if (['activate', 'members apply'].includes(call.what))
      admitted.push(
        listed()
          .map(({ name }) => name)
          .sort(),
      );
    return pass();
  };
  expect([await lab.apply(), lab.questions]).toMatchObject([DONE, 1]);
  expect(admitted).toEqual(Array(3).fill(['alpha', 'beta', 'delta', 'gamma']));
  await expectServed();
});

it('an away relay keeps its pin', async () => {
  lab.between = async (call, pass) => (call.machine === 'sentry' ? GONE : await pass());
  Object.assign(lab.file.chains[0] ?? {}, { priority: 'high' });
  await lab.empty('delta');
  await vi.waitFor(async () => expect((await lab.plan()).refusals).toEqual([]), PATIENCE);
  expect(await lab.apply({ renew: ['delta'] })).toMatchObject({ ...DONE, away: [{ name: 'sentry' }] });
  expect(lab.told).toMatch(/lost its disk.*change priority/s);
  for (const name of names()) expect(nodesOf(name)).toEqual(pins());
  lab.calls.length = 0;
  expect([await lab.apply({ only: names() }), logins()]).toMatchObject([{ ...DONE, steps: [] }, []]);
});

it('apply does not replace members until a relay that is away knows too few of them', async () => {
  const zeta = await lab.entry('zeta');
  const replacing = (old: string) => ({
    cosigners: lab.file.cosigners.map((each) => (each.name === old ? { ...zeta, replaces: old } : each)),
  });
  const expectPlanned = async (file: Parameters<Lab['plan']>[0]) =>
    expect(planText(await lab.plan(file))).toContain('add zeta');
  await expectPlanned(replacing('beta'));
  // The relay does not know the new home of delta.
  lab.between = async (call, pass) => (call.machine === 'sentry' ? GONE : await pass());
  expect((await lab.plan(replacing('beta'))).refusals).toEqual([
    expect.stringMatching(/relay sentry. Without beta it is known to admit 1 .* needs 2/),
  ]);
  await expectPlanned(replacing('delta'));
  const chains = lab.file.chains.map((chain) => ({ ...chain, nodes: [{ address: served.node }] }));
  await expectPlanned({ ...replacing('beta'), chains, relays: undefined, remove: { relays: ['sentry'] } });
  await lab.cluster.stopOne('beta');
  await vi.waitFor(() => expectPlanned(replacing('beta')), PATIENCE);
});

it('a step that fails on the relay keeps no cosigner from its own, and a later run catches it up', async () => {
  lab.between = async (call, pass) =>
    call.what === 'relay-activate' ? { code: 1, stdout: '', stderr: 'disk full' } : await pass();
  expect(await lab.apply()).toMatchObject({ later: ['sentry: disk full'] });
  expect(lab.told).toMatch(/beta +start the service/);
  lab.between = (_call, pass) => pass();
  expect(planText(await lab.apply())).toContain('admit the new identity of delta');
  await expectServed();
});

it('recover does not log in to the relay, which admits the restored homes', async () => {
  for (const name of names()) await lab.empty(name);
  await lab.forward('recover', ...names().map((name) => `--destroyed=${name}`), `--floor=main-1=${height++}`);
  expect([logins(), lab.told]).toEqual([[], expect.stringMatching(/The relays still admit.*cluster apply/)]);
  await expectServed();
});

it('a changed identity of the relay is a step of the plan', async () => {
  const moved = [{ ...entry, chains: [{ ...served, node: 'tcp://127.0.0.1:1' }] }];
  expect(planText(await lab.plan({ relays: moved }))).toContain('STOP SERVING the node');
  rmSync(machine.files.identity);
  expect(await lab.apply({ only: ['sentry'] })).toMatchObject({
    steps: [],
    later: [expect.stringContaining('new identity')],
  });
  expect(planText(await lab.plan())).toContain(
    `NEW IDENTITY of the relay sentry, in place of ${machine.relay?.status().id}`,
  );
  expect([await lab.apply(), lab.questions]).toMatchObject([DONE, 1]);
  await expectServed();
});

it('a node keeps its direct signer until it uses the relay', async () => {
  const node = new TestNode({ listen: 'tcp://127.0.0.1:0', chainId: 'main-1' }, { clock: systemClock, randomBytes });
  await node.start();
  lab.file.chains[0].nodes = [{ address: node.address }];
  await lab.apply();
  lab.file.chains[0].nodes = undefined;
  lab.goBack = true;
  await vi
    .waitFor(async () => {
      await node.getPublicKey();
      expect((await lab.plan()).refusals).toEqual([expect.stringContaining('would have no signer')]);
    }, PATIENCE)
    .finally(() => node.stop());
  await vi.waitFor(async () => expect(await lab.apply()).toMatchObject(DONE), PATIENCE);
});

it('a higher release upgrades it', async () => {
  entry.release = 'quorumsign-99.0.0-linux-x64.tar.gz';
  writeFileSync(join(lab.desk, entry.release), 'an archive');
  expect((await lab.apply()).steps.map(({ kind }) => kind)).toEqual(['relay-install', 'relay-start']);
  expect(machine.relay?.status().version).toContain('99.0.0');
  await expectServed();
});

it('an entry that is cut down to a name and a login keeps its ports', async () => {
  const relays = [{ ...entry, host: '127.0.0.1', chains: undefined }];
  expect(await lab.plan({ relays })).toMatchObject({ ...DONE, steps: [] });
});

it('a relay takes another name', async () => {
  entry.name = 'node-1';
  expect(await lab.apply()).toMatchObject(DONE);
  await expectServed();
});

it('a relay that the file just leaves out is refused, and remove.relays takes it from the cosigners', async () => {
  lab.file.relays = undefined;
  expect(await lab.apply()).toMatchObject({ steps: [], refusals: [expect.stringMatching(/node-1.*Is the file old/)] });
  lab.file.remove = { relays: ['node-1'] };
  expect((await lab.plan()).refusals).toEqual([expect.stringContaining('main-1 has no node')]);
  await lab.forward('pause', 'main-1');
  expect(planText(await lab.apply())).toMatch(/STOP SERVING the relay node-1.*systemctl disable/s);
  expect([names().flatMap((name) => nodesOf(name) ?? []), logins()]).toEqual([[], []]);
  await vi.waitFor(() => expect(listed().filter(({ connected }) => connected)).toEqual([]), PATIENCE);
});

it('killed after each step, apply finishes', async () => {
  machine.relay?.stop();
  machine = new RelayMachine(lab.cluster.home('rebuilt'));
  Object.assign(lab.file, { relays: [entry], remove: undefined });
  lab.file.cosigners[2] = { ...(await lab.entry('epsilon')), replaces: 'delta' };
  expect(await lab.applyWithKills()).toEqual(
    expect.arrayContaining(['relay-install sentry', 'relay-activate sentry', 'accept epsilon', 'settings alpha']),
  );
  await lab.forward('resume', `--floor=${height++}`, 'main-1');
  await expectServed();
  expect(await lab.plan()).toMatchObject({ ...DONE, steps: [] });
});

it("nothing sent to the relay's machine is a secret", () => {
  expect(new Set(sent.map(({ what }) => what)).size).toBe(4);
  for (const { what, argv, stdin } of sent) {
    for (const word of argv.slice(4))
      expect(word).toMatch(/^(quorumsign-[\d.]+-linux-x64|fitness|reload|restart|\d{0,5})$/);
    if (what !== 'relay-activate') {
      expect(stdin).toBe(what === 'relay-install' ? 'an archive' : '');
      continue;
    }
    const { cosigners, ...rest } = parse(stdin);
    expect(rest).toEqual({ threshold: 2, chains: [{ chainId: 'main-1', listen: served.address, node: served.node }] });
    for (const each of cosigners) {
      expect(Object.keys(each)).toEqual(['name', 'id']);
      expect(lab.heard.includes(`"secretConnectionId": "${each.id}"`)).toBe(true);
    }
  }
});
