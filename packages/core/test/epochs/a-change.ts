/** A change from 2 of a, b, c to 2 of a, b, d, with its key shares. For tests of single rules. */

import { type Frost, loadFrost } from '@quorumsign/frost';
import { encodeVoteSignBytes, type MarkRecord, parseSignBytes } from '@quorumsign/sign-state';
import { hashes } from '../../../home/src/hashes.js';
import { type NamedChange, nameChange } from '../../src/epochs/planning/epoch-change.js';
import { Admission, type StorePosition } from '../../src/gen/cosigner/cosigner.js';
import { blockOf, prng } from '../core-cluster.js';

export const CHAIN = 'chain-1';
export const frost: Frost = await loadFrost();
const draw = prng(5);
const random = (length: number) => Uint8Array.from({ length }, () => draw(256));
const secret = frost.randomSecret(random);
export const { group, shares } = frost.deal({ secret, threshold: 2, identifiers: [1, 2, 3], epoch: 1, random });
const member = (name: string, identifier: number) => ({ name, identifier, address: `${name}:1` });

export const named: NamedChange = nameChange(
  {
    cluster: 'c',
    epoch: 2,
    from: new Uint8Array(),
    fromThreshold: 2,
    fromMembers: [member('a', 1), member('b', 2), member('c', 3)],
    dealers: ['a', 'b'],
    threshold: 2,
    members: [member('a', 1), member('b', 2), member('d', 4)],
    chains: [
      {
        chainId: CHAIN,
        epoch: 1,
        commitments: [...group.commitments],
        verificationShares: [...group.verificationShares.values()],
      },
    ],
    nonce: new Uint8Array(16),
    scheduled: false,
  },
  hashes.sha256,
);

export function markAt(height: bigint, block = 1): MarkRecord {
  const timestamp = { seconds: 1n, nanos: 0 };
  const fields = { type: 'prevote', height, round: 0, blockId: blockOf(block), timestamp, chainId: CHAIN } as const;
  const signBytes = parseSignBytes(encodeVoteSignBytes(fields));
  return { height, round: 0, step: 'prevote', chainId: CHAIN, signBytes, timeMs: 0 };
}

/** @param store - a number that stands for the store, and `boot` one that stands for the process */
export function positionOf(store: number, boot: number, recovered: number, batches: number): StorePosition {
  const id = (value: number) => new Uint8Array(16).fill(value);
  const position = { store: id(store), boot: id(boot), recovered: BigInt(recovered), batches: BigInt(batches) };
  return { ...position, proof: new Uint8Array(32), admission: Admission.ADMITTED };
}
