import { expect, it } from 'vitest';
import { machineProblems } from '../../src/cluster-file/recover/plan/machines.js';
import { machine, planned, STOPPED, status, WANTED } from './planned.js';

const release = 'quorumsign-1.0.0-linux-x64.tar.gz';
const REFUSED = [expect.stringContaining('beta has release 1.1.0, and the file names 1.0.0')];

it.each([
  ['1.1.0', '1.0.0', REFUSED],
  ['1.0.0', '1.1.0', REFUSED],
  [undefined, '1.1.0', REFUSED],
  ['1.0.0', '1.0.0', []],
  ['0.9.0', '0.9.0', []],
])('apply and recover agree on a machine that runs %s and would start %s', (version, linked, refusals) => {
  const beta = {
    ...machine('beta'),
    ...(version === undefined ? STOPPED : status('beta', { version })),
    probe: { ...machine('beta').probe, linked: `quorumsign-${linked}-linux-x64` },
  };
  const situation = {
    wanted: { ...WANTED, release },
    observed: { seen: [beta], away: [], unreadable: [] },
    flags: { lost: [], destroyed: [], restored: [] },
  };
  expect(planned({ beta }, { release }).refusals).toEqual(refusals);
  expect([...machineProblems(situation, ['beta'])]).toEqual(refusals);
});
