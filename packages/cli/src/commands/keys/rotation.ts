/** `keys next`, `keys switch` and `keys remove`: a chain gets another consensus key (ADR 28). */

import { usageError } from '@quorumsign/base';
import { publicKeyForms } from '@quorumsign/home';
import { z } from 'zod';
import {
  type CommandAnswer,
  type CommandContext,
  type GlobalOptions,
  printAnswer,
  withoutControls,
} from '../../context.js';
import { ask } from '../admin.js';
import { confirm } from '../confirm.js';
import { removeStopped } from './remove-stopped.js';
import { describeRemoval } from './removed-text.js';

/** A run that does not come to its end gives up within a minute. The endpoints then get 20 s. */
const GENERATE_MS_MAX = 80_000;
/** The cosigner first asks the RPC endpoints, for up to 20 s. */
const REMOVE_MS_MAX = 40_000;
/** Heights are 64-bit integers with a sign. */
const HEIGHT_MAX = 2n ** 63n - 1n;

/** All cosigners make the key together. @throws Problem `REFUSED`; ConsoleError `ADMIN_UNREACHABLE` */
export async function keysNext(chainId: string, options: GlobalOptions, context: CommandContext): Promise<void> {
  const body = await ask(options, {
    method: 'POST',
    path: '/keys/next',
    body: { chainId },
    timeoutMs: GENERATE_MS_MAX,
  });
  const { publicKey, warnings } = z
    .object({ publicKey: z.string(), warnings: z.array(z.string()).default([]) })
    .parse(body);
  const { json, text, next = [] } = describeNextKey(chainId, Buffer.from(publicKey, 'base64'));
  const backUp = 'Back up every home before you send the transaction, because the key exists nowhere else';
  printAnswer(context, options, {
    json: { ...json, warnings },
    text: `all cosigners have the next key of ${chainId}\n${text}`,
    next: [...next, { text: backUp, command: ['backup'] }],
  });
  for (const warning of warnings) context.stderr.write(`!! ${withoutControls(warning)}\n`);
}

/** The key in the forms that a rotation takes, and what comes next. */
export function describeNextKey(chainId: string, key: Uint8Array): CommandAnswer & { readonly json: object } {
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

/** @throws Problem `USAGE`, `REFUSED`; ConsoleError `ADMIN_UNREACHABLE` */
export async function keysSwitch(
  { chainId, height: given }: { readonly chainId: string; readonly height: string },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const height = given === 'auto' ? null : given === 'now' ? '1' : given;
  if (height !== null && !(/^[1-9][0-9]{0,18}$/.test(height) && BigInt(height) <= HEIGHT_MAX))
    throw usageError(`--height takes the first height of the next key, now or auto, and not ${JSON.stringify(given)}`);
  const body = await ask(options, { method: 'POST', path: '/keys/switch', body: { chainId, height } });
  const { address, unconfirmed, isNeeded } = z
    .object({ address: z.string(), isNeeded: z.boolean().optional(), unconfirmed: z.array(z.string()) })
    .parse(body);
  const when =
    height === null ? 'when an RPC endpoint shows it' : given === 'now' ? 'from now on' : `from height ${height}`;
  const lines = [`${chainId} signs with ${address} ${when}`];
  if (isNeeded !== false)
    lines.push('If the chain has halted at the switch, restart the node too: it asks for the key once at each height');
  if (unconfirmed.length > 0)
    lines.push(
      `Not confirmed by ${unconfirmed.join(', ')}. A cosigner that has the key hears of it when it is connected: see quorumsign status`,
    );
  printAnswer(context, options, {
    json: { chainId, address, fromHeight: height, unconfirmed },
    text: lines.join('\n'),
  });
}

export interface RemoveFlags {
  readonly chainId: string;
  readonly address: string;
  readonly withoutVotes?: boolean;
  readonly evenIfActive?: string;
  readonly stopped?: boolean;
}

/** @throws Problem `USAGE`, `REFUSED`; ConsoleError `ADMIN_UNREACHABLE` */
export async function keysRemove(flags: RemoveFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { chainId, withoutVotes = false } = flags;
  const address = flags.address.toUpperCase();
  if (!/^[0-9A-F]{40}$/.test(address))
    throw usageError('--address takes the 40 hexadecimal digits that quorumsign keys show prints');
  const evenIfActive = flags.evenIfActive?.toUpperCase();
  if (flags.stopped === true) return await removeStopped({ chainId, address, evenIfActive }, options, context);
  const request = (onlyCheck: boolean) =>
    ask(options, {
      method: 'POST',
      path: '/keys/remove',
      body: { chainId, address, withoutVotes, evenIfActive, onlyCheck },
      timeoutMs: REMOVE_MS_MAX,
    });
  const { removed, warnings } = z
    .object({ removed: z.enum(['old', 'next']), warnings: z.array(z.string()).default([]) })
    .parse(await request(true));
  for (const warning of warnings) context.stderr.write(`!! ${withoutControls(warning)}\n`);
  const check =
    removed === 'old' ? 'that the chain has your votes with the new key' : 'that no transaction has named it';
  await confirm(
    chainId,
    `This cosigner's share of the ${removed} key ${address} is destroyed for ${chainId}. Check first ${check}.`,
    options,
    context,
  );
  await request(false);
  const { json, text } = await describeRemoval(options.home, chainId, address);
  printAnswer(context, options, {
    json: { chainId, address, removed, ...json },
    text,
    next: [
      { text: 'Do the same on every cosigner, and take nextKey out of quorumsign.yaml', onlyByHand: true },
      { text: 'Then back up again, because older backups still have that key', command: ['backup'] },
    ],
  });
}
