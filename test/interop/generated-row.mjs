// The cosigners make a key together (docs/move-in.md#a-new-validator). A transaction makes
// it the fourth validator of a running chain. Then it signs, also with only t cosigners.

import { equal, match } from 'node:assert/strict';
import { FIRST, listenForSigner, onNet, WARM_UP_MS_MAX } from '../support/chain/served-row.mjs';
import { Cluster, HEIGHT_JUMP } from '../support/cluster.mjs';
import { assertAddress, COMMIT, checkAndStart, Move, passphraseFlags } from './move.mjs';

/** A change of the validators in a block counts so many heights later. */
const DELAY = 2;

export function generated({ program, threshold, names, keep }) {
  const genesis = ({ validators }) => validators.shift();
  return onNet({ program, commit: COMMIT, genesis, keep }, async (net, adopt) => {
    const { chainId } = net;
    const lock = passphraseFlags(net);
    const layout = { chainId, names, threshold, nodes: listenForSigner(net), heightJump: HEIGHT_JUMP };
    const cluster = adopt(await Cluster.create({ ...layout, keyFlags: ['--no-key', ...lock] }));
    await checkAndStart(cluster, lock);
    for (const name of names) match(cluster.log(name), /no key yet/);
    const key = JSON.parse(await cluster.must('beta', 'keys', 'generate', '--chain-id', chainId, '-o', 'json'));
    await assertAddress(cluster, key.address);

    await net.start();
    await net.untilHeight(FIRST, WARM_UP_MS_MAX);
    const move = new Move(net, key.address, await register(net, key.publicKey));
    move.skipHeight();
    await move.signedByUs(`${threshold} of ${names.length}`);
    for (const name of names.slice(threshold)) await cluster.kill(name);
    await move.untilSigned();
    await move.signedByUs(`only ${threshold} are left`);
    return move.outcome();
  });
}

/**
 * Gives the key the power 1 in the kvstore application. Returns its first height as a validator.
 */
async function register(net, publicKey) {
  const tx = Buffer.from(`val=ed25519!${publicKey}!1`).toString('hex');
  const { code, hash } = await net.rpc(`broadcast_tx_sync?tx=0x${tx}`);
  equal(code, 0);
  await net.untilHeight((await net.height()) + 3, WARM_UP_MS_MAX);
  return Number((await net.rpc(`tx?hash=0x${hash}`)).height) + DELAY;
}
