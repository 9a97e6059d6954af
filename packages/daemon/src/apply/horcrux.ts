/** What `cluster apply` asks of a home that takes over from the Horcrux on its machine. */

import type { HomeContext } from '@quorumsign/home';
import { z } from 'zod';

export const horcruxStepSchema = z.object({});

export function doHorcruxStep(
  _context: HomeContext,
  _home: string,
  _step: z.infer<typeof horcruxStepSchema>,
): Promise<object> {
  throw new Error('expected a step');
}
