/**
 * Collects the facts of one chain for `judgeSilence`, from this cosigner and from the answers of the
 * others. It remembers what a single look cannot show: how long something has lasted, and what a
 * cosigner said before it went away. It reads no clock.
 */

import { compareHrs, type Hrs } from '@quorumsign/sign-state';
import { hasUnheardPeer } from '../status/node-view.js';
import { keepsUp } from '../status/on-chain.js';
import { type ChainJson, FLOOR_ROUND, type OnChain, type Progress, type StatusJson } from '../status/status-schema.js';
import { type ChainReport, FAULT_MS, judgeSilence, parseHrs, type Silence, signedAgeMs } from './judge-silence.js';
import { RequestRecord } from './request-record.js';

/** The members that do not answer are enough to sign. */
const CUT_OFF = 'The others may sign without this cosigner. It is not ready';
/** A ready cosigner waits this long for enough answers, before it judges without them. */
const HEARING_MS = 10_000;

/** One look at the cluster. */
export interface Look {
  readonly own: StatusJson;
  readonly chain: ChainJson;
  /** The cosigners that answered, each with its side of the chain. */
  readonly others: readonly {
    readonly name: string;
    readonly status: StatusJson;
    readonly chain: ChainJson | undefined;
  }[];
  readonly silenceAfterMs: number | undefined;
  /** The chain is the new id of another one, and may wait days for its upgrade. */
  readonly isNextId: boolean;
  readonly nowMs: number;
}

export class SilenceFacts {
  /** The requests of this cosigner's own nodes. */
  readonly requests: RequestRecord;
  readonly marks: MarkRises;
  /** The last report of each other cosigner. */
  readonly #reports = new Map<string, { readonly report: ChainReport; readonly atMs: number }>();
  #wasHeld = false;
  #flooredSinceMs: number | undefined;
  #unreadySinceMs: number | undefined;
  #deafSinceMs: number | undefined;
  #unservedSinceMs: number | undefined;
  #silence: { readonly silence: Silence; readonly atMs: number; readonly wasReady: boolean } | undefined;

  /** @param requests - with the signatures of the history */
  constructor(requests: RequestRecord, nowMs: number) {
    const { signed } = requests.report(nowMs);
    this.requests = requests;
    this.marks = new MarkRises(signed === null ? undefined : nowMs - signed.ageMs);
  }

