import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { clusterJsonSchema } from '../../packages/cli/src/cluster-file/file/schema.js';
import { build } from '../../packages/cli/src/program.js';
import { systemContext } from '../../packages/cli/src/system-context.js';
import { configSchema } from '../../packages/home/src/config/schema.js';
import { commandProblems, settingsOf, unknownSettings } from '../support/advice.js';
import { literalsOf, VALUE } from '../support/literals.js';

const CHART = 'deploy/helm/quorumsign';
/** Words that look like a setting, and belong to somebody else. Never add an option of our own. */
const FOREIGN = [
  'compactBlock',
  ...['gRPC', 'kB', 'macOS'],
  // X.509
  ...['clientAuth', 'serverAuth', 'digitalSignature', 'subjectAltName'],
  // Kubernetes
  'shareProcessNamespace',
  // Horcrux and tmkms
  ...['signMode', 'thresholdMode', 'keyDir', 'pubKey', 'providers.softsign'],
];
/** Texts that nobody reads as advice. */
const NO_ADVICE = [
  // Labels that go into hashes.
  /^quorumsign [a-z ]+ 1\0?$/,
  /^quorumsign recovered epoch\n/,
  // An argument for another process.
  /^--[\w-]+(=\S+)?$/,
  // Styles, scripts and pictures of the status page.
  /^\s*(:root\{|setInterval\(|<svg )/,
];
/** These packages are other programs, with flags of their own. */
const OTHER_PROGRAMS = /^packages\/testkit\/|plan\/on-call\.ts$/;

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

const program = build(systemContext(), () => {});
// The chart has the settings of quorumsign.yaml under `config`.
const own = settingsOf(z.toJSONSchema(configSchema, { io: 'input', unrepresentable: 'any' }), 'config.');
const settings = [
  ...own,
  ...settingsOf(clusterJsonSchema()),
  ...settingsOf(JSON.parse(read(`${CHART}/values.schema.json`))),
];

function problemsIn(texts: readonly string[], { isOurs = true } = {}): string[] {
  const problems = texts
    .filter((text) => !NO_ADVICE.some((pattern) => pattern.test(text)))
    .flatMap((text) => [
      ...(isOurs || text.includes('quorumsign ') ? commandProblems(text, program) : []),
      ...unknownSettings(text, [...settings, ...FOREIGN]).map((word) => `no setting: ${word}`),
      ...(text.match(/\bdocs\/[\w/-]+\.md/g) ?? []).flatMap((page) =>
        existsSync(join(root, page)) ? [] : `no page: ${page}`,
      ),
    ]);
  return [...new Set(problems)];
}

describe('advice', () => {
  it('in the messages of every package names only commands, flags, settings and pages that exist', () => {
    const files = readdirSync(join(root, 'packages')).flatMap((name) =>
      readdirSync(join(root, 'packages', name, 'src'), { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.ts') && !/(^|\/)gen\//.test(file))
        .map((file) => `packages/${name}/src/${file}`),
    );
    const texts = files.map((file) => ({ file, literals: literalsOf(read(file)) }));
    expect(texts.flatMap(({ literals }) => literals).join('\n')).toContain('quorumsign config reload');
    const problems = texts.flatMap(({ file, literals }) =>
      problemsIn(literals, { isOurs: !OTHER_PROGRAMS.test(file) }).map((problem) => `${file}: ${problem}`),
    );
    expect(problems).toEqual([]);
  });

  it.each(['rules.yaml', 'templates/NOTES.txt'])('in %s of the chart names only what exists', (file) => {
    const lines = read(`${CHART}/${file}`)
      .replace(/\{\{.*?\}\}/gs, VALUE)
      .split(/\n(?=\s*(?:- |\w+:))/);
    // A query has labels and functions of its own.
    const texts = lines.filter((line) => !/^\s*expr:/.test(line));
    expect(texts.join('\n')).toContain('quorumsign status');
    expect(problemsIn(texts)).toEqual([]);
  });
});

describe('the check of advice', () => {
  const check = (message: string) => problemsIn(literalsOf(`export const say = (id: string): string => ${message};`));
  /** A template literal in which `#{` opens an expression. */
  const template = (text: string) => `\`${text.replaceAll('#{', '${')}\``;

  it.each([
    [template('#{id} bytes; raise requestBytesMax if the chain needs it'), 'no setting: requestBytesMax'],
    ["'raise limits.roundsMax'", 'no setting: limits.roundsMax'],
    ["'raise raft.deadline.'", 'no setting: raft.deadline'],
    [template('look at chains[#{id}].sentry in the file'), 'no setting: chains.sentry'],
    ["'set timeout in quorumsign.yaml'", 'no setting: timeout'],
    ["'run quorumsign repair'", 'no command: repair'],
    ["'run quorumsign state ' + 'forget'", 'no command: state forget'],
    ["'stop it, and run members forget again'", 'no command: members forget'],
    ["'try keys forget --out DIR'", 'no command: keys forget'],
    [template('quorumsign state reset #{id} --to 5'), 'state reset has no --to'],
    [template("quorumsign status#{id ? ' --follow' : ''}"), 'status has no --follow'],
    ["'see history --watch'", 'history has no --watch'],
    ["'quorumsign keys export --to ledger'", 'keys export --to cannot be ledger'],
    ["'give --forcefully as well'", 'no command has --forcefully'],
    ["'read docs/nothing.md'", 'no page: docs/nothing.md'],
  ])('finds the planted fault in %s', (message, problem) => {
    expect(check(message)).toEqual([problem]);
  });

  it.each([
    template('quorumsign state reset #{id} --floor 5 --home DIR; then quorumsign status --watch'),
    "'set chains[].nodes[].tls.clientCa in quorumsign.yaml, or raise signing.deadline'",
    "'quorumsign certs issue --san NAME, or certstrap request-cert --domain NAME'",
    "'the keys are gone, and the members change nothing'",
  ])('accepts %s', (message) => {
    expect(check(message)).toEqual([]);
  });
});
