/** `members admit`: the flags for the homes of new cosigners, and what to do with those homes. */

import { join } from 'node:path';
import { admitNewcomers, isNewName, offlinePassphraseOf, planAdmission } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../../context.js';
import { parseHttp } from '../../create/plan-cluster.js';
import { locksForNewHomes } from '../../create/share-locks.js';
import { describeChange, ID_SHOWN } from './describe-change.js';

export interface AdmitFlags {
  /** Of the file, hexadecimal. An altered one could lead a new cosigner to the nodes of a stranger. */
  readonly sha256: string;
  readonly ca: string;
  readonly out: string;
  /** Instead of `out`: where values and Secrets for the Helm chart are written. */
  readonly helm: string | undefined;
  /** NAME=HOST:PORT, or HOST:PORT for all. */
  readonly http: readonly string[];
  /** NAME=FILE */
  readonly homeKey?: readonly string[];
  readonly passphraseFile: string | undefined;
  readonly plaintextShares: boolean;
}

/** @throws Problem `USAGE`; and as `planAdmission` and `admitNewcomers` */
export async function membersAdmit(
  file: string,
  flags: AdmitFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { helm } = flags;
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
      : `${applied}, with an empty volume for ${name} (docs/operation/kubernetes.md)`;
  });
  printAnswer(context, options, {
    json: { id, homes: newcomers.map(({ name }) => join(out, helm === undefined ? name : `${name}.yaml`)) },
    text: [
      summary,
      ...next,
      `then on the others: quorumsign members apply ${id.slice(0, ID_SHOWN)}. Delete the copies here`,
    ].join('\n'),
  });
}
