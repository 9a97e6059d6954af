/**
 * Part of rule 7: the height limit costs an honest chain no vote. The simulated chain is honest,
 * whatever its speed, and so are its nodes, however they lag. So no cosigner may name the limit as a
 * reason, to a node or to its leader. Only a liar asks for heights of its own.
 */

import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class HonestHeights implements Checker {
  observe(event: WorldEvent): void {
    const said = event.kind === 'core' ? event.core : event.kind === 'answered' ? event.outcome : undefined;
    if (said?.kind !== 'share-refused' && said?.kind !== 'denied' && said?.kind !== 'gave-up') return;
    if (said.code === 'HEIGHT_TOO_HIGH' || said.code === 'RACING')
      throw new Violation('the height limit costs no vote', said.kind === 'denied' ? said.message : said.reason);
  }
}
