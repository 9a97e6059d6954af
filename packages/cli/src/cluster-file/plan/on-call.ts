/** Plans the ssh keys of `onCall`. Each is a line in `authorized_keys` of the machine's login, which forces one command. */

import { type CosignerEntry, serviceOf } from '../file/schema.js';
import { ON_CALL_MARK } from '../machines/scripts.js';
import { PROGRAM, SERVICE, SERVICE_HOME } from '../machines/service.js';
import { digestOf } from './edits.js';
import type { Draft, Edit, Seen } from './types.js';

const OURS = new RegExp(`" (\\S+ \\S+) ${ON_CALL_MARK}([\\w.-]+)$`);

export function planOnCall({ wanted: { onCall }, steps, notes, refusals }: Draft, { name, entry, probe }: Seen): void {
  if (entry.ssh === undefined || serviceOf(entry) !== 'systemd') {
    if (onCall?.length)
      notes.push(`${name} gets no keys of onCall, because it is no service that apply reaches by ssh`);
    return;
  }
  const present = String(Buffer.from(probe?.logins ?? '', 'base64')).split('\n');
  const ours = present.filter((line) => OURS.test(line));
  if (onCall === undefined && ours.length > 0)
    refusals.push(
      'The cluster has keys of onCall, and the file has none. Is the file old? Add them, or write onCall: []',
    );
  // Each administrator would see only the keys of their own login, and none could take another's away.
  if (onCall?.length && entry.sudo && !entry.ssh.includes('@'))
    refusals.push(`onCall needs one login that all administrators share. Name its user in the ssh of ${name}`);
  const lines = (onCall ?? []).map((person) => {
    const [type, body = ''] = person.key.trim().split(/\s+/);
    // sshd takes the first line of a key. So this would restrict nothing, or lock an administrator out.
    if (present.some((line) => !OURS.test(line) && !/^\s*#/.test(line) && line.includes(body)))
      refusals.push(`The on-call key of ${person.name} has a full login on ${name}. Give it a key of its own`);
    return `restrict,command="${commandFor(entry, person.name)}" ${type} ${body} ${ON_CALL_MARK}${person.name}`;
  });
  const editOf = (side: 'set' | 'left', verb: string) => (line: string) => {
    const [, key = '', person] = OURS.exec(line) ?? [];
    return { text: `${verb} the on-call key of ${person} (…${key.slice(-12)})`, [side]: digestOf('onCall', key) };
  };
  const edits: Edit[] = [
    ...ours.filter((line) => !lines.includes(line)).map(editOf('left', 'remove')),
    ...lines.filter((line) => !ours.includes(line)).map(editOf('set', 'add')),
  ];
  if (edits.length > 0)
    steps.push({ kind: 'on-call', name, text: edits.map(({ text }) => text).join('\n'), lines, edits });
}

/** It has no variable, so nothing of the caller's passes through the login's shell. */
function commandFor({ sudo }: CosignerEntry, person: string): string {
  const asRoot = sudo ? 'sudo -n --preserve-env=SSH_CONNECTION,SSH_ORIGINAL_COMMAND -- ' : '';
  return `${asRoot}/sbin/runuser -u ${SERVICE} -- ${PROGRAM} --home=${SERVICE_HOME} cluster serve --on-call=${person}`;
}
