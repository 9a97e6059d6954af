// The command line of `npm run chaos`.

import { parseArgs } from 'node:util';
import { SCENARIOS } from 'quorumsign-chaos';
import { SECTIONS } from './sections.mjs';

export const NAMES = ['alpha', 'beta', 'gamma', 'delta', 'epsilon', 'zeta', 'eta'];

export const USAGE = `npm run chaos -- [options]

  --list           the scenarios
  --only NAME      only this scenario; repeat it for more
  --rounds N       of each scenario; default 3
  --size T-of-N    default 2-of-3
  --apart MS       a round trip between two cosigners
  --seed N         the same seed gives the same faults
  --minutes N      goes on with random scenarios for so long
  --may-miss       late votes do not fail the run; for a machine with other work
  --bug            cosigners report a mark as written before it is; the judges must see a double sign
  --report         writes docs/reports/chaos.md, in about a quarter of an hour
  --section NAME   with --report: prints only this part; repeat it for more

The exit code is 0 if no vote was missed, refused or signed twice. It is 2 for a wrong option.`;

/** @throws Error that names the wrong option */
export function readOptions(args) {
  const { values } = parseArgs({
    args,
    options: {
      help: { type: 'boolean', short: 'h', default: false },
      list: { type: 'boolean', default: false },
      only: { type: 'string', multiple: true, default: [] },
      rounds: { type: 'string' },
      size: { type: 'string', default: '2-of-3' },
      apart: { type: 'string', default: '0' },
      seed: { type: 'string', default: String(Date.now() % 1_000_000) },
      minutes: { type: 'string' },
      'may-miss': { type: 'boolean', default: false },
      bug: { type: 'boolean', default: false },
      report: { type: 'boolean', default: false },
      section: { type: 'string', multiple: true, default: [] },
    },
  });
  assertKnown('only', values.only, SCENARIOS);
  assertKnown('section', values.section, SECTIONS);
  if (values.section.length > 0 && !values.report) throw new Error('--section: expected --report with it');
  return {
    ...values,
    rounds: wholeNumber('rounds', values.rounds, 1),
    minutes: wholeNumber('minutes', values.minutes, 1),
    apart: wholeNumber('apart', values.apart, 0),
    seed: wholeNumber('seed', values.seed, 0),
    size: sizeOf(values.size),
  };
}

function assertKnown(option, given, list) {
  const known = list.map(({ name }) => name);
  const unknown = given.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`--${option}: expected one of ${known.join(', ')}; found ${unknown}`);
}

export function wholeNumber(option, text, lowest) {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= lowest) return Number(text);
  throw new Error(`--${option}: expected a whole number from ${lowest} on, found ${text}`);
}

/** The scenarios need a cluster that can lose a cosigner. */
function sizeOf(text) {
  const [threshold, members] = /^(\d+)-of-(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (2 * threshold > members && threshold < members && members <= NAMES.length) return [threshold, members];
  throw new Error(
    `--size: expected T-of-N with N/2 < T < N and N up to ${NAMES.length}, such as 3-of-5; found ${text}`,
  );
}
