/**
 * Turns the text of quorumsign.yaml into a checked configuration.
 *
 * It reports all problems at once. Each one has the file, line and column, and says what was
 * expected. For an unknown key, it suggests the nearest known one. Any text gives a configuration
 * or problems, never a crash.
 */

import { assertKnownVersion, messageOf, Problem, versionKey } from '@quorumsign/base';
import { type Document, isMap, isScalar, isSeq, LineCounter, visit } from 'yaml';
import { z } from 'zod';
import { BadChains } from '../bad-chains.js';
import { readYaml } from '../files/read-yaml.js';
import { isRetiredSetting } from '../migrate/old-fields.js';
import { checkConfig, type HasShare } from './check-config.js';
import { knownKeysAt } from './known-keys.js';
import { nearestWord } from './nearest-word.js';
import { CHAINS_MAX } from './ranges.js';
import { type Config, chainIdText, configSchema } from './schema.js';

/** Largest file: 4 KiB for each chain, and all that a ConfigMap of Kubernetes holds. */
export const CONFIG_BYTES_MAX = 1024 * 1024;

/** What to do if the file is empty. */
export const COPY_THE_CONFIG =
  "copy this file alone, from a backup of this home, or from another cosigner's home and then change cosigner, peer.listen, http.listen and nodes in it";

/** More would hide the first ones. */
const PROBLEMS_MAX = 100;
/** Enough for a few in every entry of `chains`. */
const ISSUES_MAX = 4 * CHAINS_MAX;

const withId = z.object({ chainId: chainIdText });

/**
 * Parses and checks the text.
 *
 * @param file - the file's name in messages
 * @param hasShare - decides which of two entries with one node is blamed; default: the later one
 * @throws Problem `CONFIG` with every problem; Problem `NEWER_RELEASE`
 */
export function parseConfig(text: string, file: string, hasShare?: HasShare): Config {
  const source = readSource(text, file);
  const found = check(source, source.plain, hasShare);
  if ('config' in found) return found.config;
  throw configError(found.problems.slice(0, PROBLEMS_MAX).map(({ text }) => text));
}

/** The same reading and the same messages for another file that people write. @returns what the file says, without defaults */
export function parseWritten<Schema extends z.ZodType>(schema: Schema, text: string, file: string): z.input<Schema> {
  const { document, plain, place, ...rest } = readSource(text, file);
  const problems = [
    ...groupedNumbers({ document, plain, place, ...rest }).map((problem) => problem.text),
    ...(schema.safeParse(plain).error?.issues ?? []).slice(0, PROBLEMS_MAX).flatMap((issue) => {
      const path = issue.path.filter((step) => typeof step !== 'symbol');
      return describeIssue(document, issue, path, place, schema);
    }),
  ];
  if (problems.length > 0) throw configError(problems);
  return plain as z.input<Schema>;
}

/** A configuration without the entries of `chains` that are not valid, and those entries. */
export interface UsableConfig {
  readonly config: Config;
  readonly bad: BadChains;
}

/**
 * As {@link parseConfig}, but an entry of `chains` that is not valid is left out.
 *
 * @throws as {@link parseConfig} for a problem outside these entries, for a chain id that is there
 *   twice, and if no entry is valid
 */
