/**
 * Root must not write in the home of a cosigner that runs as another user. The cosigner
 * could not read the new files. And by a link in the home, that user could lead root to any file of
 * the machine.
 *
 * Any other user may write there: in Kubernetes, the home belongs to root, and the cosigner writes
 * by its group.
 */

import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { usageError } from '@quorumsign/base';

/** @throws Problem `USAGE` if this is root, and the home belongs to somebody else */
export async function assertNotRootIn(home: string): Promise<void> {
  if (process.getuid?.() !== 0 || !existsSync(home)) return;
  const { uid } = await stat(home);
  if (uid === 0) return;
  throw usageError(
    `this runs as root, but ${home} belongs to user ${uid}; nothing was changed. Run it as that user: sudo -u '#${uid}' quorumsign …, or in its container`,
  );
}
