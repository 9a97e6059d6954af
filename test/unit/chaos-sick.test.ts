import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { LASTING_SCENARIOS } from '@quorumsign/testkit/chaos';
import { expect, it } from 'vitest';
// @ts-expect-error: plain JavaScript
import { FAULTS } from '../chaos/sick/faults.mjs';
// @ts-expect-error: plain JavaScript
import { rowsFor } from '../chaos/sick/rows.mjs';

it('each lasting fault can be made here, and the manual names it', () => {
  const faults = new Set(LASTING_SCENARIOS.map(({ fault }) => fault));
  const page = readFileSync(new URL('../../packages/testkit/src/chaos/README.md', import.meta.url), 'utf8');
  expect(new Set(Object.keys(FAULTS))).toEqual(faults);
  expect([...faults].filter((fault) => !page.includes(`\`${fault}\``))).toEqual([]);
});

it('a fault has a row for each pair of roles', () => {
  const rows: { name: string }[] = rowsFor({ signer: 'quorumsign', cluster: '2-of-3', seconds: 60 });
  expect(rows.filter(({ name }) => name.includes('hung-disk'))).toMatchObject([
    { whom: 'leader', isLeadApart: true },
    { whom: 'follower', isLeadApart: false },
    { whom: 'serving', isLeadApart: false },
    { whom: 'serving', isLeadApart: true },
  ]);
});

it('Horcrux has no row that needs a patch', () => {
  const sick = fileURLToPath(new URL('../chaos/sick/sick.mjs', import.meta.url));
  const list = (signer: string) => spawnSync(process.execPath, [sick, '--list', '--signer', signer, 'no-answers']);
  expect([list('quorumsign').status, list('horcrux').status]).toEqual([0, 2]);
});

const cost = (misses: number) => ({ atOnset: [], later: Array(misses).fill(13), onHealing: [] });
const LOSSY = { name: 'lossy-link-serving-follower', verdict: 'failed', doubled: [], cost: cost(8) };
it.each([
  ['comes by chance is exempt', LOSSY, 'exempt a known failure'],
  ['stays away by chance passes', { ...LOSSY, verdict: 'passed' }, 'ok'],
  ['costs more than is known fails', { ...LOSSY, cost: cost(9) }, 'FAILED lossy'],
  ['signs twice fails', { ...LOSSY, doubled: ['height 3'] }, 'FAILED lossy'],
  ['breaks off fails', { name: LOSSY.name, verdict: 'failed', problem: 'no leader' }, 'FAILED lossy'],
  ['shows in another row fails', { ...LOSSY, name: 'lossy-link-leader' }, 'FAILED lossy'],
])('a known failure that %s', (_title, result, line) => {
  const module = new URL('../chaos/sick/known-failures.mjs', import.meta.url);
  const code = `import { countWithKnownFailures } from ${JSON.stringify(module)};
    countWithKnownFailures(${JSON.stringify(result)});`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', code], { encoding: 'utf8' });
  expect(stdout.slice(0, line.length)).toBe(line);
});

it('a skipped or exempt row has not passed', () => {
  const code = `import { count } from ${JSON.stringify(new URL('../chaos/sick/table.mjs', import.meta.url))};
    for (const verdict of ['skipped', 'exempt', 'passed', 'failed']) count({ name: verdict, verdict });`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', code], { encoding: 'utf8' });
  expect(stdout.match(/^\S[^:\n]*/gm)).toEqual([
    '!! SKIPPED skipped',
    'exempt exempt',
    'ok     passed',
    'FAILED failed',
  ]);
});
