/** How a command asks the running cosigner, over the admin socket of its home. */

import { isProblem, Problem } from '@quorumsign/base';
import { assertHome, homePaths } from '@quorumsign/home';
import { type AdminRequest, adminRequest } from '@quorumsign/net/http';
import { z } from 'zod';
import type { GlobalOptions } from '../context.js';

/** zod would compile a checker for each schema, which takes longer than checking one answer without it. */
const ONCE = { jitless: true };

/** For an answer that says nothing but yes. */
export const DONE = z.unknown();

const refusalSchema = z.object({
  error: z.string(),
  code: z.string().optional(),
  /** A reload that is refused for some chains has applied the rest. */
  changes: z.array(z.string()).optional(),
});

/** @throws Problem `REFUSED` with the reason; `ADMIN_UNREACHABLE`, …; `FILE` if the directory is no home */
export async function ask<Answer>(
  { home }: GlobalOptions,
  path: string,
  schema: z.ZodType<Answer>,
  more: Omit<Partial<AdminRequest>, 'path'> = { body: {} },
): Promise<Answer> {
  const request = { method: 'POST', path, ...more } as const;
  const { status, body } = await adminRequest(homePaths(home).adminSocket, request).catch(async (error: unknown) => {
    // The error asks the operator to start the cosigner. That would not help in a folder that is no
    // home, so check this first.
    if (isProblem(error, 'ADMIN_UNREACHABLE')) await assertHome(home);
    throw error;
  });
  if (status === 200) return schema.parse(body, ONCE);
  const { error = `answer ${status}`, code, changes } = refusalSchema.safeParse(body).data ?? {};
  throw new Problem('REFUSED', error.replace(/^REFUSED: /, ''), { reason: code, ...(changes && { changes }) });
}

/** For `catch`, where a command has another way if no cosigner runs. */
export function ifStopped(error: unknown): undefined {
  if (!isProblem(error, 'ADMIN_UNREACHABLE')) throw error;
}
