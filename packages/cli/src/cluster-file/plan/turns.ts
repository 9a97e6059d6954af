/**
 * Two runs that reach different machines share no lease. Each could see all cosigners sign, and stop
 * its own. So the minutes of the clock go round the members, and such a run stops a cosigner only in
 * that one's minute, after a look in the same minute. The next member's run then sees the stop.
 */

import type { Seen } from './types.js';

export const TURN_SECONDS = 60;
/** The look that allows a stop begins in this first part of the turn. */
const LOOK_SECONDS = 20;
/** The rest is for the stop, which systemd ends after 10 s, and for clocks that differ. `doctor` warns at 5 s. */
const STOP_SECONDS = 40;

/** @returns the time on the machine's own clock before which its stop must begin; undefined outside its turn */
export function stopBySeconds({ name, epoch, probe }: Seen): number | undefined {
  if (epoch === undefined || probe === undefined) return undefined;
  // The order is not the file's, because each administrator may have another copy.
  const names = epoch.members.map((member) => member.name).sort();
  const turn = Math.floor(probe.seconds / TURN_SECONDS);
  if (names[turn % names.length] !== name || probe.seconds % TURN_SECONDS >= LOOK_SECONDS) return undefined;
  return turn * TURN_SECONDS + STOP_SECONDS;
}
