/**
 * Knows whether the current epoch has a backup, and makes one where `backup.directory` is set.
 *
 * Nothing here may cost a vote. The cosigner waits for none of it. Backups go to public keys, so no
 * scrypt runs. Only one look runs at a time, so a disk that hangs takes one of Node's four threads
 * for files, and leaves the others to the store.
 */

import { type Logger, messageOf } from '@quorumsign/base';
import type { Frost } from '@quorumsign/frost';
import {
  type Config,
  hasBackupOf,
  isBackupRequired,
  isOpenedBy,
  NO_BACKUP_KEY,
  readKnownRecords,
  type Snapshot,
  stampOfBackupRecord,
  takeSnapshot,
  writeBackup,
} from '@quorumsign/home';
import type { EpochName } from '@quorumsign/home/keystore';
import type { DaemonContext } from '../context.js';
import type { CosignerStatus } from '../cosigner/cosigner-status.js';
import type { StatusJson, WarningJson } from '../status/status-schema.js';

const TICK_MS = 1000;
/** Between two looks while all is well. A new epoch, key, hold or configuration is looked at at once. */
const CALM_TICKS = 60;
/** Between two tries at a directory that fails. */
const RETRY_TICKS = 5;
/**
 * A change has shares of two epochs on the disk for a moment. A backup of both would keep the old
 * ones alive after their own backups are deleted. So it is made only if the change takes longer.
 */
const MIXED_TICKS = 15;
const HANG_TICKS = 30;
/** A status visits every chain. The cosigner builds one at least every 3 s anyway, and ticks use that. */
const STATUS_TICKS = 4;

type OwnChain = CosignerStatus['chains'][number];
type Own = Pick<CosignerStatus, 'epoch'> & {
  readonly chains: readonly (Pick<OwnChain, 'chainId' | 'publicKey' | 'rotation'> & Partial<Pick<OwnChain, 'pause'>>)[];
};

export interface BackupWatchDeps {
  readonly home: string;
  readonly frost: Frost;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  readonly context: Pick<DaemonContext, 'now' | 'every'>;
  /** The private key of the home; undefined if the shares are in the clear. */
  homeIdentity(): string | undefined;
}

export interface BackedUp {
  status(): Own;
  epoch(): EpochName;
}

interface Written {
  /** Nothing is written until a change is over. */
  readonly waits?: boolean;
  /** Why the backup is not whole. Another try would not help before the home is repaired. */
  readonly incomplete?: string | undefined;
}

export class BackupWatch {
  readonly #deps: BackupWatchDeps;
  #config: Config;
  #cancel: (() => void) | undefined;
  #ticks = 0;
  #nextLook = 0;
  #lookingSince: number | undefined;
  #mixedSince: number | undefined;
  /** What the last look has found, and for which epoch and keys. */
  #found: { readonly of: string; readonly isDone: boolean } | undefined;
  #seen: { readonly keys: string | undefined; readonly tick: number } | undefined;
  #record: string | undefined;
  #problem: string | undefined;
  #knownRecords: Snapshot['knownRecords'];
  /** Until then the store may not have what the status says. */
  #unsettledUntil = 0;
  #knownRecordsTick = 0;

