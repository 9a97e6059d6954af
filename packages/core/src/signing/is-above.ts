/** Compares votes, marks and floors, any of which may be missing. A missing one is below all others. */

import { compareHrs, type Hrs } from '@quorumsign/sign-state';

export function isAbove(a: Hrs | undefined, b: Hrs | undefined): boolean {
  return a !== undefined && (b === undefined || compareHrs(a, b) > 0);
}

export function highest<T extends Hrs>(all: readonly (T | undefined)[]): T | undefined {
  return all.reduce((found, each) => (each === undefined || isAbove(found, each) ? found : each), undefined);
}
