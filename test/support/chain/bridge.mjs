// Lets a node in another network namespace join a chain whose nodes listen on loopback. The bridge is
// a process of its own, so that a test that blocks holds no vote back.

import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { run, SENTRIES } from './net.mjs';

/** @param address - of this namespace. @returns `persistent_peers` for such a node */
export function bridgePeers(net, address) {
  const others = net.nodes.filter((at) => !SENTRIES.includes(at));
  net.launch('bridge', process.execPath, import.meta.filename, address, ...others.map((at) => String(net.ports[at])));
  const idOf = (at) => run(net.program, 'show-node-id', '--home', net.home(at)).trim();
  return others.map((at) => `${idOf(at)}@${address}:${net.ports[at]}`).join();
}

if (process.argv[1] === import.meta.filename)
  for (const port of process.argv.slice(3).map(Number))
    createServer({ noDelay: true }, (socket) =>
      // After an error the node dials again.
      pipeline(socket, connect({ host: '127.0.0.1', port, noDelay: true }), socket, () => {}),
    ).listen(port, process.argv[2]);
