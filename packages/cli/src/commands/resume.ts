/** `resume`: the operator says that no other signer has the key any more. The whole cluster signs again. */

import { type Cluster, QUIET_WAIT_MS_MAX, resumedSchema } from '@quorumsign/daemon';
import { importValidatorState } from '@quorumsign/keystore';
import { systemClock } from '@quorumsign/runtime';
import { encodeMarkRecord, floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { floorOfState, parseHeight } from '../create/floor.js';
import { CliError, usageError } from '../errors.js';
import { ask, readCluster } from './admin.js';
import { confirm } from './confirm.js';

/** The others follow at once, but their status may be a second old. */
const LOOKS_MAX = 20;
const LOOK_MS = 250;
const IF_HALTED =
  "None come if the chain needs this validator's vote. Then end this, and give the node's own --state FILE. A floor at the halted height keeps the chain halted, and --floor or the state of tmkms or Horcrux can give one: see docs/operation/moving-a-validator.md. Restart the node afterwards: it never repeats a refused vote";

export interface ResumeFlags {
  readonly state?: string | undefined;
  readonly floor?: string | undefined;
}

/** @throws CliError `USAGE`, `REFUSED`; ConsoleError `ADMIN_UNREACHABLE`; KeystoreError */
export async function resume(
  chainId: string,
  flags: ResumeFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const given = await givenFloor(chainId, flags, context);
  await confirm(
    chainId,
    `The cluster will sign for ${chainId}. If another signer with this key still runs, or starts again, the validator can double sign and be slashed.`,
    options,
    context,
  );
  if (given === undefined) context.stderr.write(`waiting for blocks without a signature of this key\n${IF_HALTED}\n`);
  const body = { chainId, floor: given && Buffer.from(encodeMarkRecord(given)).toString('base64') };
  const answer = await ask(options, { method: 'POST', path: '/resume', body, timeoutMs: QUIET_WAIT_MS_MAX + 10_000 });
  const { floor, wasPaused } = resumedSchema.parse(answer);
  const { others, threshold } = await whenFollowed(chainId, options);
  const behind = holdingBack(chainId, others);
  const rest = `${behind.join(' and ')} did not follow. Run the same command there`;
  if (others.length + 1 - behind.length < threshold)
    throw new CliError({ code: 'REFUSED', problem: `this cosigner has resumed ${chainId}, but ${rest}` });
  const done = wasPaused ? `${chainId} is signed again, above height ${floor}` : `${chainId} was not paused here`;
  printAnswer(context, options, {
    json: { chainId, floor, wasPaused, stillPaused: behind },
    text: behind.length === 0 ? done : `${done}\n${rest}`,
  });
}

/** @returns undefined if the chain is to give it */
async function givenFloor(
  chainId: string,
  { state, floor }: ResumeFlags,
  context: CommandContext,
): Promise<MarkRecord | undefined> {
  if (state !== undefined && floor !== undefined) throw usageError('give --state or --floor, not both');
  if (floor !== undefined) return floorMark(parseHeight(floor), chainId, context.now().getTime());
  if (state === undefined) return undefined;
  const { mark, warning } = floorOfState(state, await importValidatorState(state), chainId, context.now());
  if (mark === undefined) throw usageError(warning ?? `${state} has no height`);
  if (warning !== undefined) context.stderr.write(`warning: ${warning}\n`);
  return mark;
}

async function whenFollowed(chainId: string, options: GlobalOptions): Promise<Cluster> {
  for (let looks = 1; ; looks++) {
    const cluster = await readCluster(options);
    if (looks === LOOKS_MAX || holdingBack(chainId, cluster.others).length === 0) return cluster;
    await new Promise<void>((resolve) => systemClock.setTimer(LOOK_MS, resolve));
  }
}

/** A cosigner that is away follows when it comes back. */
function holdingBack(chainId: string, others: Cluster['others']): string[] {
  return others
    .filter(({ status }) => status?.chains.some((chain) => chain.chainId === chainId && chain.pause != null))
    .map(({ name }) => name);
}
