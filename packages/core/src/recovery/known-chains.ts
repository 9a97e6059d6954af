/**
 * What a home knows was signed last. Its own marks are not enough, because a cosigner that was not
 * needed for a signature has none there. So the logs of its stores and its history count too.
 */

import {
  chainOfKeyId,
  compareHrs,
  hrsKey,
  isFloor,
  type ParsedSignBytes,
  tryParseSignBytes,
} from '@quorumsign/sign-state';
import { loggedIn } from '../signing/replication/entry-data.js';
import {
  marksByResetNumber,
  NEVER_RESET,
  RESETS_APART_MAX,
  resetNumberOf,
  sentResetNumber,
} from '../signing/resets/chain-resets.js';
import type { RestoredStore } from '../signing/storage/records.js';
import { distinct, sortedBy } from './lists.js';
import type { ClaimedSignature, HomeContents, KnowledgeDeps, KnownChain, KnownIntent, KnownSigned } from './types.js';

/** A node that waits at a height asks for the proposal and the two votes of its round. */
export const STEPS_KEPT = 3;
/** Two messages at one step show that they differ. A third adds nothing. */
const MESSAGES_KEPT = 2;
/** Those of the top, and the highest one of the current store. */
export const SIGNED_MAX = STEPS_KEPT * MESSAGES_KEPT + 1;
/** An honest leader has intents at one or two heights above the last signature. */
export const INTENTS_MAX = 64;
export const DIGEST_DIGITS = 16;

/** A store or the history. */
interface Source {
  readonly place: string | undefined;
  readonly isRetired: boolean;
  readonly signed: ReadonlyMap<string, readonly KnownSigned[]>;
}

/**
 * A reset may have been a mistake, until something is signed after it. So a home that knows of no
 * vote since then tells those from before, and says that it was reset.
 */
export function knownChains(given: HomeContents, deps: KnowledgeDeps): KnownChain[] {
  const contents = { ...given, history: { ...given.history, signatures: sinceResets(given) } };
  let chains = underCurrentResets(contents, deps);
  const isUnproven = ({ resetNumber = 0, signed, intents }: KnownChain) =>
    resetNumber > 0 && signed.length + intents.length === 0;
  for (let back = 1; back <= RESETS_APART_MAX && chains.some(isUnproven); back++) {
    const stores = contents.stores.map((store) =>
      store.isCurrent ? { ...store, state: resetsBack(store.state, back) } : store,
    );
    const earlier = underCurrentResets({ ...contents, stores }, deps);
    chains = chains.map((chain) => {
      const { resetNumber, signed = [], intents = [] } = earlier.find(({ chainId }) => chainId === chain.chainId) ?? {};
      return isUnproven(chain) && signed.length > 0
        ? { ...chain, resetNumber, signed, intents, isResetSince: true as const }
        : chain;
    });
  }
  return chains;
}

/**
 * The history without what came before a reset after which the chain was signed. The reset numbers
 * do not always tell: after a recovery by release 0.2.0 they begin at 0 again,
 * and only a retired store knows of the reset.
 */
function sinceResets({ stores, history }: HomeContents): ClaimedSignature[] {
  const ofChains = Map.groupBy(history.signatures, ({ signBytes }) => tryParseSignBytes(signBytes)?.chainId ?? '');
  return [...ofChains].flatMap(([chainId, signatures]) => {
    const resetDates = stores.map(({ state }) => state.resets?.get(chainId)?.resetMs ?? 0);
    const sinceMs = Math.max(0, ...resetDates.filter((ms) => signatures.some(({ atMs = 0 }) => atMs > ms)));
    return signatures.filter(({ atMs = sinceMs }) => atMs >= sinceMs);
  });
}

/** A store as if the last resets of each chain were taken back. */
function resetsBack(state: RestoredStore, back: number): RestoredStore {
  const earlier = [...(state.resets ?? [])].map(([chainId, resets]) => {
    const resetNumber = Math.max(0, resets.resetNumber - back);
    return { chainId, resets: { ...resets, resetNumber }, mark: marksByResetNumber(state, chainId).get(resetNumber) };
  });
  const resets = new Map(earlier.map((each) => [each.chainId, each.resets]));
  return { ...state, resets, marks: earlier.flatMap(({ mark }) => mark ?? []) };
}

