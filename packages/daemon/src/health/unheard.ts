/** Tells a partial view of the cluster from a whole one. */

import type { StatusJson } from '../status/status.js';

/** Whether a cosigner runs that did not answer, perhaps behind a broken link. It may serve a node. */
export function hasUnheardPeer(reports: readonly Pick<StatusJson, 'cosigner' | 'peers'>[]): boolean {
  const heard = reports.map(({ cosigner }) => cosigner);
  return reports.flatMap(({ peers }) => peers).some(({ name, connected }) => connected && !heard.includes(name));
}
