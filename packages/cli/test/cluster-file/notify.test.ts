import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { configSchema, parseWritten } from '@quorumsign/home';
import { expect, it, onTestFinished } from 'vitest';
import { ALL } from '../running-cluster.js';
import { Lab } from './lab.js';
import { entryOf, kinds, listing, planned, refusal } from './planned.js';

const { MockReceivers, SECRET } = await import(
  new URL('../../../../test/support/mock-receivers.mjs', import.meta.url).href
);
const SLACK = { notify: { slack: 'my.url' }, tokens: [{ service: 'slack', digest: 'new' }] } as const;

it('apply carries the tokens, a new one needs no restart, and none is in a log, status, plan or error', async () => {
  const [lab, mocks] = [await Lab.create(), await new MockReceivers().start()];
  onTestFinished(() => lab.cluster.end().then(() => mocks.stop()));
  const { heartbeat: _heartbeat, ...notify } = mocks.save(lab.desk);
  Object.assign(lab.file, {
    notify,
    chains: [{ chainId: 'main-1', key: 'generate', rpc: 'none' }],
  });
  const shown: unknown[] = [await lab.plan(), await lab.apply()];
  const copy = join(lab.cluster.home('beta'), 'notify', 'slack');
  expect([lab.questions, statSync(copy).mode & 0o777]).toEqual([1, 0o600]);
  expect(readFileSync(join(lab.desk, '.gitignore'), 'utf8')).toContain('/secrets/slack\n');
  for (const messages of Object.values(mocks.got)) messages.length = 0;
  expect(await lab.forward('notify test')).toMatchObject(Array(3).fill({ code: 0 }));
  for (const service of Object.keys(notify)) expect(mocks.got[service], service).toHaveLength(3);

  writeFileSync(join(lab.desk, notify.slack), `${mocks.url}/revoked/${SECRET}`);
  expect(kinds(await lab.apply())).toEqual(Array(3).fill('tokens'));
  rmSync(join(lab.cluster.home('beta'), 'notify', 'webhook'));
  const tested = await lab.cluster.command('beta', 'notify', 'test');
  expect(tested.code).toBe(1);
  expect(tested.out).toMatch(/telegram: delivered\nslack: NOT DELIVERED: .*404.*webhook: NOT DELIVERED: no such file/s);
  const ofAlpha = () => lab.cluster.must('alpha', 'status', '-o', 'json');
  const findings = async () => JSON.stringify(JSON.parse(await ofAlpha()).findings);
  await expect.poll(findings, { timeout: 60_000, interval: 300 }).toContain('beta has trouble with notify.slack');
  shown.push(tested, await ofAlpha());

  lab.file.notify = {};
  expect(kinds(await lab.apply())).not.toContain('restart');
  expect(existsSync(copy)).toBe(false);
  expect((await lab.cluster.command('beta', 'notify', 'test')).err).toContain('beta has no receiver');
  shown.push(
    lab.told,
    lab.heard,
    lab.calls.map(({ argv }) => argv),
    ALL.map((name) => lab.cluster.log(name)),
  );
  expect(JSON.stringify(shown)).not.toContain(SECRET);
});

it.each([
  `slack: https://hooks.example/${SECRET}`,
  `pagerduty: ${SECRET}`,
  `pagerduty: { file: ${SECRET} }`,
  `telegram: { file: "12:${SECRET}", chat: 1 }`,
])('a secret in the YAML itself is refused, and not repeated: %s', (line) => {
  const parse = () => parseWritten(configSchema.pick({ notify: true }), `notify:\n  ${line}`, 'file');
  expect(parse).toThrow(new RegExp(`^(?!.*${SECRET}).*Save it in a file of its own`, 's'));
});

it('a pod gets the token, and its operator gets the line for Helm', () => {
  const plan = planned({ alpha: { entry: { ...entryOf('alpha'), kubectl: { namespace: 'q' } } } }, SLACK, ['alpha']);
  expect(kinds(plan)).toEqual(['tokens']);
  expect(plan.later.join()).toContain('helm upgrade: {"slack":"notify/slack"}');
});

it('a clone without the files leaves the tokens on the machines', () => {
  const file = { ...SLACK, tokens: [{ service: 'slack', problem: 'no such file' }] } as const;
  const plan = planned({ alpha: { tokens: { slack: 'old' } } }, file, ['alpha']);
  expect([kinds(plan), plan.later]).toEqual([['settings'], []]);
  expect(planned({}, file).later).toEqual(['notify.slack on this computer: no such file']);
});

it('the last working receiver does not give way to an unusable one', () => {
  const machines = { alpha: { tokens: { discord: 'good' } } };
  const file = { ...SLACK, tokens: [{ service: 'slack', problem: 'it is empty' }] } as const;
  expect(planned(machines, file).refusals.join()).toContain('alpha would lose its last working receiver');
  expect(planned(machines, SLACK).refusals).toEqual([]);
  expect(planned(machines, SLACK).notes.filter((note) => note.includes('notify test'))).toHaveLength(1);
});

it('an old file does not turn notify off, and only notify: {} does', () => {
  const { settings } = listing('alpha', { chainId: 'main-1' });
  const own = { settings: { ...settings, notify: { slack: 'its-own-file' } } };
  for (const alpha of [{ tokens: { discord: 'good' } }, own]) {
    expect(refusal(planned({ alpha }))).toMatch(/Is the file old\?.*notify: \{\}/);
    expect(planned({ alpha }, { notify: {} })).toMatchObject({
      refusals: [],
      notes: [expect.stringContaining('TURNS OFF')],
    });
  }
  expect(planned({ alpha: own }, { settings: { notify: own.settings.notify } }).refusals).toEqual([]);
});
