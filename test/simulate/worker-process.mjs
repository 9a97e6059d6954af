// One worker of simulate.mjs, in its own process. Whatever it leaks or breaks is gone when the
// process ends.

import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/**
 * Gives young objects much room from the start, because most objects of a schedule are gone when it
 * ends. There is a worker for each core. So threads that help one worker to collect garbage or to
 * compile would only slow down the others.
 */
const FLAGS = ['--min-semi-space-size=128', '--max-semi-space-size=128', '--single-threaded'];

export class WorkerProcess {
  #process;

  /** @param program - the worker's file, in this tree or in a copy of it */
  constructor(program = new URL('worker.mjs', import.meta.url)) {
    this.#process = spawn(process.execPath, [...FLAGS, fileURLToPath(program)], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
  }

  run(slice) {
    return new Promise((resolve, reject) => {
      const ended = (code) =>
        reject(new Error(`a worker ended with ${code} in seeds ${slice.from} to ${slice.to - 1}`));
      this.#process.once('exit', ended);
      this.#process.once('message', (result) => {
        this.#process.off('exit', ended);
        resolve(result);
      });
      this.#process.send(slice);
    });
  }

  stop() {
    this.#process.kill();
  }
}
