/**
 * Says which heights and times each packed file has, so that a search opens few of them. An index
 * file has one line for each of some dozen packed files.
 *
 * It is only a shortcut. A packed file without a usable line is read whole.
 */

import { appendFile, readdir, readFile, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { FORMATS } from '@quorumsign/base';
import { orMissing } from '../files/problems.js';
import { checkLine } from './newer.js';
import { numberInName, type Segment, slicesOf } from './segments.js';

/** An index file covers so many entries: 50 minutes of a full cluster, in half a megabyte. */
const ENTRIES = 500_000;
const NAME = /^([0-9]{12})\.index$/;
/** A node that lags or races must not make a file look as if it had all heights in between. */
const RUN_GAP = 100n;
const RUNS_MAX = 8;
const LINE = /^\{"version":(\d+),"first":(\d+),"fromMs":(\d+),"toMs":(\d+),"others":(\d+),"chains":\{.*\}\}$/;
export const CHAIN: RegExp = /"chain":("(?:[^"\\]|\\.)*")/;
export const HEIGHT: RegExp = /"height":"([0-9]{1,19})"/;
const AT = /"at":"([^"]*)"/;

/** The requests of one chain in one file. */
export interface ChainSummary {
  readonly hasSigned: boolean;
  /** Rising. Each has its first and its last height. */
  readonly runs: readonly (readonly [bigint, bigint])[];
}

export interface Summary {
  readonly fromMs: number;
  readonly toMs: number;
  /** Whether it has events that are no requests. */
  readonly hasOthers: boolean;
  /** @returns undefined if the file has no request of this chain */
  of(chain: string): ChainSummary | undefined;
}

/** For one search. It keeps the index file that it has read last. */
export class HeightIndex {
  readonly #directory: string;
  #path = '';
  #summaries = new Map<number, Summary>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  async summaryOf({ first, isPacked }: Segment): Promise<Summary | undefined> {
    if (!isPacked) return undefined;
    const path = pathOf(this.#directory, first);
    if (path !== this.#path) {
      const text = (await readFile(path, 'utf8').catch(orMissing)) ?? '';
      this.#summaries = new Map(text.split('\n').flatMap(parseLine));
      this.#path = path;
    }
    return this.#summaries.get(first);
  }
}

/** Adds the line of a file. One with events of a newer release gets none, so that every search finds them. */
export async function addToIndex(directory: string, first: number, content: Buffer): Promise<void> {
  const chains = new Map<string, { hasSigned: boolean; readonly heights: Set<string> }>();
  let [fromMs, toMs, others] = [Number.POSITIVE_INFINITY, 0, 0];
  for await (const lines of slicesOf(content)) {
    for (const line of lines) {
      const atMs = Date.parse(AT.exec(line)?.[1] ?? '');
      if (Number.isNaN(atMs) || checkLine(line, '') !== undefined) return;
      [fromMs, toMs] = [Math.min(fromMs, atMs), Math.max(toMs, atMs)];
      const [chain, height] = [CHAIN.exec(line)?.[1], HEIGHT.exec(line)?.[1]];
      if (chain === undefined || height === undefined) {
        others++;
        continue;
      }
      const seen = chains.get(chain) ?? { hasSigned: false, heights: new Set() };
      chains.set(chain, seen);
      seen.hasSigned ||= line.includes('"kind":"signed"');
      seen.heights.add(height);
    }
  }
  const listed = [...chains].map(([chain, seen]) => `${chain}:"${seen.hasSigned ? 's' : 'u'} ${runsOf(seen.heights)}"`);
  const head = JSON.stringify({ version: FORMATS.event.version, first, fromMs, toMs, others }).slice(0, -1);
  // The line before may have been cut off.
  await appendFile(pathOf(directory, first), `\n${head},"chains":{${listed.join(',')}}}`, { mode: 0o600 });
}

/** Removes the index files that cover only entries before this one. */
export async function trimIndex(directory: string, first: number): Promise<void> {
  for (const name of await readdir(directory))
    if (Number(NAME.exec(name)?.[1]) + ENTRIES <= first) await unlink(join(directory, name));
}

function pathOf(directory: string, first: number): string {
  return join(directory, `${numberInName(first - (first % ENTRIES))}.index`);
}

function runsOf(heights: ReadonlySet<string>): string {
  const runs: [bigint, bigint][] = [];
  for (const height of [...heights].map(BigInt).sort((a, b) => Number(a - b))) {
    const last = runs.at(-1);
    if (last !== undefined && (height - last[1] <= RUN_GAP || runs.length === RUNS_MAX)) last[1] = height;
    else runs.push([height, height]);
  }
  return runs.map((run) => run.join('-')).join(' ');
}

/** A search wants one chain of 256, in thousands of lines. So the chains are not parsed. */
function parseLine(line: string): [number, Summary][] {
  const [version, first = 0, fromMs = 0, toMs = 0, others = 0] = LINE.exec(line)?.slice(1).map(Number) ?? [];
  if (version !== FORMATS.event.version) return [];
  const of = (chain: string): ChainSummary | undefined => {
    const key = `${JSON.stringify(chain)}:"`;
    const at = line.indexOf(key);
    if (at < 0) return undefined;
    const text = line.slice(at + key.length, line.indexOf('"', at + key.length));
    const runs = [...text.matchAll(/(\d+)-(\d+)/g)].map(
      ([, low = '', high = '']) => [BigInt(low), BigInt(high)] as const,
    );
    return { hasSigned: text.startsWith('s'), runs };
  };
  return [[first, { fromMs, toMs, hasOthers: others > 0, of }]];
}
