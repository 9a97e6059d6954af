/** The keys of the validator on one chain. Every precommit passes here. */

import { createHash, createPublicKey, type KeyObject, verify } from 'node:crypto';
import { equalBytes, tryParseSignBytes } from '@quorumsign/sign-state';
import type { Precommit, VerifiedPrecommit } from './reading.js';
import { Recent } from './recent.js';

/** Each signature comes twice from each endpoint: in the seen commit, and in the canonical one. */
const VERIFIED_MAX = 64;

interface Key {
  readonly publicKey: Uint8Array;
  readonly object: KeyObject;
}

export class ValidatorKeys {
  readonly chainId: string;
  /** By address, in upper-case hex as CometBFT writes it. */
  readonly byAddress: ReadonlyMap<string, Key>;
  readonly #verified = new Recent<string, VerifiedPrecommit>(VERIFIED_MAX);

  constructor(chainId: string, publicKeys: readonly Uint8Array[]) {
    this.chainId = chainId;
    this.byAddress = new Map(
      publicKeys.map((publicKey) => {
        const address = createHash('sha256').update(publicKey).digest('hex').slice(0, 40).toUpperCase();
        const x = Buffer.from(publicKey).toString('base64url');
        const object = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x } });
        return [address, { publicKey, object }];
      }),
    );
  }

  get addresses(): string[] {
    return [...this.byAddress.keys()].sort();
  }

  /** @returns undefined unless one of the keys has signed this precommit, for this chain and height */
  verify(height: bigint, precommit: Precommit): VerifiedPrecommit | undefined {
    const { publicKey, signBytes, signature } = precommit;
    if (publicKey.length !== 32 || signature.length !== 64) return undefined;
    const id = `${height} ${Buffer.concat([publicKey, signature, signBytes]).toString('latin1')}`;
    const verified = this.#verified.get(id) ?? this.#check(height, precommit);
    if (verified !== undefined) this.#verified.set(id, verified);
    return verified;
  }

  #check(height: bigint, { publicKey, signBytes, signature }: Precommit): VerifiedPrecommit | undefined {
    const key = [...this.byAddress.values()].find((each) => equalBytes(each.publicKey, publicKey));
    const vote = tryParseSignBytes(signBytes);
    if (key === undefined || vote?.step !== 'precommit') return undefined;
    if (vote.chainId !== this.chainId || vote.height !== height) return undefined;
    if (!verify(null, signBytes, key.object, signature)) return undefined;
    return {
      publicKey: key.publicKey,
      // Copies, because a view would take its whole pool of buffers to the other thread.
      signBytes: Uint8Array.from(signBytes),
      signature: Uint8Array.from(signature),
      isNil: vote.blockId === undefined,
      timeMs: Number(vote.timestamp.seconds) * 1000 + vote.timestamp.nanos / 1e6,
    };
  }
}
