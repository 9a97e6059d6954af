/**
 * Why votes are missing, and what to do. Every cause and its next step stand here, and nowhere else.
 *
 * `running/diagnosis.ts` picks the row for a chain at this moment, and `explain` picks it for one past height.
 * `health` only reports facts.
 */

import { shellWord } from '@quorumsign/base';

export interface Cause {
  readonly words: string;
  /** `CHAIN` stands for the chain's id. */
  readonly next: string;
  /** Where `explain` says to look. Absent: a history cannot show that. */
  readonly fault?: 'node' | 'cluster' | 'other-signer';
}

export const CAUSES = {
  // The four kinds of a silence. Their codes are labels of the alerts.
  'no-quorum': {
    words: 'too few cosigners sign',
    next: 'Start the cosigners that are away. If all are here, run quorumsign doctor on each',
    fault: 'cluster',
  },
  refused: {
    words: 'its votes are refused',
    next: 'Read the reason for the refusal, and the log of that node',
    fault: 'cluster',
  },
  'no-node': { words: 'no node is connected', next: 'Start the node, or read its log' },
  'not-asked': {
    words: 'its nodes ask for no votes',
    next: "Read the node's log: it may be stuck or catching up. See in an explorer whether the chain has halted, or the validator is jailed. If the chain waits for a vote that the node did not get, restart the node. If such pauses are normal, set silenceAfter in quorumsign.yaml",
  },

  // The cluster.
  paused: {
    words: 'signing is paused',
    next: 'Make sure that no other signer has the key, then run quorumsign resume CHAIN',
  },
  'cluster-down': { words: 'the cluster was down', next: 'Read the logs of the cosigners', fault: 'cluster' },
  'cluster-slow': {
    words: 'the cluster was too slow',
    next: 'Look for a sick or distant cosigner in quorumsign status',
    fault: 'cluster',
  },
  'other-signer': {
    words: 'another signer has the key',
    next: 'Unless that was before a move, see docs/pausing.md#a-second-signer',
    fault: 'other-signer',
  },

  // The nodes.
  'relay-away': { words: 'the relay is away', next: "Start the relay on the node's machine, or read its log" },
  'node-absent': {
    words: 'the node was down or behind, or no cosigner was connected to it',
    next: 'If the logs of the cosigners say "lost the connection to the node" or "cannot reach the node" at that time, it was stopped or cut off. Otherwise see its own log',
  },
  'relay-absent': {
    words: 'the node or its relay was down, or the node was behind',
    next: 'If the logs of the cosigners say "cannot reach the relay" at that time, the relay was away. If the log of the relay says "cannot reach the node", the node was. Otherwise see the log of the node',
  },
  'node-stuck': {
    words: 'the node has stopped asking',
    next: "Read the node's log. It is stuck, stopped or catching up",
    fault: 'node',
  },
  'node-late': {
    words: 'the node was behind, or had waited for a signer',
    next: 'Run quorumsign explain for the first missed height before this one',
    fault: 'node',
  },
  'block-late': {
    words: 'the node did not get the block or enough prevotes in time, or rejected the block',
    next: 'Read its log, and check its peers',
    fault: 'node',
  },
  'vote-lost': {
    words: 'the node or its network lost the vote',
    next: 'Look at the node and its peers',
    fault: 'node',
  },
  'node-differs': {
    words: 'one node was behind, wanted another block, or follows another chain',
    next: 'Read its log if that goes on',
  },

  // The chain.
  'below-mark': {
    words: 'its nodes ask for heights that the cluster has passed',
    next: 'Compare the signed height with an explorer. Let nodes that lag catch up, and stop one that is ahead at once. If the whole chain was rolled back or has begun again, see docs/chains.md#a-chain-begins-again',
  },
  halted: {
    words: 'the chain has halted or was rolled back, or the nodes of the endpoints are stuck',
    next: "Compare the height with an explorer, and read the chain's announcements. If the chain waits for a vote that was refused, restart the node. If such pauses are normal, set silenceAfter in quorumsign.yaml",
  },
  upgrade: {
    words: 'the chain has gone on without us after the upgrade',
    next: 'Start the node with the new program, or read its log',
  },
  'outside-set': {
    words: 'the validator is not in the active set',
    next: 'See in an explorer whether it is jailed, or has too little stake',
  },
} satisfies Record<string, Cause>;

export type CauseCode = keyof typeof CAUSES;

export function causeOf(code: CauseCode, chainId: string): Cause {
  const cause: Cause = CAUSES[code];
  return { ...cause, next: cause.next.replace('CHAIN', () => shellWord(chainId)) };
}
