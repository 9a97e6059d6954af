// What a reader does between the blocks of a page: waiting, copying files, and checking what the page promises.

import { match, ok } from 'node:assert/strict';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Net, run, SENTRIES } from '../support/chain/net.mjs';
import { judge } from '../support/chain/outcome.mjs';
import { root } from '../support/cluster.mjs';
import { Procedure } from './procedures.mjs';
import { Terminal, until } from './terminal.mjs';

/**
 * @typedef {object} Lab
 * @property {string} program - CometBFT
 * @property {(machine: string, place?: { cwd: string, path: string }) => Terminal} open
 */

const NAMES = ['alpha', 'beta', 'gamma'];
const ADDRESSES = ['10.0.1.5', '10.0.2.5', '10.0.3.5', '10.0.1.9'];
const READY = /INFO +ready /;
const WALKS = { oneMachine, moveByHand };

/** @param {{ name: keyof typeof WALKS, program: string }} options @returns {Promise<number>} seconds */
export async function walk({ name, program }) {
  for (const address of ADDRESSES) run('ip', 'address', 'add', `${address}/32`, 'dev', 'lo');
  const work = mkdtempSync(join(tmpdir(), 'qs-manual-'));
  const path = `${join(root, 'node_modules/.bin')}:${process.env.PATH}`;
  /** @type {Terminal[]} */
  const terminals = [];
  const close = () => {
    for (const terminal of terminals.splice(0)) terminal.close();
    rmSync(work, { recursive: true, force: true, maxRetries: 3 });
  };
  process.once('exit', close);
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
  await WALKS[name]({
    program,
    open(machine, place) {
      terminals.push(new Terminal({ home: join(work, machine), path, ...place }));
      return terminals.at(-1);
    },
  });
  close();
  return Math.round(process.uptime());
}

/** @param {Lab} lab */
async function oneMachine({ program, open }) {
  const page = new Procedure('oneMachine');
  // npm has put the command into the path, which the page must do itself.
  const path = process.env.PATH.split(':')
    .filter((each) => !each.endsWith('node_modules/.bin'))
    .join(':');
  const terminal = open('reader', { cwd: root, path });
  const type = (words) => terminal.run(page.next(words));
  const file = (name) => join(terminal.home, 'quorumsign-tutorial', name);
  const isReady = (name) => existsSync(file(`${name}.log`)) && READY.test(readFileSync(file(`${name}.log`), 'utf8'));
  await type('quorumsign version');
  mkdirSync(file('bin'));
  symlinkSync(program, file('bin/cometbft'));
  await type('cometbft init');
  await type('cluster create');
  await type('quorumsign start');
  await until('three ready cosigners', () => NAMES.every(isReady));
  await type('grep');
  await type('cluster init');
  await type('cometbft start');
  await moreBlocks();
  await moreBlocks();
  match(await type('quorumsign status'), /signs, with 3 of 3.*^ {2}\.{2,} .*signed by this cluster/ms);
  match(await type('kill -9'), /signs, with 2 of 3/);
  await type('quorumsign start');
  await moreBlocks();
  await until('three ready cosigners', () => NAMES.every(isReady));
  match(await type('quorumsign pause'), /is paused until.*PAUSED/s);
  await type('rm -r');
  ok(!existsSync(file('.')));
  page.end();
}

/** @param {Lab} lab */
async function moveByHand(lab) {
  const net = Net.create({ program: lab.program, commit: '1s', ports: await Net.freePorts() });
  const { address } = net;
  const [node, spare] = SENTRIES;
  const votes = async () => {
    const height = await net.height();
    return height > 3 && (await judge(net, height - 3, height - 1, address)).missed.length === 0;
  };
  try {
    const page = new Procedure('moveByHand', {
      'my-chain-1': net.chainId,
      'http://10.0.1.9:26657': net.rpcUrl(node),
      'https://rpc.example.org': net.rpcUrl(),
    });
    const desk = lab.open('desk');
    copyFileSync(net.keyFile, join(desk.home, 'priv_validator_key.json'));
    await net.start(net.nodes.filter((at) => at !== spare));
    const { created, alpha } = await startByHand(lab, page, desk);
    ok(created.includes(address));
    await until('votes of the old signer', votes);
    match(await alpha.run(page.next('quorumsign status')), /stands by/i);
    await net.end(`node${node}`);
    rmSync(net.keyFile);
    net.setSigner(node, 'tcp://10.0.1.9:26659');
    await Promise.all([alpha.run(page.next('quorumsign resume')), net.start([node])]);
    await until('votes of the cluster', votes);
    match(await alpha.run(page.next('quorumsign status')), /served by/);
    match(await alpha.run(page.next('quorumsign backup')), /alpha-epoch-1/);
    page.end();
  } finally {
    await net.stop({ keep: false });
  }
}

/** The steps from three empty machines to a running cluster. @param {Lab} lab @param {Procedure} page @param {Terminal} desk */
async function startByHand({ open }, page, desk) {
  const machines = NAMES.map((name) => ({ name, terminal: open(name) }));
  const init = page.next('keys init');
  for (const { name, terminal } of machines) {
    await terminal.run(init.replaceAll('alpha', name));
    renameSync(join(terminal.home, `${name}.json`), join(desk.home, `${name}.json`));
  }
  const created = await desk.run(page.next('cluster create'));
  const start = page.next('quorumsign start');
  for (const [at, { name, terminal }] of machines.entries()) {
    renameSync(join(desk.home, 'cluster', name), join(terminal.home, '.quorumsign'));
    // The three machines share one loopback here.
    const config = join(terminal.home, '.quorumsign/quorumsign.yaml');
    const text = readFileSync(config, 'utf8').replace('0.0.0.0:7070', `${ADDRESSES[at]}:7070`);
    writeFileSync(config, text.replace('127.0.0.1:7080', `127.0.0.1:${7080 + at}`));
    terminal.start(start);
  }
  for (const { terminal } of machines) await terminal.shows(READY);
  return { created, alpha: open('alpha') };
}

/** The tutorial's chain has one validator, so each block has a vote of the cluster. */
async function moreBlocks() {
  const height = () =>
    fetch('http://127.0.0.1:26657/status').then(
      async (answer) => Number(JSON.parse(await answer.text()).result.sync_info.latest_block_height),
      () => 0,
    );
  const first = await height();
  await until('two more blocks', async () => (await height()) >= first + 2);
}
