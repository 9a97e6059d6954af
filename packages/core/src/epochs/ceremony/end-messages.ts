/** Why an epoch ends and who has closed it, in messages that each fit into a frame. */

import type { Ceremony, Closing, EpochStart } from '../../gen/cosigner/cosigner.js';
import { CHANGE_BYTES_MAX } from '../../signing/capacity.js';
import { FRAME_BYTES_MAX } from '../../signing/wire/outbox.js';
import { aboutChange } from './ceremony-frames.js';

/** Leaves room for the end, the agreements and the attestations. All closings of 32 keys fit. */
const CLOSINGS_BYTES_MAX = FRAME_BYTES_MAX - 2 * CHANGE_BYTES_MAX;

/** The first message has the end and the agreements, so that its receiver knows the change for the others. */
export function endMessages(change: Uint8Array, { end, agreements, closings }: EpochStart): Ceremony[] {
  let part: Closing[] = [];
  const parts = [part];
  let bytes = 0;
  for (const closing of closings) {
    if (bytes + closing.content.length > CLOSINGS_BYTES_MAX) {
      part = [];
      parts.push(part);
      bytes = 0;
    }
    part.push(closing);
    bytes += closing.content.length;
  }
  return parts.map((each, at) =>
    aboutChange(change, at === 0 ? { end, agreements, closings: each } : { closings: each }),
  );
}
