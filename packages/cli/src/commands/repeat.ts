/**
 * For commands that go on until they are stopped: `status --watch`, `history --follow`,
 * `members apply`.
 */

import type { CommandContext } from '../context.js';

const WATCH_MS = 1000;

/** Draws at once, and then every second until SIGTERM or SIGINT. */
export async function watch(context: CommandContext, draw: () => Promise<void>): Promise<void> {
  await draw();
  await repeatUntilStopped(context, WATCH_MS, () => draw().then(() => false));
}

export function clearScreen({ stdout }: CommandContext): void {
  if (stdout.isTerminal) stdout.write('\u001b[H\u001b[2J');
}

/**
 * Repeats work until SIGTERM or SIGINT. If it takes longer than the interval, a turn is left out.
 *
 * @param isOver - does the work. Once it resolves with true, it is not repeated
 */
export async function repeatUntilStopped(
  context: Pick<CommandContext, 'every' | 'stopRequested'>,
  intervalMs: number,
  isOver: () => Promise<boolean>,
): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    let isWorking = false;
    const cancel = context.every(intervalMs, () => {
      if (isWorking) return;
      isWorking = true;
      isOver().then(
        (over) => {
          isWorking = false;
          if (!over) return;
          cancel();
          resolve();
        },
        (error: unknown) => {
          cancel();
          reject(error);
        },
      );
    });
    void context.stopRequested().then(() => {
      cancel();
      resolve();
    });
  });
}
