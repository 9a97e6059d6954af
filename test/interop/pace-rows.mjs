// Ordinary days of a real chain, on which the height limit must cost no vote: the nodes catch up
// after an outage of the signer, and an upgrade makes blocks faster. Nobody runs a command.

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SENTRIES } from '../support/chain/net.mjs';
import { faultsOf, judge } from '../support/chain/outcome.mjs';
import { dialled, onNet } from '../support/chain/served-row.mjs';
import { HEIGHT_JUMP } from '../support/cluster.mjs';

/** Enough for a cosigner to have an idea of the pace. */
const BEFORE = 25;
/** A round in which nobody proposes takes over 3 s. */
const HEIGHT_MS_MAX = 4000;
const LIMIT = /height \d+ is (above|far ahead)[^"]*/;

export function catchUp(each) {
  return row(each, '300ms', async (net, cluster) => {
    const away = cluster.names.slice(1);
    await Promise.all(away.map((name) => cluster.kill(name)));
    // A sentry without a signer falls behind by itself. Stopping it spares minutes.
    const sentries = SENTRIES.map((at) => net.processes.get(`node${at}`));
    const stoodAt = await net.height();
    for (const sentry of sentries) sentry.kill('SIGSTOP');
    try {
      await heights(net, 2 * HEIGHT_JUMP);
      for (const name of away) cluster.start(name);
      await cluster.untilReady(...away);
    } finally {
      for (const sentry of sentries) sentry.kill('SIGCONT');
    }
    const tip = await net.height();
    const isAtTip = async (at) => (await net.height(at)) >= (await net.height());
    for (const at of SENTRIES) await cluster.until(() => isAtTip(at), `node${at} to catch up`);
    const old = signedBetween(cluster, stoodAt + 2, tip);
    console.log(`   the sentries were ${tip - stoodAt} heights behind, and had ${old} old heights signed`);
    if (old < HEIGHT_JUMP / 2) throw new Error('the sentries did not vote while they caught up, so this shows nothing');
    return { from: (await net.height()) + 2, count: 30 };
  });
}

export function fasterBlocks(each) {
  return row(each, '2s', async (net) => {
    await Promise.all(net.nodes.map((at) => net.end(`node${at}`)));
    net.setCommit('300ms');
    await net.start();
    await net.untilHeight(BEFORE + 1, 30 * HEIGHT_MS_MAX);
    // Nodes that start together join the chain one after the other.
    return { from: (await net.height()) + 8, count: 2.5 * HEIGHT_JUMP };
  });
}

/** @param day - what happens to the running chain; returns the heights that must have our vote */
function row({ program, keep }, commit, day) {
  return onNet({ program, commit, keep }, async (net, adopt) => {
    const cluster = adopt(await dialled('tcp')(net));
    await cluster.startAll();
    await net.start();
    await heights(net, BEFORE);
    const { from, count } = await day(net, cluster);
    await heights(net, count + 10);
    const outcome = await judge(net, from, from + count - 1);
    const problems = [
      ...cluster.names.flatMap((name) => LIMIT.exec(cluster.log(name))?.[0] ?? []),
      ...(outcome.missed.length === 0 ? [] : [`missed heights ${outcome.missed.join(', ')}`]),
      ...faultsOf(outcome, net),
    ];
    const { missed, evidence, longestGapMs } = outcome;
    return { problems, heights: count, missed: missed.length, evidence: evidence.length, longestGapMs };
  });
}

async function heights(net, count) {
  await net.untilHeight((await net.height()) + count, (count + 10) * HEIGHT_MS_MAX);
}

/** The number of heights in a range for which a node got a signature. */
function signedBetween(cluster, from, to) {
  const texts = cluster.names.flatMap((name) => {
    const history = join(cluster.home(name), 'audit');
    return globSync('*.jsonl', { cwd: history })
      .sort()
      .map((file) => readFileSync(join(history, file), 'utf8'));
  });
  // The last line may be half written.
  const events = texts.flatMap((text) => text.split('\n').slice(0, -1)).map((line) => JSON.parse(line));
  const signed = events.filter(({ kind }) => kind === 'signed').map(({ height }) => Number(height));
  return new Set(signed.filter((height) => height >= from && height < to)).size;
}
