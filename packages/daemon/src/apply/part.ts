/** One request of `cluster apply` to this home. It can do nothing that the home's user could not do by hand. */

import { readFile } from 'node:fs/promises';
import { Problem, usageError } from '@quorumsign/base';
import {
  assertNotRootIn,
  backUpHome,
  type HomeContext,
  homePaths,
  installAuthorities,
  installCertificate,
  loadConfig,
  parseConfig,
} from '@quorumsign/home';
import { replacePrivateFile } from '@quorumsign/home/keystore';
import { acceptDelivery, storeDelivery } from './delivery.js';
import { addRevision } from './edits.js';
import { doHorcruxStep } from './horcrux.js';
import { tellKnowledge } from './knowledge.js';
import { assertLease, releaseLease, renewLease, takeLease } from './lease.js';
import { type PartRequest, requestSchema } from './messages.js';
import { reportHome } from './report.js';
import { restoreHome } from './restore.js';
import { changeFiles } from './running.js';
import { makeSecret, readLockedShares, relock, trySecret, writeTokens } from './secret.js';

/** @param text - the request, as JSON. @throws Problem, Problem `key`, `certificate`, `store`, `socket` */
export async function doPart(context: HomeContext, home: string, text: string): Promise<object> {
  const request = parseRequest(text);
  const now = context.now();
  if (request.do === 'report') {
    if (request.run !== undefined) await renewLease(home, request.run, now);
    return await reportHome(home, now);
  }
  await assertNotRootIn(home);
  if (request.do === 'backup') return await backUp(context, home);
  if (request.do === 'knowledge') return await tellKnowledge(context, home);
  if (request.do === 'lock') await takeLease(home, request.run, request.replaces, now);
  else if (request.do === 'unlock') await releaseLease(home, request.run);
  else if (request.do === 'try-secret') await trySecret(context, home, request.command);
  else await assertLease(home, request.run, now);
  if (request.do === 'horcrux') return await doHorcruxStep(home, request.step);
  if (request.do === 'revision') await addRevision(home, request.revision);
  if (request.do === 'make-secret') await makeSecret(context, home, request.command);
  if (request.do === 'locked-shares') return await readLockedShares(home);
  if (request.do === 'relock') await relock(home, request);
  if (request.do === 'deliver') await storeDelivery(home, request.delivery);
  if (request.do === 'restore') await restoreHome(home, request, now);
  if (request.do === 'accept') await acceptDelivery(context, home);
  if (request.do === 'tokens') await writeTokens(home, request.tokens);
  if (request.do === 'settings') await changeFiles(home, () => writeSettings(home, request.text));
  if (request.do === 'trust')
    await changeFiles(home, async () =>
      installAuthorities({ home, config: await loadConfig(home) }, request.ca, context),
    );
  if (request.do === 'certificate') {
    const { cluster, cosigner } = await loadConfig(home);
    const renewed = { made: request, cluster, cosigner, source: 'the new' };
    await changeFiles(home, () => installCertificate(home, renewed, context));
  }
  return {};
}

function parseRequest(text: string): PartRequest {
  try {
    return requestSchema.parse(JSON.parse(text));
  } catch {
    // The cause is left out, because it can quote a private key.
    throw usageError('This request is cut off, or of another release. Use one release here and for cluster apply');
  }
}

async function writeSettings(home: string, text: string): Promise<void> {
  const { config } = homePaths(home);
  parseConfig(text, config);
  const old = await readFile(config);
  if (String(old) === text) return;
  await replacePrivateFile(`${config}.old`, old);
  await replacePrivateFile(config, text);
}

async function backUp(context: HomeContext, home: string): Promise<{ name: string; text: string }> {
  let text = '';
  const send = async (made: string): Promise<void> => {
    text = made;
  };
  // The only warning is that no backup key opens the shares. A passphrase must not take its place.
  const warn = (problem: string): never => {
    throw new Problem('HOME', problem);
  };
  const config = await loadConfig(home);
  if (config.keys.backup.length === 0) warn('This home has no backup key in keys.backup');
  const { file, incomplete } = await backUpHome(context, { home, config, out: '-', send, warn });
  if (incomplete !== undefined) warn(incomplete);
  return { name: file, text };
}
