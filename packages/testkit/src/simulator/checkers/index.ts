/** The rules of `docs/safety.md`, one file each. None imports the code that it checks. */

import { type Plan, struckBy } from '../plan.js';
import { withoutResetChain } from '../resets.js';
import type { Checker } from '../world-events.js';
import { AnswersAgree, type VerifySignature } from './answers-agree.js';
import { ChangeEnds } from './change-ends.js';
import { ClosedEpochs } from './closed-epochs.js';
import { DurableMarks } from './durable-marks.js';
import { EntryBeforeAnswer } from './entry-before-answer.js';
import { Failover } from './failover.js';
import { FirstStoreWaits } from './first-store-waits.js';
import { HealthySign } from './healthy-sign.js';
import { HoldersBeforeClosing } from './holders-before-closing.js';
import { HonestHeights } from './honest-heights.js';
import { HonestNotFenced } from './honest-not-fenced.js';
import { Liveness } from './liveness.js';
import { MarkBeforeShare } from './mark-before-share.js';
import { MarksNeverFall } from './marks-never-fall.js';
import { NoDoubleSign } from './no-double-sign.js';
import { NoStuckHrs } from './no-stuck-hrs.js';
import { NoncesOfConnection } from './nonces-of-connection.js';
import { NoncesOnce } from './nonces-once.js';
import { NothingImpossible } from './nothing-impossible.js';
import { OlderDiskRefused } from './older-disk-refused.js';
import { OneLeaderPerTerm } from './one-leader-per-term.js';
import { OneMessagePerTerm } from './one-message-per-term.js';
import { QuickWhenHealed } from './quick-when-healed.js';
import { RaftTrace } from './raft-trace.js';
import { RefusalsDue } from './refusals-due.js';
import { ResetRules } from './reset-rules.js';
import { SecondSigners } from './second-signers.js';
import { ShareToLeader } from './share-to-leader.js';

/**
 * Creates the checkers whose rules hold under a plan. With a broken Raft only safety is promised.
 * With liars, no speed is promised.
 */
export function createCheckers(plan: Plan, verify: VerifySignature): Checker[] {
  const checkers = checkersOfChains(plan, verify);
  if (plan.reset === undefined) return checkers;
  const ofOtherChains: Checker = {
    observe(event, nowMs) {
      const seen = withoutResetChain(event);
      if (seen !== undefined) for (const checker of checkers) checker.observe(seen, nowMs);
    },
    finish(nowMs) {
      for (const checker of checkers) checker.finish?.(nowMs);
    },
  };
  return [new ResetRules(plan, verify), ofOtherChains];
}

function checkersOfChains(plan: Plan, verify: VerifySignature): Checker[] {
  const marks = new DurableMarks();
  const safety = [
    // Must come first: it updates `marks`, which the other checkers read.
    new MarksNeverFall(plan, marks),
    new MarkBeforeShare(plan, marks),
    new NoDoubleSign(plan),
    new NoncesOnce(plan),
    new NoncesOfConnection(plan),
    new AnswersAgree(verify),
    new ClosedEpochs(plan),
    new HoldersBeforeClosing(plan),
    ...(plan.sight === undefined ? [] : [new SecondSigners(plan)]),
    ...(plan.isFirstStart ? [new FirstStoreWaits(plan)] : []),
  ];
  if (plan.raft === 'broken') return safety;
  const always = [
    ...safety,
    new EntryBeforeAnswer(plan),
    new OlderDiskRefused(plan),
    new HonestNotFenced(plan),
    new ShareToLeader(plan),
    new Liveness(plan),
    ...(plan.sickness === undefined ? [] : [new HealthySign(plan, plan.sickness), new Failover(plan, plan.sickness)]),
    ...(plan.liars.length === 0 ? [new HonestHeights()] : []),
    ...(plan.faulty.length === 0 ? [new ChangeEnds(plan)] : []),
  ];
  // The rules below need honest cosigners. Some also read the marks from the disks, and the marks
  // of a lost disk are missing there.
  if (plan.faulty.length + struckBy(plan, 'disk-lost').size > 0) return always;
  const honest = [
    new OneLeaderPerTerm(plan),
    new OneMessagePerTerm(plan),
    new RefusalsDue(plan, marks),
    // Dealers may have marked different messages at one HRS. After a change of epoch, that HRS is
    // skipped.
    ...(plan.change === undefined ? [new NoStuckHrs(plan, marks)] : []),
    new NothingImpossible(),
    new QuickWhenHealed(),
  ];
  return [...always, ...honest, ...(plan.isTraced ? [new RaftTrace()] : [])];
}
