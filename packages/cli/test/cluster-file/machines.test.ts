// What is checked of a machine, and what a login may be like. `node test/apply/apply.mjs` has the real ones.

import { expect, it } from 'vitest';
import { clusterSchema } from '../../src/cluster-file/file/schema.js';
import { failureOf, machineProblem } from '../../src/cluster-file/machines/failure.js';
import { Host } from '../../src/cluster-file/machines/host.js';
import { commandLine, connect } from '../../src/cluster-file/machines/machine.js';
import { inShell, withoutGreeting } from '../../src/cluster-file/machines/shell.js';
import { LATE, observe } from '../../src/cluster-file/observe.js';
import { withCredential } from '../../src/cluster-file/operations/doctor.js';
import type { Fitness, Seen } from '../../src/cluster-file/plan/types.js';
import { EMPTY, entryOf, kinds, machine, NAMES, planned, refusal, STOPPED, status, WANTED } from './planned.js';

const FIT: Fitness = { systemd: 247, cpu: 'x86_64', megabytes: 200, lacks: [], fetches: true, credential: 'opens' };

function probed(more: Partial<Fitness>, is = true): Partial<Seen> {
  const has = { program: is, release: is, user: is, files: is };
  return { probe: { id: 'alpha', linked: '', seconds: 0, has, fitness: { ...FIT, ...more } } };
}

it.each<[Partial<Fitness>, string]>([
  [{ lacks: ['systemd-creds'] }, 'it has steps'],
  [{ systemd: 246 }, 'needs systemd 247'],
  [{ systemd: 0 }, 'runs none'],
  [{ cpu: 'aarch64' }, 'cannot run quorumsign-1.0.0-linux-x64'],
  [{ megabytes: 199 }, '199 MB free'],
  [{ megabytes: null }, 'cannot tell its free space'],
  [{ lacks: ['tar'] }, 'lacks tar'],
  [{ fetches: false }, 'keys.passphraseCommand'],
])('the plan for a new machine with %j says: %s', (more, words) => {
  const machines = { alpha: { ...EMPTY, ...probed(more, false) }, beta: EMPTY, gamma: EMPTY };
  const file = { release: 'quorumsign-1.0.0-linux-x64.tar.gz', pin: { file: 'lab.ca.pem', ca: undefined } };
  expect(refusal(planned(machines, file))).toContain(words);
});

it('a machine that needs nothing is refused for nothing', () => {
  expect(planned({ alpha: probed({ systemd: 239, megabytes: 1, lacks: ['tar'] }) }).refusals).toEqual([]);
});

it.each<[Fitness['credential'], string[]]>([
  ['opens', ['restart']],
  ['other', ['restart']],
  ['no-tpm', ['restart']],
  ['tpm-unused', ['reseal', 'restart']],
  ['pcr7', ['reseal', 'restart']],
  ['only-in-use', ['reseal', 'restart']],
  ['lost', []],
])('a credential in the state %s gives a restart the steps %j', (credential, steps) => {
  expect(kinds(planned({ alpha: { ...probed({ credential }), needs: 'restart' } }))).toEqual(steps);
});

it.each<[Fitness['credential'], number, string]>([
  ['opens', 0, 'sealed with the TPM'],
  ['no-tpm', 0, 'a copy of its whole disk opens'],
  ['tpm-unused', 1, 'does not use the TPM'],
])('doctor says which key a credential has: %s', (credential, code, words) => {
  const answer = { name: 'alpha', code: 0, result: { ok: true, findings: [] } };
  expect(withCredential(answer, { ...machine('alpha'), ...probed({ credential }) })).toMatchObject({
    code,
    result: { ok: code === 0, findings: [{ text: expect.stringContaining(words) }] },
  });
});

it('the plan names a machine without a TPM', () => {
  expect(planned({ alpha: probed({ credential: 'no-tpm' }) }).notes).toEqual([
    expect.stringMatching(/^alpha has no TPM/),
  ]);
});

const LOST = { ...probed({ credential: 'lost' }), ...STOPPED, revisions: [] };
const ALPHA_KEY = { backupKeys: [{ name: 'alpha', file: 'alpha-backup.key', isSealed: true, recipient: undefined }] };

it('a cosigner whose credential is lost gets a new secret before it is started', () => {
  expect(kinds(planned({ alpha: LOST }, ALPHA_KEY))).toEqual(['new-secret', 'start']);
});

it.each([
  ['Bring its backup key', {}, {}],
  ['Stop it when', status('alpha'), ALPHA_KEY],
  ['Set release', { revisions: undefined }, ALPHA_KEY],
])('a lost credential that no step can replace is not started, and the plan says: %s', (words, more, file) => {
  const found = planned({ alpha: { ...LOST, ...more } }, file);
  expect([kinds(found), found.later]).toEqual([[], [expect.stringContaining(words)]]);
});

it('a script and its arguments pass a login that greets, as one line', async () => {
  const argv = inShell('test', `[ ! -e '' ]\nprintf '%s|' '\\n\\c' "$@"`, ['a!b', '$(echo no)', "\\n'"]);
  const line = commandLine(entryOf('alpha'), {}, argv).at(-1);
  expect(line).not.toMatch(/\n|[^\\]!/);
  const here = connect({ name: 'alpha', address: '', local: true }, {});
  const { stdout } = await here.run(['sh', '-c', `printf '{Welcome'; ${line}`], { timeoutMs: 60_000 });
  expect(withoutGreeting(stdout)).toBe("\\n\\c|a!b|$(echo no)|\\n'|");
});

it('a machine with a changed host key is not called away', () => {
  const stderr = '@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @\r\nHost key verification failed.';
  const { isAway, reason } = failureOf(machineProblem('alpha', { code: 255, text: '', refusal: { message: stderr } }));
  expect([isAway, reason]).toEqual([false, expect.stringContaining('host key has CHANGED')]);
});

it.each([
  [true, LATE],
  [false, 'its own timeout'],
])('an urgent look gives up a hung machine only if t others are ready: %s', async (ready, reason) => {
  const run =
    (name: string) =>
    async (_argv, { signal }) => {
      const report = { ...machine(name), ...status(name, { ready: ready || name === 'alpha' }) };
      if (name !== 'gamma') return { code: 0, result: report };
      await new Promise((resolve) => (ready ? signal?.addEventListener('abort', resolve) : setTimeout(resolve, 200)));
      return { code: 255, stdout: '', stderr: 'its own timeout', stage: 'begun' };
    };
  const hosts = NAMES.map(
    (name) => new Host({ ...entryOf(name), home: '/home' }, { name, open: async () => ({ call: run(name) }) }),
  );
  const { seen, away } = await observe(hosts, WANTED, { run: 'test', readsFitness: false, patienceMs: 0 });
  expect([seen.length, away]).toEqual([2, [{ name: 'gamma', reason }]]);
});

it('too many cosigners are told the limit, and not to raise the threshold', () => {
  const cosigners = Array.from({ length: 150 }, (_, at) => ({ name: `n${at}`, address: `n${at}:1`, ssh: `n${at}` }));
  const { error } = clusterSchema.safeParse({
    cluster: 'c',
    threshold: 2,
    cosigners,
    chains: [{ chainId: 'c', nodes: [] }],
  });
  expect(error?.message).toContain('at most 15 cosigners');
  expect(error?.message).not.toContain('threshold');
});
