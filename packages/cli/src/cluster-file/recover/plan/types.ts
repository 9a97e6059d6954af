/** What the plan of `recover --file` takes, and what it gives. */

import type { KnownRecord } from '@quorumsign/core';
import type { BackedUpHome, Told } from '@quorumsign/daemon/apply';
import type { AnswerFlags, Config } from '@quorumsign/home';
import type { Wanted } from '../../file/schema.js';
import type { Observed } from '../../plan/types.js';

export interface Flags extends Omit<AnswerFlags, 'unreadable'> {
  readonly wait?: string | undefined;
  readonly planId?: string | undefined;
  readonly dryRun?: boolean | undefined;
  readonly rehearse?: boolean | undefined;
}

/** A backup that was opened. Nothing here opens a key share. */
export interface Backup extends BackedUpHome {
  readonly name: string;
  readonly file: string;
  readonly epoch: number;
  /** That the restored home gets. */
  readonly config: Config;
  /** Why the other homes would not take the certificate in it. */
  readonly certificateProblem?: string | undefined;
}

export interface Pod {
  readonly name: string;
  /** It runs no cosigner, and neither would a pod that takes its place. */
  readonly isPaused?: boolean;
  /** Why that is not known. */
  readonly problem?: string;
}

/** One of the newest backups of a member, or what an earlier one knows beyond those. */
export interface BackedUpRecords {
  readonly cosigner: string;
  readonly file: string;
  /** As in its name. */
  readonly content: string;
  /** Undefined: it could not be opened. */
  readonly knownRecords: readonly KnownRecord[] | undefined;
}

/** All that was read before the question. */
export interface Survey {
  readonly wanted: Wanted;
  readonly observed: Observed;
  readonly flags: Flags;
  /** By cosigner. */
  readonly told: ReadonlyMap<string, Told>;
  /** At most one for each cosigner. */
  readonly backups: readonly Backup[];
  readonly backedUpRecords: readonly BackedUpRecords[];
  /** The highest in the name of any backup. */
  readonly newestEpoch: number;
  /** What the endpoints show to this computer. They are asked only if no machine can ask them. */
  readonly shownHere: Told['shown'];
  readonly backupProblems: readonly string[];
  readonly homeProblems: readonly string[];
  readonly caProblem: string | undefined;
  readonly pods: readonly Pod[];
  readonly missingArchives: readonly string[];
}

export interface Findings {
  /** With any of these, nothing is done. */
  readonly refusals: string[];
  /** The recovery goes on with these, and a rehearsal fails. */
  readonly faults: string[];
  /** What nobody could check. */
  readonly unchecked: string[];
  readonly warnings: string[];
}

export interface Forecast {
  /** The members and the chains, in the words of a recovery by hand. */
  readonly text: string;
  /** The machines' own plan needs no further question if it has only these. */
  readonly terms: readonly string[] | undefined;
  readonly takers: readonly string[];
  readonly leftOut: readonly string[];
}

export interface RecoverPlan extends Findings {
  /** The machines that meet. The first one gets the answers, and reads the heights. */
  readonly attendees: readonly string[];
  readonly restores: readonly Backup[];
  /** The restored homes that get a new certificate. The others have that of their backup, or of their pod. */
  readonly renewed: readonly string[];
  readonly stops: readonly string[];
  /** As the machines get them. */
  readonly flags: Flags;
  readonly forecast: Forecast | undefined;
  readonly steps: readonly { readonly name: string; readonly text: string }[];
  readonly later: readonly string[];
}
