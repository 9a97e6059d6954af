/** `members admit`: the flags for the homes of new cosigners, and what to do with those homes. */

import { join } from 'node:path';
import { admitNewcomers, isNewName, offlinePassphraseOf, planAdmission } from '@quorumsign/home';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import { type CommandContext, type GlobalOptions, withoutControls } from '../../context.js';
import { parseHttp } from '../../create/create-options.js';
import { locksForNewHomes } from '../../create/share-locks.js';
import { describeChange, ID_SHOWN } from './members-text.js';

/** @throws Problem `USAGE`; and as `planAdmission` and `admitNewcomers` */
export async function membersAdmit(
  flags: Input<'members admit'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { file, helm } = flags;
  // Without the checksum, an altered file could lead a new cosigner to the nodes of a stranger.
  const plan = await planAdmission({ file, sha256: flags.sha256, out: helm ?? flags.out, isHelm: helm !== undefined });
  const { admitted, newcomers, out } = plan;
  const { id, change } = admitted;
  const names = newcomers.map(({ name }) => name);
  const http = flags.http.map((text) => parseHttp(text, names));
  const summary = describeChange(id, change);
  const { toCheck } = await admitNewcomers(context, {
    plan,
    ca: flags.ca,
    offlinePassphrase: offlinePassphraseOf(context, options),
    http,
    summary,
    locks: () => locksForNewHomes(flags, names, context),
    onWritten: (name) => context.stderr.write(`${name}: ${helm === undefined ? 'home' : 'Secrets'} written\n`),
  });
  context.stderr.write(`${withoutControls(toCheck.join('\n'))}\n`);
  const next = newcomers.map((newcomer) => {
    const { name, address } = newcomer;
    if (helm === undefined)
      return `copy ${join(out, name)} to the machine of ${address}, and there: quorumsign start --home HOME${flags.plaintextShares ? '' : ' --passphrase-file FILE'}`;
    const applied = `kubectl apply --server-side --force-conflicts -n NAMESPACE -f ${join(out, `${name}.yaml`)}`;
    return isNewName(newcomer, change)
      ? `${applied}, then helm upgrade with your values and ${join(out, `${name}-values.yaml`)}`
      : `${applied}, with an empty volume for ${name} (docs/kubernetes.md)`;
  });
  return {
    json: { id, homes: newcomers.map(({ name }) => join(out, helm === undefined ? name : `${name}.yaml`)) },
    text: [
      summary,
      ...next,
      `then on the others: quorumsign members apply ${id.slice(0, ID_SHOWN)}. Delete the copies here`,
    ].join('\n'),
  };
}
