/** What the endpoints of a chain show, in the form that a cosigner judges. */

import type { LiveReadings } from '@quorumsign/core';
import type { Block, ChainView } from '../chain-watch/chain-watch.js';

/** An endpoint that owes commits gives no reading, because it may have a signature that nobody has seen. */
export function readingsOf(view: ChainView | undefined): LiveReadings {
  const readings = (view?.endpoints ?? []).flatMap(({ state, height, ageMs, unread }) =>
    state === 'live' && height !== undefined && unread === undefined ? { height, ageMs } : [],
  );
  const blocks = view?.blocks ?? [];
  const missed = blocks.slice(-1).some(isMissedAlone) && blocks.filter(isMissedAlone).map(({ height }) => height);
  return { readings, blockMs: view?.blockMs, ...(missed && { missed }) };
}

function isMissedAlone({ inclusion, isWithOthers }: Block): boolean {
  return inclusion === 'missed' && !isWithOthers;
}
