/**
 * A share leaves only for the leader of the current term, as far as the sending cosigner knows.
 * Otherwise a deposed leader could finish a message that its successor does not know. The marks of
 * that HRS would then be split. The signer whose node waits has the shares too, but only a leader
 * puts a signature into the log.
 */

import type { Plan } from '../plan.js';
import { readSignBytes } from '../read-sign-bytes.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class ShareToLeader implements Checker {
  readonly #faulty: ReadonlySet<string>;
  /**
   * The leader that each cosigner follows, or itself if it leads. Missing until the cosigner has
   * reported its role.
   */
  readonly #leaders = new Map<string, string | undefined>();
  /** The same within a step. A share goes into its maker's own signature at once, and frames leave after the step. */
  readonly #withinStep = new Map<string, string | undefined>();

  constructor({ faulty }: Plan) {
    this.#faulty = new Set(faulty);
  }

  observe(event: WorldEvent): void {
    const isNewCore = event.kind === 'core' && event.core.kind === 'epoch' && event.core.what === 'begun';
    if ((event.kind === 'recovered' || isNewCore) && 'cosigner' in event) this.#leaders.delete(event.cosigner);
    if (event.kind === 'core' && event.core.kind === 'role')
      for (const leaders of [this.#leaders, this.#withinStep]) leaders.set(event.cosigner, event.core.leader);
    if (event.kind === 'role-taken') this.#withinStep.set(event.cosigner, event.leader);
    if (event.kind === 'core' && event.core.kind === 'signed' && !this.#mayLead(event.cosigner))
      throw new Violation('a share is for the leader alone', `${event.cosigner} has finished ${event.core.hrs}`);
    if (event.kind !== 'share-left' || !this.#leaders.has(event.cosigner)) return;
    const { cosigner, to, message } = event;
    const leader = (to === cosigner ? this.#withinStep : this.#leaders).get(cosigner);
    const isForAsker = leader !== undefined && (event.isCopy === true || to === cosigner);
    if (to === leader || isForAsker || this.#faulty.has(cosigner) || readSignBytes(message) === undefined) return;
    throw new Violation(
      'a share is for the leader alone',
      `${cosigner} gave one to ${to}, and follows ${leader ?? 'nobody'}`,
    );
  }

  #mayLead(cosigner: string): boolean {
    return this.#faulty.has(cosigner) || !this.#leaders.has(cosigner) || this.#leaders.get(cosigner) === cosigner;
  }
}