export function parseUsableConfig(text: string, file: string, hasShare?: HasShare): UsableConfig {
  const source = readSource(text, file);
  const { plain, entries, ids } = source;
  const problems: Flaw[] = [];
  const isBad = (at: number): boolean => problems.some(({ entry }) => entry === at);
  const known = ids.filter((id) => id !== undefined);
  const maySkip = new Set(known).size === known.length && entries.length <= CHAINS_MAX;
  // The rules that concern several values are checked only when each value is valid. Every turn
  // leaves out one more entry, or is the last.
  for (let left = [...entries.keys()]; ;) {
    const value = problems.length === 0 ? plain : { ...Object(plain), chains: left.map((at) => entries[at]) };
    const found = check(source, value, hasShare, left);
    if ('config' in found) {
      const bad = [...entries.keys()].filter(isBad).map((at) => ({
        chainId: ids[at] ?? `chains.${at}`,
        error: configError(problems.flatMap(({ entry, text }) => (entry === at ? text : [])).slice(0, PROBLEMS_MAX)),
      }));
      const good = found.config.chains.map(({ chainId }) => chainId);
      return { config: found.config, bad: new BadChains(good, bad) };
    }
    problems.push(...found.problems);
    left = left.filter((at) => !isBad(at));
    if (!maySkip || left.length === 0 || problems.some(({ entry }) => entry === undefined))
      throw configError(problems.slice(0, PROBLEMS_MAX).map(({ text }) => text));
  }
}

interface Source {
  readonly document: Document;
  readonly plain: unknown;
  /** Of `chains`, as they are written. */
  readonly entries: readonly unknown[];
  /** Undefined for an entry without a valid id. */
  readonly ids: readonly (string | undefined)[];
  place(offset: number): string;
}

interface Flaw {
  /** The position in the file's `chains`; undefined: the problem is elsewhere. */
  readonly entry: number | undefined;
  readonly text: string;
}

type Path = readonly (string | number)[];

function readSource(text: string, file: string): Source {
  if (Buffer.byteLength(text) > CONFIG_BYTES_MAX) {
    throw configError([`${file}: expected at most ${CONFIG_BYTES_MAX} bytes, found ${Buffer.byteLength(text)}`]);
  }
  const lines = new LineCounter();
  const document = readYaml(text, lines);
  const place = (offset: number): string => {
    const { line, col } = lines.linePos(offset);
    return `${file}:${Math.max(line, 1)}:${Math.max(col, 1)}`;
  };
  if (Array.isArray(document))
    throw configError(document.map(({ offset, message }) => `${place(offset)}: expected YAML: ${message}`));
  if (document.contents === null) {
    throw configError([`${file}: the file has nothing but comments; ${COPY_THE_CONFIG}`]);
  }
  const plain = toPlain(document, file);
  assertKnownVersion('configuration', versionKey(plain), file);
  const entries = z.object({ chains: z.array(z.unknown()) }).safeParse(plain).data?.chains ?? [];
  const ids = entries.map((entry) => withId.safeParse(entry).data?.chainId);
  return { document, plain, entries, ids, place };
}

/** @param positions - where the value's `chains` stand in the file; default: it has all of them */
function check(
  source: Source,
  value: unknown,
  hasShare: HasShare | undefined,
  positions: readonly number[] = [...source.entries.keys()],
): { readonly config: Config } | { readonly problems: Flaw[] } {
  const { document, place, ids } = source;
  const inFile = ([key, at, ...rest]: Path): Path =>
    key === 'chains' && typeof at === 'number'
      ? [key, positions[at] ?? at, ...rest]
      : [key, at, ...rest].filter((step) => step !== undefined);
  const problemAt = ([key, at]: Path, text: string): Flaw => {
    const entry = key === 'chains' && typeof at === 'number' ? at : undefined;
    // Nobody counts the entries of a long list.
    const id = entry === undefined || ids.length === 1 ? undefined : ids[entry];
    return { entry, text: id === undefined ? text : `${text} (chain ${id})` };
  };
  const grouped = groupedNumbers(source).filter(({ entry }) => entry === undefined || positions.includes(entry));
  if (grouped.length > 0) return { problems: grouped };
  const result = configSchema.safeParse(value);
  if (!result.success) {
    const problems = result.error.issues.slice(0, ISSUES_MAX).flatMap((issue) => {
      const path = inFile(issue.path.filter((step) => typeof step !== 'symbol'));
      return describeIssue(document, issue, path, place).map((text) => problemAt(path, text));
    });
    return { problems };
  }
  const problems = checkConfig(result.data, hasShare).map(({ path: found, message }) => {
    const path = inFile(found);
    return problemAt(path, `${place(offsetOf(document, path))}: ${path.join('.')}: ${message}`);
  });
  return problems.length === 0 ? { config: result.data } : { problems };
}

