/** The last signatures and leaders that this cosigner has seen, for its status. */

import type { HistoryEvent } from '@quorumsign/home/history';
import type { StatusJson } from '../status/status-schema.js';

const SIGNATURES_MAX = 60;
const LEADERS_MAX = 5;

type Signed = Extract<HistoryEvent, { kind: 'signed' }>;

export class Recent {
  readonly #signatures: { readonly event: Signed; readonly at: Date }[] = [];
  #leaders: StatusJson['recent']['leaders'] = [];

  add(event: HistoryEvent, at: Date): void {
    // This runs for every vote, so the work is left to `get`.
    if (event.kind === 'signed' && this.#signatures.push({ event, at }) > SIGNATURES_MAX) this.#signatures.shift();
    if (event.kind === 'leader')
      this.#leaders = [...this.#leaders, { at: at.toISOString(), leader: event.leader }].slice(-LEADERS_MAX);
  }

  get(): StatusJson['recent'] {
    const signatures = this.#signatures.map(({ event: { chain: chainId, height, round, step, ms }, at }) => {
      return { at: at.toISOString(), chainId, height, round, step, ms };
    });
    return { signatures, leaders: this.#leaders };
  }
}
