// Whole incidents for promtool. A chain makes a block each second, and each phase says what the
// cosigners see. The real checks and metrics turn that into series. Each case lists every alert that
// may ever page, and nothing may fire at its end.

import { createMetrics } from '@quorumsign/daemon/status';
import { fleetStatus } from '../support/fleet-status.mjs';
import { ACTIVE, createJudge } from '../support/judged-status.mjs';
import { RULES, SCRAPE_SECONDS, seriesOf } from './prometheus.mjs';

const NAMES = ['alpha', 'beta', 'gamma'];
const FIRST_HEIGHT = 1000;
const BEFORE_SECONDS = 60;
const PHASE_SECONDS = 180;
/** Longer than `MissRate` and `VotesLost` wait. */
const AFTER_SECONDS = 480;
/** The longest that a silence needs to show. */
const SILENCE_SECONDS = 33;

const NODE_DOWN = { blocks: 'm', silence: 'no-node' };
const NO_QUORUM = { blocks: 'm', silence: 'no-quorum' };
const paused = (cause) => ({ blocks: 'm', silence: 'refused', pause: { cause, text: 'resume it' } });
const outside = (state) => ({ blocks: 'o', silence: 'not-asked', validator: { state } });
const NEAR = { validator: { slashing: { window: 1000, missed: 300, left: 200, untilJailMs: 200_000 } } };
const halt = (needsUs) => ({ blocks: '', silence: 'not-asked', endpoints: ['stale', 'stale'], halt: { needsUs } });
const PLANNED = {
  validator: { upgrade: { name: 'v2', height: String(FIRST_HEIGHT + BEFORE_SECONDS + PHASE_SECONDS) } },
};
const UPGRADING = { blocks: '', silence: 'no-node', endpoints: ['failing'], validator: null };
const ONCE = 'each incident pages once, and clears';
const UPGRADE = "an upgrade's halt pages nobody, even with the node and its endpoint down";

/** @type {[name: string, phases: object[], pages: string[], warns?: string][]} */
const INCIDENTS = [
  [`${ONCE}: node down`, [{ ...NODE_DOWN, seconds: 480 }], ['NoVotes no-node']],
  [`${ONCE}: node stuck`, [{ blocks: 'm', silence: 'not-asked' }], ['NoVotes not-asked']],
  [`${ONCE}: quorum lost`, [NO_QUORUM], ['CannotSign']],
  [`${ONCE}: paused`, [paused('operator')], ['ChainHeld operator']],
  [`${ONCE}: second signer`, [paused('second-signer')], ['SecondSigner']],
  [
    `${ONCE}: near jail`,
    [
      { ...NODE_DOWN, ...NEAR },
      { ...NEAR, seconds: 20 },
    ],
    ['NearJail no-node'],
  ],
  [`${ONCE}: jailed`, [outside('jailed'), { ...outside('unknown'), seconds: 10 }], ['Jailed']],
  [`${ONCE}: tombstoned`, [{ ...paused('second-signer'), ...outside('tombstoned') }], ['Tombstoned']],
  [`${ONCE}: votes come too late`, [{ blocks: 'm', seconds: 480 }], ['MissingBlocks']],
  [UPGRADE, [PLANNED, UPGRADING], [], 'ChainHalted'],
  [
    `${UPGRADE}, unless the chain goes on without us`,
    [PLANNED, UPGRADING, NODE_DOWN],
    ['NoVotes no-node'],
    'UpgradePlanned',
  ],
  ['a halt of the others pages nobody', [halt(false)], [], 'ChainHalted'],
  ['a halt that may be ours still pages', [halt(null)], ['NoVotes not-asked']],
  ['blocks that many others missed do not page', [{ blocks: `${'M'.repeat(80)}s`, seconds: 600 }], [], 'WillHurt'],
  ['after unjailing the miss rate starts afresh', [{ blocks: 'sm' }, outside('jailed')], ['Jailed']],
  ['new misses after unjailing count', [outside('jailed'), { blocks: 'ssm', seconds: 480 }], ['Jailed', 'MissRate']],
  ...['standby', 'operator'].map((cause) => [
    `blocks missed during a move or a pause do not count towards the miss rate: ${cause}`,
    [
      { blocks: 'mmms', pause: { cause, text: '' }, seconds: 480 },
      // Enough for the finding, and too few for the alert.
      { blocks: 'ssssssssm', seconds: 480 },
    ],
    [],
  ]),
  [
    'refused raw bytes warn',
    [{ refusals: { open: [{ kind: 'raw-bytes', firstAgeMs: 60_000, lastAgeMs: 0 }], signed: [] } }],
    [],
    'RequestsRefused',
  ],
  [
    'lost proposals warn',
    [{ proposals: { asked: 3, signed: 3, committed: 0, lost: ['1', '2', '3'] } }],
    [],
    'ProposalsLost',
  ],
  ['a cosigner that stays away pages', [{ away: 'gamma', seconds: 960 }], ['NoSpare']],
  ['outages that are too short to page warn', [{ blocks: `${'m'.repeat(12)}${'s'.repeat(60)}` }], [], 'MissesAddUp'],
  ['too little stake only warns', [outside('inactive')], [], 'NotInActiveSet'],
  ['leaving the set for a reason that is not known pages', [outside('unknown')], ['NoVotes not-asked']],
];

