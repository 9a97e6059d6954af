// One cluster goes through these tests in their order.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { ALL, PATIENCE } from '../running-cluster.js';
import { changes, GONE, type Lab } from './lab.js';
import { type WorstDay, worstDay } from './worst-day.js';

const BOTH = ['--destroyed=beta', '--destroyed=gamma'];
let day: WorstDay;
let lab: Lab;

beforeAll(async () => {
  day = await worstDay({ hasRpc: false });
  ({ lab } = day);
});
beforeEach(() => {
  lab.between = (_call, pass) => pass();
});
afterAll(() => day.end());

describe('recover --file', () => {
  it('a chain without endpoints needs its floor before the question', async () => {
    await day.lose('beta', 'gamma');
    await expect(day.recover(...BOTH)).rejects.toThrow('main-1 has no RPC endpoint. Give --floor main-1=HEIGHT');
    expect([day.asked, day.changed()]).toEqual([[], []]);
  });

  it('interrupted after each step, the same command finishes', async () => {
    const kills: string[] = [];
    const untilDone = async (gamma) => {
      for (let isKilled = true; isKilled; lab.endProcess()) {
        isKilled = false;
        lab.between = async (call, pass) => {
          const step = `${call.what}${call.argv.includes('--dry-run') ? ' --dry-run' : ''}`;
          // Only one of the cosigners is started at first.
          if (isKilled || (step === 'activate' && call.machine === 'beta' && !kills.includes(step))) return GONE;
          const outcome = await pass();
          if (isKilled || !changes(call) || step === 'unlock' || outcome.code !== 0 || kills.includes(step))
            return outcome;
          kills.push(step);
          isKilled = true;
          return GONE;
        };
        await day
          .recover('--destroyed=beta', gamma, '--floor=200')
          .catch((error: unknown) => isKilled || /nothing to recover/.test(error) || Promise.reject(error));
        expect(day.asked.length, `after ${kills}: ${lab.told}`).toBeLessThanOrEqual(1);
      }
    };
    await untilDone('--lost=gamma');
    // The certificate on its old disk could take a new key share.
    expect(lab.told).toContain('LATER: The old disk of gamma may come back');
    expect(kills).not.toContain('members apply');
    await untilDone('--destroyed=gamma');
    expect(kills).toEqual(
      expect.arrayContaining([
        'stop quorumsign',
        'install',
        'secret',
        'restore',
        'recover --dry-run',
        'recover',
        'activate',
        'accept',
        'members apply',
        'backup',
      ]),
    );
    await day.expectWhole();
    await day.expectFloor({ old: 200, next: 201 });
  }, 300_000);

  it('snapshots of all homes that have started by themselves are stopped and recovered', async () => {
    const whileStopped = async (act) => {
      for (const name of ALL) await lab.cluster.stopOne(name);
      for (const name of ALL) act(lab.cluster.home(name), `${lab.cluster.home(name)}.snapshot`);
      for (const name of ALL) lab.cluster.launch(name, ['--passphrase-file', lab.passphraseFile(name)]);
      for (const name of ALL) await lab.cluster.logs(name, '"msg":"ready"');
    };
    await whileStopped((home, copy) => execFileSync('cp', ['-a', home, copy]));
    expect((await day.votes(201, 202, 203))[2]).toBe('signed');
    await whileStopped((home, copy) => {
      rmSync(home, { recursive: true });
      renameSync(copy, home);
    });
    const flags = [...ALL.flatMap((name) => [`--restored=${name}`, `--destroyed=${name}`]), '--floor=205'];
    await day.recover(...flags);
    expect(day.asked).toEqual([expect.stringMatching(/CAN DOUBLE SIGN.*stop the service/s)]);
    await expect(day.recover(...flags)).rejects.toThrow('nothing to recover');
    await day.expectFloor({ old: 203, next: 206 });
  }, 300_000);

  it('a chain whose node is connected is not reset', async () => {
    lab.calls.length = 0;
    await day.withNode(() =>
      expect(lab.forward('state reset', 'main-1', '--reset-number=1')).rejects.toThrow('still connected'),
    );
    expect(day.changed()).toEqual([]);
  });

  it('another plan of the machines needs a second question', async () => {
    await lab.forward('pause', '--chain-id=main-1');
    const backups = day.files('backups', '');
    lab.addChain('young-1');
    await lab.apply();
    for (const file of day.files('backups', '')) if (!backups.includes(file)) rmSync(file);
    await day.lose('beta', 'gamma');
    const { approve } = lab;
    lab.approve = async (risk) => {
      await approve(risk);
      if (day.asked.length > 1) throw new Error('not approved');
    };
    lab.between = async ({ machine }, pass) => {
      const outcome = await pass();
      const stdout = outcome.stdout.replace(/"terms": ?\[/, '$&"more",');
      return machine === 'alpha' ? { ...outcome, stdout } : outcome;
    };
    await expect(day.recover(...BOTH, '--floor=main-1=210')).rejects.toThrow('not approved');
    expect(day.asked[1]).toMatch(/NOT the one that you have approved.*On alpha.*only above height 210/s);
    expect(readdirSync(lab.cluster.home('beta'))).not.toContain('store');
    lab.approve = approve;
  });

  it('a chain younger than the backups is left out, and a paused chain stays paused', async () => {
    for (const name of ['beta', 'gamma']) await lab.empty(name);
    expect(await day.recover(...BOTH, '--floor=main-1=210')).toMatchObject(ALL.map((name) => ({ name, code: 0 })));
    expect(day.asked).toEqual([
      expect.stringMatching(/young-1 IS NOT RECOVERED.*main-1 IS NOT SIGNED after the start/s),
    ]);
    expect(lab.told).toMatch(/can sign again.*LATER: young-1 is not signed.*main-1 is held/s);
    expect(await lab.forward('resume', '--chain-id=main-1', '--floor=220')).toMatchObject([{ code: 0 }]);
    await day.expectFloor({ old: 220, next: 221 });
  }, 300_000);

  it("the manual's steps bring that chain back from its key file", async () => {
    const [shares, safe] = [lab.cluster.shares('alpha'), join(lab.desk, 'safe')];
    const young = lab.file.chains.splice(1);
    // The others would wait a minute for alpha, which takes part in no refresh while it has that share.
    for (const name of ALL) await lab.cluster.command(name, 'members', 'withdraw', '--yes');
    lab.file.remove = { chains: ['young-1'] };
    expect(await lab.apply()).toMatchObject({ refusals: [], later: [] });
    const kept = readdirSync(shares, { recursive: true, encoding: 'utf8' }).filter((path) => path.includes('young-1'));
    expect(kept).toHaveLength(2);
    mkdirSync(safe);
    for (const path of kept) renameSync(join(shares, path), join(safe, basename(path)));
    // The cosigners may now begin by themselves the refresh that the recovery owes.
    const isOwed = () => ALL.some((name) => lab.cluster.cosigner(name)?.epochStatus().pooledRecovery);
    await vi.waitFor(async () => {
      if (isOwed()) await lab.forward('keys refresh');
      expect(isOwed()).toBe(false);
    }, PATIENCE);
    Object.assign(lab.file, { remove: undefined, chains: [...lab.file.chains, ...young] });
    await lab.apply({ goBack: true });
    expect(await lab.forward('keys refresh')).toMatchObject([{ code: 0 }]);
    await day.expectWhole();
  });
});
