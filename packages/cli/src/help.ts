/** What `quorumsign --help` prints. Commander would list the nouns alone, and so name no first step. */

import type { Command, Help } from 'commander';
import { JOBS, type Job } from './command-table/row.js';
import { rowsFor } from './command-table/table.js';

const WIDTH = 80;

export function overview(program: Command): string {
  const help = program.createHelp();
  const daily = rowsFor('daily').map(
    ({ name, about, example = name }) => `${item(help, name, about)}\n${item(help, '', `$ quorumsign ${example}`)}`,
  );
  const others = (Object.keys(JOBS) as Job[])
    .filter((job) => job !== 'daily')
    .map((job) => `${JOBS[job]}:\n${names(job)}`);
  const flags = help.visibleOptions(program).map((each) => `  ${each.flags}\n      ${each.description}`);
  return `${[
    `Usage: quorumsign COMMAND [FLAGS]\n${program.description()}.`,
    'Run a command beside cluster.yaml, and it works on the whole cluster.\nOn a cosigner, it works through that one. For a first look: quorumsign demo',
    `${JOBS.daily}:\n${daily.join('\n')}`,
    ...others,
    `Flags of every command:\n${flags.join('\n')}`,
    'More on one command: quorumsign COMMAND --help\nMore on a code or an alert: docs/problems.md',
  ].join('\n\n')}\n`;
}

function item(help: Help, term: string, words: string): string {
  return help.formatItem(term, 'cluster apply'.length, words, help);
}

/** No line ends between a noun and its verb. */
function names(job: Job): string {
  const all = rowsFor(job).map(({ name }) => name);
  const lines = all.join(', ').match(new RegExp(`\\S.{0,${WIDTH - 4}}(?:,|$)`, 'g')) ?? [];
  return lines.map((line) => `  ${line}`).join('\n');
}
