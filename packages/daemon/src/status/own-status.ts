/** The part of the status that the cosigner itself knows. `reports.ts` adds what its watches have seen. */

import { addressOf } from '@quorumsign/home/keystore';
import type { CosignerStatus } from '../cosigner/cosigner-status.js';
import type { ChainJson, StatusJson } from './status-schema.js';
import { ailmentWords } from './words.js';

export type OwnChain = CosignerStatus['chains'][number];
export type About = Pick<StatusJson, 'cluster' | 'cosigner' | 'version'>;

export function ownStatus(about: About, own: CosignerStatus): Omit<StatusJson, 'chains' | 'recent' | 'warnings'> {
  const { ready, role, threshold, safetyMargin, sick, signers, epoch } = own;
  return {
    ...about,
    ready,
    unready: ready ? null : unreadyReason(about.cosigner, own),
    role,
    leader: own.leader ?? null,
    term: Number(own.term),
    threshold,
    safetyMargin,
    sick: sick?.length ? sick : undefined,
    signers,
    epoch,
    peers: own.peers.map(({ name, connected, rttMs, fenced, lastError }) => ({
      name,
      connected,
      rttMs: rttMs === undefined ? null : Number(rttMs.toFixed(2)),
      fenced,
      lastError,
    })),
  };
}

export function ownChain(chain: OwnChain): ChainJson {
  const { chainId, publicKey, rotation, mark, nonces, priority, resetNumber, pause } = chain;
  return {
    chainId,
    publicKey: publicKey === undefined ? null : Buffer.from(publicKey).toString('base64'),
    address: publicKey === undefined ? null : addressOf(publicKey),
    rotation: rotation && {
      oldAddress: addressOf(rotation.oldKey),
      nextAddress: addressOf(rotation.nextKey),
      fromHeight: rotation.fromHeight?.toString() ?? null,
      switched: rotation.isSwitched,
    },
    height: mark?.height.toString() ?? null,
    round: mark?.round ?? null,
    step: mark?.step ?? null,
    nodes: chain.nodes.map(({ address, connected, standby, relay, isRelayUnreached, failures, lastFailure }) => ({
      address,
      connected,
      standby,
      relay,
      isRelayUnreached,
      failures,
      lastFailure: lastFailure && { ...lastFailure, ageMs: Math.round(lastFailure.ageMs) },
    })),
    nonces,
    priority,
    resetNumber: resetNumber || undefined,
    pause: pause && { cause: pause.cause, text: pause.text },
  };
}

/** @returns the reason, and what to look at */
function unreadyReason(cosigner: string, status: CosignerStatus): string {
  if (status.epoch === 0)
    return 'it has no share yet; it gets one when the others have applied the change that admits it: quorumsign members show';
  if (status.closed)
    return `its epoch ${status.epoch} is closed; see quorumsign members show on another cosigner. If no change is under way there and this cosigner is no member, stop it. Delete its home only if the members have every key that quorumsign keys show names there`;
  const away = status.peers.filter((peer) => !peer.connected);
  const names = away
    .map(({ name, lastError }) => (lastError === undefined ? name : `${name} (${lastError})`))
    .join(', ');
  if (status.joining)
    return `it has a new store, and waits to hear from every other cosigner${names === '' ? '' : `; not connected: ${names}`}`;
  const reachable = 1 + status.peers.length - away.length;
  if (reachable < status.threshold) {
    return `${reachable} of ${status.threshold} needed cosigners reachable; not connected: ${names}`;
  }
  const sick = status.sick?.find(({ name, lasting }) => lasting && name === cosigner);
  if (sick !== undefined && sick.cause !== 'link') return `it is sick: ${ailmentWords(sick)}`;
  if (status.leader === undefined) return 'no leader elected';
  return `not ready to take requests yet${names === '' ? '' : `; after a start it waits up to 2 s for cosigners that are not connected: ${names}`}`;
}
