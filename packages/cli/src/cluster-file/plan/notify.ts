/** Plans the URLs and tokens of `notify`. The planner knows only their digests. */

import { tokenPath } from '@quorumsign/daemon/apply';
import { receiverEntries, SERVICES, type Service } from '@quorumsign/home';
import { serviceOf } from '../file/schema.js';
import { digestOf } from './edits.js';
import { differences, notifyFor } from './settings.js';
import { type Draft, isPlanned, type Seen } from './types.js';

export function planNotify(draft: Draft, machine: Seen): void {
  const { wanted, steps, later, notes, refusals } = draft;
  const { name, entry, settings, tokens = {} } = machine;
  if (!machine.hasStore && !isPlanned(draft, name, 'start', 'admit')) return;
  const notify = notifyFor(wanted, entry);
  const isHelm = serviceOf(entry) === 'helm';
  if (isHelm && notify && settings && differences(settings, { ...settings, notify }).changed.length > 0)
    later.push(`Set config.notify in Helm's values to this, and run helm upgrade: ${JSON.stringify(notify)}`);
  const named = [notify, isHelm ? settings?.notify : undefined].flatMap(receiverEntries).map(({ file }) => file);
  const remove = SERVICES.filter((service) => service in tokens && !named.includes(tokenPath(service)));
  const write = entry.settings?.notify === undefined ? outdated(draft, tokens) : [];
  const isReceiver = (service: Service): boolean => service !== 'heartbeat';
  const left = SERVICES.filter(
    (service) => write.includes(service) || (service in tokens && !remove.includes(service)),
  );
  const hasReceiver = (of: typeof notify): boolean => receiverEntries(of).some(({ service }) => isReceiver(service));
  if (!hasReceiver(notify) && (remove.some(isReceiver) || (!isHelm && hasReceiver(settings?.notify)))) {
    if (notify !== undefined) notes.push('This TURNS OFF the messages of notify');
    else
      refusals.push(
        'The cluster sends messages with notify, and the file has none. Is the file old? Add it, or write notify: {} to turn them off',
      );
  } else if (remove.some(isReceiver) && !left.some(isReceiver) && wanted.notify && !entry.settings?.notify)
    refusals.push(`${name} would lose its last working receiver. Fix the files that notify names`);
  if (write.length > 0) notes.push('After cluster apply, try the receivers with quorumsign notify test');
  const replace = write.filter((service) => service in tokens);
  const text = Object.entries({ copy: write.filter((service) => !(service in tokens)), replace, delete: remove })
    .flatMap(([verb, list]) => (list.length === 0 ? [] : `${verb} the secret of notify for ${list.join(', ')}`))
    .join('\n');
  const edits = [...write, ...remove].map((service) => {
    const given = wanted.tokens?.find((each) => each.service === service);
    const after = write.includes(service) && given && 'digest' in given ? given.digest : undefined;
    const [left, set] = [tokens[service], after].map((digest) => digest && digestOf(service, digest));
    return { text: `The secret of notify for ${service} on this computer`, left, set };
  });
  if (text !== '') steps.push({ kind: 'tokens', name, text, write, remove, edits });
}

/** A clone of the repository has no such files, and must be able to do everything else. */
function outdated({ wanted, later, notes }: Draft, present: Readonly<Record<string, string>>): Service[] {
  return (wanted.tokens ?? []).flatMap(({ service, ...found }) => {
    if ('digest' in found) return found.digest === present[service] ? [] : service;
    const problem = `notify.${service} on this computer: ${found.problem}`;
    if (service in present) notes.push(`${problem}. The machines keep the secret that they have`);
    else later.push(problem);
    return [];
  });
}
