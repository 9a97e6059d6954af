// A cosigner that is slow to read one kind of request, so that a mishap can meet a quick command.

import { chownSync, renameSync, statSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

/** Stands before an admin socket, and holds back the requests that begin with `start`. @returns the repair */
export function holdRequests(path, start, onHeld) {
  const real = `${path}.real`;
  const held = [];
  const { uid, gid } = statSync(path);
  const server = createServer({ allowHalfOpen: true }, (client) => {
    // The caller may be gone, which is what the test is about.
    client.on('error', () => {});
    client.once('data', (first) => {
      client.pause().unshift(first);
      const passOn = (to) => pipeline(client, connect(to), client, () => {});
      if (!String(first).startsWith(start)) return passOn(server.listening ? real : path);
      held.push(passOn);
      onHeld();
    });
  });
  renameSync(path, real);
  server.listen(path);
  chownSync(path, uid, gid);
  return () => {
    server.close();
    renameSync(real, path);
    for (const passOn of held) passOn(path);
  };
}
