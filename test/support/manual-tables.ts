/** The tables of the manual that come from the code. Each stands in its page after `<!-- generated: NAME -->`. */

import { readdirSync, readFileSync } from 'node:fs';
import { CHECKS } from '@quorumsign/daemon';
import { createMetrics } from '@quorumsign/daemon/status';
import type { Command, Option } from 'commander';
import { PROBLEMS } from '../../packages/base/src/problem-table.js';
import { clusterJsonSchema } from '../../packages/cli/src/cluster-file/file/schema.js';
import { JOBS, type Job, type Row } from '../../packages/cli/src/command-table/row.js';
import { rowsFor } from '../../packages/cli/src/command-table/table.js';
import { build } from '../../packages/cli/src/program.js';
import { systemContext } from '../../packages/cli/src/system-context.js';
import { FIXED_SETTINGS } from '../../packages/daemon/src/cosigner/reload.js';
import { FIXED } from '../../packages/daemon/src/reload/reloader.js';
import { sampleStatus } from '../../packages/daemon/test/status/sample-status.js';
import { configJsonSchema } from '../../packages/home/src/config/json-schema.js';
import { createLatencies, metricsOf } from '../../packages/relay/src/shell/monitoring.js';

const path = (file: string) => new URL(`../../${file}`, import.meta.url);
const read = (file: string) => readFileSync(path(file), 'utf8');
const code = (word: string) => `\`${word}\``;

function table(heads: string[], rows: string[][]): string {
  const line = (cells: string[]) => `| ${cells.map((each) => each.replaceAll('|', '\\|')).join(' | ')} |\n`;
  return [heads, heads.map(() => '---'), ...rows].map(line).join('');
}

/** Makes sentences of a terminal's texts, and links of the pages that they name. */
function prose(...texts: string[]): string {
  return texts
    .filter((each) => each !== '')
    .map((each) => `${each[0].toUpperCase()}${each.slice(1).replace(/\.$/, '')}.`)
    .join(' ')
    .replace(/docs\/([\w-]+)\.md(?:#([\w-]+))?/g, (_, page, anchor) =>
      anchor ? `[${anchor.replaceAll('-', ' ')}](${page}.md#${anchor})` : `[${page}](${page}.md)`,
    );
}

/** @returns the doc comments of a source by what follows them, which is the first group of `subject` */
function commentsOn(subject: RegExp, source: string): Map<string, string> {
  const found = source.matchAll(new RegExp(`/\\*\\*((?:(?!\\*/)[^])*)\\*/\\s+${subject.source}`, 'g'));
  return new Map([...found].map(([, text, name]) => [name, text.replace(/\n *\*? ?/g, ' ').trim()]));
}

function textFor(name: string, texts: Map<string, string>): string {
  const text = texts.get(name);
  if (!text) throw new Error(`${name} needs a comment, which is its text in docs/problems.md`);
  return text;
}

function errors(): string {
  const source = read('packages/base/src/problem-table.ts');
  const own = commentsOn(/([A-Z_]+):/, source);
  const groups = [...commentsOn(/\.\.\.rows\(([\s\S]*?)\}\)/, source)].map(([body, text]) => ({
    codes: body.match(/[A-Z_]+(?=:)/g) as string[],
    text,
  }));
  const each = Object.entries(PROBLEMS)
    .filter(([name]) => !groups.some(({ codes }) => codes.includes(name)))
    .map(([name, { next }]) => [code(name), prose(textFor(name, own), next)]);
  const rows = [...new Set(each.map(([, text]) => text))].map((text) => [
    each.flatMap(([name, same]) => (same === text ? name : [])).join(', '),
    text,
  ]);
  const shared = groups.map(({ codes, text }) => [codes.map(code).join(', '), text]);
  return table(['code', 'cause and next step'], [...rows.sort(([a], [b]) => (a < b ? -1 : 1)), ...shared]);
}

