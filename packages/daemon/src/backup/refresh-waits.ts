/**
 * Whether a scheduled refresh has to wait for backups. Pure.
 *
 * A refresh destroys the shares of an epoch, and shares of two epochs do not fit together. If disks
 * are lost before the new epoch is backed up, only t backups of the old one give the key back. So
 * one member that requires backups makes the refresh wait for those of all.
 */

import type { StatusJson } from '../status/status-schema.js';

interface Said {
  readonly epoch: number;
  readonly backup?: StatusJson['backup'];
}

/**
 * @param answers - what the others have said last. One that requires backups also holds back by itself
 * @returns undefined if the refresh may begin
 */
export function refreshWaitsFor(
  own: Said & { readonly cosigner: string; readonly peers: readonly { readonly name: string }[] },
  answers: readonly { readonly name: string; readonly status?: Said | undefined }[],
): string | undefined {
  const { epoch } = own;
  const members = [
    { name: own.cosigner, status: own },
    ...own.peers.map(({ name }) => ({ name, status: answers.find((each) => each.name === name)?.status })),
  ];
  if (!members.some(({ status }) => status?.backup?.required === true)) return undefined;
  const lacking = members.filter(({ status }) => status?.epoch !== epoch || status.backup?.current !== true);
  if (lacking.length === 0) return undefined;
  const words = lacking.map(({ name, status }) => (status === undefined ? `${name} (it does not answer)` : name));
  return `it waits for a backup of epoch ${epoch} on ${words.join(', ')}; see quorumsign status`;
}
