/**
 * Decides whether others have too much access to a file. This one rule covers every secret (shares,
 * keys of certificates) and every file that others must not change.
 *
 * Users who are neither the owner nor in the file's group must have no such access. There is no
 * exception.
 *
 * The file's group may have it only if this process is in the group, and only in two cases:
 * - Root owns the file, and this process does not run as root. Then an administrator set it up in
 *   this way, as Kubernetes does with secrets (0440 or 0640, `fsGroup`). This process could not
 *   change the mode.
 * - The file is in a volume with `fsGroup`. Whenever Kubernetes mounts such a volume, it opens
 *   every file there to that group, even files that this process made with 0600. The folders show
 *   that it is such a volume: they pass their group on (setgid), the file has the same group, and
 *   no other user of this system is in it.
 *
 * So if a group such as `users` can read one of our own files, the file is still refused. That
 * group has other members, or the folder is an ordinary one.
 *
 * A folder follows the same rule, with one exception. Kubernetes mounts a secret as a folder that
 * everybody may write to, with mode 3777. It is accepted if root owns it and this process is in its
 * group. The sticky bit keeps others from replacing a file, and each file is checked by itself.
 */

import { readFile, realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';

/** The result of `stat` for a file. */
export interface FileOwnership {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** The user that runs this process. */
export interface FileUser {
  readonly uid: number;
  readonly groups: readonly number[];
}

/** `secret`: others must not read it. `public`: others must not write it. */
export type FileKind = 'secret' | 'public';

const FORBIDDEN: Readonly<Record<FileKind, number>> = { secret: 0o077, public: 0o022 };
const GROUP = 0o070;
const OTHERS = 0o007;
const SETGID = 0o2000;
const SETGID_AND_STICKY = 0o3000;
const ROOT = 0;

/**
 * Applies the rule.
 *
 * @param volumeGroup - the group of the `fsGroup` volume that has the file; undefined if it is in
 *   none
 */
export function isOpenToOthers(
  found: FileOwnership,
  {
    kind,
    user,
    volumeGroup,
  }: { readonly kind: FileKind; readonly user: FileUser; readonly volumeGroup?: number | undefined },
): boolean {
  const open = found.mode & FORBIDDEN[kind];
  if ((open & OTHERS) !== 0) return true;
  if ((open & GROUP) === 0) return false;
  if (!user.groups.includes(found.gid)) return true;
  const isGivenByRoot = found.uid === ROOT && user.uid !== ROOT;
  return !isGivenByRoot && found.gid !== volumeGroup;
}

/**
 * Whether others may use a file or folder in a way that its kind forbids. Always false on Windows,
 * which has no modes.
 */
export async function isFileOpenToOthers(
  path: string,
  found: FileOwnership & { isDirectory(): boolean },
  kind: FileKind,
): Promise<boolean> {
  const user = currentUser();
  if (user === undefined || (found.mode & FORBIDDEN[kind]) === 0) return false;
  if (found.isDirectory()) {
    if (isSecretMount(found, user)) return false;
    return isOpenToOthers(found, { kind, user, volumeGroup: await volumeGroupOf(found, user) });
  }
  // In a Kubernetes secret, each file is a link into a folder beside it.
  const folder = await stat(dirname(await realpath(path)));
  return isOpenToOthers(found, { kind, user, volumeGroup: await volumeGroupOf(folder, user) });
}

function isSecretMount({ mode, uid, gid }: FileOwnership, user: FileUser): boolean {
  return (mode & SETGID_AND_STICKY) === SETGID_AND_STICKY && uid === ROOT && user.groups.includes(gid);
}

async function volumeGroupOf({ mode, gid }: FileOwnership, user: FileUser): Promise<number | undefined> {
  if ((mode & SETGID) === 0 || !user.groups.includes(gid)) return undefined;
  const [groups, users] = await Promise.all([readTable('/etc/group'), readTable('/etc/passwd')]);
  return hasOtherMembers(gid, user.uid, { groups, users }) ? undefined : gid;
}

/**
 * Whether another user is in a group, according to group(5) and passwd(5).
 *
 * @param tables - the lines of both files, each split at its colons
 */
export function hasOtherMembers(
  gid: number,
  uid: number,
  { groups, users }: { readonly groups: readonly string[][]; readonly users: readonly string[][] },
): boolean {
  const own = users.find(([, , id]) => id === String(uid))?.[0];
  const members = groups.filter(([, , id]) => id === String(gid)).flatMap(([, , , names = '']) => names.split(','));
  if (members.some((name) => name !== '' && name !== own)) return true;
  return users.some(([, , id, group]) => group === String(gid) && id !== String(uid));
}

async function readTable(file: string): Promise<string[][]> {
  const text = await readFile(file, 'utf8').catch(() => ''); // An image without users has no such file.
  return text.split('\n').map((line) => line.split(':'));
}

function currentUser(): FileUser | undefined {
  const [uid, gid, groups] = [process.geteuid?.(), process.getegid?.(), process.getgroups?.()];
  if (uid === undefined || gid === undefined) return undefined;
  return { uid, groups: [gid, ...(groups ?? [])] };
}
