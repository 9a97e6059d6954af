// A cosigner that dies or withdraws at one step of a change of epoch. It is for tests only.
// `node stepped-build.mjs ORDER start …`: the program with the arguments after the order file.
//
// From the operator's yes on, each of these is a step:
// - a frame with news about the change is about to be taken;
// - a batch about the change is about to be written, or is on disk and the core does not know yet;
// - a file in `shares/` is about to get its name, or to be removed.
//
// A step is named by its kind and its number in the change. The order applies to the first step
// that it does not list as done. The cosigner then moves the order to `ORDER.NAME-OF-THE-STEP`.

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { decodeCeremony, isCeremony } from '../../packages/core/dist/epochs/ceremony/ceremony-frames.js';
import { EpochedCore } from '../../packages/core/dist/epochs/epoched-core.js';
import { RECORD_CHANGE, RECORD_CLOSING, RECORD_EPOCH } from '../../packages/core/dist/signing/storage/records.js';
import { CoreHost } from '../../packages/daemon/dist/cosigner/core-host.js';
import { LogWriter } from '../../packages/home/dist/store/log-writer.js';

const [file] = process.argv.splice(2, 1);
/**
 * @type {{ done: string[], kills: number[], withdraws: boolean } | undefined}
 *   `kills`: other processes that die with this one; `withdraws`: nobody dies
 */
let order;
/** The random bytes of the change. They show which entry of the log is about it. */
let nonce;
let host;
const counts = new Map();
const frames = new Set();

function step(kind) {
  if (order === undefined) return;
  counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const name = `${kind} ${counts.get(kind)}`;
  const { done, kills, withdraws } = order;
  if (done.includes(name)) return;
  order = undefined;
  try {
    fs.renameSync(file, `${file}.${name}`);
  } catch {
    return; // The order was taken back.
  }
  if (withdraws) host.input((core) => core.withdrawFromChange(() => {}));
  else for (const pid of [...kills, process.pid]) process.kill(pid, 'SIGKILL');
}

/** Calls `around(run, ...args)` in place of a method. */
function wrap(owner, method, around) {
  const real = owner[method];
  owner[method] = function (...args) {
    return around(() => real.apply(this, args), ...args);
  };
}

const hasNonce = (bytes) => Buffer.from(bytes).includes(nonce);

const { startTicks } = CoreHost.prototype;
CoreHost.prototype.startTicks = function () {
  host = this;
  startTicks.call(this);
};

wrap(EpochedCore.prototype, 'changeEpoch', (run, change) => {
  order = fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, 'utf8')) : undefined;
  nonce = change.nonce;
  counts.clear();
  frames.clear();
  return run();
});

wrap(EpochedCore.prototype, 'frameReceived', (run, { peer }, bytes) => {
  if (order === undefined) return run();
  if (isCeremony(bytes)) {
    const { state, deal, agreements, closings } = decodeCeremony(bytes);
    const kind = state ? 'state' : deal ? 'deal' : closings.length > 0 ? 'closings' : 'end';
    // The position of a store moves with every vote. The rest is repeated until it changes.
    const news = JSON.stringify([peer, kind, { ...state, position: 0 }, agreements.length, closings.length]);
    if (!frames.has(news)) step(`frame with ${kind}`);
    frames.add(news);
  } else if (hasNonce(bytes)) step('frame with the last entry');
  return run();
});

wrap(LogWriter.prototype, 'append', (run, records) => {
  const isOfChange = ({ type, payload }) =>
    [RECORD_CHANGE, RECORD_CLOSING, RECORD_EPOCH].includes(type) || hasNonce(payload);
  if (order === undefined || !records.some(isOfChange)) return run();
  step('before batch');
  return run().then(() => step('after batch'));
});

for (const operation of ['link', 'rename', 'rm'])
  wrap(fs.promises, operation, (run, path) => {
    if (path.includes('/shares/') && fs.existsSync(path)) step(`file ${operation}`);
    return run();
  });
syncBuiltinESMExports();

await import('../../packages/cli/dist/bin.js');
