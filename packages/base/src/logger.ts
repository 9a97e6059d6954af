/** The part of a logger that this project needs. Calls are as in pino: fields first. */

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type Logger = Readonly<Record<LogLevel, (fields: Readonly<Record<string, unknown>>, message: string) => void>>;

/** Writes nothing. */
export const silentLogger: Logger = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
