/**
 * The private keys in `offline`, for the length of one command.
 *
 * scrypt blocks this process for a second for each file, and a machine cancels a request whose caller falls
 * silent. So all sealed keys are opened in one go, while no request is under way, and are only looked up later.
 */

import { realpath } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { isProblem, messageOf, refused } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import { ASK_AT_TERMINAL, findOfflinePassphrase, isInside, type OpenedBackup, openBackup } from '@quorumsign/home';
import {
  GIVE_OFFLINE_PASSPHRASE,
  type HomeKey,
  type OfflineSeal,
  parseBackupKey,
  readKeyText,
} from '@quorumsign/home/keystore';
import type { ClusterContext } from '../context.js';
import { type OfflineFile, offlineKeys, type Wanted } from '../file/schema.js';
import { NO_PASSPHRASE } from './find.js';

export class Keyring {
  readonly #context: ClusterContext;
  /** The text of each sealed file that was opened or written. */
  readonly #texts = new Map<string, string>();
  /** By file: why it did not open. */
  readonly #problems = new Map<string, string>();
  /** A pipe can be read only once, and a person is asked only once. */
  #passphrase: Promise<string> | undefined;
  #hasWarned = false;

  constructor(context: ClusterContext) {
    this.#context = context;
  }

  /** There is neither a file with the passphrase, nor a terminal. */
  get isLocked(): boolean {
    const { offlinePassphraseFile: file, promptSecret } = this.#context;
    return promptSecret === undefined && (!file || file === ASK_AT_TERMINAL);
  }

  get problems(): string[] {
    return [...this.#problems.values()];
  }

  /** Asks for the passphrase if a key is sealed. @throws Problem if it opens none of them */
  async open(wanted: Wanted): Promise<void> {
    const sealed = offlineKeys(wanted).filter(({ isSealed }) => isSealed);
    for (const { file } of sealed.filter(({ file }) => !this.#texts.has(file) && !this.#problems.has(file))) {
      const passphrase = await this.#find(wanted, false);
      await readKeyText(file, passphrase).then(
        (text) => this.#texts.set(file, text),
        (error: unknown) => this.#problems.set(file, messageOf(error)),
      );
    }
    if (sealed.length > 0 && this.#texts.size === 0)
      throw refused(`This offline passphrase opens no key in ${wanted.offline}. ${this.problems[0]}`);
  }

  /** For a command that can do without the keys. It asks only if it was told to, and never rejects. */
  async openIfAtHand(wanted: Wanted): Promise<void> {
    if (!this.#context.offlinePassphraseFile && this.#passphrase === undefined) return;
    await this.open(wanted).catch((error: unknown) => {
      if (!this.#hasWarned) this.#context.tell(`!! This goes on without the sealed keys. ${messageOf(error)}`);
      this.#hasWarned = true;
    });
  }

  /** With the passphrase of the keys that are sealed already, or else with a new one. @throws Problem */
  async seal(wanted: Wanted): Promise<OfflineSeal> {
    await this.open(wanted);
    return { passphrase: await this.#find(wanted, true), workFactor: this.#context.shareWorkFactor };
  }

  /** Asks for the passphrase of keys that replace these. @throws Problem if it opens one of them */
  async chooseNewPassphrase(old: Wanted): Promise<void> {
    const passphrase = await this.#find(old, true);
    for (const { file } of offlineKeys(old).filter(({ isSealed }) => isSealed))
      if (await readKeyText(file, passphrase).catch(() => undefined))
        throw refused(
          `This passphrase opens ${file}, so it is the old one. Give a NEW offline passphrase. If an earlier run has made that file, it has ended. Nothing was changed`,
        );
  }

  /** Spares the scrypt for a file that this command has written. */
  remember(file: string, text: string): void {
    this.#texts.set(file, text);
  }

  /** @throws Problem `REFUSED`, `key` */
  async text({ file, isSealed }: OfflineFile): Promise<string> {
    const text = this.#texts.get(file) ?? (isSealed ? undefined : await readKeyText(file));
    if (text !== undefined) return text;
    throw refused(this.#problems.get(file) ?? `${file} is sealed, and was not opened: ${GIVE_OFFLINE_PASSPHRASE}`);
  }

  /** Those that are open, or in the clear. */
  async backupKeys({ backupKeys }: Wanted): Promise<HomeKey[]> {
    const keys = backupKeys.map(async (each) => await parseBackupKey(each.file, await this.text(each)));
    return (await Promise.allSettled(keys)).flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
  }

  /** @returns undefined if none of those keys fits. @throws as `openBackup` */
  async openBackup(wanted: Wanted, file: string): Promise<{ content: OpenedBackup; key: HomeKey } | undefined> {
    for (const key of await this.backupKeys(wanted)) {
      try {
        return { key, content: await openBackup(file, { ...key, ...NO_PASSPHRASE }, await loadFrost()) };
      } catch (error) {
        if (!isProblem(error, 'BACKUP_WRONG_KEY')) throw error;
      }
    }
    return undefined;
  }

  #find(wanted: Wanted, isNew: boolean): Promise<string> {
    const file = this.#context.offlinePassphraseFile;
    this.#passphrase ??= (async (): Promise<string> => {
      if (file && file !== ASK_AT_TERMINAL) await assertElsewhere(file, wanted);
      const found = await findOfflinePassphrase(this.#context, file, isNew);
      if (found !== undefined) return found;
      throw refused(`The keys in ${wanted.offline} need the offline passphrase: ${GIVE_OFFLINE_PASSPHRASE}`);
    })();
    return this.#passphrase;
  }
}

/** Some programs copy a link, and others what it leads to. */
async function assertElsewhere(file: string, { pin, offline, backups }: Wanted): Promise<void> {
  const namesOf = async (path: string): Promise<string[]> => [
    resolve(path),
    await realpath(path).catch(() => resolve(path)),
  ];
  const names = await namesOf(file);
  for (const directory of [dirname(pin.file), offline, backups])
    for (const folder of await namesOf(directory))
      if (names.some((name) => isInside(folder, name)))
        throw refused(
          `${file} lies in ${folder}, so a copy of that directory would have the offline passphrase too. Keep it elsewhere, or type it at the prompt`,
        );
}
