// Changes lines of the built program while it is loaded, for `test-build.mjs`.

import { registerHooks } from 'node:module';

/** By name: the end of a file's path, and what stands there instead of what. */
export const PATCHES = {
  /** The share is another number, so it does not fit its holder's key. */
  'wrong-shares': [
    '/core/dist/signing/signer/share-answers.js',
    'shares: answer.shares,',
    'shares: answer.shares.map((share) => share.map((byte, at) => (at === 0 ? byte ^ 1 : byte))),',
  ],
  /** While the control file says `isMute`, Raft and the pulses go on, but nothing about a signature leaves. */
  'no-answers': [
    '/core/dist/signing/wire/outbox.js',
    'Frame.encode(frame,',
    'Frame.encode(globalThis.isMute() ? { ...frame, shareRequests: [], shareReplies: [], shareCopies: undefined, forwardReplies: [] } : frame,',
  ],
  /** In a change of epoch, the dealt shares do not fit the dealer's commitments. */
  'wrong-deals': [
    '/core/dist/epochs/ceremony/deals.js',
    'subShare: deal.subShare }',
    // The liar deals rightly to itself, or it would end.
    'subShare: deal.subShare.map((byte, at) => (at === 0 && identifier !== own.identifier ? byte ^ 1 : byte)) }',
  ],
  /** It sends closings that their members have not attested. */
  'forged-closings': [
    '/core/dist/epochs/ceremony/reporter.js',
    'closings: news }',
    'closings: news.map((each) => ({ ...each, attestation: each.attestation.toReversed() })) }',
  ],
  /** Its closing has marks that the chain will not reach for weeks. */
  'high-closing': [
    '/core/dist/epochs/proofs/closings.js',
    'reportedMark(bareUnless(keepsBytes, mark), true)',
    'reportedMark({ ...mark, height: mark.height + 1000000n, signBytes: undefined }, true)',
  ],
  /** At every third height, by its name, its replies to a node are wrong. There are five kinds of lie. */
  'wrong-replies': [
    '/privval/dist/messages/reply-encoder.js',
    'export function encodeReply(reply) {',
    `let height = 0;
    const turn = ['alpha', 'beta', 'gamma'].findIndex((name) => process.argv.some((word) => word.endsWith(name)));
    export function encodeReply(reply) {
      height = Number(reply.vote?.height ?? height);
      const lies = [
        { signature: Buffer.alloc(64, 1) },
        { extensionSignature: undefined },
        { extensionSignature: reply.signature },
        { publicKey: Buffer.alloc(32, 1) },
        reply.vote && { kind: 'refused', request: 'sign-vote', message: 'no' },
      ];
      if (height % 3 === turn) reply = { ...reply, ...lies[Math.floor(height / 3) % 5] };`,
  ],
  /** No lie: it tells its closing only when it has three others. */
  'last-closing': [
    '/core/dist/epochs/ceremony/closer.js',
    'if (closings.of(this.#identifier) !== undefined)',
    'if (closings.of(this.#identifier) !== undefined || closings.size < 3)',
  ],
  /** It says that it holds other shares than those that it has attested. */
  'other-shares': [
    '/core/dist/epochs/ceremony/reporter.js',
    'const holds = this.#receiver?.statement;',
    'const holds = this.#receiver?.statement && { ...this.#receiver.statement, digest: new Uint8Array(32) };',
  ],
};

/** @param {string[]} names - of the patches for all that this process loads from now on */
export function usePatches(names) {
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      for (const [file, from, to] of names.map((name) => PATCHES[name])) {
        if (!url.endsWith(file)) continue;
        const source = String(loaded.source);
        if (source.split(from).length !== 2) throw new Error(`expected "${from}" once in ${url}`);
        loaded.source = source.replace(from, to);
      }
      return loaded;
    },
  });
}
