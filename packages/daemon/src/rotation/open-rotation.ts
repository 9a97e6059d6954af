/** Everything in a running cosigner that concerns next keys, wired together. */

import { systemClock } from '@quorumsign/base';
import { type HomeShares, type SwitchRecord, writeSwitchRecords } from '@quorumsign/home';
import type { ChainWatch } from '../chain-watch/chain-watch.js';
import type { DaemonContext } from '../context.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import { rotationCommands } from './commands.js';
import { SwitchFinder } from './switch-finder.js';
import { SWITCH_TICK_MS, SwitchHeights, type SwitchHeightsDeps } from './switch-heights.js';

export interface OpenRotationOptions extends Pick<SwitchHeightsDeps, 'logger' | 'history' | 'chainIds'> {
  readonly home: string;
  readonly stored: readonly SwitchRecord[];
  /** Not started yet: no node may be told a key before the stored heights count. */
  readonly cosigner: Cosigner;
  readonly shares: HomeShares;
  readonly watch: ChainWatch;
}

export interface OpenRotation {
  readonly heights: SwitchHeights;
  readonly finder: SwitchFinder;
  readonly commands: ReturnType<typeof rotationCommands>;
  /** Call when the cosigner has started. */
  start(): void;
  stop(): Promise<void>;
}

export function openRotation(
  options: OpenRotationOptions,
  context: Pick<DaemonContext, 'every' | 'environment' | 'now'>,
): OpenRotation {
  const { home, watch } = options;
  const heights = new SwitchHeights(options.stored, {
    ...options,
    write: (records) => writeSwitchRecords(home, records),
    hasEndpoints: (chainId) => watch.view(chainId) !== undefined,
  });
  let cancelTicks: (() => void) | undefined;
  return {
    heights,
    finder: new SwitchFinder({ watch, heights, clock: systemClock }),
    commands: rotationCommands({ ...options, heights, context }),
    start: () => {
      cancelTicks = context.every(SWITCH_TICK_MS, () => heights.tick());
    },
    stop: () => {
      cancelTicks?.();
      return heights.stop();
    },
  };
}
