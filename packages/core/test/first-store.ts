import { floorMark } from '@quorumsign/sign-state';
import { newStoreRecords } from '../src/signing/storage/records.js';
import { CHAIN, type CoreCluster } from './core-cluster.js';

/** Starts a cosigner with a first store, which has this floor. Its old disk is gone. */
export function startAnew(cluster: CoreCluster, name: string, height: bigint): void {
  const member = cluster.member(name);
  cluster.kill(name);
  cluster.run(20);
  member.stopped = undefined;
  member.storeId = cluster.bytes(16);
  member.batches = 1n;
  member.disk = newStoreRecords([floorMark(height, CHAIN, cluster.wallMs)]);
  cluster.start(name);
}
