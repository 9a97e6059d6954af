/**
 * Has a frozen relay killed, so that its supervisor starts another. The watchdog is a process, because a
 * thread would be stopped together with the relay. It gets a byte twice a second.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { type Logger, messageOf, Throttle, ThrottledLog } from '@quorumsign/base';

const BEAT_MS = 500;
/** The same file from the sources and from the build. */
const MAIN = new URL('../../dist/shell/watchdog-main.js', import.meta.url);

/** @returns a function that stops it */
export function startWatchdog(logger: Logger): () => void {
  if (process.pid === 1) {
    const next = 'Use docker run --init, shareProcessNamespace in a pod, or a liveness probe of /healthz';
    logger.warn({}, `no watchdog, because nothing in a container can kill its first process. ${next}`);
    return () => {};
  }
  const log = new ThrottledLog(logger, new Throttle(() => performance.now()));
  let child: ChildProcess | undefined;
  const lost = (cause: unknown): void => {
    child = undefined;
    log.say('warn', '', { reason: messageOf(cause) }, 'the watchdog has ended, and is started again');
  };
  // The first beat starts it, so that it takes no CPU while the cosigners connect.
  const timer = setInterval(() => {
    try {
      child ??= launch()
        .once('error', lost)
        .once('exit', (code, signal) => lost(code ?? signal));
      if (child.stdin?.writableLength === 0) child.stdin.write('.');
    } catch (error) {
      lost(error);
    }
  }, BEAT_MS);
  return () => {
    clearInterval(timer);
    child?.removeAllListeners('exit').kill('SIGKILL');
  };
}

function launch(): ChildProcess {
  const child = spawn(process.execPath, ['--disable-sigusr1', fileURLToPath(MAIN), String(process.pid)], {
    // As a standard stream, the log would be made blocking, for the relay too.
    stdio: ['pipe', 'ignore', 'ignore', 2],
  });
  child.stdin?.on('error', () => {}); // Its exit is reported.
  return child;
}
