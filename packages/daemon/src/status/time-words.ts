/** Durations and times as an operator reads them. */

/** A duration in the largest unit that gives at least 2. */
export function ageInWords(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return `${Math.floor(seconds / 3600)} h`;
}

/** @param time - ISO 8601, in UTC */
export function timeInWords(time: string): string {
  return `${time.slice(0, 19).replace('T', ' ')} UTC`;
}
