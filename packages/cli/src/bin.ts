/** The program: runs one command line on the real system and ends with its exit code. */

import { keepMemoryOutOfCores } from './exposure.js';
import { main } from './main.js';
import { systemContext } from './system-context.js';

// Only the owner may use the files and folders that this program makes. With a looser mask, others
// could read files that Node creates by itself. With a stricter mask, nobody could enter the
// folders.
process.umask(0o077);
keepMemoryOutOfCores();
// The launcher does this even earlier. Without a handler, SIGUSR1 would open Node's debugger at any
// later time.
for (const signal of ['SIGUSR1', 'SIGUSR2']) process.on(signal, () => {});
const context = systemContext();
void main(process.argv.slice(2), context, (code) => void context.exit(code));
