// Watches one endpoint for `rpc.mjs`. It gets a number of blocks, and answers with the CPU time that
// the next so many took, in ms.

import { systemClock as clock, silentLogger } from '@quorumsign/base';
import { RpcWatch } from '@quorumsign/daemon/chain-watch';
import { createAddressBook } from '@quorumsign/net/dial';

const [chainId, url, publicKey] = process.argv.slice(2);
let counted = () => {};
const events = { block: (_chainId, { inclusion }, isOld) => inclusion === 'signed' && !isOld && counted() };
const watch = new RpcWatch({ clock, logger: silentLogger, addressBook: createAddressBook({ clock }), events });
const endpoints = [{ url, name: url, caPem: undefined, headers: {} }];
watch.set([{ chainId, endpoints, publicKeys: [Buffer.from(publicKey, 'hex')] }]);
const looked = watch.firstLook(30_000);

process.on('message', async (blocks) => {
  await looked;
  const before = process.cpuUsage();
  let left = Number(blocks);
  counted = () => {
    if (--left !== 0) return;
    const { user, system } = process.cpuUsage(before);
    process.send?.((user + system) / 1000);
  };
});
process.on('disconnect', () => void watch.stop());
