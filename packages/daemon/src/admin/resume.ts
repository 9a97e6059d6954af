/** `POST /resume`: ends the hold of a chain, with a floor from the operator or the chain. The gate decides. */

import { refused } from '@quorumsign/base';
import { type ChainEvidence, type Claim, warningText } from '@quorumsign/core';
import { addressOf } from '@quorumsign/home/keystore';
import { decodeMarkRecord, floorMark, formatHrs, isFloor, parseSignBytes } from '@quorumsign/sign-state';
import { z } from 'zod';
import type { ChainView } from '../chain-watch/chain-watch.js';
import type { Other } from '../peer-questions/others.js';
import { awaitQuiet, type QuietDeps } from '../readings/await-quiet.js';
import type { OwnChain } from '../status/own-status.js';
import type { StatusJson } from '../status/status-schema.js';
import { whyNoVotesAreDue } from '../status/validator-view.js';
import { isOvertaken } from './overtaken.js';
import { carryOut, type OrderDeps } from './pause.js';

const bytes = z.base64().transform((text) => Uint8Array.from(Buffer.from(text, 'base64')));
const height = z
  .string()
  .regex(/^[1-9][0-9]{0,18}$/)
  .transform(BigInt);

/** `floor`: a mark's record. Without it or `neverSigned`, the chain gives the floor. */
const bodySchema = z.strictObject({
  chainId: z.string(),
  floor: bytes.optional(),
  proof: z.strictObject({ signBytes: bytes, signature: bytes }).optional(),
  neverSigned: z.boolean().optional(),
  replaces: height.optional(),
  accepts: height.optional(),
  address: z.string().optional(),
});

export const resumedSchema = z.object({
  floor: z.string(),
  /** With its round and step, if later steps of that height can be signed. */
  exact: z.string().optional(),
  wasPaused: z.boolean(),
  /** Why no vote follows soon all the same, as a sentence. */
  noVotes: z.string().optional(),
  /** Members that have not stored it, and those of them that are there and hold the chain. */
  missing: z.array(z.string()).optional(),
  stillPaused: z.array(z.string()).optional(),
  warnings: z.array(z.string()).optional(),
});

export interface ResumeDeps extends OrderDeps, Pick<QuietDeps, 'watch' | 'clock' | 'now'> {
  status(): Pick<StatusJson, 'chains'>;
  /** What the other cosigners say of themselves. */
  others(): Promise<readonly Other[]>;
  /** The operator has ended the command, and may start the other signer again. */
  readonly signal: AbortSignal;
  /** When the operator gave the command, ms since 1970. */
  readonly givenMs?: number | undefined;
}

/** How often the wait looks whether the same command on another cosigner was faster. */
const LOOK_MS = 100;
/** A careful operator adds a few heights to a floor. */
const AHEAD_USUAL = 10n;

/** @throws Problem `REFUSED` */
export async function resume(body: unknown, deps: ResumeDeps): Promise<z.output<typeof resumedSchema>> {
  const { chainId, floor, proof, neverSigned, replaces, accepts, address } = bodySchema.parse(body);
  const key = keyNamed(chainId, address, deps);
  // The operator's word is about this hold, and not about one that comes during the wait.
  const { hold, wasHeld } = await carryOut({ kind: 'survey', chainId }, deps);
  if (wasHeld && deps.givenMs !== undefined && isOvertaken(hold, deps.givenMs, deps.now().getTime()))
    throw refused(
      `HELD_AGAIN: ${chainId} was paused after this command was given. Nothing was changed. Run this again only if no other signer has the key`,
    );
  const warnings: string[] = [];
  let given: Pick<Claim, 'floor' | 'proof'> | undefined;
  if (floor !== undefined || neverSigned)
    given = {
      floor: floor && decodeMarkRecord(floor),
      proof: proof && { message: parseSignBytes(proof.signBytes), signature: proof.signature },
    };
  else if (wasHeld || replaces !== undefined) given = await fromChain(chainId, warnings, deps);
  if (deps.signal.aborted) throw refused('the command was ended');
  const claim = given && { ...given, replaces, accepts };
  const chain = viewEvidence(deps.watch.view(chainId));
  const wasPaused = wasHeld || statusOf(chainId, deps)?.pause !== undefined;
  const done = await carryOut({ kind: 'resume', chainId, hold, claim, chain, key }, deps);
  const above = done.mark?.height ?? 0n;
  const isAhead = chain.tip !== undefined && done.mark?.signBytes === undefined && above > chain.tip + AHEAD_USUAL;
  const validator = deps.status().chains.find((each) => each.chainId === chainId)?.validator;
  // The chain knows a jailed validator by this key, so the advice to look for a wrong key would mislead.
  const ofGate = done.warnings.filter((each) => each !== 'NOT_IN_SET' || validator?.state !== 'jailed');
  const noVotes =
    whyNoVotesAreDue(validator) ??
    (chain.isActive === false ? 'The key is not in the active set' : undefined) ??
    (isAhead ? 'The chain has not reached that height' : undefined);
  if (isAhead)
    warnings.push(
      `the endpoints last showed height ${chain.tip}, and every block up to ${above} will be missed. Endpoints can lag, so never take a floor from their height. Only if the other signer's own file shows that this floor is a mistake, run this again with that file and --replaces ${above}`,
    );
  return {
    floor: String(above),
    ...(done.mark !== undefined && !isFloor(done.mark) && { exact: formatHrs(done.mark) }),
    wasPaused,
    ...(noVotes !== undefined && { noVotes }),
    missing: [...done.missing],
    stillPaused: [...done.stillHeld],
    warnings: [...warnings, ...ofGate.map((each) => warningText(chainId, each))],
  };
}

