// A cluster takes over from Horcrux, a key file or tmkms, by its file.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { loadFile } from '../../src/cluster-file/file/load.js';
import { planText } from '../../src/cluster-file/plan/text.js';
import { run } from '../../src/program.js';
import { testContext } from '../context.js';
import { ADDRESS, horcrux } from '../horcrux-homes.js';
import { ALL } from '../running-cluster.js';
import { GONE, type Lab } from './lab.js';
import { addHorcrux, addShards, give, holdsOf, horcruxFile, labWithScripts } from './old-signers.js';

const DONE = { refusals: [], later: [] };
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** All that has travelled in either direction, also inside base64. */
function travelled(lab: Lab): string {
  const text = [lab.heard, ...lab.calls.flatMap(({ argv, stdin }) => [...argv, stdin])].join('\n');
  return [text, ...(text.match(/[\w+/]{40,}/g) ?? []).map((each) => Buffer.from(each, 'base64'))].join('\n');
}

async function addressesOn(lab: Lab, name: string): Promise<Record<string, string>> {
  const { chains } = JSON.parse(await lab.cluster.must(name, 'status', '-o', 'json'));
  return Object.fromEntries(chains.map(({ chainId, address }) => [chainId, address]));
}

describe('one cluster', async () => {
  const lab = await labWithScripts();
  afterAll(() => lab.cluster.end());
  addHorcrux(lab);
  const side = await addShards(lab, 'side-1');
  lab.file.chains.push({ chainId: 'side-1', rpc: 'none' });
  const whole = lab.addChain('whole-1');
  const at = (name: string, ...path: string[]): string => horcruxFile(lab, name, ...path);
  const resume = async (chainId: string, flags = {}) => {
    lab.told = '';
    return (await give(lab, 'resume', { chainId, ...flags }))[0];
  };
  /** Without a state, a chain without endpoints cannot be resumed. */
  const usesNone = async (chainId: string, reason: string): Promise<void> => {
    expect((await resume(chainId)).refusal?.message).toContain('has no rpc');
    expect(lab.told).toMatch(new RegExp(`No state of the old signer is used: .*${reason}`));
  };

  it('shards that do not fit, another threshold, and a chain that the file lacks are named', async () => {
    const refusalWith = async (file: string, content: string | undefined): Promise<string> => {
      const before = readFileSync(file);
      if (content === undefined) rmSync(file);
      else writeFileSync(file, content);
      const { refusals, steps } = await lab.plan();
      writeFileSync(file, before);
      expect(steps).toEqual([]);
      return refusals.join('\n');
    };
    const [shard, config] = [at('beta', 'side-1_shard.json'), at('beta', 'config.yaml')];
    const text = readFileSync(shard, 'utf8');
    expect(await refusalWith(shard, undefined)).toContain('beta has no shard of side-1');
    expect(await refusalWith(shard, text.slice(0, 30))).toContain('side-1 on beta is damaged');
    expect(await refusalWith(shard, JSON.stringify(horcrux.shards[3]))).toContain(`is of the validator ${ADDRESS}`);
    expect(await refusalWith(shard, text.replace('"id": 3', '"id": 2'))).toContain('alpha and beta both have shard 2');
    expect(await refusalWith(shard, text.replace('"id": 3', '"id": 4'))).toContain('has shard 4 of side-1');
    expect(await refusalWith(config, undefined)).toMatch(/beta: .* has no config.yaml/);
    expect(await refusalWith(config, horcrux['config.yaml'].replace('threshold: 2', 'threshold: 3'))).toContain(
      'The Horcrux on beta is 3-of-3, and the file is 2-of-3',
    );
    const cosigners = lab.file.cosigners.map((each) => (each.name === 'beta' ? { ...each, horcrux: undefined } : each));
    expect((await lab.plan({ cosigners })).refusals.join()).toContain('no horcrux in its entry');
    const chains = lab.file.chains.filter(({ chainId }) => chainId !== 'side-1');
    expect((await lab.plan({ chains })).refusals.join()).toMatch(/"side-1", and the file does not.*NOBODY SIGNS IT/);
    expect(await lab.plan({ chains, remove: { chains: ['side-1'] } })).toMatchObject(DONE);
    const mistyped = [...lab.file.chains, { chainId: 'sdie-1', rpc: 'none' }];
    expect((await lab.plan({ chains: mistyped })).refusals.join()).toContain('nor Horcrux has a key of sdie-1');

    // Two splits of one key look alike until their points are compared.
    await addShards(lab, 'mixed-1', { keyFile: whole.keyFile });
    await addShards(lab, 'mixed-1', { keyFile: whole.keyFile, names: ['beta'] });
    lab.file.chains.push({ chainId: 'mixed-1', rpc: 'none' });
    await expect(lab.apply()).rejects.toThrow(/shards of mixed-1, because shard 3 \(on beta\) does not belong/);
    expect(lab.calls.map(({ what }) => what)).not.toContain('accept');
    lab.file.chains.pop();
    for (const name of ALL) rmSync(at(name, 'mixed-1_shard.json'));
  });

  it('apply takes over every chain of a Horcrux, in standby, and no shard leaves its machine', async () => {
    // One Horcrux has its shards elsewhere, and its files were saved on Windows.
    const saved = (text: string): string => `\ufeff${text.replaceAll('\n', '\r\n')}`;
    mkdirSync(at('gamma', 'keys'));
    writeFileSync(at('gamma', 'config.yaml'), saved(`${horcrux['config.yaml']}keyDir: "${at('gamma', 'keys')}"\n`));
    for (const name of ['test-1_shard.json', 'side-1_shard.json']) {
      writeFileSync(at('gamma', 'keys', name), saved(readFileSync(at('gamma', name), 'utf8')));
      rmSync(at('gamma', name));
    }
    const text = planText(await lab.plan());
    expect(text).toContain(`shards of test-1 (${ADDRESS})`);
    expect(text).toContain(`shards of side-1 (${side.address})`);
    const done = await lab.apply();
    expect(done).toMatchObject(DONE);
    expect(done.notes.join()).toContain('take a new one after the move');
    for (const name of ALL) {
      expect(await addressesOn(lab, name)).toEqual({
        'test-1': ADDRESS,
        'side-1': side.address,
        'whole-1': whole.address,
      });
      expect(lab.told).toMatch(new RegExp(`${name}-epoch-1.*every key share fits`));
    }
    expect(Object.values(await holdsOf(lab))).toEqual(['standby', 'standby', 'standby']);
    const secrets = [...side.secrets, ...Object.values(horcrux.shards).map(({ privateShard }) => privateShard)];
    const seen = travelled(lab);
    expect(seen).toContain(horcrux.shards[1].pubKey);
    expect(secrets.filter((secret) => seen.includes(secret))).toEqual([]);
    expect((await lab.apply()).steps).toEqual([]);
  });

  it("resume takes the highest state of Horcrux's machines, as it is at that moment", async () => {
    const write = (name: string, height: number, kind = 'priv_validator_state', more = {}): string => {
      const file = at(name, 'state', `test-1_${kind}.json`);
      const state = { ...horcrux.state['test-1_share_sign_state.json'], height: `${height}`, step: 3, ...more };
      writeFileSync(file, JSON.stringify(state));
      return file;
    };
    const writeAll = (height: number): string[] =>
      ALL.flatMap((name) => [write(name, height), write(name, height, 'share_sign_state')]);
    await usesNone('test-1', 'no machine shows a state');
    for (const file of writeAll(100)) utimesSync(file, 1e9, 1e9);
    await usesNone('test-1', 'more than an hour ago');
    writeAll(100);

    symlinkSync('/bin/sh', join(lab.desk, 'horcrux'));
    const running = spawn(join(lab.desk, 'horcrux'), ['-c', 'read line']);
    onTestFinished(() => void running.kill());
    writeFileSync(at('beta', 'horcrux.pid'), `${running.pid}\n`);
    await expect(resume('test-1')).rejects.toThrow('STILL_RUNS: Horcrux runs on beta');
    running.kill();
    await once(running, 'exit');
    // beta has crashed, and gamma is away. They may have signed together without alpha.
    lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : pass());
    await usesNone('test-1', 'on 1 of the machines, and 2 are needed');
    lab.between = (_call, pass) => pass();
    expect((await holdsOf(lab))['test-1']).toBe('standby');

    lab.approve = async () => void write('beta', 120);
    expect(await resume('test-1')).toMatchObject({ code: 0, result: { floor: '121' } });
    expect(lab.told).toContain('Horcrux on beta was not seen to have stopped');
    lab.approve = async () => {};
    rmSync(at('beta', 'horcrux.pid'));

    await give(lab, 'pause', { chainId: 'test-1' });
    await usesNone('test-1', 'nothing above the cluster');
    // After a hand-back, Horcrux has made a share of which no whole signature is stored.
    writeAll(200);
    write('gamma', 201, 'share_sign_state', { signature: base64('s'.repeat(64)), signbytes: '00' });
    expect(await resume('test-1', { stoppedCleanly: true })).toMatchObject({ code: 0, result: { floor: '201' } });

    await give(lab, 'pause', { chainId: 'test-1' });
    writeAll(900);
    expect(await resume('test-1', { floor: '300' })).toMatchObject({ code: 0, result: { floor: '300' } });
  });

  it('resume reads the state of a key file or tmkms from its machine, and never a key', async () => {
    const state = join(lab.cluster.folder, 'a "state".json');
    lab.file.chains[2].oldSigner = { ssh: 'node', state };
    expect((await lab.apply()).steps).toEqual([]);
    await usesNone('whole-1', 'is missing');
    const key = JSON.parse(readFileSync(whole.keyFile, 'utf8'));
    const seed = whole.seed.toString('base64');
    Object.assign(lab, { heard: '' });
    for (const content of [JSON.stringify(key), JSON.stringify({ ...key, height: '5', round: 0, step: 3 }), seed]) {
      writeFileSync(state, content);
      await usesNone('whole-1', 'has a private key');
    }
    for (const secret of [key.priv_key.value, seed]) expect(travelled(lab)).not.toContain(secret);

    let height = 50;
    const vote = () => writeFileSync(state, `\ufeff{\r\n"height": "${++height}", "round": 0, "step": 3\r\n}\r\n`);
    vote();
    lab.between = ({ what }, pass) => pass().finally(() => what === 'old-states' && vote());
    await expect(resume('whole-1')).rejects.toThrow('STILL_RUNS: the old signer on node has just written');
    lab.between = async ({ machine }, pass) => (machine === 'node' ? GONE : pass());
    await usesNone('whole-1', 'no route');
    lab.between = (_call, pass) => pass();
    expect(await resume('whole-1')).toMatchObject({ code: 0, result: { floor: `${height}` } });

    await give(lab, 'pause', { chainId: 'whole-1' });
    writeFileSync(state, '{ "height": "70", "round": "0", "step": 2, "block_id": null }');
    expect(await resume('whole-1')).toMatchObject({ code: 0, result: { floor: '71' } });
  });

  it("a further chain moves in after a refresh, and the file may outlast Horcrux's files", async () => {
    expect(await lab.forward('keys refresh')).toMatchObject([{ code: 0 }]);
    const late = await addShards(lab, 'late-1');
    renameSync(at('gamma', 'late-1_shard.json'), at('gamma', 'keys', 'late-1_shard.json'));
    expect((await lab.plan()).notes.join()).toContain('Horcrux has the chain "late-1"');
    lab.file.chains.push({ chainId: 'late-1', rpc: 'none' });
    expect(await lab.apply()).toMatchObject(DONE);
    for (const name of ALL) expect((await addressesOn(lab, name))['late-1']).toBe(late.address);
    expect((await holdsOf(lab))['late-1']).toBe('standby');
    for (const name of ALL) rmSync(at(name), { recursive: true });
    expect(await lab.apply()).toMatchObject({ ...DONE, steps: [] });
    await usesNone('late-1', 'no machine shows a state');
    expect(await resume('late-1', { neverSigned: true })).toMatchObject({ code: 0 });
  });

  it('a tmkms.toml gives the file its chains', async () => {
    const [toml, file] = ['tmkms.toml', 'moved.yaml'].map((name) => join(lab.cluster.folder, name));
    const lines = [
      ...['\ufeff[[chain]]', 'id = "hub-4"', 'state_file = "/var/hub.json"', '[[chain]]', 'id = "zone-1"'],
      ...['[[validator]]', 'chain_id = "hub-4"', 'addr = "tcp://127.0.0.1:1"'],
      ...['[[providers.softsign]]', 'chain_ids = ["hub-4", "zone-1"]', 'path = "secrets/key"'],
    ];
    writeFileSync(toml, lines.join('\r\n'));
    const context = testContext(undefined);
    const init = (...flags: string[]) => run(['cluster', 'init', '-f', file, '--tmkms', toml, ...flags], context);
    expect([await init(), context.err]).toEqual([2, expect.stringMatching(/zone-1.*relative path.*--tmkms-dir/)]);
    expect(await init('--tmkms-dir', '/home/tmkms')).toBe(0);
    const keyFile = '/home/tmkms/secrets/key';
    expect((await loadFile(file)).chains).toMatchObject([
      { chainId: 'hub-4', keyFile, oldSigner: { state: '/var/hub.json' }, nodes: [{ address: 'tcp://127.0.0.1:1' }] },
      { chainId: 'zone-1', keyFile, oldSigner: { state: '/home/tmkms/zone-1_priv_validator_state.json' } },
    ]);
  });
});

it('a run that is killed after each change is finished by the next', async () => {
  const lab = await labWithScripts();
  onTestFinished(() => lab.cluster.end());
  addHorcrux(lab);
  const each = ['points', 'deliver', 'pack', 'accept'].flatMap((what) => ALL.map((name) => `${what} ${name}`));
  expect(await lab.applyWithKills()).toEqual(expect.arrayContaining(each));
  const side = await addShards(lab, 'side-1');
  lab.file.chains.push({ chainId: 'side-1', rpc: 'none' });
  expect(await lab.applyWithKills()).toEqual(expect.arrayContaining(each));
  for (const name of ALL) expect(await addressesOn(lab, name)).toEqual({ 'test-1': ADDRESS, 'side-1': side.address });
  expect(await holdsOf(lab)).toEqual({ 'test-1': 'standby', 'side-1': 'standby' });
}, 300_000);
