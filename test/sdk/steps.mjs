// A validator's life. Each step begins with a validator that signs, and all but the last end with one.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RULES } from '../monitoring/prometheus.mjs';
import { sendEvidence } from './evidence.mjs';
import { say } from './operator.mjs';
import { CHAIN_ID, edit, MISSED_MAX, NODES, OTHERS, VOTING_SECONDS, WINDOW } from './sdk-net.mjs';

/** The account of the gov module. */
const AUTHORITY = 'cosmos10d07y265gmmuvt4z0w9aw880jnsr700j6zn9kn';
/** The first key was in the set then, whichever steps have run. */
const EVIDENCE_HEIGHT = 3;

export const STEPS = {
  signing,
  'near-jail': nearJail,
  jailed,
  upgrade,
  'late-upgrade': lateUpgrade,
  rotation,
  tombstoned,
};

async function signing({ net, cluster, operator }) {
  await operator.compare(await operator.seesVotes());
  const [ours, dummy] = [
    await cluster.must('alpha', 'keys', 'pubkey'),
    await net.run('ours', 'comet', 'show-validator'),
  ];
  assert.notEqual(JSON.parse(dummy).key, JSON.parse(ours).key);
  await operator.reads('signing', /signs, with 3 of 3/i);
  await operator.wasPaged();
}

async function nearJail({ net, operator }) {
  await net.stop('ours');
  await operator.untilAlert('NearJail');
  await operator.compare(
    await operator.sees('a time until jail', ({ validator }) => validator.slashing.untilJailMs > 0),
  );
  await operator.reads('near-jail', /NEAR JAIL.*no node is connected/);
  await net.start('ours');
  await operator.compare(await operator.seesVotes());
  await operator.untilNoPage();
  await operator.wasPaged('NearJail no-node');
}

async function jailed({ net, operator, prometheus }) {
  await net.stop('ours');
  await operator.untilAlert('NearJail');
  const chain = await operator.sees('the jailing', ({ validator }) => validator.state === 'jailed');
  await operator.compare(chain);
  await assertJailedByOurRule(net, chain.validator);
  await net.start('ours');
  await operator.untilAlert('Jailed');
  await operator.reads('jailed', /unjail/i);
  await operator.untilSeries('count(ALERTS{alertstate="firing",severity="critical"}) == 1');
  await assertDashboardShows(prometheus, [
    'Chains',
    'Validator',
    'Unjailing works from',
    'Missed in the slashing window',
  ]);
  await net.until(
    'the end of the jail time',
    async () => (await net.tip()).timeMs >= Date.parse(chain.validator.jailedUntil),
  );
  await net.send('ours', 'unjail');
  await operator.compare(await operator.seesVotes());
  await operator.untilNoPage();
  await operator.reads('unjailed', /^(?![\s\S]*unjail)/i);
  await operator.wasPaged('NearJail no-node', 'Jailed');
}

/** The chain jails at the first miss with no block left, or at the end of the first window. */
async function assertJailedByOurRule(net, { valcons }) {
  const { blocks } = await net.call('block_search', { query: `slash.jailed='${valcons}'` });
  const { height } = blocks[0].block.header;
  const info = await net.signingInfo(valcons, height - 1);
  const missed = Number(info.missed_blocks_counter);
  const endsGrace = height - info.start_height === WINDOW + 1;
  assert(endsGrace ? missed >= MISSED_MAX : missed === MISSED_MAX, `jailed after ${missed} misses`);
  say(`jailed at height ${height}, with ${missed} misses before it`);
}

/** Prometheus takes every query of the dashboard, and has an answer for these panels. */
async function assertDashboardShows(prometheus, titles) {
  for (const { title, targets } of JSON.parse(readFileSync(join(RULES, '..', 'dashboard.json'), 'utf8')).panels) {
    const [series] = await Promise.all(
      targets.map(({ expr }) => prometheus.query(expr.replaceAll('$__rate_interval', '1m'))),
    );
    assert(series.length > 0 || !titles.includes(title), `the panel "${title}" is empty`);
  }
}

