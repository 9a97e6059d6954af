/** `resume`: the operator says that no other signer has the key any more. The whole cluster signs again. */

import { usageError } from '@quorumsign/base';
import type { Claim } from '@quorumsign/core';
import { QUIET_WAIT_MS_MAX, resumedSchema } from '@quorumsign/daemon';
import { parseHeight, readStateFloor } from '@quorumsign/home';
import { encodeMarkRecord, floorMark } from '@quorumsign/sign-state';
import { z } from 'zod';
import type { CommandAnswer } from '../answer.js';
import { riskOfResume } from '../command-table/signing.js';
import type { Input } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { assertFitsChains, isMany } from '../many-chains.js';
import { ask } from './ask-cosigner.js';
import { confirm } from './confirm.js';
import { manyInHome } from './many-in-home.js';

const WAITING = `Unless the cluster signs already, this waits for 2 to 20 blocks without a signature of this key.
If the chain has halted without you, press Ctrl-C, and give the old signer's --state FILE.
If no other signer has run, give the state that pause has printed, with --stopped-cleanly.
`;

/** @throws Problem `USAGE`, `REFUSED`, `ADMIN_UNREACHABLE`, `key` */
export async function resume(
  flags: Input<'resume'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  assertFitsChains(flags);
  if (isMany(flags)) return await manyInHome({ verb: 'resume', input: flags }, resume, options, context);
  const { floor: given, proof } = await givenClaim(flags, context);
  const { chainId, address } = flags;
  const givenMs = timeOf(flags.givenAt, context.givenMs);
  const body = {
    chainId,
    floor: given && base64(encodeMarkRecord(given)),
    proof: proof && { signBytes: base64(proof.message.bytes), signature: base64(proof.signature) },
    replaces: heightOf(flags.replaces, '--replaces'),
    accepts: heightOf(flags.acceptFloor, '--accept-floor'),
    neverSigned: flags.neverSigned || undefined,
    address,
  };
  await confirm(chainId, riskOfResume([chainId]), options, context);
  if (waitsForBlocks(flags)) context.stderr.write(WAITING);
  const timeoutMs = QUIET_WAIT_MS_MAX + 30_000;
  const {
    floor,
    exact = `height ${floor}`,
    wasPaused,
    noVotes,
    missing = [],
    stillPaused = [],
    warnings = [],
  } = await ask(options, '/resume', resumedSchema, { body, timeoutMs, givenMs });
  for (const warning of warnings) context.stderr.write(`warning: ${warning}\n`);
  const away = missing.filter((name) => !stillPaused.includes(name));
  const signed = wasPaused
    ? `The cluster now signs for ${chainId}, above ${exact}`
    : `${chainId} was not paused here. The cluster signs above height ${floor}`;
  const lines = [
    ...(flags.replaces === undefined ? [] : [`Floor ${flags.replaces} of ${chainId} does not count any more`]),
    noVotes === undefined
      ? signed
      : `The cluster may sign for ${chainId} above ${exact}, but no vote is due.\n${noVotes}`,
    ...(stillPaused.length === 0 ? [] : [`${stillPaused.join(' and ')} did not follow. Run the same command there`]),
    ...(away.length === 0
      ? []
      : [`Not stored on ${away.join(' and ')} yet. A cosigner that is away follows when it is back`]),
  ];
  return {
    json: { chainId, floor, wasPaused, stillPaused, missing, warnings, noVotes },
    text: lines.join('\n'),
  };
}

function waitsForBlocks({ state, floor, neverSigned }: Input<'resume'>): boolean {
  return state === undefined && floor === undefined && !neverSigned;
}

async function givenClaim(
  { chainId, state, floor, neverSigned, stoppedCleanly, replaces }: Input<'resume'>,
  context: CommandContext,
): Promise<Pick<Claim, 'floor' | 'proof'>> {
  if (state !== undefined && floor !== undefined) throw usageError('give --state or --floor, not both');
  if (neverSigned && (state ?? floor ?? replaces) !== undefined)
    throw usageError('--never-signed does not go with --state, --floor or --replaces');
  if (stoppedCleanly && state === undefined) throw usageError('--stopped-cleanly needs --state');
  const timeMs = context.now().getTime();
  if (floor !== undefined) {
    const hint = '; for a key that never signed, --never-signed says so';
    const height = parseHeight(floor, { hint });
    // `pause` and `status` print the highest mark, which is the typo. As a floor, it would reach every member.
    if (String(height) === heightOf(replaces, '--replaces'))
      throw usageError(`--floor ${height} is the mistyped height; give the right one, at or above the key's last vote`);
    return { floor: floorMark(height, chainId, timeMs) };
  }
  if (state === undefined) return { floor: undefined };
  const { mark, warning, proof } = await readStateFloor(context, {
    file: state,
    name: 'The state file',
    chainId,
    stoppedCleanly,
  });
  if (warning !== undefined) context.stderr.write(`warning: ${warning}\n`);
  return { floor: mark, proof };
}

/** The time may come from a fast clock, so it can only make the command older. */
function timeOf(text: string | undefined, startedMs = Date.now()): number {
  if (text === undefined) return startedMs;
  if (z.iso.datetime({ offset: true }).safeParse(text).success) return Math.min(Date.parse(text), startedMs);
  throw usageError(`--given-at: expected a time such as 2027-01-04T12:00:00Z, found ${JSON.stringify(text)}`);
}

function heightOf(text: string | undefined, flag: string): string | undefined {
  return text === undefined ? undefined : parseHeight(text, { flag }).toString();
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
