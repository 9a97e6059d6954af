/**
 * Parses a line of a trace into an event. Terms and indexes are decimal strings in the trace. Their
 * field names identify them.
 */
import type { TraceEvent } from 'raft-ts';

const COUNTERS = new Set([
  'term',
  'commit',
  'index',
  'lastIndex',
  'lastTerm',
  'previousIndex',
  'previousTerm',
  'hintIndex',
  'hintTerm',
  'snapshotIndex',
  'snapshotTerm',
]);

/**
 * @param line - as `formatTraceEvent` wrote it
 * @throws SyntaxError if the line is not a JSON object with a member and a type
 */
export function parseTraceEvent(line: string): TraceEvent {
  const event: unknown = JSON.parse(line, revive);
  if (typeof event !== 'object' || event === null || !('member' in event) || !('type' in event)) {
    throw new SyntaxError(`expected an event with a member and a type, found ${line.slice(0, 80)}`);
  }
  // Nothing else is checked here. If another field is missing, a rule breaks, or the code that
  // reads the field throws.
  return event as TraceEvent;
}

function revive(this: unknown, key: string, value: unknown): unknown {
  const isCut =
    key === 'from' && typeof this === 'object' && this !== null && 'type' in this && this.type === 'truncate';
  if (!isCut && !COUNTERS.has(key)) return value;
  if (typeof value !== 'string' || !/^\d{1,19}$/.test(value)) {
    throw new SyntaxError(`expected ${key} as a decimal string, found ${JSON.stringify(value)}`);
  }
  return BigInt(value);
}
