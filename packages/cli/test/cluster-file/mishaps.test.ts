// What goes wrong halfway, or is typed wrongly. Each test has a cluster of its own, in standby.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Outcome } from '../../src/cluster-file/machines/machine.js';
import { ALL } from '../running-cluster.js';
import { changes, GONE, Lab, VERSION } from './lab.js';

const DONE = { refusals: [], later: [] };
let lab: Lab;

beforeEach(async () => {
  lab = await Lab.create();
  lab.addChain('main-1');
  await lab.apply();
});
afterEach(() => lab.cluster.end());

it('says whether the chain was released', async () => {
  const toldWith = async (between: Lab['between']): Promise<string> => {
    Object.assign(lab, { between, told: '' });
    expect(await lab.forward('resume', '--floor=5', 'main-1')).toMatchObject([{ code: 255 }]);
    expect(lab.told).toContain('Start no other signer before this has succeeded: quorumsign pause main-1 -f ');
    return lab.told;
  };
  const RESUME = 'resume main-1';
  expect(await toldWith(async ({ what }, pass) => (what === RESUME ? GONE : pass()))).toContain('was not released');
  let isCut = false;
  const cutAll: Lab['between'] = async ({ what, machine }, pass) => {
    isCut ||= what === RESUME;
    return isCut && machine !== 'gamma' ? GONE : pass();
  };
  expect(await toldWith(cutAll)).toContain('not known whether main-1 was released');
  const loseAnswer: Lab['between'] = ({ what }, pass) => pass().then((outcome) => (what === RESUME ? GONE : outcome));
  expect(await toldWith(loseAnswer)).toContain('main-1 IS RELEASED');
});

it('resumes with a warning where it cannot cancel', async () => {
  lab.noChannel = { ...GONE, stage: 'held back' };
  expect(await lab.forward('resume', '--floor=5', 'main-1')).toMatchObject([{ code: 0 }]);
  expect(lab.told).toMatch(/Ctrl-C will NOT stop .*holds input back/);
});

it.each<[string, (outcome: Outcome) => Outcome]>([
  ['program', () => ({ code: 2, stdout: '', stderr: "error: unknown command 'serve'\nsee quorumsign cluster --help" })],
  ['cosigner', (outcome) => ({ ...outcome, stdout: outcome.stdout.replace(`"${VERSION}"`, '"0.3.0"') })],
])('a %s before 0.4.0 is refused before any step, and the others still pause', async (_what, older) => {
  await lab.forward('resume', '--floor=5', 'main-1');
  lab.between = async ({ machine, what }, pass) =>
    machine === 'alpha' && what === 'report' ? older(await pass()) : pass();
  lab.calls.length = 0;
  const refusal = /alpha: Its release is older than 0.4.0. Upgrade it to 0.4.0 first/;
  expect(await lab.apply()).toMatchObject({ steps: [], refusals: [expect.stringMatching(refusal)] });
  expect(lab.calls.filter(changes)).toEqual([]);
  expect(await lab.forward('pause', 'main-1')).toMatchObject([{ code: 0 }]);
  expect(lab.told).toMatch(refusal);
  expect(lab.calls.filter(changes).map(({ machine }) => machine)).not.toContain('alpha');
});

it('a resume without rpc names only what can help', async () => {
  const [{ refusal }] = await lab.forward('resume', 'main-1');
  expect(refusal.message).toMatch(/has no rpc.*--floor HEIGHT/);
  expect(refusal.message).not.toContain('run this again');
});

/** A key file that no chain of the file names. */
function spareKey(): ReturnType<Lab['addChain']> {
  const made = lab.addChain('unused');
  lab.file.chains.pop();
  return made;
}

