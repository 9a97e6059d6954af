/**
 * pino on standard error: JSON lines for machines, or text lines for people. Standard output is
 * only for answers.
 */

import { type Logger, pino } from 'pino';
import { formatLogLine } from './format-log-line.js';
import { withPriority } from './journal.js';

export interface LoggerOptions {
  readonly level: string;
  readonly format: string;
  /** Fields on every line: cluster and cosigner. */
  readonly base: Readonly<Record<string, unknown>>;
}

/** @param sink - returns false if it has dropped the line */
export function createLogger(
  options: LoggerOptions,
  sink: { write(text: string): unknown; readonly isJournal?: boolean },
): Logger {
  let dropped = 0;
  const write = (line: string): void => {
    const text = options.format === 'text' ? formatLogLine(line) : line;
    if (sink.write(sink.isJournal ? withPriority(text, line) : text) === false) dropped++;
    else if (dropped > 0) {
      const lines = dropped;
      dropped = 0;
      logger.warn({ lines }, 'lines of the log are missing, because its disk or its reader did not take them');
    }
  };
  const logger: Logger = pino(
    {
      level: options.level,
      base: options.base,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    { write },
  );
  return logger;
}
