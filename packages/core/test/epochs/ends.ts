/** The end of an epoch as a liar knows it, and what it can do with it. */

import { hashes } from '../../../home/src/hashes.js';
import { nameChange } from '../../src/epochs/planning/epoch-change.js';
import { KnownHolders, makeHolders } from '../../src/epochs/proofs/known-holders.js';
import { type EpochChange, type EpochEnd, Frame } from '../../src/gen/cosigner/cosigner.js';
import { decodeEntryData, encodeEnd } from '../../src/signing/replication/entry-data.js';
import { frost } from './a-change.js';
import type { EpochCluster } from './epoch-cluster.js';

/** Each new member has told everybody that it holds its shares. Together that proves the end. */
export function endWith(cluster: EpochCluster, change: EpochChange): EpochEnd {
  const named = nameChange(change, hashes.sha256);
  const deps = { frost, ...hashes };
  const known = new KnownHolders(named, deps, undefined);
  for (const { name, identifier } of change.members) {
    const shareSet = cluster.member(name).shareSets.find((each) => each.epoch.name === named.id.slice(0, 16));
    if (shareSet !== undefined) known.hear(identifier, makeHolders(named, identifier, shareSet, deps));
  }
  if (known.proof === undefined) throw new Error('not enough new members hold their shares');
  return { change, holders: known.proof };
}

/** A leader that lies puts another end of the epoch into the log of one member. */
export function altered(bytes: Uint8Array, end: EpochEnd): Uint8Array {
  const frame = Frame.decode(bytes);
  for (const { entries } of frame.raft)
    for (const entry of entries) if (decodeEntryData(entry.data)?.$case === 'end') entry.data = encodeEnd(end);
  return Frame.encode(frame).finish();
}
