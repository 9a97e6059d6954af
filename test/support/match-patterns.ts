/**
 * In an object that a test expects, a regular expression stands for the strings that it matches.
 *
 * Without this, `toMatchObject` accepts every string for a regular expression: it looks only at the
 * enumerable properties of an expected object, and a regular expression has none.
 */

import { expect } from 'vitest';

function matches(found: unknown, expected: unknown): boolean | undefined {
  if (!(expected instanceof RegExp) || found instanceof RegExp) return undefined;
  return typeof found === 'string' && expected.test(found);
}

// This file runs before each test file of a process. Every compared byte would go through hundreds of testers.
const ADDED = Symbol.for('quorumsign.matchPatterns');
if (!(ADDED in globalThis)) expect.addEqualityTesters([matches]);
Object.assign(globalThis, { [ADDED]: true });