const ALERTS = [...read('deploy/helm/quorumsign/rules.yaml').matchAll(/((?: +## .*\n)*) +- alert: (\w+)/g)].map(
  ([, comment, name]) => ({
    label: `<a id="${name.replace('Quorumsign', '').toLowerCase()}"></a>${code(name)}`,
    text: textFor(name, new Map([[name, comment.replace(/\s*## /g, ' ').trim()]])),
  }),
);

function findings(): string {
  const folder = 'packages/daemon/src/checks';
  const files = readdirSync(path(folder), { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  const causes = commentsOn(/code: '([a-z-]+)'/, files.map((file) => read(`${folder}/${file}`)).join(''));
  const rows = CHECKS.map(({ code: name, state, kind, next }) => {
    const alerts = ALERTS.filter(({ text }) => text === `Finding: ${name}`).map(({ label }) => label);
    const words = [`**${code(name)}**`, ...alerts, state, kind !== name && kind && `kind ${code(kind)}`];
    return [words.filter(Boolean).join('<br>'), prose(textFor(name, causes), next)];
  });
  return table(['finding', 'cause and next step'], rows);
}

function alerts(): string {
  const rows = ALERTS.filter(({ text }) => !text.startsWith('Finding: ')).map(({ label, text }) => [
    label,
    prose(text),
  ]);
  return table(['alert', 'cause and next step'], rows);
}

const program = build({ ...systemContext(), userDirectory: '~' }, () => {});

function commandOf({ name }: Row): Command {
  return name.split(' ').reduce((noun, word) => noun.commands.find((each) => each.name() === word) as Command, program);
}

function flagTable(options: readonly Option[]): string {
  const rows = options.map(({ flags, description, argChoices, defaultValue, envVar }) => {
    const form = flags.replace(/<(.+)>/, (_, word: string) => argChoices?.join('|') ?? word.toUpperCase());
    const note = typeof defaultValue === 'string' ? `; default ${code(defaultValue)}` : '';
    return [`${code(form)}${envVar ? '†' : ''}`, `${description}${note}`];
  });
  return table(['flag', 'meaning'], rows);
}

/** Without those that the page explains once. */
function ownFlags(row: Row): Option[] {
  const isShared = ({ long, description }: Option) =>
    long === '--only' ||
    long === '--file' ||
    (long === '--chain-id' && /^the (same as|chain, in place)/.test(description));
  return commandOf(row).options.filter((each) => !isShared(each));
}

function usage(row: Row): string {
  const words = commandOf(row).registeredArguments.map((each) => each.name().toUpperCase());
  return code([row.name, ...words].join(' '));
}

function commands(): string {
  const daily = rowsFor('daily').map((row) => {
    // It has the flags of `cluster apply`.
    const flags = ownFlags(row).length === 0 || row.name === 'cluster plan' ? '' : `\n${flagTable(ownFlags(row))}`;
    return `### ${row.name}\n\n${prose(row.about)}\n\n    quorumsign ${row.example ?? row.name}\n${flags}`;
  });
  const others = (Object.keys(JOBS) as Job[]).slice(1).map((job) => {
    const rows = rowsFor(job).map((row) => [
      usage(row),
      [prose(row.about), ...ownFlags(row).map(({ long = '' }) => code(long))].join(' '),
    ]);
    return `## ${JOBS[job]}\n\n${table(['command', 'what it does, and its flags'], rows)}`;
  });
  return [`## ${JOBS.daily}\n`, ...daily, ...others].join('\n');
}

interface Schema {
  properties?: Record<string, Schema>;
  items?: Schema;
  anyOf?: Schema[];
  description?: string;
  default?: unknown;
  enum?: unknown[];
  const?: unknown;
}

function keysOf(schema: Schema, prefix: string): [string, Schema][] {
  return [
    ...Object.entries(schema.properties ?? {}).flatMap(([key, each]): [string, Schema][] => {
      const name = prefix === '' ? key : `${prefix}.${key}`;
      return [[name, each], ...keysOf(each, name)];
    }),
    ...(schema.items ? keysOf(schema.items, `${prefix}[]`) : []),
    ...(schema.anyOf ?? []).flatMap((each) => keysOf(each, prefix)),
  ];
}

const CLUSTER_KEYS = keysOf(clusterJsonSchema(), '');
const HOME_KEYS = keysOf(configJsonSchema() as Schema, '');
const RESTARTS: string[] = [...FIXED_SETTINGS.map(([name]) => name), ...FIXED];
const isBelow = (name: string, above: string) => name.startsWith(`${above}.`) || name.startsWith(`${above}[]`);

/** A key needs a description, unless the description of a key above it names it, or it only holds other keys. */
function settings(keys: [string, Schema][], prefix = ''): string {
  const rows = keys.flatMap(([name, schema]) => {
    const word = new RegExp(`\\b${name.split('.').at(-1)}\\b`);
    const isNamed = keys.some(([above, { description = '' }]) => isBelow(name, above) && word.test(description));
    if (isNamed && !schema.description) return [];
    if (!schema.description && keys.some(([each]) => isBelow(each, name))) return [];
    // It is accepted in stored files, and has no effect.
    if (name.endsWith('.heightsPerSecond')) return [];
    if (!schema.description) throw new Error(`the setting ${name} needs a description`);
    const choices = (schema.enum ?? (schema.const === undefined ? [] : [schema.const])).map((each) => code(`${each}`));
    const note = ['string', 'number'].includes(typeof schema.default) ? `; default ${code(`${schema.default}`)}` : '';
    return [
      [
        [code(name.slice(prefix.length)), ...(choices.length > 0 ? [choices.join(', ')] : [])].join(': '),
        schema.description + note,
      ],
    ];
  });
  return table(['key', 'meaning'], rows);
}

const isEntry = (name: string) => name.startsWith('chains[].');
const isSetting = (name: string) => name.startsWith('settings.') && !name.startsWith('settings.notify');

function cluster(): string {
  const isElsewhere = (name: string) => /^(chains|settings)|^cosigners\[\]\.(settings|chains)\./.test(name);
  return settings(CLUSTER_KEYS.filter(([name]) => !isElsewhere(name)));
}

function shared(): string {
  const restarts = RESTARTS.filter((name) => !['cluster', 'cosigner'].includes(name)).map(code);
  const keys = CLUSTER_KEYS.filter(([name]) => isSetting(name));
  return `${settings(keys, 'settings.')}\nA change of these needs a restart: ${restarts.join(', ')}.\n`;
}

function home(): string {
  const known = new Set(CLUSTER_KEYS.map(([name]) => name.replace(/^settings\./, '')));
  return settings(HOME_KEYS.filter(([name]) => !known.has(name)));
}

async function metrics(): Promise<string> {
  const cosigner = { name: '', connected: true, pingMs: 0, rejectedReplies: 0 };
  const counts = { requests: { signed: 0, refused: 0, unanswered: 0 }, repeatedRequests: 0, refusedConnections: 0 };
  const state = { state: 'serving', lastNodeFailure: null, publicKey: null, asks: null } as const;
  const chains = [{ chainId: '', listen: '', node: '', cosigners: [cosigner], ...state, ...counts }];
  const own = createMetrics();
  const relay = [...metricsOf({ id: '', version: '', configError: null, chains }), ...createLatencies().render()];
  const text = (await own.render(sampleStatus())) + relay.join('');
  const declared = read('packages/daemon/src/status/gauges.ts') + read('packages/daemon/src/status/metrics.ts');
  const rows = [...text.matchAll(/^# HELP quorumsign_(\S+) (.*)$/gm)].map(([, name, help]) => [
    code(`quorumsign_${name}`),
    labelsOf(name, text, declared).map(code).join(', '),
    help.replace(': see quorumsign status', ''),
  ]);
  return table(['name', 'labels', 'meaning'], rows);
}

/** A metric without a sample shows no labels, so those come from its declaration. */
function labelsOf(name: string, text: string, declared: string): string[] {
  if (name.endsWith('sign_latency_seconds')) return ['chain', 'step'];
  const call = new RegExp(`(ofValidator)?\\(\\s*'quorumsign_${name}',\\s*(?:'.*?'|".*?")([^)]*)\\)`).exec(declared);
  if (call) return [...(call[1] ? ['chain', 'validator'] : []), ...(call[2].match(/\w+/g) ?? [])];
  const listed = new RegExp(`name: 'quorumsign_${name}',\\n.*\\n +labelNames: \\[(.*)\\]`).exec(declared)?.[1];
  const sample = new RegExp(`^quorumsign_${name}\\{(.*)\\}`, 'm').exec(text)?.[1];
  return listed?.match(/\w+/g) ?? sample?.match(/\w+(?==)/g) ?? [];
}

/** By page, and by the name in the marker. */
export const TABLES: Record<string, Record<string, () => string | Promise<string>>> = {
  problems: { findings, alerts, errors },
  commands: { flags: () => flagTable(program.options), commands },
  settings: {
    cluster,
    chain: () =>
      settings(
        CLUSTER_KEYS.filter(([name]) => isEntry(name)),
        'chains[].',
      ),
    settings: shared,
    home,
  },
  interfaces: { metrics },
};
