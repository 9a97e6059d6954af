/** Makes the secret of a new home, and tries or replaces that of an existing one. */

import { join } from 'node:path';
import { isProblem, refused } from '@quorumsign/base';
import { lockedSharesSchema, NEXT_KEY_FILE, type PartRequest, PREPARED_KEY_FILE } from '@quorumsign/daemon/apply';
import { lockShare, unlockShare } from '@quorumsign/home/keystore';
import { passphraseCommandFor, releaseOf, serviceOf } from '../file/schema.js';
import type { Host } from '../machines/host.js';
import type { Session } from './session.js';

/** Where the Helm chart mounts it. */
const POD_PASSPHRASE = '/run/quorumsign/passphrase';

/** @throws Problem `machine` */
export async function makeSecret({ wanted, run, observed }: Session, host: Host): Promise<void> {
  const init = (file: string): string[] => keysInit(host, file, join(host.home, PREPARED_KEY_FILE));
  const command = passphraseCommandFor(wanted, host.entry);
  const ofPod =
    host.entry.kubectl && observed.seen.find(({ name }) => name === host.name)?.settings?.keys?.passphraseCommand;
  if (ofPod) await host.change({ do: 'make-secret', run, command: ofPod });
  else if (serviceOf(host.entry) === 'helm') await host.must(init(POD_PASSPHRASE));
  else if (command === undefined) await host.script('secret', init('/dev/stdin'));
  else {
    await host.script('no-credential', [releaseOf(wanted, host.entry)?.name ?? 'quorumsign']);
    await asService(host, { do: 'make-secret', run, command });
  }
}

/**
 * Opens the home's key as the next start would.
 *
 * @param command - a `keys.passphraseCommand` that is not written yet
 * @throws Problem `REFUSED`, `machine`
 */
export async function trySecret(host: Host, command?: string[]): Promise<void> {
  if (serviceOf(host.entry) !== 'systemd') return;
  await asService(host, { do: 'try-secret', command }).catch((error: unknown) => {
    if (!isProblem(error, 'MACHINE_FAILED')) throw error;
    const kept = command ? 'its keys.passphraseCommand was not changed' : 'it was not stopped. Keep it running';
    throw refused(
      `${host.name} could not open its key shares at a start, so ${kept}. See docs/backups.md#the-passphrase-of-a-home\n${error.text}`,
    );
  });
}

async function asService(host: Host, request: PartRequest): Promise<void> {
  await host.script('as-service', [host.program], { stdin: JSON.stringify(request) });
}

function keysInit(host: Host, passphraseFile: string, out: string): string[] {
  return host.command(['keys', 'init', `--passphrase-file=${passphraseFile}`, `--out=${out}`]);
}

/**
 * Makes a new passphrase and a new key for a home, also if the old ones are lost. Its cosigner may be running.
 *
 * The backup key opens the key shares, and stays on this computer. Only a key with this cosigner's name is tried,
 * because a compromised machine could send the files of another.
 *
 * @returns stops the cosigner, and puts both in use
 * @throws Problem `REFUSED`, `machine`
 */
export async function prepareSecret(session: Session, host: Host): Promise<(then: 'start' | '') => Promise<void>> {
  const { wanted, keyring, run } = session;
  const next = join(host.home, NEXT_KEY_FILE);
  await host.script('new-secret', [next, ...keysInit(host, '/dev/stdin', next)]);
  const { homeKey, shares: locked } = await host.part(lockedSharesSchema, { do: 'locked-shares', run });
  const backupKeys = wanted.backupKeys.filter(({ name }) => name === host.name);
  const keys = await keyring.backupKeys({ ...wanted, backupKeys });
  const listed = session.seen(host.name)?.settings?.keys?.backup ?? [];
  const shares: { before: string; after: string }[] = [];
  for (const { file, content: before } of locked) {
    const tries = keys.map(async (key) => {
      const text = await unlockShare(file, Buffer.from(before, 'base64'), { homeKey: key });
      // After a power cut, the same backup key has to open it again.
      const backup = [...new Set([...listed, key.recipient])];
      return await lockShare(new TextDecoder().decode(text), { recipient: homeKey, backup }).finally(() =>
        text.fill(0),
      );
    });
    const after = await Promise.any(tries).catch(() => undefined);
    if (after === undefined)
      throw refused(
        `No backup key of ${host.name} in ${wanted.offline} opens its file ${JSON.stringify(file)}, so it keeps its secret. Bring that key, or do what quorumsign keys show says of the file. If neither helps, see docs/members.md#a-disk-is-gone`,
      );
    shares.push({ before, after: Buffer.from(after).toString('base64') });
  }
  const stdin = JSON.stringify({ do: 'relock', run, homeKey, shares } satisfies PartRequest);
  return async (then) =>
    void (await host.script('use-secret', [then, ...host.command(['cluster', 'part', '/dev/stdin'])], { stdin }));
}
