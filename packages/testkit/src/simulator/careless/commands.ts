/**
 * `pause` and `resume`, in the steps of `daemon/src/admin/`. Here the truth is known too, so the judge
 * learns which claim was false, and whether the cosigner had anything to refute it with.
 */

import {
  foldRecords,
  judgeQuietBlocks,
  type Order,
  type OrderDone,
  type OrderOutcome,
  pauseStopped,
  type QuietWaitCode,
} from '@quorumsign/core';
import { floorMark, parseSignBytes } from '@quorumsign/sign-state';
import type { Script } from '../disasters/estate.js';
import type { Excuse } from './excuses.js';
import type { Host } from './host.js';
import type { Vote } from './ledger.js';
import type { Scene } from './scene.js';
import { BLOCK_MS, CHAIN } from './stage.js';

const ANSWER_MS_MAX = 30_000;
/** The operator is less patient than the command, which keeps a schedule short. */
const WAITED_BLOCKS = { 'too-few-blocks': 14, other: 3 };

type Claim = NonNullable<Extract<Order, { kind: 'resume' }>['claim']>;
type Code = Exclude<OrderOutcome, OrderDone>['code'] | QuietWaitCode | 'still-signs' | 'no-rpc' | 'no-answer';
export type Answer = OrderDone | { readonly kind: 'refused'; readonly code: Code };

/** The flags of `resume`. Without a state or a floor, the chain gives the floor. */
export interface Flags {
  readonly state?: Vote | undefined;
  /** 0: `--never-signed`. */
  readonly floor?: bigint | undefined;
  readonly replaces?: bigint | undefined;
  /** The state file itself shows that it is of another key, chain or reset number. */
  readonly isForeign?: boolean;
}

/** Gives a command on several machines, without waiting between them. @returns a success, if there is one */
export function* onEach(
  { stage }: Scene,
  hosts: readonly Host[],
  command: (host: Host) => Script<Answer>,
): Script<Answer> {
  const results: (() => { readonly value: Answer } | undefined)[] = [];
  for (const host of hosts) {
    if (results.length > 0) yield stage.random.pick([0, 5, 300]);
    results.push(stage.spawn(command(host)));
  }
  yield* stage.until(() => results.every((result) => result() !== undefined), 3 * ANSWER_MS_MAX);
  const answers = results.flatMap((result) => result()?.value ?? []);
  return answers.find(({ kind }) => kind === 'done') ?? answers[0] ?? { kind: 'refused', code: 'no-answer' };
}

export function* pause(scene: Scene, host: Host): Script<Answer> {
  const { stage, judge } = scene;
  stage.say(`pause on ${host.name}`);
  const answer = yield* carryOut(scene, host, { kind: 'pause', chainId: CHAIN });
  if (answer.kind !== 'done') return answer;
  const members = stage.plan.members.filter((name) => !answer.missing.includes(name));
  judge.pause = { members, height: answer.mark?.height ?? 0n, atMs: stage.queue.nowMs };
  judge.claims.clear();
  return answer;
}

/** `pause` on t stopped cosigners, or on all if the clocks cannot order the holds. @returns whether each has stored it */
export function* pauseHomes({ stage, fleet, judge }: Scene): Script<boolean> {
  const hosts = fleet.hosts.some(({ skewMs }) => skewMs !== 0) ? fleet.hosts : fleet.some(stage.plan.threshold);
  const heights: bigint[] = [];
  for (const host of hosts)
    host.site.disk?.open((disk) => {
      if (disk instanceof Error) throw disk;
      const verdict = pauseStopped(foldRecords(disk.records), CHAIN, host.wallMs);
      if (verdict.kind === 'plan') disk.append(verdict.records, () => heights.push(verdict.mark?.height ?? 0n));
    });
  if (!(yield* stage.until(() => heights.length === hosts.length, 5000))) return false;
  stage.count('done', 'pause-of-stopped');
  const height = heights.reduce((a, b) => (a > b ? a : b));
  judge.pause = { members: hosts.map(({ name }) => name), height, atMs: stage.queue.nowMs };
  judge.claims.clear();
  return true;
}

export function* resume(scene: Scene, host: Host, flags: Flags): Script<Answer> {
  const surveyed = yield* survey(scene, host);
  return surveyed.kind === 'done' ? yield* resumeSurveyed(scene, host, flags, surveyed) : surveyed;
}

/** The first step of a resume. It finds the hold that the operator's word is about. */
export function* survey(scene: Scene, host: Host): Script<Answer> {
  scene.judge.pause = undefined;
  return yield* carryOut(scene, host, { kind: 'survey', chainId: CHAIN });
}

