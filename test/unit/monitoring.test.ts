import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { CHECKS } from '@quorumsign/daemon';
import { createMetrics } from '@quorumsign/daemon/status';
import { describe, expect, it } from 'vitest';
import { sampleStatus } from '../../packages/daemon/test/status/sample-status.js';
import { metricsOf } from '../../packages/relay/src/shell/monitoring.js';

const read = (path: string) => readFileSync(fileURLToPath(new URL(`../../${path}`, import.meta.url)), 'utf8');

/** The names of all metrics, with those of each part of a histogram. */
async function metricNames(more = ''): Promise<Set<string>> {
  const text = more + (await createMetrics().render(sampleStatus()));
  const types = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)];
  return new Set(types.flatMap(([, name = '', type]) => (type === 'histogram' ? [`${name}_bucket`] : [name])));
}

const RULES = 'deploy/helm/quorumsign/rules.yaml';
const RUNBOOK = 'docs/problems.md';

it('every alert has a case for promtool in which it fires', () => {
  const alerts = [...read(RULES).matchAll(/- alert: (\w+)/g)].map(([, name]) => name);
  expect(alerts.length).toBeGreaterThan(8);
  const cases = read('test/monitoring/rules.test.yaml') + read('test/monitoring/days.test.yaml');
  const incidents = read('test/monitoring/incidents.mjs');
  const unplayed = alerts.filter((name) => !incidents.includes(`'${name?.replace('Quorumsign', '')}`));
  expect(unplayed.filter((name) => !new RegExp(`alertname: ${name}\\s+exp_alerts:`).test(cases))).toEqual([]);
});

it('every alert links to its own row on the page of problems', () => {
  const rows = read(RUNBOOK).matchAll(/<a id="(\w+)"><\/a>`(\w+)`/g);
  const linksOfRows = [...rows].map(([, anchor, name]) => `${name} ${RUNBOOK}#${anchor}`);
  const [, ...alerts] = read(RULES).split('- alert: ');
  const links = alerts.map((rule) => `${/^\w+/.exec(rule)?.[0]} ${/^ +runbook: (\S+)$/m.exec(rule)?.[1]}`);
  expect(links.length).toBeGreaterThan(8);
  expect(links.sort()).toEqual(linksOfRows.sort());
});

it('every code has a next step', () => {
  expect(CHECKS.filter(({ next }) => next === '')).toEqual([]);
});

it('the rules name only codes that exist, and ask for hiding only where the table hides', () => {
  const named = (metric: string) =>
    [...read(RULES).matchAll(new RegExp(`${metric}\\{code=~?"(.*?)"`, 'g'))].flatMap(([, codes = '']) =>
      codes.split('|'),
    );
  expect(CHECKS.map(({ code }) => code)).toEqual(expect.arrayContaining(named('_finding')));
  expect(CHECKS.flatMap(({ hides = [] }) => hides)).toEqual(expect.arrayContaining(named(':hidden')));
  expect(named(':hidden')).toContain('no-votes');
});

it('the chart can put its namespace into every selector of the rules', () => {
  const pattern = /regexReplaceAll "(.*?)\{"/.exec(read('deploy/helm/quorumsign/templates/monitoring.yaml'))?.[1];
  const rules = read(RULES).replace(/^ *(#|- record:).*$/gm, '');
  expect(rules.replace(new RegExp(`${pattern}\\{`, 'g'), '').match(/quorumsign[_:]\S+/g)).toBeNull();
});

describe('every metric exists that is named in', () => {
  it.each(['deploy/helm/quorumsign/rules.yaml', 'deploy/helm/quorumsign/dashboard.json'])('%s', async (path) => {
    const known = await metricNames(metricsOf({ id: '', version: '', configError: null, chains: [] }).join(''));
    const named = [...read(path).matchAll(/\b((?:quorumsign|process)_[a-z_]+)\{/g)].map(([, name]) => name ?? '');
    expect(named.length).toBeGreaterThan(8);
    expect(named.filter((name) => !known.has(name))).toEqual([]);
  });
});