/** What endpoints have shown last. The node of a halted chain may be stopped by now. */
function viewEvidence(view: ChainView | undefined): ChainEvidence {
  const heights = (view?.endpoints ?? []).flatMap(({ state, height }) =>
    state === 'other-chain' ? [] : (height ?? []),
  );
  return { tip: heights.sort((a, b) => Number(b - a))[0], isNeeded: view?.isNeeded, isActive: view?.isActive };
}

function statusOf(chainId: string, { cosigner }: OrderDeps): OwnChain | undefined {
  return cosigner.status().chains.find((each) => each.chainId === chainId);
}

function keyNamed(chainId: string, address: string | undefined, deps: OrderDeps): Uint8Array | undefined {
  const chain = statusOf(chainId, deps);
  const key = chain?.rotation?.oldKey ?? chain?.publicKey;
  if (address === undefined && chain?.pause?.cause === 'wrong-key') throw refused(`WRONG_KEY: ${chain.pause.text}`);
  if (address === undefined || key === undefined) return undefined;
  if (address.toUpperCase() === addressOf(key)) return key;
  throw refused(`WRONG_KEY: the key share of ${chainId} has the address ${addressOf(key)}. Nothing was changed`);
}

/** @returns undefined if the cluster was resumed meanwhile */
async function fromChain(
  chainId: string,
  warnings: string[],
  deps: ResumeDeps,
): Promise<Pick<Claim, 'floor'> | undefined> {
  const wasHeld = statusOf(chainId, deps)?.pause !== undefined;
  const isResumed = (): boolean => wasHeld && statusOf(chainId, deps)?.pause === undefined;
  const resumed = new AbortController();
  const look = (): void => {
    if (isResumed()) resumed.abort();
    else cancel = deps.clock.setTimer(LOOK_MS, look);
  };
  let cancel = deps.clock.setTimer(LOOK_MS, look);
  let clocks = [0];
  const [found] = await Promise.all([
    awaitQuiet(chainId, {
      ...deps,
      signal: AbortSignal.any([deps.signal, resumed.signal]),
      lastSigned: () => statusOf(chainId, deps)?.seen,
      clocksApartMs: () => Math.max(...clocks) - Math.min(...clocks),
      lagging: (names) => warnings.push(`${names.join(' and ')} showed only old blocks, and did not count`),
    }),
    deps.others().then((others) => {
      clocks = [0, ...others.flatMap(({ clockMs }) => clockMs ?? [])];
    }),
  ]).finally(() => cancel());
  if (isResumed()) return undefined;
  if (typeof found === 'bigint') return { floor: floorMark(found, chainId, deps.now().getTime()) };
  const whichHeight =
    statusOf(chainId, deps)?.pause?.cause === 'recovery'
      ? "That is the chain's newest height, from somebody else's node or an explorer"
      : 'If no other signer has run, that is the height that pause has printed';
  const retry = deps.watch.view(chainId) ? 'run this again. If the chain has halted, or no endpoint works, ' : '';
  throw refused(
    `${found.problem}. Nothing was changed. Make sure that the other signer is stopped, and ${retry}give its --state FILE, or --floor HEIGHT. ${whichHeight}`,
  );
}
