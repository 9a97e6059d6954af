/**
 * Runs every script in data/ again. The output must be the same, word for word. After an intended
 * change, run `vitest -u` and read the difference.
 */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { checkTrace } from '@quorumsign/testkit/trace-check';
import { describe, expect, it } from 'vitest';
import { formatTraceEvent } from '../src/index.js';
import { Transcript } from './transcript.js';

const SCRIPTS = [
  ['election', 'elects a leader in two round trips, and another one when it is lost, without a tick'],
  ['split-vote', 'resolves a split vote within a few ticks'],
  ['disturbance', 'a member that was cut off comes back without disturbing anybody'],
  ['figure-7', 'brings all logs of figure 3.6 (figure 7 of the paper) into line'],
  ['snapshot', 'brings up a member that needs what was compacted'],
  ['transfer', 'hands leadership over, and goes on when that fails'],
  ['check-quorum', 'a leader without a quorum steps down'],
  ['partition', 'a leader in the minority is replaced, and its uncommitted entries with it'],
  ['slow-disk', 'commits past a leader with a slow disk, and survives its crash'],
  ['figure-8', 'figure 3.7 (figure 8 of the paper), (a) to (d): an old entry on a majority is not committed'],
  ['figure-8-committed', 'figure 3.7 (figure 8 of the paper), (e): with an entry of its own term it is'],
  ['transfer-failures', 'a transfer whose target or leader dies, or that is replaced'],
  ['rejoin', 'a member that was cut off for long comes back in the term in which it left'],
] as const;

describe('transcripts', () => {
  it.each(SCRIPTS)('%s: %s', async (name) => {
    const file = fileURLToPath(new URL(`data/${name}.txt`, import.meta.url));
    const transcript = new Transcript();
    await expect(transcript.run(readFileSync(file, 'utf8'))).toMatchFileSnapshot(file);
    // The trace must also follow the rules. This checker knows nothing about the core.
    expect(() => checkTrace(transcript.trace.map(formatTraceEvent))).not.toThrow();
  });
});