/** In many countries `850.000` is 850000. YAML reads 850. */
function groupedNumbers({ document, place }: Source): Flaw[] {
  const problems: Flaw[] = [];
  const chains = document.get('chains', true);
  const entries: readonly unknown[] = isSeq(chains) ? chains.items : [];
  visit(document, {
    Pair(_key, { key, value }, ancestors) {
      if (!isScalar(value) || typeof value.value !== 'number' || isRetiredSetting(String(key))) return;
      const { source = '', range } = value;
      if (!/^\+?[0-9]+\.[0-9]{3}$/.test(source)) return;
      const around = new Set<unknown>(ancestors);
      const at = entries.findIndex((entry) => around.has(entry));
      problems.push({
        entry: at < 0 ? undefined : at,
        text: `${place(range?.[0] ?? 0)}: ${key}: ${source} may mean ${value.value} or ${source.replace('.', '')}. Write it without the dot`,
      });
    },
  });
  return problems;
}

function toPlain(document: Document, file: string): unknown {
  try {
    // No aliases. They have no use here, and a few lines of them can expand to gigabytes.
    return document.toJS({ maxAliasCount: 0 });
  } catch (cause) {
    const reason = messageOf(cause);
    throw new Problem('CONFIG', `${file}: expected YAML without aliases: ${reason}`, { cause });
  }
}

function describeIssue(
  document: Document,
  issue: z.core.$ZodIssue,
  path: Path,
  place: (offset: number) => string,
  schema: z.ZodType = configSchema,
): string[] {
  const name = path.length === 0 ? '' : `${path.join('.')}: `;
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.slice(0, PROBLEMS_MAX).map((key) => {
      const known = knownKeysAt(schema, path);
      const nearest = nearestWord(key, known);
      const hint =
        nearest === undefined
          ? `known here: ${known.join(', ')}. If it is a setting of a newer release, upgrade or take it out`
          : `did you mean "${nearest}"?`;
      return `${place(offsetOf(document, path, key))}: ${name}unknown key "${key}"; ${hint}`;
    });
  }
  const missing = issue.code === 'invalid_type' && !document.hasIn(path);
  const message = missing ? 'missing' : issue.message;
  return [`${place(offsetOf(document, path))}: ${name}${message}`];
}

/**
 * The position of a value, or of a key in the map. If it is missing, the position of its nearest
 * ancestor.
 */
export function offsetOf(document: Document, path: readonly PropertyKey[], key?: string): number {
  for (let length = path.length; length >= 0; length--) {
    const node: unknown = length === 0 ? document.contents : document.getIn(path.slice(0, length), true);
    if (key !== undefined && isMap(node)) {
      const pair = node.items.find((item) => String(item.key) === key);
      const offset = rangeStart(pair?.key);
      if (offset !== undefined) return offset;
    }
    const offset = rangeStart(node);
    if (offset !== undefined) return offset;
  }
  return 0;
}

function rangeStart(node: unknown): number | undefined {
  if (typeof node !== 'object' || node === null || !('range' in node) || !Array.isArray(node.range)) return undefined;
  const start: unknown = node.range[0];
  return typeof start === 'number' ? start : undefined;
}

function configError(problems: readonly string[]): Problem {
  // A private key in the wrong place can be in any message: as an unknown key, or in an error of
  // YAML.
  const shown = problems
    .map((problem) => problem.replace(/age-secret-key-[a-z0-9-]*/gi, 'AGE-SECRET-KEY-…'))
    .map(withoutUrlSecrets);
  return new Problem('CONFIG', shown.join('\n'));
}

/** So can the URL of an RPC endpoint, with a password before its host or a token behind it. */
function withoutUrlSecrets(problem: string): string {
  return problem.replace(/(https?:\/\/)[^\s"]*[@/?][^\s"]*/gi, '$1…');
}