/** @returns the content of a file for `promtool test rules` */
export async function incidentCases() {
  const tests = [];
  for (const [name, phases, pages, warns] of INCIDENTS) {
    const moments = play([{ seconds: BEFORE_SECONDS }, ...phases, { seconds: AFTER_SECONDS }]);
    const at = (expr, exp_samples) => ({ expr, exp_samples, eval_time: `${moments.length - SCRAPE_SECONDS}s` });
    const ever = (labels) => `count_over_time(ALERTS{alertstate="firing", ${labels}}[1h])`;
    const paged = pages.map((page) => {
      const [alert, cause] = page.split(' ');
      return { labels: `{alertname="Quorumsign${alert}"${cause ? `, cause="${cause}"` : ''}}`, value: 1 };
    });
    tests.push({
      name,
      interval: `${SCRAPE_SECONDS}s`,
      input_series: (await Promise.all(NAMES.map((each) => scrape(each, moments)))).flat(),
      promql_expr_test: [
        at(`count by (alertname, cause) (${ever('severity="critical"')})`, paged),
        at('ALERTS{alertstate="firing"}', []),
        ...(warns ? [at(`count(${ever(`alertname="Quorumsign${warns}"`)})`, [{ labels: '{}', value: 1 }])] : []),
      ],
    });
  }
  return JSON.stringify({ rule_files: [RULES], evaluation_interval: '5s', tests });
}

/** @returns the chain at each second. A block `M` was missed by many others too */
function play(phases) {
  const [base] = fleetStatus(1).chains;
  const moments = [];
  let [all, signed, signedAt] = ['', FIRST_HEIGHT, 0];
  for (const { seconds = PHASE_SECONDS, blocks = 's', endpoints = ['live'], silence: cause, ...phase } of phases)
    for (let second = 0; second < seconds; second++) {
      all += blocks.charAt(second % (blocks.length || 1));
      const height = String(FIRST_HEIGHT + all.length);
      if (cause === undefined) [signed, signedAt] = [Number(height), moments.length];
      const isSilent = moments.length - signedAt >= SILENCE_SECONDS;
      const count = (letter, text = all.toLowerCase()) => text.split(letter).length - 1;
      const chain = {
        ...base,
        height: String(signed),
        nodes: [{ ...base.nodes[0], connected: cause !== 'no-node' }],
        pause: phase.pause,
        refusals: phase.refusals,
        proposals: phase.proposals,
        silence: isSilent ? { chainId: base.chainId, cause, sinceMs: 1000 * signedAt, text: '' } : undefined,
        validator: phase.validator === null ? undefined : { ...ACTIVE, height, ...phase.validator },
        onChain: {
          height,
          active: !all.endsWith('o'),
          blocks: all.slice(-100).toLowerCase(),
          missedInARow: all.length - 1 - Math.max(all.lastIndexOf('s'), all.lastIndexOf('o')),
          missedWithOthers: count('M', all.slice(-100)),
          counts: { signed: count('s'), nil: 0, missed: count('m'), outside: count('o') },
          endpoints: endpoints.map((state, number) => ({ name: `rpc-${number}`, state, height })),
          halt: phase.halt && { height, ...phase.halt },
        },
      };
      moments.push({ chain, ready: cause !== 'no-quorum', away: phase.away });
    }
  return moments;
}

/** Each cosigner is scraped at another moment of the interval. */
async function scrape(cosigner, moments) {
  const [metrics, judge, base] = [
    createMetrics({ processMetrics: false }),
    createJudge(),
    fleetStatus(1, { cosigner }),
  ];
  const scrapes = [];
  for (const [second, { chain, ready, away }] of moments.entries()) {
    if (!ready) metrics.failed(chain);
    if (second % 5 !== 0) continue;
    const peers = base.peers.map((peer) => ({ ...peer, connected: ready && peer.name !== away }));
    const status = judge({ ...base, ready, peers, chains: [chain] }, { nowMs: 1000 * second });
    if (second % SCRAPE_SECONDS !== 5 * NAMES.indexOf(cosigner)) continue;
    scrapes.push(await metrics.render(status));
  }
  return seriesOf(scrapes, `job="q",instance="${cosigner}"`);
}
