// The demo with real nodes: a CometBFT 0.38 chain of four validators. The first one is ours. It has
// two sentries, and no node signs with its key. The leader is killed and comes back. At the end the
// chain itself shows whether a height was missed or anything was signed twice.

import { Net, SENTRIES } from '../support/chain/net.mjs';
import { install } from '../support/chain/nodes.mjs';
import { judge } from '../support/chain/outcome.mjs';
import { Cluster, HEIGHT_JUMP } from '../support/cluster.mjs';
import { patiently } from '../support/patience.mjs';

const NODE = 'CometBFT 0.38.25';
/** First height that is checked. Earlier blocks may lack a validator that joined late. */
const FIRST = 5;
const HEIGHTS = 40;
const KILL_AFTER = 10;
const RESTART_AFTER = 20;
const POLL_MS = 100;

/**
 * @param view `say(text)` for events, `show(line)` for the live line.
 * @returns whether all went well
 */
export async function playWithCometBft({ say, show }) {
  const { program, reason } = install(NODE);
  if (program === undefined) {
    say(`${NODE} cannot be installed: ${reason}. Without --node cometbft the demo needs Node and npm only`);
    return false;
  }
  const net = Net.create({ program, ports: await Net.freePorts() });
  let cluster;
  let hasFailed = false;
  try {
    const addresses = SENTRIES.map((at) => net.signerAddress(at, 'tcp'));
    for (const [index, at] of SENTRIES.entries()) net.setSigner(at, addresses[index]);
    say('making a 2-of-3 cluster from the key of validator 0: authority, certificates, shares, one home each');
    cluster = await Cluster.create({
      chainId: net.chainId,
      nodes: addresses,
      keyFile: net.keyFile,
      heightJump: HEIGHT_JUMP,
    });
    cluster.tell = say;
    await cluster.startAll();
    say(`three cosigners run, each its own process; ${await cluster.untilLeader()} leads`);
    net.start();
    say(`four ${NODE} validators start; validator 0 has two sentries, and its key is nowhere`);
    await nextHeight(FIRST - 1);
    let killed;
    const last = FIRST + HEIGHTS - 1;
    for (let height = FIRST; height <= last; height = await nextHeight(height)) {
      if (killed === undefined && height >= FIRST + KILL_AFTER) {
        killed = await cluster.untilLeader();
        await cluster.kill(killed);
        say(`height ${height}: kill -9 of the leader, ${killed}`);
      }
      if (killed !== undefined && height >= FIRST + RESTART_AFTER && !cluster.processes.has(killed)) {
        cluster.start(killed);
        await cluster.untilReady(killed);
        say(`height ${height}: ${killed} is started again, follows and has caught up`);
      }
      await show(`height ${String(height).padStart(3)}  leader ${(await cluster.leader()) ?? 'nobody'}`, height);
    }
    await nextHeight(last);
    return summary(await judge(net, FIRST, last), net.ended);
  } catch (error) {
    hasFailed = true;
    throw error;
  } finally {
    await net.stop({ keep: hasFailed });
    await cluster?.stop({ keep: hasFailed });
  }

  /**
   * Waits for a height above this one, as long as the chain moves at all. Returns the new height.
   */
  async function nextHeight(height) {
    let found = 0;
    const isAbove = async () => {
      found = await net.height();
      if (net.ended.length > 0) throw new Error(`expected height ${height + 1}, found that ${net.ended.join(', ')}`);
      return found > height;
    };
    await patiently(isAbove, {
      what: () => `height ${height + 1}`,
      progress: () => found,
      tell: say,
      pauseMs: POLL_MS,
    });
    return found;
  }
}

function summary({ missed, evidence, conflicts, failedByOurs }, ended) {
  const rows = [
    ['heights of the chain', HEIGHTS],
    ['missed by our validator', missed.length],
    ['evidence of a double sign in blocks', evidence.length],
    ['conflicting votes that any node saw', conflicts.length],
    ['rounds that failed at our turn', failedByOurs.length],
    ['nodes that ended', ended.length],
  ];
  process.stdout.write(`\n${rows.map(([name, value]) => `${name.padEnd(38)} ${value}`).join('\n')}\n`);
  const problems = [...missed, ...evidence, ...conflicts, ...failedByOurs, ...ended];
  for (const each of problems) process.stdout.write(`!! ${each}\n`);
  return problems.length === 0;
}
