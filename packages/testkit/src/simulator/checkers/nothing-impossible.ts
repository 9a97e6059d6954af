/**
 * If all cosigners are honest, no assertion in a core ever fails, every share verifies, and every
 * frame can be read.
 */

import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class NothingImpossible implements Checker {
  observe(event: WorldEvent): void {
    if (event.kind === 'ended' && event.impossible)
      throw new Violation('no impossible state', `${event.cosigner}: ${event.reason}`);
    if (event.kind === 'core' && event.core.kind === 'bad-share')
      throw new Violation('honest shares verify', `${event.cosigner} found ${event.core.culprits.join()} guilty`);
    if (event.kind === 'core' && event.core.kind === 'bad-frame')
      throw new Violation('honest frames are read', `${event.cosigner}: ${event.core.reason}`);
  }
}
