import { systemClock } from '@quorumsign/base';
import { vi } from 'vitest';
import { run } from '../src/program.js';
import { type TestContext, testContext } from './context.js';

/** The time that `recover` gives the other machines to dial. */
const SETTLE_MS = 2500;
const HOUR_MS = 3_600_000;

/** The answers for alpha and beta of a cluster that has never run, whose stores therefore count as copies. */
export const NO_OLD_DISKS: readonly string[] = [
  ...['alpha', 'beta'].flatMap((name) => ['--restored', name]),
  ...['alpha', 'beta', 'gamma'].flatMap((name) => ['--destroyed', name]),
];

/**
 * Runs `recover` in these homes at once. The first one gets the flags and the context, and the others
 * approve. The clock skips the waits: that at the beginning once all have met, and that for a machine which has left.
 *
 * @returns how the first one has ended
 */
export async function recoverTogether(
  [first = '', ...others]: readonly string[],
  flags: readonly string[],
  context: TestContext = testContext(undefined),
): Promise<{ code: number; out: string; err: string }> {
  const contexts = others.map(() => testContext(undefined));
  const before = context.err.length;
  const haveMet = (): boolean => {
    const said = [context.err.slice(before), ...contexts.map(({ err }) => err)];
    const following = said.filter((text) => text.includes('waiting for the plan'));
    return following.length >= others.length && said.every((text) => text.includes('waiting for'));
  };
  let skippedMs = 0;
  const clock = vi.spyOn(systemClock, 'nowMs').mockImplementation(() => {
    if (skippedMs === 0 && haveMet()) skippedMs = SETTLE_MS;
    return performance.now() + skippedMs;
  });
  const followers = others.map((home, at) => run(['recover', '--yes', '--home', home], contexts[at]));
  const code = await run(['recover', '--wait', '20s', ...flags, '--home', first], context);
  // If the first one has succeeded, all have written their stores.
  const skipping = setInterval(() => {
    skippedMs += HOUR_MS;
  }, 20);
  await Promise.all(followers);
  clearInterval(skipping);
  clock.mockRestore();
  return { code, out: context.out, err: context.err };
}
