/** What the planner knows of the relays. */

import type { RelayConfig } from '@quorumsign/relay/config';
import type { Wanted } from '../../file/schema.js';
import type { Observed, Seen } from '../../plan/types.js';
import type { Relay } from '../schema.js';

export interface SeenRelay<Entry = Relay> {
  readonly entry: Entry;
  readonly probe: NonNullable<Seen['probe']>;
  /** Undefined until its user, a release and its identity are there. */
  readonly id: string | undefined;
  /** What the process has loaded, or else relay.yaml. Undefined if that is missing or not valid. */
  readonly config: RelayConfig | undefined;
  /** relay.yaml is not what the process has loaded, so its next start would differ or fail. */
  readonly hasOtherFile: boolean;
  /** The release of the process. Empty if none runs. */
  readonly running: string;
  /** The release of the next start. */
  readonly linked: string;
  /** Where the process listens. */
  readonly ports: readonly number[];
  /** The process has another identity than the file. */
  readonly isStale: boolean;
}

export interface ObservedRelays<Entry = Relay> {
  readonly seen: readonly SeenRelay<Entry>[];
  /** These are left alone for the rest of the run. */
  readonly failed: readonly { readonly name: string; readonly reason: string; readonly isAway: boolean }[];
  /** By cosigner: the id of its node identity, from its own machine. */
  readonly cosignerIds: ReadonlyMap<string, string>;
}

export interface Situation<Entry = Relay> {
  readonly wanted: Omit<Wanted, 'relays'> & { readonly relays?: Entry[] | undefined };
  readonly observed: Observed;
  readonly relays: ObservedRelays<Entry>;
}
