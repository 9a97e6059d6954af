/** The order of releases, and the oldest one that this command works with. */

export const OLDEST_RELEASE: string = '0.4.0';

/** Each is a version, or the name of a release. False if one has no version. */
export function isOlder(one: string, other: string): boolean {
  const [a, b] = [one, other].map((text) => /\d+\.\d+\.\d+/.exec(text)?.[0]);
  return a !== undefined && b !== undefined && a.localeCompare(b, 'en', { numeric: true }) < 0;
}
