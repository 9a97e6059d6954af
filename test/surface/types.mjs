// Opens a checkout in TypeScript's type checker: the sources of the programs.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { API, TypeFlags } from 'typescript/sync';

/**
 * @typedef {import('typescript/sync').Project} Project
 * @typedef {import('typescript/sync').Type} Type
 */

/**
 * @template Result
 * @param {import('./checkout.mjs').Checkout} checkout
 * @param {(project: Project) => Result} read
 * @returns {Result}
 */
export function withTypes(checkout, read) {
  const folder = mkdtempSync(join(tmpdir(), 'quorumsign-surface-'));
  const api = new API({ cwd: checkout.root });
  try {
    const status = checkout.path('packages/daemon/dist/status/status-schema.d.ts');
    const files = [status, ...checkout.programs.map(({ source }) => source)];
    const config = join(folder, 'tsconfig.json');
    const compilerOptions = { composite: false, types: ['node'], typeRoots: [checkout.path('node_modules/@types')] };
    writeFileSync(config, JSON.stringify({ extends: checkout.path('tsconfig.base.json'), compilerOptions, files }));
    return read(api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config));
  } finally {
    api.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param {Type} type @returns {readonly Type[]} the members of a union, or the type itself */
export function alternativesOf(type) {
  return type.isUnionType() ? type.getTypes() : [type];
}

/** @param {Type} type @returns {boolean} */
export function hasMembers(type) {
  if (type.isIntersectionType()) return type.getTypes().every(hasMembers);
  return (type.flags & TypeFlags.Object) !== 0;
}
