// A cosigner whose disk and clock do what a control file says, and whose code can have faults. It
// is for tests only. `node test-build.mjs CONTROL start …`: the program with the arguments after
// the control file.

import fs from 'node:fs';
import { usePatches } from './patches.mjs';

const [file] = process.argv.splice(2, 1);
const LOOK_MS = 20;
/** Within the first record. Half a write would tear only the zeros that fill its block. */
const TORN_BYTES = 40;
/**
 * @type {{ writeMs?: number, writeError?: string, lateMs?: number, tears?: boolean, clockMs?: number, patches?: string[], isMute?: boolean }}
 *   `writeMs`: every write takes longer; `lateMs`: it is reported done before it is written;
 *   `tears`: the process dies in the middle of the next one
 */
let control = read();
setInterval(() => {
  control = read();
}, LOOK_MS).unref();

function read() {
  try {
    return JSON.parse(fs.readFileSync(file, 'utf8'));
  } catch {
    return control ?? {}; // It is being written at this moment.
  }
}

// Only the store writes with this function.
const write = fs.write;
const patched = (fd, bytes, offset, length, position, done) => {
  const { writeMs = 0, writeError, lateMs, tears = false } = control;
  if (writeError !== undefined) {
    setImmediate(done, Object.assign(new Error(writeError), { code: writeError }), 0);
  } else if (tears) {
    fs.writeSync(fd, bytes, offset, TORN_BYTES, position);
    process.kill(process.pid, 'SIGKILL');
  } else if (lateMs !== undefined) {
    const copy = Uint8Array.from(bytes.subarray(offset, offset + length));
    setTimeout(() => write(fd, copy, 0, length, position, () => {}), lateMs);
    setImmediate(done, null, length);
  } else if (writeMs > 0) setTimeout(() => write(fd, bytes, offset, length, position, done), writeMs);
  else write(fd, bytes, offset, length, position, done);
};
Object.assign(fs, { write: patched });

const RealDate = Date;
globalThis.Date = /** @type {DateConstructor} */ (
  class extends RealDate {
    constructor(...given) {
      // @ts-expect-error Date takes any of its own arguments.
      super(...(given.length === 0 ? [RealDate.now() + (control.clockMs ?? 0)] : given));
    }

    /** @override */
    static now() {
      return RealDate.now() + (control.clockMs ?? 0);
    }
  }
);

Object.assign(globalThis, { isMute: () => control.isMute === true });
if (control.patches !== undefined) usePatches(control.patches);
await import('../../packages/cli/dist/bin.js');
