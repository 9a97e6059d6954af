/** Tells what happened in a schedule, one line for each event. */

import { RECORD_MARK } from '@quorumsign/core';
import { decodeMarkRecord, formatHrs } from '@quorumsign/sign-state';
import type { ChangePlan, Plan, Resharing, Turn } from './plan.js';
import { hrsLabel, readSignBytes } from './read-sign-bytes.js';
import { hex } from './watched-frost.js';
import type { WorldEvent } from './world-events.js';

/** @returns undefined for an event that is of no interest to a reader */
export function tellLine(event: WorldEvent): string | undefined {
  switch (event.kind) {
    case 'asked':
      return `${event.node} asks ${event.cosigner} for ${named(event.message)}`;
    case 'answered': {
      const { outcome } = event;
      const what = outcome.kind === 'signed' ? 'signed' : outcome.kind === 'denied' ? outcome.message : outcome.reason;
      const words = outcome.kind === 'signed' ? what : `${outcome.kind}: ${what}`;
      return `${event.cosigner} answers ${event.node} about ${named(event.message)}: ${words}`;
    }
    case 'role-taken':
    case 'nonce-drawn':
    case 'connected':
    case 'share-made':
    case 'raft':
      return undefined;
    case 'share-left':
      return `${event.cosigner} releases a share of ${named(event.message)} to ${event.to}`;
    case 'synced':
    case 'compacted': {
      const marks = event.records.filter(({ type }) => type === RECORD_MARK).map(({ payload }) => payload);
      const written = marks.map((payload) => {
        const { signBytes, ...mark } = decodeMarkRecord(payload);
        return signBytes === undefined ? `${mark.chainId} ${formatHrs(mark)}` : named(signBytes.bytes);
      });
      return written.length === 0 ? undefined : `${event.cosigner} has its mark on disk: ${written.join(', ')}`;
    }
    case 'recovered':
      return `${event.cosigner} starts, with ${event.records.length} records on its disk`;
    case 'rolled-back':
      return `${event.cosigner} has an older disk now`;
    case 'emptied':
      return `** the disk of ${event.cosigner} is empty, and it is started with a first store`;
    case 'replaced':
      return `** ${event.cosigner} is replaced by a new machine`;
    case 'change-made':
      return `** a change to epoch ${event.epoch} is made: ${event.threshold} of ${event.members.join(', ')}`;
    case 'shares-kept':
      return `${event.cosigner} has its new key shares on disk`;
    case 'rewritten':
      return `${event.cosigner} writes over a synced block: ${event.place}`;
    case 'ended':
      return `${event.cosigner} ends: ${event.reason}`;
    case 'fault':
      return `** ${event.text}`;
    case 'core': {
      const { kind, ...details } = event.core;
      const text = Object.entries(details).map(([key, value]) => `${key} ${String(value)}`);
      return `${event.cosigner}: ${kind}, ${text.join(', ')}`;
    }
    case 'probed':
      return `** asked are ${event.cosigners.join(', ')}, in epoch ${event.epoch}${event.isOver ? '' : ', with a change under way'}`;
    case 'second-signer':
      return `** a second signer signs height ${readSignBytes(event.signBytes)?.height}`;
    case 'second-signer-stopped':
      return '** the second signer is stopped';
    case 'healed':
      return '** all faults are over';
  }
}

/** Describes a plan in a few lines. */
export function describePlan(plan: Plan): string[] {
  const { members, threshold, liars, faulty, nodes, network, change, turns = [] } = plan;
  if (plan.careless !== undefined) return [`${threshold} of ${members.length}, ${JSON.stringify(plan.careless)}`];
  if (plan.disasters !== undefined) return [`${threshold} of ${members.length}, ${plan.disasters} disasters`];
  return [
    `${threshold} of ${members.length}, ${plan.disk} disks, ${plan.curve} arithmetic, raft ${plan.raft}, ${Math.round(plan.durationMs)} ms of faults`,
    `network: ${network.latencyMs} ms and up to ${network.jitterMs} ms more${network.datagrams ? ', frames lost, doubled and overtaken' : ''}`,
    ...nodes.map(
      (node) =>
        `${node.name}: ${node.chainId}, at ${node.home}, contrary ${node.contrary}, patience ${node.patienceMs} ms, fickle ${node.fickle}${node.extensions ? ', with extensions' : ''}${node.lag === undefined ? '' : `, lags by ${node.lag}, catches up through ${node.catchesUp}`}`,
    ),
    ...turns.map(describeTurn),
    ...(change === undefined ? [] : [describeChange(change)]),
    ...(plan.nextKeysFrom === undefined ? [] : [`next keys from height ${plan.nextKeysFrom}`]),
    ...(plan.sight === undefined ? [] : [`RPC: ${JSON.stringify(plan.sight)}`]),
    ...(plan.reset === undefined ? [] : [`one more chain is reset: ${JSON.stringify(plan.reset)}`]),
    ...(faulty.length === 0 ? [] : [`may lie, be cloned or come back on an older disk: ${faulty.join(', ')}`]),
    ...liars.map(({ name, lies }) => `${name} lies: ${lies.join(', ')}`),
  ];
}

function describeTurn({ atMs, leapMs, heights, blockMs }: Turn): string {
  const then = blockMs === 'halted' ? 'the chain halts' : `a block takes ${blockMs} ms`;
  return `at ${Math.round(atMs)} the clocks leap by ${leapMs} ms and the chain by ${heights} heights, then ${then}`;
}

function describeChange(change: ChangePlan): string {
  const { atMs, withdrawAfterMs, dealersAfter, following } = change;
  const withdrawn = withdrawAfterMs === undefined ? '' : `, withdrawn from ${Math.round(withdrawAfterMs)} ms later`;
  const after = dealersAfter === undefined ? '' : `, and then another with dealers ${dealersAfter.join(', ')}`;
  const then = following === undefined ? '' : `, and from there ${describeResharing(following)}`;
  return `at ${Math.round(atMs)} the key passes ${describeResharing(change)}${withdrawn}${after}${then}`;
}

function describeResharing({ members, threshold, dealers }: Resharing): string {
  return `to ${threshold} of ${members.join(', ')}; dealers ${dealers.join(', ')}`;
}

/**
 * Names a message by its HRS and the first digits of a digest. So two messages at one HRS can be
 * told apart.
 */
function named(message: Uint8Array): string {
  const read = readSignBytes(message);
  if (read === undefined) return hex(message);
  let digest = 0;
  for (const byte of message) digest = (Math.imul(digest, 31) + byte) | 0;
  const label = (digest >>> 0).toString(16).padStart(8, '0').slice(0, 4);
  return `${read.isExtension ? 'an extension at ' : ''}${hrsLabel(read)} [${label}]`;
}
