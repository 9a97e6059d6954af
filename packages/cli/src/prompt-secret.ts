/** Reads one line from a terminal without echo. */

import { createInterface } from 'node:readline';
import type { ReadStream } from 'node:tty';
import { usageError } from '@quorumsign/base';

/**
 * Asks a question and reads up to Enter. Ctrl-C cancels, and so does Ctrl-D on an empty line.
 *
 * @throws Problem `USAGE` if cancelled
 */
export async function promptSecret(
  question: string,
  input: ReadStream,
  output: NodeJS.WritableStream,
): Promise<string> {
  // It has no output, so it shows nothing. It comes before the question, so that even text that is
  // typed at once is not shown.
  const lines = createInterface({ input, terminal: true, historySize: 0 });
  // After Ctrl-Z, readline would stay paused.
  lines.on('SIGCONT', () => lines.resume());
  output.write(question);
  try {
    for await (const line of lines) return line;
    throw usageError('cancelled at the prompt');
  } finally {
    lines.close();
    output.write('\n');
  }
}
