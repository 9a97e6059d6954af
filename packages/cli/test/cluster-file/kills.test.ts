import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ALL } from '../running-cluster.js';
import { Lab } from './lab.js';

const onAll = (...steps: string[]) =>
  expect.arrayContaining(steps.flatMap((step) => ALL.map((name) => `${step} ${name}`)));

describe('after a kill at any step the same command finishes', () => {
  let lab: Lab;
  const publicParts = (chainId: string) =>
    new Set(ALL.map((name) => readFileSync(join(lab.cluster.shares(name), `${chainId}.json`), 'utf8')));
  beforeAll(async () => {
    lab = await Lab.create();
  });
  afterAll(() => lab.cluster.end());

  it('a new cluster', async () => {
    lab.addChain('main-1');
    expect(await lab.applyWithKills()).toEqual(
      onAll('install', 'lock', 'secret', 'deliver', 'accept', 'activate', 'backup'),
    );
    expect(publicParts('main-1').size).toBe(1);
    expect((await lab.plan()).steps).toEqual([]);
  });

  it('new chains and a restart, and two dealings never mix', async () => {
    lab.addChain('side-1');
    lab.file.chains.push({ chainId: 'new-1', key: 'generate', rpc: 'none' });
    lab.file.settings = { signing: { deadline: '3s' } };
    expect(await lab.applyWithKills()).toEqual(onAll('deliver', 'accept', 'settings', 'activate'));
    expect([publicParts('side-1').size, publicParts('new-1').size]).toEqual([1, 1]);
    expect((await lab.plan()).steps).toEqual([]);
  });

  it('a machine that loses power between the two files of a share', async () => {
    lab.addChain('half-1');
    lab.between = async ({ what }, pass) => {
      if (what !== 'accept') return await pass();
      const accepted = join(lab.cluster.home('alpha'), 'accepted.json');
      renameSync(join(lab.cluster.home('alpha'), 'delivered.json'), accepted);
      const [{ publicPart }] = JSON.parse(readFileSync(accepted, 'utf8')).keys;
      writeFileSync(join(lab.cluster.shares('alpha'), 'half-1.json'), publicPart, { encoding: 'base64', mode: 0o600 });
      throw new Error('no power');
    };
    await expect(lab.apply()).rejects.toThrow('no power');
    lab.between = (_call, pass) => pass();
    rmSync(lab.file.chains.at(-1)?.keyFile ?? '');
    expect(await lab.apply()).toMatchObject({ refusals: [], later: [] });
    expect(publicParts('half-1').size).toBe(1);
  });

  it('a new member', async () => {
    lab.file.cosigners[2] = { ...(await lab.entry('delta')), replaces: 'gamma' };
    const kills = await lab.applyWithKills();
    expect(kills).toEqual(
      expect.arrayContaining(['members change alpha', 'accept delta', 'members apply alpha', 'members apply beta']),
    );
    await lab.cluster.have(['alpha', 'beta', 'delta'], ['2 half-1', '2 main-1', '2 new-1', '2 side-1']);
    expect((await lab.plan()).steps).toEqual([]);
  });

  it('a growth to 3 of 4 that separate administrators approve, after which a resume needs two', async () => {
    lab.file.threshold = 3;
    lab.file.cosigners.push(await lab.entry('epsilon'));
    expect((await lab.apply({ only: ['alpha', 'epsilon'] })).later.join()).toContain('approved on beta, delta too');
    for (const name of ['beta', 'delta']) expect((await lab.apply({ only: [name] })).steps[0]?.kind).toBe('approve');
    expect(await lab.apply()).toMatchObject({ refusals: [], later: [] });
    expect(await lab.forward('resume', '--floor=5', 'main-1')).toMatchObject([{ name: 'beta', code: 0 }]);
  });
});