  /** Outside the active set, no later request would replace the refusals of a hold that has ended. */
  seeHold(isHeld: boolean): void {
    if (this.#wasHeld && !isHeld) {
      this.requests.forgetFailuresBefore(Number.POSITIVE_INFINITY);
      for (const [name, { report, atMs }] of this.#reports)
        this.#reports.set(name, { report: { ...report, unsigned: null }, atMs });
      if (this.#silence?.silence.kind === 'refused') this.#silence = undefined;
    }
    this.#wasHeld = isHeld;
  }

  progress(nowMs: number): Progress {
    return { quietMs: this.marks.quietMs(nowMs), ...this.requests.report(nowMs) };
  }

  /**
   * The silence of the last look.
   *
   * @param isReady - of this cosigner, now. What it judged while it was cut off no longer holds
   */
  silence(isReady: boolean, nowMs: number): Silence | undefined {
    if (this.#silence === undefined || (isReady && !this.#silence.wasReady)) return undefined;
    const { silence, atMs } = this.#silence;
    return { ...silence, forMs: silence.forMs + nowMs - atMs };
  }

  look(look: Look): void {
    const { own, chain, others, nowMs } = look;
    if (chain.address === null) return;
    const theirs = this.#hear(look);
    // Only this cosigner's own standby or pause counts, and only while the old signer is seen to vote. Emptied
    // stores stand by too.
    if (['standby', 'operator'].includes(chain.pause?.cause ?? '') && isVotedFor(chain.onChain)) {
      // These refusals are meant, and must not raise an alarm right after the resume.
      this.requests.forgetFailuresBefore(Number.POSITIVE_INFINITY);
      this.#silence = undefined;
      return;
    }
    this.requests.forgetFailuresBefore(nowMs - signedAgeMs(theirs));
    const mine = {
      cosigner: own.cosigner,
      isHeard: true,
      mark: markOf(chain),
      nodes: chain.nodes,
      ...this.requests.report(nowMs),
    };
    const reports = [mine, ...theirs];
    const isServed = reports.some(({ isHeard, nodes }) => isHeard && nodes.some(({ connected }) => connected));
    const isPartial = hasUnheardPeer([
      own,
      ...others.map(({ name, status }) => ({ cosigner: name, peers: status.peers })),
    ]);
    this.#unservedSinceMs = isServed || isPartial ? undefined : (this.#unservedSinceMs ?? nowMs);
    const canSign = own.ready || others.some(({ status }) => status.ready);
    const isDeaf = canSign && reports.filter(({ isHeard }) => isHeard).length < own.threshold;
    this.#unreadySinceMs = canSign ? undefined : (this.#unreadySinceMs ?? nowMs);
    this.#deafSinceMs = isDeaf ? (this.#deafSinceMs ?? nowMs) : undefined;
    const forMs = nowMs - (this.#unreadySinceMs ?? this.#deafSinceMs ?? nowMs);
    // After a start or a partition, this cosigner's own mark may be hours old on a healthy chain.
    // So the last silence stays until the others have had time to connect and answer.
    if (canSign ? isDeaf && forMs < HEARING_MS : forMs < FAULT_MS) return;
    // A floor, or the state of another signer, shows that the validator used to vote.
    if (chain.height !== null && !look.isNextId) this.#flooredSinceMs ??= nowMs;
    const waitedMs = this.#flooredSinceMs === undefined ? null : nowMs - this.#flooredSinceMs;
    const silence = judgeSilence({
      silenceAfterMs: look.silenceAfterMs,
      quietMs: this.marks.quietMs(nowMs) ?? waitedMs,
      reports,
      members: own.peers.length + 1,
      unready: canSign
        ? undefined
        : {
            forMs,
            reason: `${others.length >= own.peers.length + 1 - own.threshold ? 'No cosigner is ready' : CUT_OFF}: ${own.unready}`,
          },
      unservedMs: this.#unservedSinceMs === undefined ? 0 : Math.max(1, nowMs - this.#unservedSinceMs),
    });
    this.#silence = silence && { silence, atMs: nowMs, wasReady: canSign };
  }

  /** @returns the reports of the other members, old ones too */
  #hear({ own, others, nowMs }: Look): ChainReport[] {
    for (const { name, chain } of others) {
      const mark = chain && markOf(chain);
      // A cosigner that does not have the chain yet has not seen its marks either.
      if (chain !== undefined) this.marks.see(name, { mark, quietMs: chain.progress?.quietMs ?? null }, nowMs);
      const progress = chain?.progress ?? new RequestRecord().report(nowMs);
      const nodes = chain?.nodes ?? [];
      const report = { cosigner: name, isHeard: true, mark, nodes, ...progress };
      this.#reports.set(name, { report, atMs: nowMs });
    }
    return own.peers.flatMap(({ name }) => {
      const last = this.#reports.get(name);
      if (last === undefined) return [];
      return others.some((each) => each.name === name) ? [last.report] : [aged(last.report, nowMs - last.atMs)];
    });
  }
}

/** @returns undefined for a floor, because it shows no vote */
function markOf({ height, round, step }: ChainJson): Hrs | undefined {
  if (height === null || round === null || step === null || round === FLOOR_ROUND) return undefined;
  return parseHrs({ height, round, step });
}

function aged({ signed, unsigned, ...report }: ChainReport, ms: number): ChainReport {
  return {
    ...report,
    isHeard: false,
    signed: signed && { ...signed, ageMs: signed.ageMs + ms },
    unsigned: unsigned && { ...unsigned, firstAgeMs: unsigned.firstAgeMs + ms, lastAgeMs: unsigned.lastAgeMs + ms },
  };
}

/** In the last five blocks, so that the switch itself is no silence. No endpoint can make a signature up. */
function isVotedFor(onChain: OnChain | undefined): boolean {
  return onChain?.endpoints.some(keepsUp) === true && /[sn]/.test(onChain.blocks.slice(-5));
}

interface SeenMark {
  /** Undefined if there is none, or only a floor. */
  readonly mark: Hrs | undefined;
  /**
   * Time since the cosigner last saw a mark rise. Null: it never has, so its mark came from another
   * signer.
   */
  readonly quietMs: number | null;
}

/**
 * When the cluster last worked on a new vote of one chain.
 *
 * Every new signature raises t marks, and a replay raises none. A cosigner that is ready hears t
 * cosigners, itself included, and t is above half. So it sees each new vote in some mark, whichever
 * cosigner the node asked.
 */
class MarkRises {
  /** By cosigner. */
  readonly #seen = new Map<string, { readonly mark: Hrs | undefined; readonly atMs: number }>();
  #lastMs: number | undefined;

  /** @param votedMs - when the validator voted last, if that is known from elsewhere */
  constructor(votedMs: number | undefined) {
    this.#lastMs = votedMs;
  }

  see(cosigner: string, { mark, quietMs }: SeenMark, nowMs: number): void {
    const before = this.#seen.get(cosigner);
    const known = [...this.#seen.values()].flatMap((each) => each.mark ?? []);
    this.#seen.set(cosigner, { mark, atMs: nowMs });
    // A change of epoch raises the marks of all cosigners to the highest one. That is no vote.
    if (mark === undefined || known.some((each) => compareHrs(each, mark) === 0)) return;
    if (before !== undefined) this.#rose(Math.max(before.atMs, nowMs - (quietMs ?? 0)));
    else if (quietMs !== null) this.#rose(nowMs - quietMs);
  }

  /** @returns null if the cluster has never voted */
  quietMs(nowMs: number): number | null {
    return this.#lastMs === undefined ? null : Math.max(0, Math.round(nowMs - this.#lastMs));
  }

  #rose(atMs: number): void {
    this.#lastMs = Math.max(this.#lastMs ?? atMs, atMs);
  }
}
