// The command line of `npm run chaos:sick`, and the rows that it chooses.

import { parseArgs } from 'node:util';
import { LASTING_SCENARIOS } from 'quorumsign-chaos';
import { RELEASES } from '../../support/releases.mjs';
import { NAMES, wholeNumber } from '../options.mjs';
import { STRIKES } from './strikes.mjs';

export const USAGE = `npm run chaos:sick -- [options]

  --signer NAME      quorumsign (default) or horcrux
  --cluster T-of-N   2-of-3 (default), with one sick cosigner; or 3-of-5, with two
  --only TEXT        the row of this name, or else all with TEXT in their names; repeat it for more
  --seconds N        that a fault lasts; default 60
  --strikes N        other rows: N power cuts, and with --relay N ends of the relay
  --relay            the cosigners reach the node through a relay
  --sentries N       nodes of the validator: 1 (default), or 2 with --strikes
  --block-ms N       1000 (default), or 400 with --strikes
  --jobs N           rows at a time; default 1
  --release COMMIT   runs this release of Quorumsign, and not the checkout's build
  --report FILE      gets the table, as Markdown
  --keep             keeps the logs of the rows that pass too
  --list             the rows

The exit code is 1 if a row has failed or the run was interrupted. It is 2 for a wrong option.`;

const CHOICES = {
  signer: ['quorumsign', 'horcrux'],
  cluster: ['2-of-3', '3-of-5'],
  release: RELEASES,
  sentries: ['1', '2'],
  'block-ms': ['1000', '400'],
};
/** A shorter fault has no blocks after its onset. */
const SECONDS_MIN = 8;
/** More are split into rows, which can run side by side. */
const ROW_STRIKES_MAX = 50;
const STRIKE_MS_MAX = 60_000;

export const needsPatch = ({ fault, also = undefined }) => [fault, also?.fault].includes('no-answers');

/** @throws Error that names the wrong option */
export function readOptions(args) {
  const { values } = parseArgs({
    args,
    options: {
      help: { type: 'boolean', short: 'h', default: false },
      list: { type: 'boolean', default: false },
      keep: { type: 'boolean', default: false },
      signer: { type: 'string', default: 'quorumsign' },
      cluster: { type: 'string', default: '2-of-3' },
      only: { type: 'string', multiple: true, default: [] },
      seconds: { type: 'string', default: '60' },
      strikes: { type: 'string' },
      relay: { type: 'boolean', default: false },
      sentries: { type: 'string', default: '1' },
      'block-ms': { type: 'string', default: '1000' },
      jobs: { type: 'string', default: '1' },
      release: { type: 'string' },
      report: { type: 'string' },
    },
  });
  for (const [option, known] of Object.entries(CHOICES))
    if (values[option] !== undefined && !known.includes(values[option]))
      throw new Error(`--${option}: expected one of ${known.join(', ')}; found ${values[option]}`);
  if (values.release !== undefined && values.signer !== 'quorumsign')
    throw new Error('--release is only for --signer quorumsign');
  const setUp = { hasRelay: values.relay, sentries: Number(values.sentries), blockMs: Number(values['block-ms']) };
  if (setUp.hasRelay && (values.signer !== 'quorumsign' || setUp.sentries > 1))
    throw new Error('--relay is only for --signer quorumsign with one sentry');
  if (values.strikes === undefined && (setUp.sentries > 1 || setUp.blockMs !== 1000))
    throw new Error('--sentries and --block-ms need --strikes');
  const [threshold, members] = values.cluster.split('-of-').map(Number);
  const seconds = wholeNumber('seconds', values.seconds, SECONDS_MIN);
  const canPatch = values.signer === 'quorumsign' && values.release === undefined;
  const lasting = LASTING_SCENARIOS.filter(({ also }) => (also === undefined ? 1 : 2) === members - threshold)
    .filter((scenario) => canPatch || !needsPatch(scenario))
    .flatMap((scenario) => rowsOf({ ...scenario, forMs: seconds * 1000 }));
  const rows = values.strikes === undefined ? lasting : strikeRows(wholeNumber('strikes', values.strikes, 1), setUp);
  const jobs = wholeNumber('jobs', values.jobs, 1);
  return {
    ...values,
    setUp,
    threshold,
    names: NAMES.slice(0, members),
    seconds,
    jobs,
    rows: chosen(rows, values.only),
  };
}

/** Only a relay and blocks of a second have a goal. The other rows are for comparison. */
function strikeRows(strikes, { hasRelay, blockMs }) {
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
        mayMiss: 'mayMiss' in each || !hasRelay || blockMs < 1000,
      })),
    );
}

/** The lead follows the node, so `leader` and `serving` are one machine unless a row moves them apart. */
function rowsOf(scenario) {
  const row = { ...scenario, isLeadApart: scenario.whom === 'leader' };
  if (row.whom !== 'serving' || row.also !== undefined || row.mayMiss) return [row];
  return [row, { ...row, name: `${row.name}-follower`, isLeadApart: true }];
}

function chosen(rows, only) {
  const wanted = only.flatMap((text) => {
    const named = rows.filter(({ name }) => name === text);
    const found = named.length > 0 ? named : rows.filter(({ name }) => name.includes(text));
    if (found.length === 0) throw new Error(`--only: no row of this signer and cluster has "${text}" in its name`);
    return found;
  });
  return only.length === 0 ? rows : [...new Set(wanted)];
}
