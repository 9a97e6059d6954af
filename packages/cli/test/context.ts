/**
 * The context of a command in tests. Output goes to memory, and files are real. There is no
 * terminal and no environment unless a test gives them.
 */

import { randomBytes } from 'node:crypto';
import type { Cosigner } from '@quorumsign/daemon/cosigner';
import type { CommandContext } from '../src/context.js';

export type TestContext = CommandContext & { out: string; err: string };

export function testContext(userDirectory: string | undefined, more: Partial<CommandContext> = {}): TestContext {
  const made: TestContext = {
    out: '',
    err: '',
    environment: {},
    userDirectory,
    stdout: {
      isTerminal: false,
      write: (text: string) => {
        made.out += text;
      },
    },
    stderr: {
      isTerminal: false,
      write: (text: string) => {
        made.err += text;
      },
    },
    now: () => new Date(),
    randomBytes: (length: number) => Uint8Array.from(randomBytes(length)),
    promptSecret: undefined,
    prompt: undefined,
    every: () => () => {},
    stopRequested: () => new Promise<string>(() => {}),
    onHangup: () => () => {},
    createCosigner: () => Promise.reject(new Error('not started in this test')),
    assertUnexposed: () => {},
    requireTls13: () => {},
    shareWorkFactor: 4,
    ...more,
  };
  return made;
}

/** A cosigner that does nothing, but for what a test gives it. */
export function fakeCosigner(more: Partial<Cosigner> = {}): Cosigner {
  const notAsked = () => {
    throw new Error('not asked in this test');
  };
  return {
    fatal: new Promise(() => {}),
    start: async () => {},
    stop: async () => {},
    status: notAsked,
    transferLeadership: () => undefined,
    allowJump: async () => {},
    reload: async () => [],
    proposeChange: notAsked,
    authoriseChange: async () => {},
    withdrawFromChange: async () => {},
    generateKey: notAsked,
    epochStatus: notAsked,
    askOthers: async () => [],
    isReady: () => true,
    forgetChain: () => true,
    recall: () => {},
    assertNoKeyAside: async () => {},
    oldShares: () => ({ areGoing: false, problem: undefined }),
    order: notAsked,
    readings: { precommitSeen: () => {}, heightsSeen: () => {} },
    rotations: { of: () => undefined },
    ...more,
  };
}