  constructor(config: Config, deps: BackupWatchDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  start(cosigner: BackedUp): void {
    this.#cancel = this.#deps.context.every(TICK_MS, () => void this.tick(cosigner));
  }

  stop(): void {
    this.#cancel?.();
  }

  /** @returns what has changed, in words */
  configure(config: Config): string[] {
    const isSame = JSON.stringify(config.backup) === JSON.stringify(this.#config.backup);
    this.#config = config;
    this.#nextLook = 0;
    this.#seen = undefined;
    this.#unsettledUntil = this.#ticks + RETRY_TICKS;
    if (isSame) return [];
    const directory = config.backup?.directory;
    const required = isBackupRequired(config) ? 'a scheduled refresh waits for them' : 'they are not required';
    return [
      `${directory === undefined ? 'backups are not made by this cosigner' : `backups go to ${directory}`}, and ${required}`,
    ];
  }

  /** @returns undefined while there is no key */
  status(own: Own): StatusJson['backup'] {
    const keys = this.#see(own);
    if (keys === undefined) return undefined;
    return { required: isBackupRequired(this.#config), current: this.#found?.of === keys && this.#found.isDone };
  }

  warnings(own: Own): WarningJson[] {
    const found = this.status(own);
    if (found === undefined) return [];
    const lacks = found.current ? 'the newest changes of this home have no backup' : `epoch ${own.epoch} has no backup`;
    if (this.#problem !== undefined) return [{ kind: 'backup', text: `${lacks}. Signing goes on. ${this.#problem}` }];
    // With a directory, the backup is on its way.
    const isOwed = found.required && this.#config.backup?.directory === undefined && this.#found !== undefined;
    return isOwed && !found.current ? [{ kind: 'backup', text: `${lacks}: run quorumsign backup` }] : [];
  }

  /** Looks, if that is due. Never rejects. */
  async tick(cosigner: BackedUp): Promise<void> {
    this.#ticks++;
    if (this.#lookingSince !== undefined) {
      if (this.#ticks - this.#lookingSince !== HANG_TICKS) return;
      this.#found = undefined;
      this.#setProblem(`${this.#config.backup?.directory ?? this.#deps.home} does not answer. Check its disk`);
      return;
    }
    this.#lookingSince = this.#ticks;
    try {
      const seen = this.#seen;
      const keys =
        seen !== undefined && this.#ticks - seen.tick <= STATUS_TICKS ? seen.keys : this.#see(cosigner.status());
      if (keys === undefined) return;
      // A look reads a file of each chain. A backup by hand is noticed by its record alone.
      const record = await stampOfBackupRecord(this.#deps.home);
      const isNew = this.#found?.of !== keys || record !== this.#record;
      this.#record = record;
      if (isNew || this.#ticks >= this.#nextLook) await this.#look(keys, cosigner);
    } catch (error) {
      this.#setProblem(messageOf(error));
    } finally {
      this.#lookingSince = undefined;
    }
  }

  /** @returns undefined while there is no key */
  #see(own: Own): string | undefined {
    const keys = own.chains.some(({ publicKey }) => publicKey !== undefined) ? keysOf(own) : undefined;
    this.#seen = { keys, tick: this.#ticks };
    return keys;
  }

  async #look(of: string, cosigner: BackedUp): Promise<void> {
    const config = this.#config;
    const epoch = cosigner.epoch();
    const directory = config.backup?.directory;
    if (this.#found?.of !== of) {
      this.#mixedSince = undefined;
      this.#unsettledUntil = this.#ticks + RETRY_TICKS;
    }
    let problem: string | undefined;
    const failed = (error: unknown): false => {
      problem ??= messageOf(error);
      return false;
    };
    const { waits, incomplete }: Written =
      (directory !== undefined && (await this.#write(config, directory, cosigner).catch(failed))) || {};
    const isDone = (await hasBackupOf(this.#deps.home, config, epoch).catch(failed)) === true;
    this.#found = { of, isDone };
    // Where nobody has set backups up, they are never a warning.
    this.#setProblem(config.backup === undefined ? undefined : (problem ?? incomplete));
    const isOnItsWay = waits || (directory !== undefined && !isDone && incomplete === undefined);
    const pause = problem !== undefined ? RETRY_TICKS : isOnItsWay ? 1 : CALM_TICKS;
    // A reload during this look wants another one.
    this.#nextLook = config === this.#config ? this.#ticks + pause : 0;
  }

  async #write(config: Config, directory: string, cosigner: BackedUp): Promise<Written> {
    const { home, frost, logger, context } = this.#deps;
    const recipients = config.keys.backup;
    if (recipients.length === 0) throw new Error(NO_BACKUP_KEY);
    const snapshot = await takeSnapshot(
      home,
      async () => cosigner.epoch(),
      (_, read) => this.#readKnownRecords(read),
    );
    this.#mixedSince = snapshot.otherEpochs.length === 0 ? undefined : (this.#mixedSince ?? this.#ticks);
    if (this.#mixedSince !== undefined && this.#ticks - this.#mixedSince < MIXED_TICKS) return { waits: true };
    if (!(await isOpenedBy(snapshot, recipients, frost)))
      throw new Error('A key share is not encrypted to keys.backup yet. Run quorumsign config reload');
    const homeIdentity = this.#deps.homeIdentity();
    const options = { home, config, snapshot, seal: { recipients }, homeIdentity, frost, now: context.now() };
    const { file, isNew, damaged, unrecorded, incomplete } = await writeBackup(options, directory);
    if (isNew) logger.info({ file, epoch: snapshot.epoch.number, leftOut: snapshot.leftOut }, 'backup written');
    for (const { path, problem } of damaged)
      logger.warn({ path, reason: problem }, 'a key share in the backup is damaged');
    if (unrecorded !== undefined) throw new Error(unrecorded);
    return { incomplete };
  }

  /** A reading of the store takes time on the thread that signs, so a calm look repeats the last one. */
  async #readKnownRecords(config: Config): Promise<Snapshot['knownRecords']> {
    if (this.#knownRecords !== undefined && this.#knownRecordsTick > this.#unsettledUntil) return this.#knownRecords;
    const read = await readKnownRecords(this.#deps.home, config);
    if (read !== undefined) [this.#knownRecords, this.#knownRecordsTick] = [read, this.#ticks];
    return this.#knownRecords;
  }

  #setProblem(problem: string | undefined): void {
    if (problem === this.#problem) return;
    this.#problem = problem;
    if (problem === undefined) this.#deps.logger.info({}, 'backups work again');
    else this.#deps.logger.warn({ reason: problem }, 'no backup can be made; signing goes on');
  }
}

function keysOf({ epoch, chains }: Own): string {
  const keyed = chains.filter(({ publicKey }) => publicKey !== undefined);
  return JSON.stringify([
    epoch,
    keyed.map(({ chainId, rotation, pause }) => [chainId, rotation !== undefined, pause?.cause]),
  ]);
}
