/** `keys next --key`: shares of a key from a file, as the next key of a chain. The operator copies them into the homes. */

import { join } from 'node:path';
import { dealNextKey, writeSplit } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { locksForHomes } from '../../create/share-locks.js';
import { loadCommandConfig } from '../usable-config.js';
import { describeNextKey } from './rotation.js';
import type { SplitFlags } from './split.js';

/** @throws Problem `USAGE`, `WOULD_OVERWRITE`, `FILE`; KeystoreError */
export async function keysNextFromFile(
  flags: SplitFlags & { readonly chainId: string },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { chainId } = flags;
  const { config } = await loadCommandConfig(options.home, context, [chainId]);
  const { target, dealt } = await dealNextKey(context, {
    home: options.home,
    config,
    chainId,
    keyFile: flags.key,
    neverSigned: flags.neverSigned,
    out: flags.helm ?? flags.out,
  });
  const { out, current } = target;
  const names = current.members.map(({ name }) => name);
  const locks = await locksForHomes(flags, names, context);
  const isHelm = flags.helm !== undefined;
  await writeSplit(context, {
    target,
    keys: [dealt],
    ...locks,
    isHelm,
    readme: readme(chainId, isHelm),
    onWritten: (name) => context.stderr.write(`${name}: share written\n`),
  });
  const { json, text, next } = describeNextKey(chainId, dealt.group.groupKey);
  const first = `shares of the next key of ${chainId} written to ${out}; do what ${join(out, 'README.txt')} says before the transaction`;
  printAnswer(context, options, { json: { out, ...json }, text: `${first}\n${text}`, next });
}

function readme(chainId: string, helm: boolean): string {
  const steps = [
    helm
      ? 'Apply the Secret of each cosigner: kubectl apply --server-side --force-conflicts -n NAMESPACE -f NAME.yaml'
      : 'Copy NAME/shares/* into shares/ of the home of cosigner NAME, with the directory in it if there is one. The share files are secret.',
    helm
      ? `Within two minutes, each pod logs that ${chainId} has a next key.`
      : `On every cosigner: quorumsign config reload. It answers that ${chainId} has a next key.`,
    'Back up every home: quorumsign backup',
    'When quorumsign status shows the next key, and names no cosigner that lacks it, send the transaction.',
    'Destroy the key file and every copy of it: a person who holds one can still sign twice.',
    `Delete this directory${helm ? ' and the Secrets' : ''}.`,
  ];
  return `Shares of the next key of ${chainId}, one for each cosigner.\n\n${steps.map((step, at) => `${at + 1}. ${step}\n`).join('')}`;
}
