/** Everything that the planner of `cluster apply` has to know of one home. It writes nothing, and opens no key share. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Admission, foldRecords } from '@quorumsign/core';
import {
  assertNotRetired,
  CONFIG_BYTES_MAX,
  contentName,
  dealingOf,
  homePaths,
  loadUsableConfig,
  readCurrentEpoch,
  readTextFile,
  takeSnapshot,
} from '@quorumsign/home';
import { recentActs } from '@quorumsign/home/history';
import { addressOf, hasHomeKey, listShares, readGroup, readPreparedHomeKey } from '@quorumsign/home/keystore';
import { hasStore, readStore } from '@quorumsign/home/store';
import { z } from 'zod';
import { hasShareFiles, PREPARED_KEY_FILE, readDelivery } from './delivery.js';
import { readRevisions } from './edits.js';
import { readLease } from './lease.js';
import { type HomeReport, type ReportedKey, reportSchema } from './messages.js';
import { askCosigner, readLoaded, readNeed } from './running.js';
import { readTokenDigests } from './secret.js';

const APPLY = 'cluster apply';
/** A change of epoch may remove the files that a reading has just listed. */
const READINGS_MAX = 3;
/** A hung cosigner is asked only once. Otherwise the caller would give up before it hears the cause. */
const AGAIN_MS_MAX = 45_000;

/** @throws Problem, Problem `key`, `store`, `socket` if the home cannot be used */
export async function reportHome(home: string, now: Date): Promise<HomeReport> {
  const startMs = performance.now();
  for (let reading = 1; reading < READINGS_MAX; reading++) {
    try {
      return await readOnce(home, now);
    } catch (error) {
      if (performance.now() - startMs > AGAIN_MS_MAX) throw error;
    }
  }
  return await readOnce(home, now);
}

async function readOnce(home: string, now: Date): Promise<HomeReport> {
  await assertNotRetired(home);
  const paths = homePaths(home);
  const delivery = await readDelivery(home);
  const status = await askCosigner(home, '/cluster');
  const isMade = await hasStore(paths.store);
  const applies = await recentActs(paths.acts, APPLY).catch(() => []);
  // The schema drops every other field, such as the content of a delivery.
  return reportSchema.parse({
    lease: await readLease(home, now),
    hasChannel: true,
    revisions: await readRevisions(home),
    lastApply: applies.findLast(({ what, failure }) => what.startsWith(APPLY) && failure === undefined),
    config: await textOf(paths.config),
    ca: await textOf(join(paths.tls, 'ca.pem')),
    certificate: await textOf(join(paths.tls, 'cert.pem')),
    tokens: await readTokenDigests(home),
    hasStore: isMade,
    hasShares: await hasShareFiles(home),
    isEncrypted: true,
    homeKey: await readPublicKey(home),
    delivery: delivery && { ...delivery, ca: delivery.home?.admission ? undefined : delivery.home?.files?.ca },
    needs: status && (await readNeed(home)),
    status,
    changes: await askCosigner(home, '/members/show'),
    ...(isMade ? await readEpoch(home) : {}),
    // After the files, so that a share which arrives meanwhile does not count as unopened.
    loaded: status && (await readLoaded(home)),
  });
}

async function readEpoch(home: string): Promise<Partial<HomeReport>> {
  const paths = homePaths(home);
  const { config } = await loadUsableConfig(home);
  const current = await readCurrentEpoch(home, config);
  if (current === undefined) return { admission: await textOf(paths.admission) };
  const shares = await listShares(current.directory);
  const keys: ReportedKey[] = [];
  for (const { chainId: keyId } of shares) {
    const group = await readGroup(current.directory, keyId);
    keys.push({ keyId, address: addressOf(group.groupKey), dealing: dealingOf(group) });
  }
  const { changes, admission } = foldRecords((await readStore(paths.store)).records);
  const { start, past } = changes;
  const earlier = [start, ...past].flatMap((each) => each?.end?.change?.fromMembers ?? []);
  const snapshot = keys.length === 0 ? undefined : await takeSnapshot(home, async () => current.epoch);
  return {
    epoch: { ...current.epoch, threshold: current.threshold, members: [...current.members] },
    isEncrypted: (await hasHomeKey(paths.shares)) || shares.some(({ encrypted }) => encrypted),
    formerMembers: [...new Set([...config.cosigners, ...earlier].map(({ name }) => name))],
    keys,
    awaitsAll: admission === Admission.FIRST,
    held: (snapshot?.knownRecords ?? []).flatMap(({ chainId, hold }) => (hold === undefined ? [] : chainId)),
    resets: snapshot?.knownRecords?.flatMap(({ chainId, resetNumber }) =>
      resetNumber > 0 ? { chainId, resetNumber } : [],
    ),
    backup: snapshot && contentName(snapshot, { recipients: config.keys.backup }),
  };
}

async function readPublicKey(home: string): Promise<string | undefined> {
  const prepared = join(home, PREPARED_KEY_FILE);
  if (existsSync(prepared)) return (await readPreparedHomeKey(prepared)).recipient;
  const answer = await askCosigner(home, '/keys/home');
  return z.object({ homeKey: z.string() }).safeParse(answer).data?.homeKey;
}

async function textOf(file: string): Promise<string | undefined> {
  return existsSync(file) ? await readTextFile(file, 8 * CONFIG_BYTES_MAX) : undefined;
}
