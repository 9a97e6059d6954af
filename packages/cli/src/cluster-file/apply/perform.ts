/** Takes one step for the cosigners. Whether it may be taken is for the planner to say. */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { refused } from '@quorumsign/base';
import { fileProblem, readReceivers } from '@quorumsign/home';
import { writePrivateFile } from '@quorumsign/home/keystore';
import { z } from 'zod';
import { releaseOf } from '../file/schema.js';
import type { Host } from '../machines/host.js';
import { revisionsOf } from '../plan/edits.js';
import { isSame } from '../plan/settings.js';
import type { Step } from '../plan/types.js';
import { fetchBackup } from './backups.js';
import { admit, approve, deal, settingsText } from './deliveries.js';
import { issueCertificate, makeBackupKey, sealKeys } from './offline.js';
import { makeSecret, prepareSecret, trySecret } from './secret.js';
import type { Session } from './session.js';
import { activate } from './starts.js';

/** An archive has about 40 MB. */
export const UPLOAD_MS_MAX = 8 * 60_000;

/** @throws Problem, Problem `key`, `certificate`, `machine` */
export async function perform(session: Session, step: Step): Promise<void> {
  await take(session, step);
  const { name, edits = [] } = step;
  const { context, run, observed } = session;
  if (edits.length === 0 || session.seen(name)?.revisions === undefined) return;
  const revision = {
    number: (revisionsOf(observed.seen)[0]?.number ?? 0) + 1,
    at: context.now().toISOString(),
    by: context.act?.by ?? run,
    left: edits.flatMap(({ left }) => left ?? []),
    set: edits.flatMap(({ set }) => set ?? []),
  };
  await session.host(name).change({ do: 'revision', run, revision });
}

async function take(session: Session, step: Step): Promise<void> {
  const { run, wanted } = session;
  const host = (): Host => session.host(step.name);
  switch (step.kind) {
    case 'install':
      return await install(session, host());
    case 'secret':
      return await makeSecret(session, host());
    case 'new-secret':
      // Whether it may start is for the planner to say.
      return await (await prepareSecret(session, host()))('');
    case 'reseal':
      return void (await host().script('reseal', []));
    case 'backup-key':
      return await makeBackupKey(session, step.name);
    case 'seal':
      return await sealKeys(session);
    case 'deal':
      return await deal(session, step);
    case 'accept':
      return await host().change({ do: 'accept', run });
    case 'pin':
      return await writePrivateFile(wanted.pin.file, session.observed.seen.find(({ ca }) => ca)?.ca ?? '');
    case 'start':
      return await activate(session, { kind: 'start', name: step.name });
    case 'restart':
      return await activate(session, step);
    case 'settings': {
      const command = step.settings.keys?.passphraseCommand;
      // A reload takes any command, and only the next start would show a wrong one.
      if (command && !isSame(command, session.seen(step.name)?.settings?.keys?.passphraseCommand))
        await trySecret(host(), command);
      session.replacedSettings.set(step.name, session.seen(step.name)?.settings);
      return await host().change({ do: 'settings', run, text: settingsText(step.settings), needs: step.needs });
    }
    case 'tokens':
      return await carryTokens(session, step);
    case 'on-call':
      return void (await host().script('on-call', [], { stdin: step.lines.map((line) => `${line}\n`).join('') }));
    case 'certificate':
      return await host().change({ do: 'certificate', run, ...(await issueCertificate(session, step.name)) });
    case 'generate': {
      const made = z.object({ address: z.hex().length(40) });
      const { address } = await host().ask(made, { do: 'keys generate', chainId: step.chainId });
      return session.context.tell(`The validator of ${step.chainId} has the address ${address}`);
    }
    case 'admit':
      return await admit(session, step);
    case 'approve':
      return await approve(session, step);
    case 'withdraw':
      return void (await host().perform({ do: 'members withdraw' }));
    case 'backup':
      return await fetchBackup(session, step.name);
    case 'wait':
      return;
  }
}

async function install({ wanted }: Session, host: Host): Promise<void> {
  const { archive = '', name = '' } = releaseOf(wanted, host.entry) ?? {};
  await host.script('install', [name], { stdin: await readArchive(archive), timeoutMs: UPLOAD_MS_MAX });
}

/** @throws Problem `REFUSED` */
export async function readArchive(archive: string): Promise<Buffer> {
  const content = await readFile(archive).catch((error: unknown) => {
    throw refused(`The release ${archive} cannot be read: ${fileProblem(error)}`);
  });
  const sums = join(dirname(archive), 'SHA256SUMS');
  const line = `${createHash('sha256').update(content).digest('hex')}  ${basename(archive)}`;
  if (existsSync(sums) && !(await readFile(sums, 'utf8')).includes(line))
    throw refused(`${archive} does not have the checksum in ${sums}. Copy both again`);
  return content;
}

/** The URLs and tokens of `notify` travel through the standard input of the machine's program. */
async function carryTokens(session: Session, step: Extract<Step, { kind: 'tokens' }>): Promise<void> {
  const written = (await readReceivers('.', session.wanted.notify))
    .filter(({ service }) => step.write.includes(service))
    .map(({ service, ...found }) => {
      if ('problem' in found) throw refused(`notify.${service}: ${found.problem}`);
      return { service, secret: found.secret };
    });
  const tokens = [...written, ...step.remove.map((service) => ({ service }))];
  await session.host(step.name).change({ do: 'tokens', run: session.run, tokens });
}
