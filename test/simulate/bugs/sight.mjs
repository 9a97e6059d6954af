// Bugs in what cosigners make of RPC endpoints.

import { bug, RELEASE, SIGNER } from './bug.mjs';

const SIGHT = 'packages/core/src/signing/readings';
const ENDPOINTS = { endpoints: 1 };

export const SIGHT_BUGS = [
  bug(
    'one cosigner that gave no share takes a signature for foreign',
    [{ file: `${SIGHT}/second-signer.ts`, from: 'size >= options.threshold', to: 'size >= 1' }],
    ENDPOINTS,
  ),
  bug(
    'a pause is not written',
    [{ file: `${SIGHT}/../storage/chain-record.ts`, from: 'provenVote && sentPrecommit(provenVote)', to: 'undefined' }],
    ENDPOINTS,
  ),
  bug(
    'a cosigner forgets for which precommits it gave shares',
    [{ file: RELEASE, from: 'this.#deps.marked?.(message);', to: '' }],
    ENDPOINTS,
  ),
  bug(
    'a paused cosigner gives shares',
    [{ file: SIGNER, from: 'signer.whyPaused(message, key)', to: 'undefined' }],
    ENDPOINTS,
  ),
];
