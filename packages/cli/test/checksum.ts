import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

/** The file of a change with its checksum, as `members admit` takes them. */
export function checked(file: string): string[] {
  return [file, '--sha256', createHash('sha256').update(readFileSync(file)).digest('hex')];
}
