import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
// @ts-expect-error: plain JavaScript
import { PATCHES as LIES } from '../chaos/patches.mjs';
// @ts-expect-error: plain JavaScript
import { MUTANTS as RULES } from '../mutants/list.mjs';
// @ts-expect-error: plain JavaScript
import { MUTANTS as BUGS } from '../simulate/mutant-list.mjs';

interface Patch {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

const root = new URL('../..', import.meta.url);
const read = (file: string) => readFileSync(new URL(file, root), 'utf8');

/**
 * Each patch must find its text exactly once. If the line has changed, the bug would be planted
 * nowhere, and no test would notice.
 */
function plant(patches: readonly Patch[]): void {
  const files = new Map<string, string>();
  for (const { file, from, to } of patches) {
    const text = files.get(file) ?? read(file);
    expect(text.split(from).length - 1, `${file}: ${from}`).toBe(1);
    files.set(
      file,
      text.replace(from, () => to),
    );
  }
}

describe('every planted bug finds its text exactly once', () => {
  it.each((RULES as (Patch & { rule: string })[]).map((each) => [each.rule, each] as const))('%s', (_rule, each) => {
    plant([each]);
  });

  it.each((BUGS as { bug: string; patches: Patch[] }[]).map((each) => [each.bug, each.patches] as const))(
    '%s',
    (_bug, patches) => {
      plant(patches);
    },
  );

  it.each(Object.entries(LIES as Record<string, [string, string, string]>))('%s', (_name, [file, from, to]) => {
    plant([{ file: `packages${file}`, from, to }]);
  });
});
