// CometBFT's end-to-end test application, one process for each node. It fills every vote extension
// with a number. As proposer it checks the signature of each extension of the last height, and puts
// the sum of the numbers into the block. (The node also has this application built in,
// `proxy_app = "e2e"`. But that one switches extensions off in InitChain, whatever the genesis
// says.)

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../until.mjs';

const LISTENING_MS_MAX = 10_000;
/** A height that never comes. So only the genesis says from which height extensions are on. */
const NO_UPDATE = -1;

export const appSocket = (directory, at) => join(directory, `app${at}.sock`);

/** Starts the application of a node, and waits until it listens. */
export async function startApp(net, at) {
  const [home, socket] = [join(net.directory, `app${at}`), appSocket(net.directory, at)];
  mkdirSync(home);
  const settings = {
    chain_id: net.chainId,
    listen: `unix://${socket}`,
    protocol: 'socket',
    dir: home,
    persist_interval: 1,
    vote_extensions_update_height: NO_UPDATE,
  };
  const lines = Object.entries(settings).map(([key, value]) => `${key} = ${JSON.stringify(value)}\n`);
  writeFileSync(`${home}.toml`, lines.join(''));
  net.launch(`app${at}`, net.appProgram, `${home}.toml`);
  await until(`app${at} to listen`, () => existsSync(socket), LISTENING_MS_MAX);
}
