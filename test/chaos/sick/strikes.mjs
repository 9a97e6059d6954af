// Rows that strike again and again on one chain: a power cut of the cosigner that serves the node, and
// the ends of a relay. Every block from the first strike on is counted for the strike before it.

import { once } from 'node:events';
import { sleep } from '../../support/patience.mjs';
import { NODES } from './hosts.mjs';

/** Longer than a node's timeout, so that no signer is saved by the machine's return. */
const DARK_MS = 8000;
/** With more of the control's votes missing, the machine was too busy to show anything. */
const CONTROL_MISSES_MAX = 0.05;

/** From `blockMsMin` on, a strike behind a relay must cost no block. */
export const STRIKES = {
  'power-cut': {
    event: 'the cosigner that leads and serves the node loses its power',
    strike: cutPower,
    blockMsMin: 400,
  },
  'relay-upgraded': { event: 'the relay is stopped and started', strike: signal('SIGTERM'), blockMsMin: 1000 },
  'relay-killed': { event: 'the relay is killed and started', strike: signal('SIGKILL') },
  'relay-frozen': { event: 'the relay is frozen until its watchdog kills it', strike: signal('SIGSTOP') },
};

/** @param {object[]} blocks - gets each block as soon as it is known, so that an error loses none */
export async function strikeOften(row, lab, blocks) {
  const { target, chain, blockMs } = lab;
  const missedByStrike = [];
  const doubled = [];
  let height = await chain.latest();
  for (let done = 0; done < row.strikes; done++) {
    await sleep(Math.random() * blockMs);
    console.log(`${new Date().toISOString()} strike ${done + 1} after height ${await chain.latest()}`);
    await STRIKES[row.name].strike(lab);
    await target.changed();
    await target.arrange(false);
    let missed = 0;
    for (const latest = await chain.latest(); height < latest; height++) {
      const { signedMs, nilMs, hasControlMissed, evidence } = await chain.commitOf(height);
      const isSigned = (signedMs ?? nilMs) !== undefined;
      blocks.push({ height, isSigned, isNil: nilMs !== undefined, hasControlMissed });
      if (!isSigned && !hasControlMissed) missed++;
      if (evidence > 0) doubled.push(`block ${height} has evidence`);
    }
    console.log(`it has cost ${missed} blocks`);
    missedByStrike.push(missed);
  }
  return { missedByStrike, doubled };
}

export function verdictOfStrikes({ mayMiss }, { missedByStrike, doubled, blocks }) {
  if (doubled.length > 0 || (!mayMiss && missedByStrike.some((missed) => missed > 0))) return 'failed';
  if (blocks.filter(({ hasControlMissed }) => hasControlMissed).length > CONTROL_MISSES_MAX * blocks.length)
    return 'skipped';
  return mayMiss ? 'exempt' : 'passed';
}

/** The packets are dropped first, so nobody learns that the process has ended. */
async function cutPower({ target, cluster }) {
  const name = await target.leader();
  const { hosts } = cluster;
  const setLoss = (lossPercent) => {
    for (const other of [...hosts.names, NODES]) {
      hosts.setLink(name, other, { lossPercent });
      hosts.setLink(other, name, { lossPercent });
    }
  };
  cluster.processes.get(name).kill('SIGSTOP');
  setLoss(100);
  // The router has taken its rules long before the kernel closes the connections.
  await sleep(DARK_MS / 2);
  await cluster.kill(name);
  await sleep(DARK_MS / 2);
  setLoss(0);
  cluster.start(name);
}

function signal(name) {
  return ({ relay: { child } }) => {
    child.kill(name);
    return once(child, 'exit');
  };
}
