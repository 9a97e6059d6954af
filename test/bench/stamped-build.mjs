// Runs a module, and notes when a vote passes Node's sockets, the disk and the curve. It is for throwaway keys only.
// `node stamped-build.mjs FILE MODULE …`. Each SIGUSR2 writes the stamps since the last one into FILE.

import crypto from 'node:crypto';
import fs from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import { Duplex, Readable } from 'node:stream';

const [file, main] = process.argv.splice(2, 2);
const sodium = createRequire(new URL('../../packages/frost/', import.meta.url))('sodium-native');
let stamps = [];

/** All processes of a machine share this clock. */
function stamp(what) {
  if (what !== undefined) stamps.push([what, Number(process.hrtime.bigint() / 1000n)]);
}

function around(owner, method, before, after = undefined) {
  const original = owner[method];
  owner[method] = function (...args) {
    stamp(before(this, args));
    const result = original.apply(this, args);
    stamp(after);
    return result;
  };
}

const passes = (ofNode, ofPeer) => (stream) =>
  stream.constructor === Socket ? ofNode : stream.constructor.name.endsWith('Http2Stream') ? ofPeer : undefined;
around(Readable.prototype, 'push', passes('reads the request', 'reads a frame'));
around(Duplex.prototype, 'write', passes('writes the answer', 'sends a frame'));
around(fs, 'write', (_, args) => {
  const done = args.pop();
  args.push((...results) => {
    stamp('has synced');
    done(...results);
  });
  return 'begins a write';
});
for (const [method, what] of [
  ['crypto_core_ed25519_is_valid_point', 'checks a point'],
  ['crypto_scalarmult_ed25519_base_noclamp', 'begins its share'],
])
  around(sodium, method, () => what);
around(sodium, 'crypto_core_ed25519_add', () => undefined, 'has added points');
around(crypto, 'verify', () => 'begins to verify', 'has verified');
syncBuiltinESMExports();

process.on('SIGUSR2', () => {
  fs.writeFileSync(`${file}.new`, JSON.stringify(stamps));
  fs.renameSync(`${file}.new`, file);
  stamps = [];
});
await import(main);
