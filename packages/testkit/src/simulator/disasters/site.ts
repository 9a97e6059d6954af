/** One machine of a cosigner, with its home. After a disaster, a cosigner may have several. */

import {
  type ClaimedSignature,
  foldRecords,
  type HomeContents,
  type ReadStore,
  type RecoveredHome,
  type RestoredStore,
  storeName,
} from '@quorumsign/core';
import type { CosignerProcess } from '../cosigner-process.js';
import { hmacSha256 } from '../create-core.js';
import { CLUSTER } from '../epochs.js';
import type { Home } from '../home.js';
import { readSignBytes } from '../read-sign-bytes.js';
import type { RecordDisk } from '../record-disk.js';
import { hex } from '../watched-frost.js';

/** As many as the command reads. */
const HISTORY_SIGNATURES = 64;

/** `here`: the operator reaches it. `away`: it exists, and only other such machines reach it. */
export type Place = 'here' | 'away' | 'destroyed';

export class Site {
  readonly name: string;
  /** Tells the machines of one cosigner apart. */
  readonly label: string;
  readonly home: Home;
  place: Place = 'here';
  /** Undefined: it has no store. */
  disk: RecordDisk | undefined;
  process: CosignerProcess | undefined;
  /** Its store comes from a snapshot. To start it by hand would be the operator's mistake. */
  isSnapshot = false;
  readonly history: ClaimedSignature[] = [];
  readonly #retired: ReadStore[] = [];
  /** By the name of a recovered epoch: what its folder says of copies. */
  readonly #restored = new Map<string, readonly string[]>();

  constructor(name: string, label: string, home: Home, disk: RecordDisk | undefined) {
    this.name = name;
    this.label = label;
    this.home = home;
    this.disk = disk;
  }

  /** What a program on this machine reads from the disk. */
  get store(): RestoredStore | undefined {
    return this.#read()?.state;
  }

  contents(): HomeContents {
    const current = this.#read();
    const chainIds = [...new Set(this.home.load().flatMap(({ chains }) => chains.map(({ chainId }) => chainId)))];
    return {
      cluster: CLUSTER,
      cosigner: this.name,
      shareSets: this.home.load().map(({ chains, ...described }) => ({
        ...described,
        restored: this.#restored.get(described.epoch.name),
        chains: chains.map(({ chainId, group }) => ({
          chainId,
          key: group.groupKey,
          sharing: group.commitments.at(-1),
        })),
      })),
      furtherChains: [],
      hasStore: current !== undefined,
      stores: [...(current === undefined ? [] : [current]), ...this.#retired],
      history: { place: 'audit', signatures: chainIds.flatMap((each) => this.signaturesOf(each)) },
    };
  }

  /** A home that has left the cluster cannot verify the signatures that it has kept. */
  hasKeyOf(chainId: string): boolean {
    return this.home.load().some(({ chains }) => chains.some((each) => each.chainId === chainId));
  }

  /** Those of its history that count. */
  signaturesOf(chainId: string): ClaimedSignature[] {
    if (!this.hasKeyOf(chainId)) return [];
    return this.history
      .filter(({ signBytes }) => readSignBytes(signBytes)?.chainId === chainId)
      .slice(-HISTORY_SIGNATURES);
  }

  /** A backup or snapshot has the descriptions of the folders too. */
  describeAs(other: Site): void {
    for (const [epoch, restored] of other.#restored) this.#restored.set(epoch, restored);
  }

  copyShares({ sources, chainIds, epoch, recoveredFrom, restored }: RecoveredHome['shares']): void {
    const folders = sources.flatMap((each) => this.home.shareSetOf(each) ?? []);
    const chains = new Map(folders.flatMap((folder) => folder.chains.map((chain) => [chain.chainId, chain] as const)));
    const [first] = folders;
    if (first === undefined) throw new Error(`${this.label} is to copy shares that it does not have`);
    this.home.keep({
      ...first,
      epoch,
      recoveredFrom,
      chains: chainIds.flatMap((chainId) => chains.get(chainId) ?? []),
    });
    this.#restored.set(epoch.name, restored);
  }

  retireStore(): void {
    const current = this.#read();
    if (current !== undefined)
      this.#retired.push({ ...current, isCurrent: false, place: `store.retired-${this.#retired.length + 1}` });
    this.disk = undefined;
    this.isSnapshot = false;
  }

  #read(): ReadStore | undefined {
    if (this.disk === undefined) return undefined;
    const { storeId, batches, records } = this.disk.read();
    const stand = { name: hex(storeName(storeId, hmacSha256)), batches };
    return { place: 'store', isCurrent: true, stand, state: foldRecords(records) };
  }
}
