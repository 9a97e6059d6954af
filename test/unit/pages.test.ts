import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { build } from '../../packages/cli/src/program.js';
import { systemContext } from '../../packages/cli/src/system-context.js';
import { commandProblems } from '../support/advice.js';

type Place = { page: string; section: string };
const path = (file: string) => fileURLToPath(new URL(`../../${file}`, import.meta.url));
const {
  PROCEDURES,
  NOT_RUN,
  commandsOf,
}: {
  PROCEDURES: Record<string, Place>;
  NOT_RUN: Map<string, string>;
  commandsOf(page: string): { section: string; text: string }[];
} = await import(path('test/manual/procedures.mjs'));

const procedures = Object.values(PROCEDURES);
const blocks = [...new Set(procedures.map(({ page }) => page))].flatMap((page) =>
  commandsOf(page).map((block) => ({ page, ...block })),
);

it('each shell block of the README and the tutorial is run, or is listed with a reason', () => {
  const isRun = (block: Place) =>
    procedures.some(({ page, section }) => page === block.page && section === block.section);
  const isWhole = ({ page }: Place) => ['README.md', 'docs/tutorial.md'].includes(page);
  expect(blocks.filter((block) => isWhole(block) && !isRun(block) && !NOT_RUN.has(block.text))).toEqual([]);
  expect([...NOT_RUN.keys()].filter((listed) => !blocks.some(({ text }) => text === listed))).toEqual([]);
});

it('the shell blocks of every procedure name only commands and flags that exist', () => {
  const program = build(systemContext(), () => {});
  const pages = readdirSync(path('docs')).flatMap((name) => (name.endsWith('.md') ? `docs/${name}` : []));
  const problems = ['README.md', ...pages].flatMap((page) =>
    commandsOf(page)
      .flatMap(
        ({ text }) =>
          text.replaceAll('\\\n', '').match(/(?<=^|\$\(|do |-- |-u quorumsign )quorumsign [^\n|;)&]*/gm) ?? [],
      )
      // The checker does not know that `create` is the default of `backup`.
      .map((command) => command.replace('quorumsign backup --', 'quorumsign backup create --'))
      .flatMap((command) => commandProblems(command, program).map((problem) => `${page}: ${problem}`)),
  );
  expect(problems).toEqual([]);
});
