/** `doctor` with `--file`. Only root can try a credential, so that finding is added here. */

import { z } from 'zod';
import { lockedOut } from '../plan/fitness.js';
import type { Seen } from '../plan/types.js';
import type { Answer } from './request.js';

const answerSchema = z.looseObject({ findings: z.array(z.unknown()) });
const AT_RISK = 'An update of Secure Boot would lock it (PCR 7). Run quorumsign cluster apply';

export function withCredential(answer: Answer, machine: Seen | undefined): Answer {
  const locked = machine && lockedOut(machine);
  if (locked === undefined && machine?.probe?.fitness?.credential !== 'pcr7') return answer;
  const finding = { grade: locked ? 'bad' : 'slow', what: 'credential', code: 'credential', text: locked ?? AT_RISK };
  const said = answerSchema.safeParse(answer.result).data;
  if (said === undefined)
    return { ...answer, refusal: { code: 'FAILED', message: `${answer.refusal?.message ?? ''}\n${finding.text}` } };
  const result = { ...said, ...(locked && { ok: false }), findings: [...said.findings, finding] };
  return { ...answer, result, code: answer.code || (locked ? 1 : 0) };
}
