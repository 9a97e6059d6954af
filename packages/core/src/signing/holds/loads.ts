/** Takes each load of quorumsign.yaml to the chain records, by the rule of `entries.ts` and through the gate. */

import { shellWord } from '@quorumsign/base';
import { equalBytes, type MarkRecord } from '@quorumsign/sign-state';
import { CHAIN_RECORDS_MAX } from '../capacity.js';
import { keysOf } from '../keys/chain-keys.js';
import { type ChainRecord, storedRecord } from '../storage/chain-record.js';
import type { CoreChain } from '../types.js';
import { highestOf } from './agreement.js';
import type { GateRefusal, GateVerdict } from './claims.js';
import { type HoldContext, isUntried, ownEvidence } from './context.js';
import { judgeEntry } from './entries.js';
import { hasFloor, sureMark } from './floors.js';
import { askGate, released } from './gate.js';
import { refusalText } from './gate-words.js';

/** Such a floor is only left over in the file, so the chain is signed without it. */
const LEFT_OVER: readonly GateRefusal['code'][] = ['BEFORE_RESET', 'WITHDRAWN'];

export class Loads {
  readonly #context: HoldContext;
  readonly #wasRecovered: boolean;

  constructor(context: HoldContext, wasRecovered: boolean) {
    this.#context = context;
    this.#wasRecovered = wasRecovered;
  }

  /** The entries with which the core begins. Their floors follow. */
  start(): void {
    const { keeper, chains, readings } = this.#context;
    const isUpgrade = [...keeper.all.values()].every(({ entry }) => entry === 'unknown');
    for (const chain of chains.values()) this.entry(chain, undefined, isUpgrade);
    for (const chainId of chains.keys()) readings.review(chainId);
  }

  entry(chain: CoreChain, floor: MarkRecord | undefined, isUpgrade = false): void {
    const { keeper, state } = this.#context;
    const { chainId } = chain;
    const before = { ...keeper.record(chainId), isUntried: isUntried(this.#context, chainId) };
    const { record, claimedBy } = judgeEntry(
      keeper.all.has(chainId) ? before : undefined,
      {
        standBy: chain.standBy === true,
        keys: keysOf(chain),
        nextKeyHeight: chain.next?.fromHeight,
        hasClaim: floor !== undefined || chain.neverSigned !== false,
        isGenerated: chain.transcript !== undefined,
      },
      {
        resetNumber: before.resetNumber,
        hasSigned: (keeper.mark(chainId).mark ?? state.highestResult(chainId)) !== undefined,
        isUpgrade,
        wasRecovered: this.#wasRecovered,
      },
    );
    if (record.hold === undefined && record.entry === 'standby' && before.entry === 'listed')
      this.#warn(
        chainId,
        `${chainId} is signed, so standBy has no effect. To stop signing, run quorumsign pause ${shellWord(chainId)}`,
      );
    const verdict = this.#ask(chainId, floor);
    if (verdict.kind === 'refused') this.#warn(chainId, refusalText(chainId, verdict.refusal));
    const isReleased = verdict.kind === 'granted' && claimedBy !== undefined;
    const isBack = before.entry === 'gone' && record.hold === undefined;
    const unsharedAbove = record.unsharedAbove ?? (isBack ? { mark: sureMark(keeper.mark(chainId)) } : undefined);
    const next = isReleased
      ? { ...released(record, verdict, 0), isUntried: claimedBy === 'file' }
      : { ...record, unsharedAbove };
    if (verdict.kind === 'granted' && verdict.floor !== undefined)
      keeper.setFloor(chainId, verdict, { ...next, fileFloor: highestOf([next.fileFloor, floor]) });
    else if (isSame(chainId, before, next)) return;
    else if (claimedBy === 'store' || (isUpgrade && next.hold === before.hold)) keeper.derive(chainId, next);
    else keeper.write(chainId, next);
  }

  /** @param chainIds - of all entries, also of invalid ones: those have not disappeared */
  listed(chainIds: readonly string[]): void {
    const { keeper, signer, chains } = this.#context;
    for (const chainId of keeper.all.keys()) {
      const record = keeper.record(chainId);
      if (record.entry !== 'gone' && !chainIds.includes(chainId)) keeper.write(chainId, { ...record, entry: 'gone' });
    }
    for (const chainId of chainIds) {
      const isUnrecorded = !chains.has(chainId) && !keeper.all.has(chainId);
      if (isUnrecorded && signer.marks.latest(chainId) !== undefined)
        keeper.derive(chainId, { ...keeper.record(chainId), entry: 'unknown' });
    }
    for (const { chainId } of signer.marks.all())
      if (!keeper.all.has(chainId)) keeper.derive(chainId, keeper.record(chainId));
  }

  /** @returns why an entry with this floor cannot be loaded */
  floorProblem(floor: MarkRecord): string | undefined {
    const verdict = this.#ask(floor.chainId, floor);
    if (verdict.kind === 'granted' || LEFT_OVER.includes(verdict.refusal.code)) return undefined;
    const text = refusalText(floor.chainId, verdict.refusal);
    return verdict.refusal.code === 'ABOVE_CHAIN'
      ? `${text}: that is quorumsign resume, in place of the floor in this file`
      : text;
  }

  /** @returns why the store cannot take a further chain */
  roomProblem(chainId: string): string | undefined {
    const { all } = this.#context.keeper;
    if (all.has(chainId) || all.size < CHAIN_RECORDS_MAX) return undefined;
    return `this cluster has known ${CHAIN_RECORDS_MAX} chains, and never forgets one. Give ${chainId} to another cluster`;
  }

  /** No signature is shown to the gate: one above the floor holds the chain (`second-signer.ts`). */
  #ask(chainId: string, floor: MarkRecord | undefined): GateVerdict {
    return floor !== undefined && !hasFloor(this.#context.keeper.mark(chainId), floor)
      ? askGate({ chainId, by: 'file', floor }, ownEvidence(this.#context, chainId))
      : askGate({ chainId, by: 'file', floor: undefined }, {});
  }

  #warn(chainId: string, text: string): void {
    this.#context.deps.emit({ kind: 'event', event: { kind: 'entry-ignored', chainId, text } });
  }
}

function isSame(chainId: string, a: ChainRecord, b: ChainRecord): boolean {
  return equalBytes(storedRecord(chainId, a).payload, storedRecord(chainId, b).payload);
}