function underCurrentResets(contents: HomeContents, deps: KnowledgeDeps): KnownChain[] {
  const logs = contents.stores.map((store) => ({ ...store, ...loggedIn(store.state.raft, store.state.resets) }));
  const current = logs.find(({ isCurrent }) => isCurrent)?.state;
  // What retired stores and the history know from before a reset is of a chain that has ended.
  const resetNumberHere = (chainId: string): number => resetNumberOf(current ?? {}, chainId);
  const isOfResetNumber = (retired: RestoredStore, chainId: string): boolean => {
    const { batches, resetMs } = current?.resets?.get(chainId) ?? NEVER_RESET;
    // A pause of a stopped cosigner adds a batch too, but only a reset moves the date.
    const isResetSince = batches > 0 && resetMs > (retired.resets?.get(chainId)?.resetMs ?? 0);
    const isCarried = current?.wasRecovered === true && !isResetSince;
    const here = resetNumberHere(chainId);
    return here === 0 || (isCarried && resetNumberOf(retired, chainId) === here);
  };
  const sources: Source[] = logs.map(({ place, isCurrent, state, results }) => {
    // A floor does not count, because it may have been a typing mistake. But it may have taken the
    // place of a mark, in an earlier recovery. The store that was retired then still has that mark.
    const marks = state.marks.filter((mark) => !isFloor(mark)).map((mark) => ({ mark }));
    const all = [...marks, ...lastVerified(results, contents, deps)];
    const signed = byChain(all.filter(({ mark }) => isCurrent || isOfResetNumber(state, mark.chainId)));
    return { place: isCurrent ? undefined : place, isRetired: !isCurrent, signed };
  });
  const { place } = contents.history;
  const signatures = contents.history.signatures.filter(
    ({ signBytes, resetNumber = 0 }) => resetNumber >= resetNumberHere(tryParseSignBytes(signBytes)?.chainId ?? ''),
  );
  sources.push({ place, isRetired: false, signed: byChain(lastVerified(signatures, contents, deps)) });
  const intended = Map.groupBy(
    logs.flatMap(({ intents }) => intents.flatMap(({ signBytes }) => tryParseSignBytes(signBytes) ?? [])),
    ({ chainId }) => chainId,
  );
  const chainIds = [
    ...sources.flatMap(({ signed }) => [...signed.keys()]),
    ...(current?.marks ?? []).map(({ chainId }) => chainId),
    // A lying leader can log intents for any number of chains.
    ...[...contents.shareSets.flatMap(({ chains }) => chains), ...contents.furtherChains].map(({ chainId }) =>
      chainOfKeyId(chainId),
    ),
  ];
  return distinct(chainIds)
    .sort()
    .map((chainId) => {
      const signed = lastSigned(chainId, sources);
      const budget = current?.heights.get(chainId);
      return {
        chainId,
        resetNumber: sentResetNumber(resetNumberHere(chainId)),
        floor: current?.marks.find((mark) => mark.chainId === chainId && isFloor(mark)),
        signed,
        intents: openIntents(intended.get(chainId) ?? [], signed, deps),
        seen:
          budget && budget.timeMs > 0
            ? { height: budget.height, timeMs: budget.timeMs, pace: Math.ceil(budget.pace) || undefined }
            : undefined,
      };
    });
}

export function digestOf({ bytes }: ParsedSignBytes, { sha256 }: KnowledgeDeps): string {
  return sha256(bytes).toHex().slice(0, DIGEST_DIGITS);
}

