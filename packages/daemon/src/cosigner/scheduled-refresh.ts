/**
 * Makes new shares by schedule. The setting `keys.refresh` is the standing permission of each
 * cosigner's operator: for new shares of the same members, at the same addresses, with the same
 * threshold, and for nothing else.
 *
 * The leader proposes the change when the epoch is old enough and all members are connected. The
 * others see the proposal, and take part. A cosigner withdraws from a change that stalls, so that
 * it does not block other changes. If a refresh is due and cannot begin, the log says why.
 *
 * After a pooled recovery one refresh is due at once, also without a schedule. Each operator has
 * approved it with the plan. The shares of old disks and backups do not fit the new ones.
 */

import type { Logger } from '@quorumsign/base';
import { messageOf } from '@quorumsign/base';
import { type BriefStatus, type EpochChange, HUNG_MS, type NamedChange } from '@quorumsign/core';

const LOOK_MS = 1000;
/**
 * Clocks differ. So a cosigner accepts a proposal once this fraction of the interval has passed.
 */
const EARLY = 0.9;
/** A cosigner withdraws from a change that has not closed the old epoch within this time. */
const PATIENCE_MS = 60_000;
/**
 * The pause after the first failed change. It doubles with each failure, up to a tenth of the
 * interval.
 */
const REST_MS = 600_000;
/** The longest pause if there is no schedule. */
const REST_MS_MAX = 86_400_000;

export interface ScheduledRefreshDeps {
  readonly name: string;
  readonly logger: Logger;
  nowMs(): number;
  wallMs(): number;
  readonly cosigner: {
    epochStatus(): BriefStatus;
    authoriseChange(change: EpochChange): Promise<void>;
    withdrawFromChange(): Promise<void>;
    assertNoKeyAside(): Promise<void>;
  };
  /** Proposes a refresh. @throws Error if the core refuses to propose it */
  propose(): NamedChange;
  /** Why a refresh has to wait, if it has to. */
  readonly refreshWaitsFor?: (() => string | undefined) | undefined;
}

export class ScheduledRefresh {
  readonly #deps: ScheduledRefreshDeps;
  /** The interval between refreshes. It is undefined if there is no schedule. */
  #everyMs: number | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isLooking = false;
  /**
   * The running scheduled change, the time when it was first seen, and the cosigners that have
   * taken part in it.
   */
  #followed: { readonly id: string; readonly sinceMs: number; readonly tookPart: Set<string> } | undefined;
  /** The scheduled changes that failed in this epoch. */
  #failed: { readonly epoch: string; readonly ids: Set<string> } = { epoch: '', ids: new Set() };
  #restUntilMs = Number.NEGATIVE_INFINITY;
  /** Why a due refresh does not begin, and when the log says so next. */
  #heldUp: { readonly reason: string; readonly tellMs: number } | undefined;

  constructor(deps: ScheduledRefreshDeps) {
    this.#deps = deps;
  }

  start(everyMs: number | undefined): void {
    this.set(everyMs);
    this.#timer = setInterval(() => void this.look(), LOOK_MS);
  }

