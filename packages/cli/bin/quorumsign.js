#!/bin/sh
':' //; command -v node >/dev/null || { echo 'quorumsign: there is no node in the PATH. Install Node.js 26 or newer.' >&2; exit 2; }
':' //; export MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=131072
':' //; exec node --inspect-port=192.0.2.1:1024 --max-semi-space-size=8 --no-parallel-scavenge --max-old-space-size=256 -- "$0" "$@"

// This file is a shell script and a module. The shell runs the lines above and becomes Node, in the
// same process. To Node each of them is a string and a comment. The first line cannot hold the
// options: Linux before 5.1 cuts it at 127 characters, and the `env` of BusyBox cannot split it.
// The container image has no shell, so `deploy/release/image.mjs` makes its start from these lines.
//
// The two limits (MiB) keep a cosigner's memory small. Without them Node lets the heap grow to what
// the machine has. The live heap is about 40 MiB, and large messages are outside of it. For such a
// small heap, the running thread collects young garbage faster than helper threads, which have to
// be woken first. They do mark the old heap, so that no vote waits for that.
//
// SIGUSR1 opens Node's debugger. Through it every user of the machine could read the key share. So
// the debugger gets an address that no machine has (RFC 5737). It never opens, no matter how early
// the signal comes. `--disable-sigusr1` would say this plainly, but a Node that is too old would end
// at that option, before it is refused below with the reason.
//
// The two variables are for glibc, which manages the memory outside of the heap. It keeps the
// memory of large messages, unless each of them is mapped by itself and the threads share arenas.
// Other C libraries ignore the two variables.
//
// This launcher is plain JavaScript and committed, so that npm can link it before anything is
// built.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

// An older Node would end somewhere with a message that names another reason.
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`quorumsign: expected Node.js 26 or newer, found ${process.versions.node}\n`);
  process.exit(2);
}

// A cosigner needs unix sockets, file modes, and directories that can be synced.
if (process.platform === 'win32') {
  process.stderr.write('quorumsign: Windows is not supported. Use Linux or macOS, or the container image.\n');
  process.exit(2);
}

// Tools that rotate logs send these two signals. With a handler, SIGUSR1 no longer reaches the
// debugger, even if `node` runs this file without the options at its top. And SIGUSR2 no
// longer ends the process.
for (const signal of ['SIGUSR1', 'SIGUSR2']) process.on(signal, () => {});

const built = new URL('../dist/linked/bin.cjs', import.meta.url);
if (existsSync(fileURLToPath(built))) {
  assertWhole(fileURLToPath(new URL('.', built)));
  createRequire(built)('./bin.cjs');
} else {
  process.stderr.write(
    'quorumsign: not built yet. In a clone, run npm ci && npm run build. Otherwise pack or install it again, with --ignore-scripts=false.\n',
  );
  process.exitCode = 1;
}

// An empty file runs without an error, and a thread's file is missed only when the cosigner runs.
function assertWhole(directory) {
  try {
    for (const [name, size] of JSON.parse(readFileSync(`${directory}sizes.json`, 'utf8')))
      if (statSync(directory + name).size < size) throw new Error(`${directory}${name} is cut short`);
  } catch (error) {
    process.stderr.write(`quorumsign: this installation is incomplete (${error.message}). Install it again.\n`);
    process.exit(1);
  }
}
