import { cp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { run } from '../src/program.js';
import { testContext } from './context.js';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';

let cluster: RunningCluster;

beforeEach(async () => {
  cluster = await RunningCluster.create();
  await cluster.addSide();
  await cluster.listSide(ALL, 'floor: "0",');
  await cluster.start();
  expect((await cluster.sideVotes(1n, 2n, 3n, 4n, 5n)).signed).not.toContain(false);
});
afterEach(() => cluster.end());

const loseStore = async (name: string) => {
  for (const folder of ['store', 'audit']) await rm(join(cluster.home(name), folder), { recursive: true });
};
const storesOf = async (name: string) => (await readdir(cluster.home(name))).filter((each) => each.startsWith('store'));

/** Runs the command at a terminal. Each answer must meet its question, in this order. */
function atTerminal(name: string, dialogue: [RegExp, string | Promise<string>][]) {
  const prompt = async (question: string) => {
    const [expected, answer] = dialogue.shift() ?? expect.fail(`${name} asks: ${question}`);
    expect(question).toMatch(expected);
    return answer;
  };
  const context = testContext(cluster.folder, { prompt });
  const ended = run(['recover', '--home', cluster.home(name)], context);
  return { context, ended: ended.then((code) => ({ code, out: context.out, err: context.err })) };
}

const FLOORS = ['--floor', 'main-1=10', '--floor', 'side-1=10'];
const scripted = (name: string, ...flags: string[]) => cluster.command(name, 'recover', '--yes', ...flags);

describe('recover', () => {
  it('asks on one machine only what none can know, and each approves', async () => {
    // A cosigner that gave no share hears of a signature only later. Without gamma, alpha must give one.
    await cluster.stopOne('gamma');
    expect((await cluster.sideVotes(6n)).signed).toEqual([true]);
    await cluster.stop();
    await loseStore('beta');
    const alpha = atTerminal('alpha', [
      [/"without gamma"/, 'without gamma'],
      [/Is alpha a snapshot/, 'none'],
      [/every old disk of beta/, ''],
      [/^That is no answer.*beta/, 'no'],
      [/every disk of gamma/, 'yes'],
      [/height of main-1/, '50,000,000'],
      [/height of side-1/, '1'],
      [/height of side-1/, '10'],
      [/Type alpha/, 'alpha'],
    ]);
    await vi.waitFor(() => expect(alpha.context.err).toContain('waiting'), PATIENCE);
    const [first, second] = await Promise.all([alpha.ended, atTerminal('beta', [[/Type beta/, 'beta']]).ended]);
    expect(first, first.err).toMatchObject({ code: 0, out: expect.stringContaining('replace gamma') });
    expect(first.err).toContain('1 is not the newest height of side-1: the validator has signed at');
    expect(second.code, second.err).toBe(0);
    expect(second.err).toMatch(/beta +takes part from a copy \(it has no store\); its old disk may come back/);
    expect(second.err).toMatch(/gamma +is not here; its old disk is DESTROYED/);
    await cluster.start(['alpha', 'beta']);
    expect((await cluster.sideVotes(10n, 11n)).signed).toEqual([false, true]);
  });

  it('changes nothing if one machine does not approve, and warns of an absurd height', async () => {
    await cluster.stop();
    const follower = atTerminal('beta', [[/Type beta/, 'beta']]);
    // A machine that has not seen the plan by its end waits on for the next one.
    const isApproved = () => expect(follower.context.err).toContain('the approval of the others');
    const no = vi.waitFor(isApproved, PATIENCE).then(() => 'no');
    const [alpha, beta, gamma] = await Promise.all([
      scripted('alpha', '--floor', 'main-1=10', '--floor', 'side-1=50000000'),
      follower.ended,
      atTerminal('gamma', [[/Type gamma/, no]]).ended,
    ]);
    expect([alpha.code, beta.code, gamma.code]).toEqual([1, 1, 2]);
    expect(gamma.err).toContain('50000000 IS PROBABLY A TYPING MISTAKE');
    expect(alpha.err).toMatch(/gamma has refused .*Nothing was changed/);
    for (const name of ALL) expect(await storesOf(name)).toEqual(['store']);
  });

  it('says which cosigner still runs, and which flags are missing', async () => {
    await cluster.stop();
    cluster.launch('gamma');
    await cluster.logs('gamma', '"msg":"started"');
    const [alpha] = await Promise.all([scripted('alpha', '--wait', '4s', ...FLOORS), scripted('beta', '--wait', '4s')]);
    expect(alpha.err).toContain('gamma (its cosigner still runs; stop it)');
    expect(alpha.code).toBe(1);
    const [again] = await Promise.all([
      scripted('alpha', '--lost', 'gamma', '--floor', 'main-1=10'),
      scripted('beta', '--wait', '4s'),
    ]);
    expect(again).toMatchObject({ code: 2, err: expect.stringContaining('--floor side-1=HEIGHT') });
    expect((await scripted('gamma')).code).toBe(5);
  });

  it('lets the machine with the answers make the plan, also if it comes later and gives no height', async () => {
    await cluster.stop();
    const beta = testContext(cluster.folder);
    const waiting = run(['recover', '--yes', '--wait', '6s', '--home', cluster.home('beta')], beta);
    await vi.waitFor(() => expect(beta.err).toContain('waiting'), PATIENCE);
    const alpha = await scripted('alpha', '--lost', 'gamma', '--wait', '6s');
    expect(alpha).toMatchObject({ code: 2, err: expect.stringContaining('--floor side-1=HEIGHT') });
    await waiting;
  });

  it('waits for a machine whose disk is destroyed, if its backup is needed', async () => {
    await cluster.stop();
    await loseStore('gamma');
    const alpha = testContext(cluster.folder);
    const flags = ['--destroyed', 'beta', '--destroyed', 'gamma', '--wait', '60s', ...FLOORS];
    const waiting = run(['recover', '--yes', ...flags, '--home', cluster.home('alpha')], alpha);
    await vi.waitFor(() => expect(alpha.err).toContain('too few machines'), PATIENCE);
    expect([(await scripted('gamma', '--wait', '20s')).code, await waiting], alpha.err).toEqual([0, 0]);
  });

  it('works when a second machine fails while the first is replaced', async () => {
    const change = ['--remove', 'gamma', '--add', 'delta=127.0.0.1:1', '--out', join(cluster.folder, 'change.json')];
    await cluster.apply(await cluster.propose('members', 'change', ...change), ['alpha']);
    await cluster.stop();
    await loseStore('beta');
    const ended = await Promise.all([
      scripted('alpha', ...FLOORS, '--destroyed', 'gamma', '--destroyed', 'delta', '--restored', 'beta'),
      scripted('beta'),
    ]);
    for (const { code, err } of ended) expect(code, err).toBe(0);
    await cluster.start(['alpha', 'beta']);
    expect((await cluster.sideVotes(11n)).signed).toEqual([true]);
  });

  it('is not held up by a backup that is older than one chain', async () => {
    await cluster.stop();
    await loseStore('gamma');
    for (const file of await readdir(cluster.shares('gamma')))
      if (file.startsWith('side-1')) await rm(join(cluster.shares('gamma'), file));
    await cluster.unlistSide(['gamma']);
    const ended = await Promise.all([scripted('alpha', ...FLOORS), scripted('beta'), scripted('gamma')]);
    for (const { code, err } of ended) expect(code, err).toBe(0);
    expect(ended[2].out).toContain('gamma is not: do not start it');
    await cluster.start(['alpha', 'beta']);
    expect((await cluster.sideVotes(11n)).signed).toEqual([true]);
  });

  it('leaves out a chain of which too few have a share, and starts for the others', async () => {
    await cluster.stop();
    await loseStore('beta');
    for (const file of await readdir(cluster.shares('beta')))
      if (file.startsWith('main-1')) await rm(join(cluster.shares('beta'), file));
    await cluster.configure('beta', (text) => text.replace(/^ {2}- chainId: "?main-1.*\n(?: {4}.*\n)*/m, ''));
    const answers = ['--floor', '10', '--destroyed', 'gamma', '--restored', 'beta'];
    const [alpha] = await Promise.all([scripted('alpha', ...answers), scripted('beta')]);
    expect(alpha.err).toMatch(/main-1 +NOT RECOVERED: only alpha has a share/);
    expect(alpha.err).toMatch(/main-1 IS NOT SIGNED .* it needs its key back/);
    await cluster.start(['alpha', 'beta']);
    expect(cluster.log('alpha')).toContain('main-1 was not recovered');
    expect((await cluster.sideVotes(11n)).signed).toEqual([true]);
    expect(await cluster.onDisk('alpha')).toContain('1 main-1');
  });

  it('sees that a home is a snapshot, and refuses a plan that contradicts the flags of a machine', async () => {
    await cluster.stop();
    const snapshot = join(cluster.folder, 'snapshot');
    await cp(cluster.home('beta'), snapshot, { recursive: true });
    await cluster.start(['alpha', 'beta']);
    await cluster.sideVotes(6n, 7n);
    await cluster.stop();
    await rm(cluster.home('beta'), { recursive: true });
    await cp(snapshot, cluster.home('beta'), { recursive: true });
    const [alpha, beta] = await Promise.all([
      scripted('alpha', ...FLOORS, '--destroyed', 'gamma'),
      scripted('beta', '--lost', 'gamma'),
    ]);
    expect(alpha.err).toContain('alpha has seen a newer state of its store');
    expect(beta.err).toContain('the disk of gamma counts as destroyed');
    expect([alpha.code, beta.code]).toEqual([1, 1]);
  });
});

it('a reset prints the command for the others, and keeps its floor when it is repeated', async () => {
  await cluster.stop();
  const reset = await cluster.must('alpha', 'state', 'reset', 'side-1', '--reset-number', '1', '--yes', '--floor', '3');
  expect(reset).toContain('quorumsign state reset side-1 --reset-number 1 --floor 3');
  expect(await cluster.must('alpha', 'state', 'reset', 'side-1', '--reset-number', '1', '--yes')).toContain(
    'mark is at height 3',
  );
});
