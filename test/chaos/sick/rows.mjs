// The rows of `node test/chaos/sick/sick.mjs`.

import { LASTING_SCENARIOS } from '@quorumsign/testkit/chaos';
import { STRIKES } from './strikes.mjs';

/** More are split into rows, which can run side by side. */
const ROW_STRIKES_MAX = 50;
const STRIKE_MS_MAX = 60_000;

export const needsPatch = ({ fault, also = undefined }) => [fault, also?.fault].includes('no-answers');

/** @param flags - those of `sick.mjs` */
export function rowsFor({ signer, release, cluster, seconds, strikes, relay, 'block-ms': blockMs }) {
  if (strikes !== undefined) return strikeRows(strikes, relay, blockMs);
  const [threshold, members] = cluster.split('-of-').map(Number);
  const canPatch = signer === 'quorumsign' && release === undefined;
  return LASTING_SCENARIOS.filter(({ also }) => (also === undefined ? 1 : 2) === members - threshold)
    .filter((scenario) => canPatch || !needsPatch(scenario))
    .flatMap((scenario) => rowsOf({ ...scenario, forMs: seconds * 1000 }));
}

/** Only a relay and blocks of a second have a goal. The other rows are for comparison. */
function strikeRows(strikes, hasRelay, blockMs) {
  const length = Math.ceil(strikes / ROW_STRIKES_MAX);
  const parts = Array.from({ length }, (_, at) => Math.min(ROW_STRIKES_MAX, strikes - at * ROW_STRIKES_MAX));
  return Object.entries(STRIKES)
    .filter(([name]) => hasRelay || !name.startsWith('relay'))
    .flatMap(([name, each]) =>
      parts.map((part) => ({
        name,
        event: each.event,
        strikes: part,
        forMs: part * STRIKE_MS_MAX,
        isLeadApart: false,
        mayMiss: !hasRelay || blockMs < (each.blockMsMin ?? Number.POSITIVE_INFINITY),
      })),
    );
}

/** The lead follows the node, so `leader` and `serving` are one machine unless a row moves them apart. */
function rowsOf(scenario) {
  const row = { ...scenario, isLeadApart: scenario.whom === 'leader' };
  if (row.whom !== 'serving' || row.also !== undefined || row.mayMiss) return [row];
  return [row, { ...row, name: `${row.name}-follower`, isLeadApart: true }];
}
