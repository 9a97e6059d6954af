export const NOBODY = 65534;

/** Node 20 refuses root a change of user if it is linked to a libuv without its patch, as conda-forge's is. */
export const isStuckAsRoot = (() => {
  if (process.getuid?.() !== 0) return false;
  try {
    process.seteuid?.(0);
    return false;
  } catch (error) {
    if (!String(error).includes('CVE-2024-22017')) throw error;
    return true;
  }
})();
if (isStuckAsRoot) console.warn('!! SKIPPED the tests as another user: this build of Node refuses seteuid');

/** Runs the action without root's rights, because file modes do not stop root. */
export async function unprivileged<T>(action: () => Promise<T>): Promise<T> {
  if (process.getuid?.() !== 0) return await action();
  process.seteuid?.(NOBODY);
  try {
    return await action();
  } finally {
    process.seteuid?.(0);
  }
}
