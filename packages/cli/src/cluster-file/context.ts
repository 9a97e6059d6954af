/** What the runner of cluster.yaml needs from the outside. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { HomeContext } from '@quorumsign/home';
import type { Act } from '@quorumsign/home/history';
import { type CommandContext, type GlobalOptions, withoutControls } from '../context.js';
import type { CosignerEntry, Wanted } from './file/schema.js';
import { connect, type Machine } from './machines/machine.js';

export interface ClusterContext extends HomeContext {
  /** When the operator gave the command, ms since 1970. */
  readonly givenMs?: number | undefined;
  readonly act?: Act | undefined;
  /** Undefined: a command that needs the offline passphrase asks for it. */
  readonly offlinePassphraseFile?: string | undefined;
  connect(entry: CosignerEntry, wanted: Pick<Wanted, 'sshConfig'>): Machine;
  /** As `onStop`, for a terminal that is closed. */
  onHangup?(callback: () => void): () => void;
  sleep(ms: number): Promise<void>;
  /** Progress. The text may come from a machine, so the caller removes its escape codes. */
  tell(text: string): void;
}

export function clusterContext(
  context: CommandContext,
  { offlinePassphraseFile }: Pick<GlobalOptions, 'offlinePassphraseFile'> = {},
): ClusterContext {
  return {
    ...context,
    offlinePassphraseFile,
    connect,
    sleep,
    tell: (text) => context.stderr.write(`${withoutControls(text)}\n`),
  };
}
