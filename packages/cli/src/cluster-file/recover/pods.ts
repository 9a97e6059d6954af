/**
 * Helm starts and stops the cosigners in pods. That one does not answer proves nothing, because Kubernetes starts it
 * again at any moment. So a recovery reads from Kubernetes itself what each pod runs, and what its successor would.
 */

import { refused } from '@quorumsign/base';
import { z } from 'zod';
import { parseJson } from '../../channel/messages.js';
import type { Session } from '../apply/session.js';
import { replyOf } from '../machines/as-command.js';
import { machineProblem } from '../machines/failure.js';
import { podProblems } from './plan/machines.js';
import type { Flags, Pod } from './plan/types.js';

const spec = z.object({ containers: z.array(z.object({ name: z.string(), args: z.array(z.string()).default([]) })) });
const listSchema = z.object({
  items: z.array(z.object({ spec: z.union([spec, z.object({ template: z.object({ spec }) })]) })),
});

export async function readPods({ context, wanted, hosts }: Session): Promise<Pod[]> {
  const pods = hosts.filter(({ entry }) => entry.kubectl !== undefined);
  return await Promise.all(
    pods.map(async ({ name, entry }): Promise<Pod> => {
      const outcome = await context.connect(entry, wanted).describe?.();
      if (outcome && outcome.code !== 0) return { name, problem: machineProblem(name, replyOf(outcome)).text };
      // kubectl prints nothing if it finds neither.
      const { items } = parseJson(listSchema, outcome?.stdout.trim() || '{"items":[]}') ?? {};
      if (items === undefined) return { name, problem: 'its answer cannot be read' };
      const isPaused = items
        .map((item) => ('template' in item.spec ? item.spec.template.spec : item.spec).containers)
        .every((all) => all.some((each) => each.name === 'cosigner' && each.args.includes('--paused')));
      return items.length === 0 ? { name, problem: 'it finds no such pod' } : { name, isPaused };
    }),
  );
}

/** Helm may have run since the plan. @throws Problem `REFUSED` */
export async function assertPodsPaused(session: Session, flags: Flags): Promise<void> {
  const problems = [...podProblems({ observed: session.observed, flags, pods: await readPods(session) })];
  if (problems.length > 0) throw refused(['No store was changed.', ...problems].join('\n'));
}
