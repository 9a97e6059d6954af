/** Puts the status of this process together from its parts, and fetches that of the other cosigners. */

import type { BackupWatch } from '../backup/backup-watch.js';
import type { ChainProblems } from '../chain-problems.js';
import type { ChainWatch } from '../chain-watch/chain-watch.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import type { CosignerStatus } from '../cosigner/cosigner-status.js';
import type { BlockTally } from '../health/block-tally.js';
import type { HealthWatch } from '../health/health-watch.js';
import type { RequestWatch } from '../health/request-watch.js';
import type { SilenceWatch } from '../health/silence-watch.js';
import { ThreadLoad } from '../health/thread-load.js';
import type { ValidatorWatch } from '../health/validator-watch.js';
import type { OpenHistory } from '../history/open-history.js';
import type { NotifyWatch } from '../notify/notify-watch.js';
import { askOthers, type Other, sharedFor } from '../peer-questions/others.js';
import type { OpenRotation } from '../rotation/open-rotation.js';
import { type About, type OwnChain, ownChain, ownStatus } from './own-status.js';
import type { ChainJson, StatusJson } from './status-schema.js';

/** This cosigner asks the others for their status at most once in this time. */
const OTHERS_MS = 900;
/** The checks of so many chains hold up a vote for about a millisecond. */
const QUICK_CHAINS_MAX = 32;

export interface Reports {
  status(): StatusJson;
  /** For the peers, which ask again and again. With many chains, its warnings may be a few seconds old. */
  quickStatus(): StatusJson;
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

export function createReports(about: About, parts: Reporting & { readonly watch: ChainWatch }): Reports {
  const { cosigner, problems, history, health, silence, backups, rotation, tally, now } = parts;
  let lastAnswers: readonly Other[] = [];
  let warnings: StatusJson['warnings'] = [];
  const load = new ThreadLoad();
  const chainOf = (chain: OwnChain, isReady: boolean): ChainJson => {
    const onChain = tally.onChain(chain.chainId);
    const watched = onChain !== undefined;
    // Spreading would take several times as long, and votes wait meanwhile.
    return Object.assign(ownChain(chain), silence.report(chain, isReady), parts.requests.report(chain, watched), {
      watched,
      onChain,
      validator: parts.validators.report(chain),
    });
  };
  const unjudged = (own: CosignerStatus): StatusJson =>
    health.recall({
      ...ownStatus(about, own),
      busy: load.at(performance.eventLoopUtilization()),
      chains: own.chains.map((chain) => chainOf(chain, own.ready)),
      warnings,
      recent: history.recent(),
      badChains: problems.all.length > 0 ? problems.all : undefined,
      backup: backups.status(own),
    });
  const judge = (own: CosignerStatus): StatusJson => {
    const judged = health.judge(unjudged(own), lastAnswers, {
      chains: own.chains,
      redisProblem: history.redisProblem(),
      notifyProblems: parts.notify.problems(),
      toldOutages: parts.notify.toldOutages(),
      backupProblems: backups.warnings(own),
      keyProblems: rotation.heights.warnings,
      oldSharesProblem: cosigner.oldShares().problem,
    });
    warnings = judged.warnings;
    return judged;
  };
  const status = (): StatusJson => judge(cosigner.status());
  const quickStatus = (): StatusJson => {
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
    await silence.look(judged, answers);
    return answers;
  });
  return { status, quickStatus, others, lastAnswers: () => lastAnswers };
}
