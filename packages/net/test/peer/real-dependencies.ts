/** What a transport gets in the product. Only tests on real sockets use it. */

import { randomBytes } from 'node:crypto';
import { systemClock } from '@quorumsign/base';
import type { GrpcPeerDependencies } from '../../src/peer/grpc-transport.js';

export interface LogLine {
  readonly level: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Real time and randomness. Log lines go to `lines`. */
export function realDependencies(lines: LogLine[] = []): GrpcPeerDependencies {
  const at = (level: string) => (fields: Readonly<Record<string, unknown>>, message: string) => {
    lines.push({ level, message, fields });
  };
  const logger = { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
  return { clock: systemClock, random: randomBytes, logger, date: () => new Date() };
}