it('another command keeps the deliveries of an interrupted apply', async () => {
  const next = ['--chain-id=main-1', `--key=${spareKey().keyFile}`, '--never-signed'];
  lab.addChain('side-1');
  lab.between = async ({ machine, what }, pass) => (machine === 'beta' && what === 'accept' ? GONE : pass());
  await expect(lab.apply()).rejects.toThrow('no route');
  lab.between = (_call, pass) => pass();
  await expect(lab.forward('keys next', ...next)).rejects.toThrow('Run quorumsign cluster apply first');
  await expect(lab.forward('keys refresh')).rejects.toThrow('Run quorumsign cluster apply first');
  expect(await lab.apply()).toMatchObject(DONE);
  await lab.cluster.have(ALL, ['1 main-1', '1 side-1']);
  expect(await lab.forward('keys next', ...next)).toMatchObject([{ code: 0 }]);
});

it('a key that has signed is given only to a held chain', async () => {
  await lab.forward('resume', '--floor=5', 'main-1');
  const flags = ['--chain-id=main-1', `--key=${spareKey().keyFile}`, '--while-held'];
  await expect(lab.forward('keys next', ...flags)).rejects.toThrow('Run quorumsign pause first');
});

it('a pending restart holds back no reload', async () => {
  for (const id of ['side-1', 'side-2']) lab.addChain(id);
  await lab.apply();
  await lab.cluster.stopOne('gamma');
  lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : pass());
  lab.file.settings = { signing: { deadline: '3s' } };
  await lab.cluster.configure('alpha', (text) => `${text}signing: { deadline: 3s }\n`);
  lab.file.remove = { chains: [] };
  // The first chain goes together with the new setting, and the second one in a later run.
  for (const id of ['side-2', 'side-1']) {
    lab.file.chains.pop();
    lab.file.remove.chains?.push(id);
    expect((await lab.apply()).later.join()).toContain('alpha has to restart');
    for (const name of ['alpha', 'beta']) {
      expect(lab.cluster.cosigner(name)?.status().chains).toHaveLength(lab.file.chains.length);
      // No run writes a setting that it cannot try.
      const written = readFileSync(join(lab.cluster.home(name), 'quorumsign.yaml'), 'utf8');
      expect(written.includes('deadline: 3s')).toBe(name === 'alpha');
    }
  }
  await lab.apply({ renewCertificates: true });
  expect(lab.cluster.log('alpha')).toContain('between cosigners renewed');
  lab.file.settings = undefined;
  expect(await lab.apply()).toMatchObject(DONE);
});

it('pauses a cluster whose cosigners are all stopped', async () => {
  await lab.forward('resume', '--floor=5', 'main-1');
  await lab.cluster.stopOne('alpha');
  await lab.forward('pause', 'main-1');
  expect(await lab.forward('resume', '--floor=9', 'main-1')).toMatchObject([{ code: 0 }]);
  await lab.cluster.stop();
  lab.between = async ({ machine }, pass) => (machine === 'alpha' ? pass() : GONE);
  await expect(lab.forward('pause', 'main-1')).rejects.toThrow('paused on alpha, and needs 2');
  lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : pass());
  const paused = [{ code: 0, paused: { mark: { height: 9n }, missing: ['gamma'] } }];
  expect(await lab.forward('pause', 'main-1')).toMatchObject(paused);

  // A cosigner that runs alone counts beside a stopped one.
  lab.cluster.launch('beta', ['--passphrase-file', lab.passphraseFile('beta')]);
  await lab.cluster.logs('beta', '"msg":"started"');
  expect(lab.cluster.cosigner('beta')?.status().chains[0]?.pause?.cause).toBe('operator');
  expect(await lab.forward('pause', 'main-1')).toMatchObject(paused);
});

it('confirms a pause of cosigners that have started since the look at their machines', async () => {
  await lab.cluster.stop();
  let started: Promise<void> | undefined;
  const start = async () => {
    for (const name of ALL) lab.cluster.launch(name, ['--passphrase-file', lab.passphraseFile(name)]);
    for (const name of ALL) await lab.cluster.logs(name, '"msg":"ready"');
  };
  lab.between = async ({ what }, pass) => {
    if (what === 'pause main-1') started ??= start();
    await started;
    return pass();
  };
  expect(await lab.forward('pause', 'main-1')).toMatchObject([{ code: 0, result: { chainId: 'main-1' } }]);
});