/** The valid signatures of each chain's highest height. Others can write where these come from. */
function lastVerified(claims: readonly ClaimedSignature[], home: HomeContents, deps: KnowledgeDeps): KnownSigned[] {
  const parsed = claims.flatMap(({ signBytes, signature }) => {
    const message = tryParseSignBytes(signBytes);
    return message === undefined ? [] : { message, signature };
  });
  const found: KnownSigned[] = [];
  for (const [chainId, ofChain] of Map.groupBy(parsed, ({ message }) => message.chainId)) {
    const keys = keysOf(chainId, home);
    let top = 0n;
    for (const { message, signature } of ofChain.toSorted((a, b) => compareHrs(b.message, a.message))) {
      const { height, round, step } = message;
      if (height < top) break;
      if (!keys.some((key) => deps.verify(key, message.bytes, signature))) continue;
      top = height;
      found.push({ mark: { chainId, height, round, step, signBytes: message, timeMs: 0 }, signature });
    }
  }
  return found;
}

function keysOf(chainId: string, { shareSets, furtherChains }: HomeContents): Uint8Array[] {
  const ids = [chainId, furtherChains.find((each) => each.chainId === chainId)?.keyOf];
  const keys = shareSets.flatMap(({ chains }) =>
    chains.flatMap((each) => (ids.includes(chainOfKeyId(each.chainId)) ? each : [])),
  );
  return distinct(
    keys.map(({ key }) => key),
    (bytes) => bytes.toHex(),
  );
}

function lastSigned(chainId: string, sources: readonly Source[]): KnownSigned[] {
  // The current store counts most. After `state reset`, its marks are below those of a retired one.
  const isKnown = sources.some(({ place, signed }) => place === undefined && signed.has(chainId));
  const all = sources
    .filter(({ isRetired }) => !(isRetired && isKnown))
    .flatMap(({ place, signed }) => (signed.get(chainId) ?? []).map((each) => ({ ...each, place })));
  const messages = Map.groupBy(
    all,
    ({ mark }) => `${hrsKey(mark)} ${(mark.signBytes?.bytes ?? Uint8Array.of()).toHex()}`,
  );
  const falling = [...messages.values()]
    .flatMap((same) => {
      const named = same.find(({ place }) => place === undefined) ?? same.at(-1);
      const signature = same.find((each) => each.signature !== undefined)?.signature;
      return named === undefined ? [] : { ...named, signature };
    })
    .sort((a, b) => compareHrs(b.mark, a.mark) || weightOf(b) - weightOf(a));
  const top = falling.filter(({ mark }) => mark.height === falling[0]?.mark.height);
  const ofCurrent = falling.find(({ place }) => place === undefined);
  return distinct([...lastSteps(top, ({ mark }) => hrsKey(mark)), ...(ofCurrent ? [ofCurrent] : [])]);
}

function weightOf({ mark, signature }: KnownSigned): number {
  return Number(signature !== undefined) + Number(mark.signBytes !== undefined);
}

/** Intents that say more than `signed`. One below a signature says nothing. */
function openIntents(
  all: readonly ParsedSignBytes[],
  signed: readonly KnownSigned[],
  deps: KnowledgeDeps,
): KnownIntent[] {
  const known = signed.flatMap(({ mark }) => (mark.signBytes === undefined ? [] : digestOf(mark.signBytes, deps)));
  const open = all
    .filter(({ height }) => height >= (signed[0]?.mark.height ?? 0n))
    .sort((a, b) => compareHrs(b, a))
    .map((each) => ({ height: each.height, round: each.round, step: each.step, digest: digestOf(each, deps) }));
  const byHeight = Map.groupBy(
    distinct(open, ({ digest }) => digest),
    ({ height }) => `${height}`,
  );
  const last = [...byHeight.values()].flatMap((ofHeight) => lastSteps(ofHeight, hrsKey));
  return sortedBy(last, ({ height }) => height)
    .filter(({ digest }) => !known.includes(digest))
    .slice(0, INTENTS_MAX);
}

/** @param falling - of one height, the highest step first */
function lastSteps<T>(falling: readonly T[], stepOf: (item: T) => string): T[] {
  return [...Map.groupBy(falling, stepOf).values()]
    .slice(0, STEPS_KEPT)
    .flatMap((ofStep) => ofStep.slice(0, MESSAGES_KEPT));
}

function byChain(signed: readonly KnownSigned[]): Map<string, KnownSigned[]> {
  return Map.groupBy(signed, ({ mark }) => mark.chainId);
}
