/** `keys next --key`: shares of a key from a file, as the next key of a chain. The operator copies them into the homes. */

import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { type Config, dealKey, readNextKey } from '@quorumsign/home';
import { addressIn, addressOf } from '@quorumsign/keystore';
import { nextKeyId } from '@quorumsign/sign-state';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { locksForHomes } from '../../create/share-locks.js';
import { usageError } from '../../errors.js';
import { loadCommandConfig } from '../usable-config.js';
import { describeNextKey } from './rotation.js';
import { epochForKey, freshOut, type SplitFlags, writeDealt } from './split.js';

/** @throws CliError `USAGE`, `WOULD_OVERWRITE`, `FILE`; KeystoreError */
export async function keysNextFromFile(
  flags: SplitFlags & { readonly chainId: string },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { chainId } = flags;
  const { config } = await loadCommandConfig(options.home, context, [chainId]);
  const current = await epochForKey(options.home, config);
  const { members, threshold, epoch, directory } = current;
  await assertMayBeNext(flags, config, directory);
  const out = await freshOut(flags, options);
  const identifiers = members.map(({ identifier }) => identifier);
  const dealt = await dealKey(
    { keyFile: flags.key, threshold, identifiers, epoch: epoch.number },
    await loadFrost(),
    context,
  );
  if ((await addressIn(directory, chainId)) === dealt.address)
    throw usageError(`--key is the key that ${chainId} has already.`);
  const names = members.map(({ name }) => name);
  const locks = await locksForHomes(flags, names, context);
  const isHelm = flags.helm !== undefined;
  await writeDealt(
    { out, ...locks, isHelm, readme: readme(chainId, isHelm) },
    current,
    [{ ...dealt, keyId: nextKeyId(chainId) }],
    context,
  );
  const { json, text } = describeNextKey(chainId, dealt.group.groupKey);
  const first = `shares of the next key of ${chainId} written to ${out}; do what ${join(out, 'README.txt')} says before the transaction`;
  printAnswer(context, options, { json: { out, ...json }, text: `${first}\n${text}` });
}

/** @param folder - the shares of the current epoch. @throws CliError `USAGE`; KeystoreError */
async function assertMayBeNext(
  { chainId, neverSigned }: { readonly chainId: string; readonly neverSigned: boolean },
  { chains }: Config,
  folder: string,
): Promise<void> {
  const known = chains.map((each) => each.chainId);
  if (!known.includes(chainId) || (await addressIn(folder, chainId)) === undefined)
    throw usageError(
      `${chainId} has no key that a next one could replace. The chains of this home: ${known.join(', ')}`,
    );
  const next = await readNextKey(folder, chainId);
  if (next !== undefined)
    throw usageError(
      `${chainId} has the next key ${addressOf(next)} already. Remove one of its two keys first: quorumsign keys remove`,
    );
  // The chain's mark knows nothing of what another signer has signed with this key.
  if (!neverSigned)
    throw usageError(
      `A next key must never have signed on ${chainId}, and no other signer may have it. If that is so, add --never-signed.`,
    );
}

function readme(chainId: string, helm: boolean): string {
  const steps = [
    'Upgrade every cosigner that runs release 0.1.0. It cannot hold a next key.',
    helm
      ? 'Apply the Secret of each cosigner: kubectl apply --server-side --force-conflicts -n NAMESPACE -f NAME.yaml'
      : 'Copy NAME/shares/* into shares/ of the home of cosigner NAME, with the directory in it if there is one. The share files are secret.',
    `On every cosigner${helm ? ', two minutes later' : ''}: quorumsign config reload. It answers that ${chainId} has a next key.`,
    'Back up every home: quorumsign backup',
    'When quorumsign status shows the next key, and names no cosigner that lacks it, send the transaction.',
    'Destroy the key file and every copy of it: a person who holds one can still sign twice.',
    `Delete this directory${helm ? ' and the Secrets' : ''}.`,
  ];
  return `Shares of the next key of ${chainId}, one for each cosigner.\n\n${steps.map((step, at) => `${at + 1}. ${step}\n`).join('')}`;
}
