/**
 * Runs all checks against one signer, one after the other. The signer dials the suite. The result
 * is a table with a row for each check.
 */

import { randomBytes } from 'node:crypto';
import { systemClock } from '@quorumsign/base';
import { TestNode } from '@quorumsign/privval/test-node';
import { type Check, type Level, Unmet } from './check.js';
import { BAD_INPUT } from './checks/bad-input.js';
import { CONNECTION } from './checks/connection.js';
import { DOUBLE_SIGNS } from './checks/double-signs.js';
import { MESSAGES } from './checks/messages.js';
import { PUBLIC_KEY } from './checks/public-key.js';
import { TIMING } from './checks/timing.js';
import { Presence } from './presence.js';
import { Scene } from './scene.js';

export const GROUPS: readonly { readonly name: string; readonly checks: readonly Check[] }[] = [
  { name: 'public key', checks: PUBLIC_KEY },
  { name: 'messages', checks: MESSAGES },
  { name: 'double signs', checks: DOUBLE_SIGNS },
  { name: 'bad input', checks: BAD_INPUT },
  { name: 'connection', checks: CONNECTION },
  { name: 'timing', checks: TIMING },
];

export interface SuiteOptions {
  /**
   * `tcp://host:port` or `unix:///path`. The suite listens here like a node, and the signer dials
   * it.
   */
  readonly listen: string;
  readonly chainId: string;
  /**
   * The first height of a request. The signer must not have signed anything at this height or
   * above.
   */
  readonly startHeight: bigint;
  /**
   * How long to wait for the signer's first connection. After a reported loss of the signer, the
   * suite waits this long again.
   */
  readonly waitMs: number;
  /**
   * How long to wait after a check until the signer is back by itself. Default 6000, because real
   * signers drop a silent node only after five seconds.
   */
  readonly redialMs?: number;
  /** How long to wait for one answer. Default 5000, as in nodes. */
  readonly readTimeoutMs?: number;
}

export interface SuiteEvents {
  /** The signer can dial this address. */
  readonly listening?: (address: string) => void;
  /** A check has ended. */
  readonly report?: (result: Result) => void;
  /** Another name for `report`. If both are given, both are called. */
  readonly told?: (result: Result) => void;
  /**
   * The signer did not come back by itself after a check. Its operator may start it again, as a
   * supervisor would.
   */
  readonly lost?: (result: Result) => void;
}

export interface Result {
  readonly group: string;
  readonly title: string;
  readonly level: Level;
  readonly verdict: 'passed' | 'failed' | 'not applicable' | 'not run';
  /** What the signer did, in words. */
  readonly detail: string;
}

/**
 * How often a failed request is tried again. A real node does so fifty times. Here once is enough:
 * the signer can come back on a new connection, and the check ends soon.
 */
const RETRIES = 1;
/** How long a request waits for a connection, as in a node. */
const CONNECTION_WAIT_MS = 3000;

/**
 * Listens, waits for the signer and runs every check. After each check it waits until the signer is
 * back, so that each check is judged by itself. If the signer stays away, the other checks are not
 * run.
 *
 * @throws Problem `NO_CONNECTION` if no signer connects at first
 */
export async function runSuite(options: SuiteOptions, events: SuiteEvents = {}): Promise<Result[]> {
  const { listen, chainId, startHeight, waitMs, redialMs = 6000, readTimeoutMs = 5000 } = options;
  const node = new TestNode(
    {
      listen,
      chainId,
      extensionsEnabled: true,
      connectionWaitMs: Math.min(CONNECTION_WAIT_MS, redialMs),
      retries: RETRIES,
      readTimeoutMs,
      pingMs: 0,
    },
    { clock: systemClock, randomBytes: (length) => Uint8Array.from(randomBytes(length)) },
  );
  await node.start();
  try {
    events.listening?.(node.address);
    const presence = new Presence(node, systemClock);
    await presence.first(waitMs);
    const scene = new Scene(node, chainId, startHeight);
    const results: Result[] = [];
    let there = true;
    for (const { name: group, checks } of GROUPS) {
      for (const check of checks) {
        const result = there ? await runCheck(group, check, scene, listen.startsWith('tcp://')) : notRun(group, check);
        if (there && !(await presence.within(redialMs))) {
          events.lost?.(result);
          there = await presence.within(waitMs);
        }
        results.push(result);
        events.report?.(result);
        events.told?.(result);
      }
    }
    return results;
  } finally {
    await node.stop();
  }
}

/**
 * Whether no `must` has failed. With `strict`, no `should` may fail either. A check that was not
 * run counts as failed.
 */
export function conforms(results: readonly Result[], strict: boolean): boolean {
  const counts = (level: Level) => level === 'must' || (strict && level === 'should');
  return !results.some(({ level, verdict }) => (verdict === 'failed' || verdict === 'not run') && counts(level));
}

function notRun(group: string, { title, level }: Check): Result {
  return { group, title, level, verdict: 'not run', detail: 'the signer is gone' };
}

async function runCheck(group: string, check: Check, scene: Scene, tcp: boolean): Promise<Result> {
  const { title, level, tcpOnly = false } = check;
  if (tcpOnly && !tcp) return { group, title, level, verdict: 'not applicable', detail: 'tcp only' };
  try {
    return { group, title, level, verdict: 'passed', detail: (await check.run(scene)) ?? '' };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const detail = error instanceof Unmet ? message : `no verdict: ${message}`;
    return { group, title, level, verdict: 'failed', detail };
  }
}
