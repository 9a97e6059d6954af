/** Puts the status of this process together from its parts, and fetches that of the other cosigners. */

import type { BackupWatch } from '../backup/backup-watch.js';
import type { BlockTally } from '../chain/block-tally.js';
import type { ValidatorWatch } from '../chain/validator-watch.js';
import type { ChainProblems } from '../chain-problems.js';
import type { ChainWatch } from '../chain-watch/chain-watch.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import type { CosignerStatus } from '../cosigner/cosigner-status.js';
import type { HealthWatch } from '../health/health-watch.js';
import type { RequestWatch } from '../health/request-watch.js';
import type { SilenceWatch } from '../health/silence-watch.js';
import { ThreadLoad } from '../health/thread-load.js';
import type { OpenHistory } from '../history/open-history.js';
import type { NotifyWatch } from '../notify/notify-watch.js';
import type { OpenRotation } from '../rotation/open-rotation.js';
import type { ConsoleStatus } from '../status/status.js';
import { askOthers, type Other, sharedFor } from './others.js';

/** This cosigner asks the others for their status at most once in this time. */
const OTHERS_MS = 900;
/** The checks of so many chains hold up a vote for about a millisecond. */
const QUICK_CHAINS_MAX = 32;

export interface Reports {
  status(): ConsoleStatus;
  /** For the peers, which ask again and again. With many chains, its warnings may be a few seconds old. */
  quickStatus(): ConsoleStatus;
  /** Asks the other cosigners, and judges from their answers whether a chain is silent. */
  others(): Promise<readonly Other[]>;
  lastAnswers(): readonly Other[];
}

export interface Reporting {
  readonly cosigner: Cosigner;
  readonly problems: ChainProblems;
  readonly history: OpenHistory;
  readonly health: HealthWatch;
  readonly silence: SilenceWatch;
  readonly requests: RequestWatch;
  readonly backups: BackupWatch;
  readonly notify: NotifyWatch;
  readonly rotation: OpenRotation;
  readonly tally: BlockTally;
  readonly validators: ValidatorWatch;
  now(): Date;
}

export function createReports(
  about: Pick<ConsoleStatus, 'cluster' | 'cosigner' | 'version'>,
  parts: Reporting & { readonly watch: ChainWatch },
): Reports {
  const { cosigner, problems, history, health, silence, backups, rotation, tally, now } = parts;
  let lastAnswers: readonly Other[] = [];
  let warnings: ConsoleStatus['warnings'] = [];
  const load = new ThreadLoad();
  const unjudged = (own: CosignerStatus): ConsoleStatus => {
    const chains = parts.requests.addTo(parts.validators.addTo(tally.addTo(silence.chainsOf(own))));
    const backup = backups.status(own);
    const busy = load.at(performance.eventLoopUtilization());
    return { ...about, ...own, chains, busy, warnings, backup, badChains: problems.all, recent: history.recent() };
  };
  const judge = (own: CosignerStatus): ConsoleStatus => {
    const judged = health.judge(unjudged(own), lastAnswers, {
      chains: own.chains,
      redisProblem: history.redisProblem(),
      notifyProblems: parts.notify.problems(),
      backupProblems: backups.warnings(own),
      keyProblems: rotation.heights.warnings,
      oldSharesProblem: cosigner.oldShares?.().problem,
    });
    warnings = judged.warnings;
    return judged;
  };
  const status = (): ConsoleStatus => judge(cosigner.status());
  const quickStatus = (): ConsoleStatus => {
    const own = cosigner.status();
    return own.chains.length <= QUICK_CHAINS_MAX ? judge(own) : unjudged(own);
  };
  const others = sharedFor(OTHERS_MS, now, async () => {
    const heard = await askOthers(cosigner, now);
    const answers = heard.map(({ notify: _notify, ...other }) => other);
    lastAnswers = answers;
    // A slow endpoint must not hold up the status.
    void parts.requests.look(answers, parts.watch);
    const judged = status();
    parts.notify.look(judged, heard);
    await silence.lookInTurns(judged, answers);
    return answers;
  });
  return { status, quickStatus, others, lastAnswers: () => lastAnswers };
}
