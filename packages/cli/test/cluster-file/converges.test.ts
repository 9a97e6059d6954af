// Each seed draws a job, the change after which its run is killed, something else that the operator
// does then, and a machine that is lost. The cosigners are real, so a seed does not fix their timing.
//
//     QUORUMSIGN_APPLY_RUNS=100 QUORUMSIGN_APPLY_SEED=1 npx vitest run converges

import { createHash } from 'node:crypto';
import { describe, it, onTestFinished } from 'vitest';
import { ALL } from '../running-cluster.js';
import { BadDay } from './bad-day.js';

/** The short form has a replacement, a new chain and a taken port. */
const FIRST_SEED = Number(process.env.QUORUMSIGN_APPLY_SEED ?? 9);
const RUNS = Number(process.env.QUORUMSIGN_APPLY_RUNS ?? 3);

interface Job {
  /** About as many as its run makes. */
  readonly changes: number;
  edit?(day: BadDay): unknown;
  /** Default: apply. */
  run?(day: BadDay): Promise<unknown>;
}

const ANY_TIME: Record<string, Job> = {
  'a new chain': { changes: 9, edit: ({ lab }) => lab.addChain(`side-${lab.file.chains.length}`) },
  'a refresh': { changes: 4, run: ({ lab }) => lab.forward('keys refresh') },
  'a restart': {
    changes: 6,
    edit: ({ lab }) => Object.assign(lab.file, { settings: { signing: { deadline: '3s' } } }),
  },
  'a taken port': { changes: 4, edit: (day) => day.listenAt(day.takenPort) },
  'a missing file': { changes: 2, edit: ({ lab, badRpc }) => Object.assign(lab.file.chains[0], { rpc: badRpc }) },
  'a next key': {
    changes: 9,
    run: ({ lab }) => {
      const { keyFile } = lab.addChain('unused');
      lab.file.chains.pop();
      return lab.forward('keys next', '--chain-id=main-1', `--key=${keyFile}`, '--never-signed');
    },
  },
};
const JOBS: Record<string, Job> = {
  ...ANY_TIME,
  'the first apply': { changes: 15 },
  'a replacement': { changes: 8, edit: (day) => day.replace('gamma', 'delta') },
  'a growth': {
    changes: 9,
    edit: async ({ lab }) =>
      Object.assign(lab.file, { threshold: 3, cosigners: [...lab.file.cosigners, await lab.entry('delta')] }),
  },
  'an upgrade': { changes: 3, edit: ({ outdated }) => ALL.map((name) => outdated.add(name)) },
};
const OTHERS: Record<string, Job> = {
  ...ANY_TIME,
  'a pause': { changes: 1, run: ({ lab }) => lab.forward('pause', 'main-1') },
  'a resume': { changes: 1, run: ({ lab }) => lab.forward('resume', '--floor=5', 'main-1') },
  'new certificates': { changes: 3, run: ({ lab }) => lab.apply({ renewCertificates: true }) },
  'the old chains': { changes: 2, edit: ({ lab }) => lab.file.chains.splice(1) },
};

function dayOf(seed: number) {
  const draw = (what: string, count: number): number =>
    createHash('sha256').update(`${seed} ${what}`).digest().readUInt32BE() % count;
  // Ten seeds in a row have every job.
  const job = Object.keys(JOBS)[(seed * 3) % Object.keys(JOBS).length];
  const other = Object.keys(OTHERS)[draw('other', Object.keys(OTHERS).length)];
  return { seed, job, other, draw };
}

describe('apply converges or names a way out that works (property)', () => {
  const days = Array.from({ length: RUNS }, (_, at) => dayOf(FIRST_SEED + at));

  it.each(days)('seed $seed: $job, then $other', async ({ job, other, draw }) => {
    const day = await BadDay.create();
    onTestFinished(() => day.end());
    const { lab } = day;
    const begin = async ({ edit, run }: Job, after: number): Promise<void> => {
      await edit?.(day);
      if (after > 0) await day.cut(after, run && (() => run(day)));
      lab.context.tell(`> killed after ${after} changes`);
    };
    if (job !== 'the first apply') await day.converge();
    lab.told = '';
    await begin(JOBS[job], 1 + draw('cut', JOBS[job].changes));
    // Half of the edits are first applied when the machine is lost.
    const isOnlyEdited = OTHERS[other].edit !== undefined && draw('edited', 2) === 0;
    await begin(OTHERS[other], isOnlyEdited ? 0 : 1 + draw('second cut', OTHERS[other].changes));
    const { name } = lab.file.cosigners[draw('lost', lab.file.cosigners.length)];
    const successor = [name, name, 'omega', 'omega', undefined][draw('successor', 5)];
    if (successor !== undefined) {
      lab.context.tell(`> ${name} is lost, and ${successor} comes`);
      await day.lose(name, successor);
    }
    await day.converge();
  });
});
