/**
 * Reads test vectors. Our own are in the tree, and `node test/vectors/vectors.mjs` makes them. Those that other
 * projects publish are not. They are read from the directory that QUORUMSIGN_VECTORS names: RFC 9591 as
 * it is published, and an optional collection of JSON files (CONTRIBUTING.md).
 */

import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, it } from 'vitest';

const { QUORUMSIGN_VECTORS } = process.env;
export const VECTORS_DIRECTORY: string | undefined = QUORUMSIGN_VECTORS || undefined;

/** A file of published vectors, and where each group of `T` is in it. */
export interface PublishedFile<T> {
  readonly file: string;
  /** A path has dots between its names. The values of several paths are joined into one list. */
  readonly groups: Readonly<Record<keyof T, string | readonly string[]>>;
}

/** The same groups in both sets. */
export interface VectorSets<T> extends PublishedFile<T> {
  readonly own: T;
}

/** @throws if a group is empty, because its tests would then pass without checking anything */
export function ownVectors<T>(packageName: string, name: string): T {
  const file = new URL(`../../packages/${packageName}/test/data/own-${name}.json`, import.meta.url);
  const content = JSON.parse(readFileSync(file, 'utf8'));
  for (const [group, value] of Object.entries(content)) assertFilled(value, group, `own-${name}.json`);
  return content;
}

/** @throws if the file cannot be read, or a group is missing or empty */
export function readPublished<T>(directory: string, { file, groups }: PublishedFile<T>): T {
  const path = resolve(directory, file);
  let content: unknown;
  try {
    content = JSON.parse(readFileSync(path, 'utf8'));
  } catch (cause) {
    throw new Error(`Cannot read the published vectors in ${path}. Check QUORUMSIGN_VECTORS.`, { cause });
  }
  const read = (at: string) => groupAt(content, at, path);
  const entries = Object.entries<string | readonly string[]>(groups);
  // The groups are there. The tests themselves check what is in them.
  return Object.fromEntries(
    entries.map(([name, at]) => [name, typeof at === 'string' ? read(at) : at.flatMap(read)]),
  ) as T;
}

/** One JSON file demands all, so that a file which gets lost cannot turn its tests off. */
export function hasCollection(directory: string | undefined): directory is string {
  return directory !== undefined && readdirSync(directory).some((name) => name.endsWith('.json'));
}

/** Declares the same tests for our own vectors and for the published ones. */
export function describeVectors<T>(title: string, sets: VectorSets<T>, declare: (vectors: T) => void): void {
  describe(`${title} (own vectors)`, () => declare(sets.own));
  describePublished(title, sets, declare);
}

/**
 * The tests come from the rows of the file, so without the file there are none. One test stands for
 * them: it is skipped without the collection, and fails if the file is not usable.
 */
export function describePublished<T>(title: string, source: PublishedFile<T>, declare: (vectors: T) => void): void {
  const directory = hasCollection(VECTORS_DIRECTORY) ? VECTORS_DIRECTORY : undefined;
  describe.skipIf(directory === undefined)(`${title} (published vectors)`, () => {
    let vectors: T | undefined;
    let failure: unknown;
    try {
      if (directory !== undefined) vectors = readPublished(directory, source);
    } catch (error) {
      failure = error;
    }
    it(`QUORUMSIGN_VECTORS has ${source.file} with every group`, () => {
      if (vectors === undefined) throw failure;
    });
    if (vectors !== undefined) declare(vectors);
  });
}

function groupAt(content: unknown, path: string, file: string): unknown {
  const group = path.split('.').reduce((value, name) => Reflect.get(Object(value), name), content);
  assertFilled(group, path, file);
  return group;
}

function assertFilled(group: unknown, name: string, file: string): void {
  if (Object.keys(group ?? {}).length === 0) throw new Error(`The group "${name}" of ${file} is missing or empty.`);
}