async function upgrade({ net, operator, prometheus }) {
  const height = await haltForUpgrade(net, 'v2');
  const { validator } = await operator.sees(
    'the plan and the halt',
    (chain) => chain.validator.upgrade && chain.onChain.halt,
  );
  assert.deepEqual(validator.upgrade, { name: 'v2', height: `${height}` });
  await operator.untilAlert('ChainHalted');
  // Without the upgrade, this silence would page.
  await operator.sees('a silence', ({ silence }) => silence);
  await operator.untilEvaluated();
  await operator.reads('upgrade', /upgrade.*v2/i);
  await assertDashboardShows(prometheus, ['Planned upgrade', 'Halted chains', 'Blocks left before jail']);
  await net.stop(...NODES);
  await net.start(...NODES);
  await operator.seesVotes();
  await operator.sees('no plan', (chain) => chain.validator.upgrade === null);
  await operator.untilEvaluated();
  await operator.wasPaged();
}

async function lateUpgrade({ net, operator }) {
  await haltForUpgrade(net, 'v3');
  await operator.sees('the plan', ({ validator }) => validator.upgrade?.name === 'v3');
  await net.stop(...OTHERS);
  await net.start(...OTHERS);
  await operator.untilAlert('NearJail');
  await operator.reads('late-upgrade', /without us after the upgrade "v3"/);
  await net.stop('ours');
  await net.start('ours');
  await operator.compare(await operator.seesVotes());
  await operator.untilNoPage();
  await operator.wasPaged('NearJail upgrade');
}

export async function haltForUpgrade(net, name) {
  const height = (await net.tip()).height + 2 * VOTING_SECONDS;
  const messages = [
    { '@type': '/cosmos.upgrade.v1beta1.MsgSoftwareUpgrade', authority: AUTHORITY, plan: { name, height } },
  ];
  const file = join(net.directory, 'proposal.json');
  writeFileSync(file, JSON.stringify({ messages, deposit: '10000000stake', title: name, summary: name }));
  const { events } = await net.send('first', 'gov', 'submit-proposal', file);
  const id = events.flatMap(({ attributes }) => attributes).find(({ key }) => key === 'proposal_id').value;
  await net.send('first', 'gov', 'vote', id, 'yes');
  await net.until(`the halt for ${name}`, () =>
    OTHERS.every((node) => net.log(node).includes(`NEEDED at height: ${height}`)),
  );
  say(`the chain has halted for ${name} at height ${height}`);
  net.upgrade = name;
  return height;
}

async function rotation({ net, cluster, operator }) {
  const before = await operator.seesVotes();
  for (const name of cluster.names) {
    edit(join(cluster.home(name), 'quorumsign.yaml'), (text) =>
      text.replace(/^ {2}- chainId: .*/m, '$&\n    nextKey: generate'),
    );
    await cluster.must(name, 'config', 'reload');
  }
  await cluster.must('alpha', 'keys', 'next', '--chain-id', CHAIN_ID);
  await net.send('ours', 'staking', 'rotate-cons-pub-key', await cluster.must('alpha', 'keys', 'pubkey', '--next'));
  await operator.sees(
    'the new key',
    (chain) => chain.rotation.switched && chain.validator.valcons !== before.validator.valcons,
  );
  await operator.compare(await operator.seesVotes());
  await operator.reads('rotation', /signs, with 3 of 3/i);
  await operator.untilEvaluated();
  await operator.wasPaged();
}

/** After a rotation the evidence is against the old key, which stays slashable. */
async function tombstoned({ net, operator, firstKey }) {
  await sendEvidence(net, firstKey, EVIDENCE_HEIGHT);
  await operator.compare(await operator.sees('the tombstone', ({ validator }) => validator.state === 'tombstoned'));
  await operator.untilAlert('Tombstoned');
  // The silence of the node would be a second page by then.
  await operator.untilEvaluated(2);
  await operator.reads('tombstoned', /tombstoned/i);
  await operator.wasPaged('Tombstoned');
}
