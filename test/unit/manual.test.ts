// The manual's tables come from the code. To write them anew: npx vitest run unit/manual -u

import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { JOBS, type Job } from '../../packages/cli/src/command-table/row.js';
import { rowsFor, TABLE } from '../../packages/cli/src/command-table/table.js';
import { build } from '../../packages/cli/src/program.js';
import { systemContext } from '../../packages/cli/src/system-context.js';
import { commandProblems } from '../support/advice.js';
import { TABLES } from '../support/manual-tables.js';

const path = (file: string) => fileURLToPath(new URL(`../../${file}`, import.meta.url));
const read = (file: string) => readFileSync(path(file), 'utf8');

it.each(Object.entries(TABLES))('docs/%s.md has the tables of the code', async (name, tables) => {
  let page = read(`docs/${name}.md`);
  for (const [marker, make] of Object.entries(tables)) {
    const place = new RegExp(`(?<=<!-- generated: ${marker} -->\n)[^]*?(?=<!-- end -->)`);
    expect(page).toMatch(place);
    const table = await make();
    page = page.replace(place, () => `\n${table}\n`);
  }
  await expect(page).toMatchFileSnapshot(path(`docs/${name}.md`));
});

it.each([
  ['packages/core/src/signing/holds/claims.ts', /type GateRefusal =.*?\n\n/s],
  ['packages/core/src/signing/holds/orders.ts', /code: GateRefusal.*/],
  ['packages/daemon/src/status/may-stop.ts', /type StopCode =.*/],
])('the page of problems has each refusal of %s', (file, type) => {
  const codes = type.exec(read(file))?.[0].match(/(?<=')[A-Z_]+(?=')/g) ?? [];
  expect(codes.length).toBeGreaterThan(4);
  expect(codes.filter((each) => !read('docs/problems.md').includes(`\`${each}\``))).toEqual([]);
});

it('the manual keeps to its pages', () => {
  expect(
    readdirSync(path('docs'), { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.md')),
  ).toHaveLength(26);
});

describe('--help', () => {
  const program = build(systemContext(), () => {});
  const help = program.helpInformation();

  it('begins with the nine commands of daily work, each with an example that exists', () => {
    const [, daily = ''] = /Daily work:\n(.*?)\n\n/s.exec(help) ?? [];
    const examples = daily.match(/(?<=\$ )quorumsign .*/g) ?? [];
    expect(examples).toHaveLength(9);
    expect(examples[0]).toBe('quorumsign cluster init');
    expect(examples.flatMap((each) => commandProblems(each, program))).toEqual([]);
  });

  it('has every command under one job', () => {
    const listed = (Object.keys(JOBS) as Job[]).flatMap(rowsFor).map(({ name }) => name);
    expect(listed.toSorted()).toEqual(TABLE.flatMap(({ name, handler }) => (handler ? name : [])).sort());
    expect(listed.filter((name) => !new RegExp(` ${name}(,|  |$)`, 'm').test(help))).toEqual([]);
  });

  it('of a command names the flags that work with every command', () => {
    const resume = program.commands.find((each) => each.name() === 'resume');
    expect(resume?.helpInformation()).toMatch(/--state.*--home.*--yes/s);
  });
});