export function* resumeSurveyed(scene: Scene, host: Host, flags: Flags, { hold, wasHeld }: OrderDone): Script<Answer> {
  const { stage, judge, ledger } = scene;
  const { replaces } = flags;
  let claim = typedClaim(host, flags);
  if (claim === undefined && (wasHeld || replaces !== undefined)) {
    const found = yield* awaitQuiet(scene, host);
    if (typeof found === 'string') return refuse(scene, host, found);
    claim = typedClaim(host, { floor: found });
  }
  const height = claim?.floor?.height ?? 0n;
  const isTrue = ledger.outside === 'stopped' && height >= (ledger.lastOutside?.height ?? 0n);
  const excuse =
    isTrue || claim === undefined || judge.pause !== undefined ? undefined : excuseOf(scene, host, flags, height);
  const [earlier, own] = [[...judge.claims], excuse && { excuse }];
  if (own !== undefined) judge.claims.add(own);
  if (replaces !== undefined) judge.corrected.add(replaces);
  stage.say(
    `resume of hold ${hold} on ${host.name}: floor ${claim && height}, replaces ${replaces}, ${excuse ?? isTrue}`,
  );
  const dropFloor = judge.refutations.floor(height);
  const answer = yield* carryOut(scene, host, {
    kind: 'resume',
    chainId: CHAIN,
    hold,
    claim: claim && { ...claim, replaces },
  });
  if (answer.kind === 'done' && isTrue) for (const each of earlier) judge.claims.delete(each);
  if (answer.kind === 'refused' && answer.code !== 'UNCONFIRMED' && answer.code !== 'no-answer') {
    dropFloor();
    if (own !== undefined) judge.claims.delete(own);
  }
  return answer;
}

/** @param height - of a claim that is false */
function excuseOf(
  { ledger }: Scene,
  host: Host,
  { state, floor, isForeign }: Flags,
  height: bigint,
): Excuse | undefined {
  if (isForeign || (host.rpc.shown?.height ?? 0n) > height) return undefined;
  if ((state ?? floor) === undefined) return host.skewMs < -BLOCK_MS ? 'WRONG_CLOCK' : undefined;
  return ledger.outside === 'stopped' ? 'UNSEEN_VOTES' : 'STILL_RUNNING';
}

function typedClaim({ wallMs }: Host, { state, floor }: Flags): Claim | undefined {
  if (floor !== undefined) return { floor: floor === 0n ? undefined : floorMark(floor, CHAIN, wallMs) };
  if (state === undefined) return undefined;
  const message = parseSignBytes(state.signBytes);
  const { chainId, height, round, step } = message;
  return {
    floor: { chainId, height, round, step, timeMs: wallMs, signBytes: message },
    proof: { message, signature: state.signature() },
  };
}

/** @returns undefined if the cosigner was resumed meanwhile */
function* awaitQuiet({ fleet }: Scene, host: Host): Script<bigint | Code | undefined> {
  const {
    rpc,
    wallMs: wordMs,
    status,
    site: { process },
  } = host;
  if (!rpc.isConfigured) return 'no-rpc';
  const wasHeld = host.chain?.pause !== undefined;
  const clocks = fleet.hosts
    .filter((each) => each === host || status?.connected.includes(each.name))
    .map(({ skewMs }) => skewMs);
  const clocksApartMs = Math.max(...clocks) - Math.min(...clocks);
  for (let waited = 0; waited < WAITED_BLOCKS['too-few-blocks']; waited++) {
    if (process?.isReady !== true) return 'no-answer';
    if (wasHeld && host.chain?.pause === undefined) return undefined;
    const verdict = judgeQuietBlocks({
      wordMs,
      nowMs: host.wallMs,
      blockMs: BLOCK_MS,
      endpoints: rpc.trails(),
      lastSigned: host.chain?.seen,
      clocksApartMs,
    });
    if (verdict.kind !== 'waits') return verdict.kind === 'quiet' ? verdict.floor : verdict.kind;
    if (verdict.code !== 'too-few-blocks' && waited >= WAITED_BLOCKS.other) return verdict.code;
    yield BLOCK_MS;
  }
  return 'too-few-blocks';
}

function* carryOut(scene: Scene, host: Host, order: Order): Script<Answer> {
  const { stage } = scene;
  const { process } = host.site;
  const outcomes: OrderOutcome[] = [];
  if (process?.isReady !== true) return refuse(scene, host, 'no-answer');
  host.input((core) => core.order(order, (outcome) => outcomes.push(outcome)));
  if (!(yield* stage.until(() => outcomes.length > 0 || !process.isUp, ANSWER_MS_MAX)))
    stage.fail('every command is answered', `not the ${order.kind} on ${host.name}`);
  const [outcome] = outcomes;
  if (outcome?.kind !== 'done') return refuse(scene, host, outcome?.code ?? 'no-answer');
  if (order.kind !== 'survey')
    stage.count(
      'done',
      order.kind,
      `on ${host.name}: hold ${outcome.hold}, mark ${outcome.mark?.height}, missing [${outcome.missing}]`,
    );
  return outcome;
}

function refuse({ stage }: Scene, { name }: Host, code: Code): Answer {
  stage.count('refusal', code, `on ${name}`);
  return { kind: 'refused', code };
}
