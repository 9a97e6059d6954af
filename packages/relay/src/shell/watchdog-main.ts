/** The watchdog's process: `watchdog-main.js PID`. It kills its parent when its input falls silent, and ends with that input. */

import { writeSync } from 'node:fs';

const SILENT_MS = 1200;
/** If the whole machine has stood still, the relay gets this long to show that it runs. */
const GRACE_MS = 300;
const LOG_DESCRIPTOR = 3;

const relay = Number(process.argv[2]);
let grace: NodeJS.Timeout | undefined;
const silence = setTimeout(() => {
  grace = setTimeout(kill, GRACE_MS);
}, SILENT_MS);

// These reach the whole group of processes, and are meant for the relay.
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGUSR1', 'SIGUSR2']) process.on(signal, () => {});
process.stdin.on('close', () => process.exit(0));
process.stdin.on('data', () => {
  clearTimeout(grace);
  silence.refresh();
});

function kill(): void {
  // The id of a relay that has ended may be another process's.
  if (process.ppid !== relay) process.exit(0);
  // First, because the log may be what hangs.
  process.kill(relay, 'SIGKILL');
  const msg = `the watchdog has killed the relay, which was frozen for ${SILENT_MS + GRACE_MS} ms`;
  writeSync(LOG_DESCRIPTOR, `${JSON.stringify({ level: 'error', time: new Date().toISOString(), msg })}\n`);
}
