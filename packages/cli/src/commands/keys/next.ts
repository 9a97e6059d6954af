/** `keys next`: the next consensus key of a chain. */

import { join } from 'node:path';
import { usageError } from '@quorumsign/base';
import { dealNextKey, publicKeyForms, writeSplit } from '@quorumsign/home';
import { z } from 'zod';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import { type CommandContext, type GlobalOptions, warnOn } from '../../context.js';
import { locksForHomes } from '../../create/share-locks.js';
import { ask } from '../ask-cosigner.js';
import { loadCommandConfig } from '../usable-config.js';
import { DEFAULT_OUT } from './split.js';

/** A run that does not come to its end gives up within a minute. The endpoints then get 20 s. */
const GENERATE_MS_MAX = 80_000;

const madeSchema = z.object({ publicKey: z.string(), warnings: z.array(z.string()).default([]) });

/** @throws Problem `USAGE`, `REFUSED`, `ADMIN_UNREACHABLE`, `WOULD_OVERWRITE`, `FILE`, `key` */
export async function keysNext(
  flags: Input<'keys next'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  if (flags.whileHeld) throw usageError('--while-held needs --key and --file');
  if (flags.key !== undefined) return await splitFile(flags, options, context);
  if ((flags.out ?? flags.helm ?? flags.homeKey?.[0]) !== undefined || flags.plaintextShares)
    throw usageError(
      '--home-key, --out, --helm and --plaintext-shares need --key. Without it, the cosigners make the key together.',
    );
  return await makeTogether(flags.chainId, options, context);
}

async function makeTogether(chainId: string, options: GlobalOptions, context: CommandContext): Promise<CommandAnswer> {
  const { publicKey, warnings } = await ask(options, '/keys/next', madeSchema, {
    body: { chainId },
    timeoutMs: GENERATE_MS_MAX,
  });
  for (const warning of warnings) warnOn(context)(warning);
  const { json, text, next = [] } = describeNextKey(chainId, Buffer.from(publicKey, 'base64'));
  const backUp = 'Back up every home before you send the transaction, because the key exists nowhere else';
  return {
    json: { ...json, warnings },
    text: `all cosigners have the next key of ${chainId}\n${text}`,
    next: [...next, { text: backUp, command: ['backup'] }],
  };
}

/** The operator copies the shares into the homes. */
async function splitFile(
  flags: Input<'keys next'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { chainId } = flags;
  const { config } = await loadCommandConfig(options.home, context, [chainId]);
  const { target, dealt } = await dealNextKey(context, {
    home: options.home,
    config,
    chainId,
    keyFile: flags.key,
    neverSigned: flags.neverSigned,
    out: flags.helm ?? flags.out ?? DEFAULT_OUT,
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
  return { json: { out, ...json }, text: `${first}\n${text}`, next };
}

/** The key in the forms that a rotation takes, and what comes next. */
function describeNextKey(chainId: string, key: Uint8Array): CommandAnswer & { readonly json: object } {
  const { address, publicKey, cosmosPublicKey } = publicKeyForms(key);
  const lines = [
    `address    ${address}`,
    `public key ${publicKey}`,
    '',
    'The transaction, with the binary of your chain (Cosmos SDK 0.55 or later):',
    `  simd tx staking rotate-cons-pub-key '${JSON.stringify(cosmosPublicKey)}' --from OPERATOR`,
  ];
  const command = ['keys', 'switch', '--chain-id', chainId, '--height', 'HEIGHT'];
  const next = [{ text: 'With rpc, the cluster switches by itself. Without it, run once', command }];
  return { json: { chainId, address, publicKey, cosmosPublicKey }, text: lines.join('\n'), next };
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
