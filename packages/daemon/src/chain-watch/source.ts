/** One endpoint of one chain: its poller, and what that has read. */

import type { Endpoint } from '@quorumsign/net/http';
import { Pace } from './polling/pace.js';
import { Poller } from './polling/poller.js';
import { type ClaimedAbsence, type Clocks, type CommitReading, type Reading, unknownReading } from './reading.js';
import { Recent } from './recent.js';
import { EndpointReader } from './rpc/endpoint-reader.js';
import { PacedClient } from './rpc/paced-client.js';
import type { RpcClient } from './rpc/rpc-client.js';
import type { ValidatorKeys } from './validator-keys.js';

const ABSENCES_MAX = 256;

export interface SourceDeps extends Clocks {
  connect(endpoint: Endpoint): RpcClient;
  found(commit: CommitReading, endpoint: string): void;
  changed(): void;
}

export class Source {
  readonly endpoint: Endpoint;
  readonly reader: EndpointReader;
  readonly absences = new Recent<bigint, ClaimedAbsence>(ABSENCES_MAX);
  reading: Reading;
  hasLooked = false;
  readonly #deps: SourceDeps;
  readonly #pace = new Pace();
  #poller: Poller;

  constructor(endpoint: Endpoint, keys: ValidatorKeys, deps: SourceDeps) {
    this.endpoint = endpoint;
    this.reader = new EndpointReader(endpoint, new PacedClient(deps.connect(endpoint), deps.clock), keys, deps.wallMs);
    this.reading = unknownReading(deps.clock.nowMs());
    this.#deps = deps;
    this.#poller = this.#startPoller();
  }

  /** @param readsBack - nothing that was read so far concerns these keys */
  setKeys(keys: ValidatorKeys, readsBack: boolean): void {
    this.#poller.stop();
    this.reader.setKeys(keys);
    if (readsBack) {
      this.hasLooked = false;
      this.absences.clear();
      this.reading = { ...this.reading, readTo: undefined };
    }
    this.#poller = this.#startPoller();
  }

  close(): void {
    this.#poller.stop();
    this.reader.client.close();
  }

  #startPoller(): Poller {
    const { clock, wallMs, changed } = this.#deps;
    const found = (commit: CommitReading): void => this.#found(commit);
    let firstTip: bigint | undefined;
    const read = (reading: Reading, hasMore: boolean): void => {
      this.reading = reading;
      firstTip ??= reading.height;
      // An endpoint that is slower than its chain always has more.
      this.hasLooked ||= !hasMore || (reading.readTo ?? 0n) + 1n >= (firstTip ?? 0n);
      changed();
    };
    return new Poller(this.reading, { clock, wallMs, reader: this.reader, pace: this.#pace, found, read });
  }

  #found(commit: CommitReading): void {
    const { height, absence, lacksMany } = commit;
    if (absence !== undefined) this.absences.set(height, { absence, lacksMany, atMs: this.#deps.clock.nowMs() });
    this.#deps.found(commit, this.endpoint.name);
  }
}