  set(everyMs: number | undefined): void {
    this.#everyMs = everyMs;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Proposes a refresh, joins one or withdraws from one, if that is due. */
  async look(): Promise<void> {
    if (this.#isLooking) return;
    this.#isLooking = true;
    try {
      const status = this.#deps.cosigner.epochStatus();
      const { change, epoch } = status;
      if (this.#failed.epoch !== epoch.name) this.#failed = { epoch: epoch.name, ids: new Set() };
      const isUnderWay =
        change?.content.scheduled === true && !change.withdrawn && !change.begun.includes(this.#deps.name);
      // An operator may have withdrawn from it.
      if (this.#followed !== undefined && !(isUnderWay && change.id === this.#followed.id))
        this.#rest(this.#followed.id);
      if (isUnderWay) await this.#follow(change, status.isClosed);
      else if (this.#deps.nowMs() >= this.#restUntilMs) await this.#refresh(status);
    } catch (error) {
      const reason = messageOf(error);
      this.#deps.logger.warn({ reason }, 'the shares are not refreshed now');
    } finally {
      this.#isLooking = false;
    }
  }

  /**
   * Records that a scheduled change has ended, and starts the pause. After a success, the pause
   * ends before the next refresh is due.
   */
  #rest(id: string): void {
    this.#followed = undefined;
    this.#failed.ids.add(id);
    const isOwed = this.#deps.cosigner.epochStatus().pooledRecovery !== undefined;
    const unscheduledMs = isOwed ? REST_MS_MAX : 0;
    const longestMs = this.#everyMs === undefined ? unscheduledMs : this.#everyMs / 10;
    const restMs = Math.min(REST_MS * 2 ** (this.#failed.ids.size - 1), longestMs);
    this.#restUntilMs = this.#deps.nowMs() + restMs;
  }

  /** Gives the change up when it takes too long. This works also after a restart. */
  async #follow({ id, parties, content }: NonNullable<BriefStatus['change']>, isClosed: boolean): Promise<void> {
    const nowMs = this.#deps.nowMs();
    this.#followed ??= { id, sinceMs: nowMs, tookPart: new Set() };
    const { tookPart } = this.#followed;
    for (const { name, takesPart } of parties) if (takesPart) tookPart.add(name);
    if (isClosed || nowMs - this.#followed.sinceMs < PATIENCE_MS) return;
    await this.#deps.cosigner.withdrawFromChange();
    this.#rest(id);
    const missing = parties.map(({ name }) => name).filter((name) => !tookPart.has(name));
    const isOwed = this.#deps.cosigner.epochStatus().pooledRecovery !== undefined;
    const advice = isOwed ? 'read' : 'is keys.refresh set on every cosigner? If so, read';
    this.#deps.logger.warn(
      { missing, chainIds: content.chains.map(({ chainId }) => chainId) },
      `the refresh of the shares is given up; ${advice} the log of each missing one: it may not have the same keys`,
    );
  }

  async #refresh(status: BriefStatus): Promise<void> {
    const { epoch, change, proposals, role, members, connected, begunMs, pooledRecovery } = status;
    const everyMs = pooledRecovery === undefined ? this.#everyMs : 0;
    if (everyMs === undefined) return;
    const canFollow = change === undefined || change.withdrawn || change.isSettled;
    // Without a chain there is no key yet.
    if (epoch.number === 0 || status.sharedChainIds?.length === 0) return;
    const ageMs = Math.max(0, this.#deps.wallMs() - begunMs);
    const gone = pooledRecovery?.gone ?? [];
    const proposed = proposals.find((named) => !this.#failed.ids.has(named.id) && isPermitted(named.change, status));
    const isHung = (member: string): boolean =>
      (status.sick ?? []).some(({ name, delayMs }) => name === member && delayMs >= HUNG_MS);
    const away = members
      .map(({ name }) => name)
      .filter((name) => (name !== this.#deps.name && !connected.includes(name)) || isHung(name));
    const isAsked = canFollow && proposed !== undefined && ageMs >= EARLY * everyMs;
    const waitsFor = this.#deps.refreshWaitsFor?.();
    if (isAsked) await (waitsFor === undefined ? this.#join(proposed) : this.#holdUp(waitsFor, 0));
    else if (role !== 'leader' || ageMs < everyMs) this.#heldUp = undefined;
    else if (!canFollow) this.#holdUp('another change is under way; see quorumsign members show', PATIENCE_MS);
    else if (gone.length > 0) this.#holdUp(replaceText(gone), 0);
    else if (away.length > 0) this.#holdUp(`it needs every cosigner, and waits for ${away.join(', ')}`, PATIENCE_MS);
    else if (waitsFor !== undefined) this.#holdUp(waitsFor, 0);
    else await this.#propose();
  }

  async #propose(): Promise<void> {
    try {
      await this.#deps.cosigner.assertNoKeyAside();
    } catch (error) {
      this.#holdUp(messageOf(error), 0);
      return;
    }
    this.#heldUp = undefined;
    await this.#join(this.#deps.propose());
  }

  /** @param graceMs - how long this reason is normal, as during a restart */
  #holdUp(reason: string, graceMs: number): void {
    const nowMs = this.#deps.nowMs();
    if (this.#heldUp?.reason !== reason) this.#heldUp = { reason, tellMs: nowMs + graceMs };
    if (nowMs < this.#heldUp.tellMs) return;
    this.#heldUp = { reason, tellMs: nowMs + REST_MS };
    this.#deps.logger.warn({ reason }, 'the shares are not refreshed now');
  }

  async #join({ id, change }: NamedChange): Promise<void> {
    const why = this.#deps.cosigner.epochStatus().pooledRecovery === undefined ? 'by schedule' : 'after the recovery';
    this.#deps.logger.info({ change: id.slice(0, 8), epoch: change.epoch }, `the shares are refreshed ${why}`);
    try {
      await this.#deps.cosigner.authoriseChange(change);
    } catch (error) {
      this.#rest(id);
      throw error;
    }
  }
}

/** A refresh needs every member. Only an operator can give one a new machine, or remove it. */
function replaceText(gone: readonly string[]): string {
  const renewals = gone.map((name) => `--renew ${name}`).join(' ');
  return `the cluster was recovered without ${gone.join(' and ')}, and signs with the old shares until you replace every missing cosigner: quorumsign members change ${renewals} --out change.json`;
}

/**
 * Whether a schedule made the change, and it gives the same members new shares and changes nothing
 * else.
 */
function isPermitted(change: EpochChange, { epoch, members, threshold }: BriefStatus): boolean {
  const isSame = ({ name, identifier, address }: EpochChange['members'][number], at: number) =>
    name === members[at]?.name && identifier === members[at].identifier && address === members[at].address;
  return (
    change.scheduled &&
    change.epoch === epoch.number + 1 &&
    change.threshold === threshold &&
    change.members.length === members.length &&
    change.members.every(isSame)
  );
}
