// A cosigner that profiles itself from a SIGUSR2 until it ends. It is for tests with throwaway keys only: the
// program itself refuses `--cpu-prof`. `node profiled-build.mjs NAME.cpuprofile|NAME.heapprofile start …`

import { writeFileSync } from 'node:fs';
import { Session } from 'node:inspector';

const [file] = process.argv.splice(2, 1);
const GARBAGE_TOO = { includeObjectsCollectedByMajorGC: true, includeObjectsCollectedByMinorGC: true };
const [start, stop, options] = file.endsWith('.heapprofile')
  ? ['HeapProfiler.startSampling', 'HeapProfiler.stopSampling', { samplingInterval: 8192, ...GARBAGE_TOO }]
  : ['Profiler.start', 'Profiler.stop', {}];
// A session inside the process opens no port, and answers at once.
const session = new Session();
session.connect();
session.post('Profiler.enable');
process.once('SIGUSR2', () => {
  session.post(start, options);
  process.on('exit', () =>
    session.post(stop, (error, result) => {
      if (error) throw error;
      writeFileSync(file, JSON.stringify(result.profile));
    }),
  );
});
await import('../../packages/cli/dist/bin.js');
