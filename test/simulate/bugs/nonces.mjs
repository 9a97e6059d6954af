// Bugs of nonces.

import { bug, NONCE_PAIR, NONCE_POOL, SESSIONS } from './bug.mjs';

export const NONCES_BUGS = [
  bug('a nonce goes back after a failure and is used again', [
    {
      file: NONCE_POOL,
      from: 'const found = shelf.pairs.get(number);\n    shelf.pairs.delete(number);',
      to: 'const found = shelf.pairs.get(number);',
    },
    { file: NONCE_PAIR, from: "if (this.#spent) throw new FrostError({ code: 'NONCE_USED' });", to: '' },
    { file: NONCE_PAIR, from: 'this.#hiding.fill(0);\n    this.#binding.fill(0);', to: '' },
    {
      file: 'packages/core/src/signing/signer/nonce-use.ts',
      from: 'if (keys.some((key) => used.has(key))) return false;',
      to: '',
    },
    {
      file: SESSIONS,
      from: 'const taken = pool.take(signerSet);',
      to: 'const taken = pool.peek(signerSet);',
    },
    {
      file: 'packages/core/src/signing/coordinator/commitment-pool.ts',
      from: '  /** Sessions that could be had now. */',
      to: '  peek(signerSet: readonly number[]) { const pool = this.#pools.get(signerSet.join()); return this.available(signerSet) === 0 ? undefined : new Map(signerSet.map((member) => [member, pool!.queues.get(member)![0]!])); }\n  /** Sessions that could be had now. */',
    },
  ]),
  bug(
    'nonces come back after a restart',
    [
      {
        file: NONCE_PAIR,
        from: 'share.reveal((secret) => h3(sodium, fresh, secret))',
        to: 'share.reveal((secret) => h3(sodium, Uint8Array.of(++drawn), secret))',
      },
      {
        file: NONCE_PAIR,
        from: 'export function generateNonces(',
        to: 'let drawn = 0;\nexport function generateNonces(',
      },
    ],
    { curve: 'ed25519', faults: ['kill', 'power-loss'] },
  ),
  bug('nonces outlive the connection', [
    { file: NONCE_POOL, from: 'this.#void((shelf) => shelf.coordinator === coordinator);', to: '' },
    {
      file: NONCE_POOL,
      from: 'if (shelf !== undefined && shelf.connectionId !== reservation.connectionId) {',
      to: 'if (false) {',
    },
    {
      file: NONCE_POOL,
      from: 'if (shelf === undefined || shelf.connectionId !== reservation.connectionId) return undefined;',
      to: 'if (shelf === undefined) return undefined;',
    },
    // The coordinator forgets the commitments too. This is a second protection, so it is removed as
    // well.
    { file: SESSIONS, from: 'this.#deps.pool.drop(member.identifier);\n    this.#ranking', to: 'this.#ranking' },
  ]),
];
