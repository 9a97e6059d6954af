/** `doctor` with `--file`. Only root can try a credential, and only this computer has `offline`, so those findings are added here. */

import { z } from 'zod';
import { offlineKeys, type Wanted } from '../file/schema.js';
import { lockedOut } from '../plan/fitness.js';
import { strayKeyTexts } from '../plan/offline.js';
import type { Fitness, Seen } from '../plan/types.js';
import type { Answer } from './request.js';

const answerSchema = z.looseObject({ findings: z.array(z.unknown()) });
const APPLY = 'Run quorumsign cluster apply';
const OPENING: Readonly<Partial<Record<Fitness['credential'], Row>>> = {
  opens: { grade: 'fine', text: 'It is sealed with the TPM' },
  'no-tpm': { grade: 'fine', text: 'This machine has no TPM, so a copy of its whole disk opens the key shares' },
  'tpm-unused': { grade: 'bad', text: `It does not use the TPM, so a copy of the whole disk opens it. ${APPLY}` },
  pcr7: { grade: 'slow', text: `An update of Secure Boot would lock it (PCR 7). ${APPLY}` },
};

interface Row {
  readonly grade: 'fine' | 'slow' | 'bad';
  readonly text: string;
}

export function withCredential(answer: Answer, machine: Seen | undefined): Answer {
  const locked = machine && lockedOut(machine);
  const row: Row | undefined = locked
    ? { grade: 'bad', text: locked }
    : OPENING[machine?.probe?.fitness?.credential ?? 'other'];
  if (row === undefined) return answer;
  const [isFine, isBad] = [row.grade === 'fine', row.grade === 'bad'];
  const finding = { ...row, what: 'credential', ...(!isFine && { code: 'credential' }) };
  const said = answerSchema.safeParse(answer.result).data;
  if (said === undefined && isFine) return answer;
  if (said === undefined)
    return { ...answer, refusal: { code: 'FAILED', message: `${answer.refusal?.message ?? ''}\n${finding.text}` } };
  const result = { ...said, ...(isBad && { ok: false }), findings: [...said.findings, finding] };
  return { ...answer, result, code: answer.code || (isBad ? 1 : 0) };
}

export function offlineFindings(wanted: Wanted): Answer[] {
  const texts = offlineKeys(wanted)
    .filter(({ isSealed }) => !isSealed)
    .map(({ file }) => `${file} is a private key in the clear. quorumsign cluster apply seals it`);
  const findings = [...texts, ...strayKeyTexts(wanted), ...wanted.unusable].map((text) => ({
    grade: 'slow',
    what: 'offline keys',
    code: 'offline-keys',
    text,
  }));
  return findings.length === 0 ? [] : [{ name: 'here', code: 0, result: { ok: true, findings }, text: '' }];
}
