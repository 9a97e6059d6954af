/** Standard output and error of the real process. A pipe takes only 64 KiB at once, and its reader may go. */

import type { TextSink } from './context.js';

export interface Output extends TextSink {
  /** Resolves when nothing more can be written, as after `| head`. */
  readonly closed: Promise<void>;
  /** Waits until the reader has everything, or has gone. @returns any other error, such as a full disk */
  drained(): Promise<Error | undefined>;
}

export function outputOf(stream: NodeJS.WriteStream): Output {
  let failure: Error | undefined;
  let last: Promise<unknown> = Promise.resolve();
  const write = (text: string): Promise<NodeJS.ErrnoException | null | undefined> => {
    const written = new Promise<NodeJS.ErrnoException | null | undefined>((resolve) => stream.write(text, resolve));
    last = written.then((error) => {
      if (error && error.code !== 'EPIPE') failure ??= error;
    });
    return written;
  };
  return {
    isTerminal: stream.isTTY === true,
    // Without a listener, the error would end a command halfway, with a stack trace.
    closed: new Promise((resolve) => stream.on('error', () => resolve())),
    write: (text) => void write(text),
    writeAndWait: async (text) => {
      const error = await write(text);
      if (error) throw error;
    },
    drained: () => last.then(() => failure),
  };
}
