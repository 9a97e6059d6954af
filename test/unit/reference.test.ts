// The reference's flags, defaults and list of restarts come from the code. To write them anew: npx vitest run reference -u

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Command, Option } from 'commander';
import { describe, expect, it } from 'vitest';
import { build } from '../../packages/cli/src/program.js';
import { systemContext } from '../../packages/cli/src/system-context.js';
import { FIXED_SETTINGS } from '../../packages/daemon/src/cosigner/reload.js';
import { FIXED } from '../../packages/daemon/src/reload/reloader.js';
import { configJsonSchema } from '../../packages/home/src/config/json-schema.js';

const path = (page: string) => fileURLToPath(new URL(`../../docs/reference/${page}`, import.meta.url));
const cell = (text: string) => text.replaceAll('|', '\\|');

describe('commands.md', () => {
  const page = readFileSync(path('commands.md'), 'utf8');
  const all = (command: Command, name: string): [string, Command][] => [
    [name, command],
    ...command.commands.flatMap((each) => all(each, `${name} ${each.name()}`.replace(/^quorumsign /, ''))),
  ];
  const program = build({ ...systemContext(), userDirectory: '~' }, () => {});
  const commands = new Map(all(program, 'quorumsign'));
  const TABLE = /^<!-- flags: (.+) -->\n(?:\|.*\n)*/gm;

  /** The page explains these two once. */
  const ownFlags = ({ options }: Command) =>
    options.filter(({ long, defaultValue }) => long !== '--only' && (long !== '--file' || defaultValue));

  const row = ({ flags, description, argChoices, defaultValue, envVar, mandatory }: Option) => {
    const form = flags.replace(/<(.+)>/, (_, name: string) => argChoices?.join('|') ?? name.toUpperCase());
    const notes = [mandatory ? 'required' : [], typeof defaultValue === 'string' ? `default \`${defaultValue}\`` : []];
    return `| \`${cell(form)}\`${envVar ? '†' : ''} | ${cell([description, ...notes.flat()].join('; '))} |\n`;
  };

  it('has the flags of each command, as --help says them', async () => {
    const made = page.replace(TABLE, (_, name: string) => {
      const options = ownFlags(commands.get(name) ?? expect.fail(`no command ${name}`));
      if (options.length === 0) return '';
      return `<!-- flags: ${name} -->\n| \`${name}\` | |\n| --- | --- |\n${options.map(row).join('')}`;
    });
    const fixed = [...FIXED_SETTINGS.map(([name]) => name), ...FIXED].map((name) => `\`${name}\``).join(', ');
    const restarts = made.replace(/(?<=that needs a restart: ).*;/, `${fixed};`);
    await expect(restarts).toMatchFileSnapshot(path('commands.md'));
  });

  it('has a table for each command with flags, and names each one without', () => {
    const tables = [...page.matchAll(TABLE)].map(([, name]) => name);
    const missing = [...commands].filter(([name, command]) =>
      ownFlags(command).length > 0 ? !tables.includes(name) : command.commands.length === 0 && !page.includes(name),
    );
    expect(missing.map(([name]) => name)).toEqual([]);
  });
});

describe('configuration.md', () => {
  const page = readFileSync(path('configuration.md'), 'utf8');
  type Schema = { properties?: Record<string, Schema>; items?: Schema; default?: unknown };
  const settings = ({ properties = {} }: Schema, prefix = ''): [string, Schema][] =>
    Object.entries(properties).flatMap(([key, each]) => [
      [prefix + key, each],
      ...settings(each, `${prefix}${key}.`),
      ...settings(each.items ?? {}, `${prefix}${key}[].`),
    ]);
  const all = new Map(settings(configJsonSchema()));

  it('names every setting', () => {
    const isNamed = (name: string) => new RegExp(`[\`. ]${name.split('.').at(-1)}[\`.:[]`).test(page);
    expect([...all.keys()].filter((name) => !isNamed(name))).toEqual([]);
  });

  it('has the defaults of the schema', async () => {
    const defaults = (name: string): unknown[] => {
      const setting = all.get(name.replace(/\[\]$/, '')) ?? expect.fail(`no setting ${name}`);
      const values = [setting, ...Object.values(setting.properties ?? {})].map((each) => each.default);
      return values.filter((value) => typeof value === 'string' || typeof value === 'number');
    };
    const [table = '', ...rest] = page.split(/(?=^## )/m);
    const made = table.replace(/^\| (`.*?`) \|([^|]*)\|/gm, (row, names: string) => {
      const values = names.replaceAll('`', '').split(', ').flatMap(defaults);
      return values.length === 0 ? row : `| ${names} | ${values.join(', ')} |`;
    });
    await expect([made, ...rest].join('')).toMatchFileSnapshot(path('configuration.md'));
  });
});

it("a command's --help names the flags that work with every command", () => {
  const resume = build(systemContext(), () => {}).commands.find((each) => each.name() === 'resume');
  expect(resume?.helpInformation()).toMatch(/--state.*--home.*--yes/s);
});
