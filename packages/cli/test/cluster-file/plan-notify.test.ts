import { configSchema, parseWritten } from '@quorumsign/home';
import { expect, it } from 'vitest';
import { entryOf, kinds, listing, planned, refusal } from './planned.js';

const { SECRET } = await import(new URL('../../../../test/support/mock-receivers.mjs', import.meta.url).href);
const SLACK = { notify: { slack: 'my.url' }, tokens: [{ service: 'slack', digest: 'new' }] } as const;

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
