/**
 * Runs the table of checks in a running cosigner: those of the home every minute, and the others for
 * each status. Every minute it also logs which warnings have come and gone.
 */

import { readFile } from 'node:fs/promises';
import type { Logger } from '@quorumsign/base';
import { type BadChain, type Config, homePaths, loadUsableConfig } from '@quorumsign/home';
import type { Check, HomeCheck, RunningCheck } from '../checks/check.js';
import { type HomeFacts, homeFacts } from '../checks/home/facts.js';
import { checkRunning, identityOf, runHomeCheck, unanswered, warningsOf } from '../checks/run-checks.js';
import { type Inside, runningFacts } from '../checks/running/facts.js';
import { Memory } from '../checks/running/memory.js';
import { HOME_CHECKS } from '../checks/table.js';
import type { DaemonContext } from '../context.js';
import type { Other } from '../peer-questions/others.js';
import { findingText } from '../status/findings.js';
import type { Finding, StatusJson } from '../status/status-schema.js';

const CHECK_INTERVAL_MS = 60_000;
/** The parts that find these kinds of warnings log them at once. */
const LOGGED_ELSEWHERE = ['chain', 'backup', 'rpc'];

export interface HealthWatchDeps {
  readonly home: string;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  readonly context: Pick<DaemonContext, 'now' | 'every' | 'environment'>;
  /** In the place of the table. */
  readonly checks?: { readonly home: readonly HomeCheck[]; readonly running: readonly RunningCheck[] };
}

export class HealthWatch {
  readonly #deps: HealthWatchDeps;
  readonly #memory = new Memory();
  readonly #ofHome = new Map<Check, readonly Finding[]>();
  /** When each check began that has not ended. */
  readonly #begunMs = new Map<Check, number>();
  #config: Config;
  #logged = new Map<string, Finding>();
  #running: { readonly status: () => StatusJson; readonly cancel: () => void } | undefined;
  #read: { readonly text: string; readonly bad: Promise<readonly BadChain[]> } | undefined;

  constructor(config: Config, deps: HealthWatchDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  /** @param status - gives a status that has been through {@link judge} */
  start(status: () => StatusJson): void {
    this.#running = { status, cancel: this.#deps.context.every(CHECK_INTERVAL_MS, () => this.#look()) };
    this.#look();
  }

  stop(): void {
    this.#running?.cancel();
    this.#running = undefined;
  }

  /** A reload may have fixed what was found, so the home is checked again at once. */
  configure(config: Config): void {
    this.#config = config;
    this.#read = undefined;
    this.#look();
  }

  /** Records that a node has requested a signature. */
  asked(chainId: string, node: string): void {
    this.#memory.asked(chainId, node, this.#deps.context.now().getTime());
  }

  /** Adds what the other cosigners need of the checks' memory. */
  recall(status: StatusJson): StatusJson {
    return this.#memory.addTo(status, this.#deps.context.now().getTime());
  }

  /** The same status with its findings and warnings. */
  judge(status: StatusJson, others: readonly Other[], inside: Inside): StatusJson {
    const nowMs = this.#deps.context.now().getTime();
    const facts = runningFacts({ own: status, others, inside, nowMs, memory: this.#memory });
    const late = [...this.#begunMs].flatMap(([check, ms]) => (nowMs - ms < CHECK_INTERVAL_MS ? [] : unanswered(check)));
    const findings = checkRunning(facts, [...this.#ofHome.values(), late].flat(), this.#deps.checks?.running);
    return { ...status, findings, warnings: warningsOf(findings) };
  }

  #look(): void {
    const { home, context, logger, checks } = this.#deps;
    const badEntries = (): Promise<readonly BadChain[]> => this.#badEntries();
    const facts = homeFacts({ home, config: this.#config, isRunning: true, badEntries }, context);
    // A check that hangs is not begun again, or it would use up the threads that the store needs.
    const runs = (checks?.home ?? HOME_CHECKS)
      .filter((check) => check.also.includes('watch') && !this.#begunMs.has(check))
      .map((check) => this.#run(check, facts));
    Promise.all(runs)
      .then(() => this.#log())
      .catch((error: unknown) => logger.warn({ reason: String(error) }, 'the warnings cannot be logged'));
  }

  async #run(check: HomeCheck, facts: HomeFacts): Promise<void> {
    this.#begunMs.set(check, facts.now.getTime());
    const found = await runHomeCheck(check, facts);
    this.#begunMs.delete(check);
    const findings = found.flatMap(({ error: _error, ...finding }): Finding | [] => {
      if (finding.severity !== 'critical') return finding.severity === 'note' ? [] : finding;
      // What would stop a start costs no vote while the process runs.
      const what = finding.chainId === undefined ? 'fail' : `leave out ${finding.chainId}`;
      const cause = `the next start of ${facts.config.cosigner} would ${what}`;
      return { ...finding, severity: 'warning', reason: 'unusable', cause, detail: finding.cause };
    });
    this.#ofHome.set(check, findings);
  }

  /** Parses the file only if it has changed. With 256 chains, that holds up the votes. */
  async #badEntries(): Promise<readonly BadChain[]> {
    const { home } = this.#deps;
    const read = (): Promise<string> => readFile(homePaths(home).config, 'utf8');
    const text = await read();
    if (this.#read?.text === text) return this.#read.bad;
    const bad = loadUsableConfig(home).then((usable) => usable.bad.all);
    await Promise.allSettled([bad]);
    // If the file was saved in between, the result may be of another text.
    if ((await read()) === text) this.#read = { text, bad };
    return bad;
  }

  #log(): void {
    if (this.#running === undefined) return;
    const { logger } = this.#deps;
    const { findings = [] } = this.#running.status();
    const warned = findings.filter(({ kind }) => kind !== undefined && !LOGGED_ELSEWHERE.includes(kind));
    const next = new Map(warned.map((each) => [identityOf(each), each]));
    for (const each of warned)
      if (!this.#logged.has(identityOf(each))) logger.warn({ kind: each.kind, code: each.code }, findingText(each));
    for (const [identity, { kind, code, cause }] of this.#logged)
      if (!next.has(identity)) logger.info({ kind, code }, `no longer: ${cause}`);
    this.#logged = next;
  }
}
